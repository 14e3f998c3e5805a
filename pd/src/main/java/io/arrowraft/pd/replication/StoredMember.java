package io.arrowraft.pd.replication;

import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.proto.pd.MemberIdentity;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.raft.GroupStart;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The persisted state that a member loads at startup.
 *
 * @param log empty if its log has never been written
 */
record StoredMember(
    Optional<MemberIdentity> identity,
    Optional<StateRecordStore.Position> applied,
    Optional<Membership> membership,
    List<StateWrite> records,
    Optional<GroupLogState> log) {

  static final StateRecordStore.Position START =
      new StateRecordStore.Position(
          GroupLogState.BOOTSTRAP.lastIndex(), GroupLogState.BOOTSTRAP.truncatedTerm());

  /** Loads the persisted state. Blocks. */
  static StoredMember load(StateRecordStore records, LogStore logs, long groupId) {
    return new StoredMember(
        records.identity(),
        records.applied(),
        records.membership(),
        records.records(),
        logs.load(groupId));
  }

  boolean ranBefore() {
    return log.isPresent();
  }

  /** Returns the index of the last entry that is in the log or in the state. */
  long lastIndex() {
    return Math.max(
        log.map(GroupLogState::lastIndex).orElse(0L),
        applied.map(StateRecordStore.Position::index).orElse(0L));
  }

  /** Returns whether this member must join a cluster to be assigned an id. */
  boolean needsToJoin(GroupConfig config) {
    return hasNoId() && applied.isEmpty() && !config.join().isEmpty();
  }

  /** Returns whether no member id is stored. A join or bootstrap token may already exist. */
  private boolean hasNoId() {
    return identity.map(known -> known.getMemberId() == 0).orElse(true);
  }

  /** Returns whether this member must bootstrap a group. */
  boolean needsToBootstrap() {
    return hasNoId() && applied.isEmpty();
  }

  /**
   * Returns the log position and membership of the state, or empty for a new member without state.
   */
  Optional<StateRecordStore.Mark> mark() {
    return applied.flatMap(at -> membership.map(m -> new StateRecordStore.Mark(at, m)));
  }

  /** The initial identity, records and log position of a member. */
  record InitialState(
      MemberIdentity identity, List<StateWrite> records, StateRecordStore.Mark mark) {}

  /**
   * Creates the state that precedes the first log entry, which is identical on all initial members.
   *
   * @param state updated with the members and the cluster id
   * @param address address of this member
   */
  InitialState initialState(
      GroupConfig config,
      PdState state,
      String address,
      ReplicatedStateCallbacks.BootstrapResult founded) {
    List<InitialMember> members =
        config.initialCluster().isEmpty()
            ? List.of(new InitialMember(config.name(), address))
            : config.initialCluster();
    List<StateWrite> writes = new ArrayList<>();
    writes.add(state.setClusterId(founded.clusterId()));
    TreeSet<Long> voters = new TreeSet<>();
    long self = 0;
    for (InitialMember each : members) {
      writes.add(state.putMember(member(each.id(), each.name(), each.address())));
      voters.add(each.id());
      if (each.name().equals(config.name())) {
        self = each.id();
      }
    }
    MemberIdentity identity =
        MemberIdentity.newBuilder()
            .setMemberId(self)
            .setClusterId(founded.clusterId())
            .addAllFounders(founded.founders())
            .build();
    return new InitialState(
        identity, writes, new StateRecordStore.Mark(START, Membership.of(voters, List.of())));
  }

  /**
   * Returns the parameters for opening the group at {@code mark}, which is empty if nothing has
   * been applied yet.
   */
  GroupStart groupStart(long groupId, long self, Optional<StateRecordStore.Mark> mark) {
    return mark.map(
            at ->
                new GroupStart(
                    groupId,
                    self,
                    at.membership(),
                    at.position().index(),
                    at.position().term(),
                    GroupLogState.BOOTSTRAP,
                    ranBefore()))
        .orElseGet(() -> GroupStart.uninitialized(groupId, self));
  }

  private static MemberRecord member(long id, String name, String address) {
    return MemberRecord.newBuilder().setId(id).setName(name).setAddress(address).build();
  }
}
