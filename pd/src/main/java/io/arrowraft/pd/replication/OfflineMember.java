package io.arrowraft.pd.replication;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.pd.state.PdCommandCodec;
import io.arrowraft.pd.state.PdState;
import io.arrowraft.pd.state.StateWrite;
import io.arrowraft.proto.pd.MemberIdentity;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.core.EntryType;
import io.arrowraft.raft.core.Membership;
import io.arrowraft.storage.engine.Engine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads and creates the storage of a member that is not running. All methods block. */
public final class OfflineMember {
  private static final long READ_BYTES_MAX = 16L << 20;

  private OfflineMember() {}

  /**
   * Returns a member's state after all commands in its log. The log's commit index is ignored,
   * because the lost members may have committed and acknowledged later entries.
   *
   * @throws IllegalStateException if the member has never received the cluster's state
   */
  public static PdState read(ReplicatedState.Storage storage) {
    StateRecordStore records = new StateRecordStore(storage.data());
    PdState state = new PdState();
    records.records().forEach(record -> state.load(record.key(), record.value()));
    long next = records.applied().map(at -> at.index() + 1).orElse(Long.MAX_VALUE);
    long last =
        storage.logs().load(ReplicatedState.GROUP_ID).map(log -> log.lastIndex()).orElse(0L);
    while (next <= last) {
      for (Entry entry :
          storage.logs().entries(ReplicatedState.GROUP_ID, next, last + 1, READ_BYTES_MAX)) {
        if (entry.type() != EntryType.MEMBERSHIP && entry.data().length > 0) {
          state.apply(PdCommandCodec.decode(UnsafeByteOperations.unsafeWrap(entry.data())));
        }
        next = entry.index() + 1;
      }
    }
    if (!state.bootstrapped()) {
      throw new IllegalStateException(
          "The member's data directory contains no cluster state. Recover without --from-member.");
    }
    return state;
  }

  /** Returns whether an engine holds a member's state. */
  public static boolean exists(Engine data) {
    return new StateRecordStore(data).applied().isPresent();
  }

  /**
   * Durably writes the only member of a new group into an empty engine. Its log must be empty too.
   * The member records its address when it becomes leader.
   */
  public static void create(
      Engine data, long clusterId, long memberId, String name, List<StateWrite> state) {
    List<StateWrite> records = new ArrayList<>(state);
    records.add(
        new PdState().putMember(MemberRecord.newBuilder().setId(memberId).setName(name).build()));
    new StateRecordStore(data)
        .begin(
            MemberIdentity.newBuilder().setMemberId(memberId).setClusterId(clusterId).build(),
            records,
            Optional.of(
                new StateRecordStore.Mark(StoredMember.START, Membership.ofVoters(memberId))));
  }
}
