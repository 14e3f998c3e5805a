package io.arrowraft.pd.member;

import io.arrowraft.pd.replication.GroupView;
import io.arrowraft.pd.replication.MemberLog;
import io.arrowraft.pd.service.LeaderState;
import io.arrowraft.pd.service.Member;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.state.NotLeaderException;
import io.arrowraft.pd.state.PdCommand;
import io.arrowraft.pd.state.PdResult;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.raft.core.MembershipChange;
import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.runtime.rpc.RpcAddress;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Performs membership changes on the leader. Confined to the event loop. */
public final class MemberChanges {
  /**
   * Maximum number of placement driver members. More would slow down every commit with no practical
   * gain in safety.
   */
  private static final int MEMBERS_MAX = 9;

  private final MemberDirectory directory;
  private final MemberLog log;
  private final LeaderState leader;

  public MemberChanges(MemberDirectory directory, MemberLog log, LeaderState leader) {
    this.directory = directory;
    this.log = log;
    this.leader = leader;
  }

  /**
   * Checks that this member is the serving leader. A follower's view of the membership may be stale
   * and must not be used for decisions.
   *
   * @throws RpcException if this member is not the leader
   */
  public void requireLeader() {
    if (!leader.serving()) {
      throw new RpcException(
          RpcStatus.UNAVAILABLE, "not leader: this placement driver member is not the leader");
    }
  }

  /**
   * Admits a new member as a learner.
   *
   * @return a future of the member record; fails if the name is already taken
   * @throws IllegalArgumentException if the name is blank or the address is invalid; they are
   *     validated because they are published to clients and other members
   */
  CompletableFuture<MemberRecord> admit(String name, String address, long token) {
    if (name.isBlank()) {
      throw new IllegalArgumentException("The member name must not be blank.");
    }
    RpcAddress.parse(address);
    Optional<MemberRecord> before = named(name);
    if (before.isPresent()) {
      return before.get().getJoinToken() == token && token != 0
          ? CompletableFuture.completedFuture(before.get())
          : CompletableFuture.failedFuture(nameInUse(name));
    }
    if (leader.state().members().size() >= MEMBERS_MAX) {
      return CompletableFuture.failedFuture(
          new RpcException(
              RpcStatus.FAILED_PRECONDITION,
              "The placement driver already has the maximum of " + MEMBERS_MAX + " members."));
    }
    return leader
        .ids()
        .next(1)
        .thenCompose(
            id -> {
              if (named(name).isPresent()) {
                return CompletableFuture.failedFuture(nameInUse(name));
              }
              MemberRecord member =
                  MemberRecord.newBuilder()
                      .setId(id)
                      .setName(name)
                      .setAddress(address)
                      .setJoinToken(token)
                      .build();
              return log.change(MembershipChange.StepKind.ADD_LEARNER, id, member)
                  .thenApply(done -> member);
            });
  }

  /** Returns the member records to send to a joining member. */
  List<MemberRecord> records() {
    return List.copyOf(leader.state().members());
  }

  /**
   * Removes a member. If that member is the leader, it transfers leadership instead and the future
   * fails with {@link NotLeaderException}; the caller must retry on the new leader.
   */
  public CompletableFuture<PdResult> remove(long id) {
    if (leader.state().member(id).isEmpty()) {
      return CompletableFuture.completedFuture(
          new PdResult.Rejected("Member " + Long.toUnsignedString(id) + " does not exist."));
    }
    if (id != log.memberId()) {
      return log.change(MembershipChange.StepKind.REMOVE, id, null);
    }
    Optional<Long> successor = successor();
    if (successor.isEmpty()) {
      return CompletableFuture.completedFuture(
          new PdResult.Rejected(
              "The leader cannot be removed: no other member can take over leadership."));
    }
    return log.handOver(successor.get())
        .thenCompose(
            none ->
                CompletableFuture.failedFuture(
                    new NotLeaderException(
                        "Leadership has been transferred. Retry the request on the new leader.")));
  }

  /** Transfers leadership to the given member or, if none is given, to the best candidate. */
  public CompletableFuture<PdResult> transfer(Optional<Long> to) {
    Optional<Long> target = to.or(this::successor);
    if (target.isPresent() && target.get() == log.memberId()) {
      return CompletableFuture.completedFuture(new PdResult.Done());
    }
    if (target.isEmpty() || directory.find(target.get()).filter(Member::voter).isEmpty()) {
      return CompletableFuture.completedFuture(
          new PdResult.Rejected(
              "Leadership cannot be transferred: there is no eligible voter to take over."));
    }
    return log.handOver(target.get()).thenApply(none -> new PdResult.Done());
  }

  /** Sets a member's leader priority. Leadership moves to the member with the highest priority. */
  public CompletableFuture<PdResult> setPriority(long id, int priority) {
    return leader.log().propose(new PdCommand.RankMember(id, priority));
  }

  /**
   * Records a member's address and zone if they have changed.
   *
   * @throws IllegalArgumentException if the address is invalid
   */
  CompletableFuture<PdResult> updateLocation(long id, String address, String zone) {
    RpcAddress.parse(address);
    return isLocationCurrent(id, address, zone)
        ? CompletableFuture.completedFuture(new PdResult.Done())
        : leader.log().propose(new PdCommand.MoveMember(id, address, zone));
  }

  /** Returns true if the state already has this location for the member, or has no such member. */
  boolean isLocationCurrent(long id, String address, String zone) {
    return leader
        .state()
        .member(id)
        .map(m -> m.getAddress().equals(address) && m.getZone().equals(zone))
        .orElse(true);
  }

  boolean has(long id) {
    return leader.state().member(id).isPresent();
  }

  /**
   * Returns the best candidate for a leadership transfer: the active voter that is first in {@link
   * #preference}, with ties broken by the longest log.
   */
  public Optional<Long> successor() {
    Optional<GroupView> view = log.view();
    if (view.isEmpty()) {
      return Optional.empty();
    }
    return view.get().status().peers().stream()
        .filter(peer -> peer.active() && peer.peer() != log.memberId())
        .filter(peer -> view.get().status().membership().voters().contains(peer.peer()))
        .max(
            Comparator.comparing(
                    (RaftStatus.PeerStatus peer) -> directory.find(peer.peer()).orElse(null),
                    Comparator.nullsFirst(preference()))
                .thenComparingLong(peer -> peer.match()))
        .map(peer -> peer.peer());
  }

  /** Orders members from the worst leader to the best: by primary zone, and then by priority. */
  Comparator<Member> preference() {
    return Comparator.comparing(this::isInPrimaryZone).thenComparingInt(Member::priority);
  }

  boolean isInPrimaryZone(Member member) {
    return !member.zone().isEmpty()
        && member.zone().equals(leader.config().get(ClusterSettings.PRIMARY_ZONE));
  }

  /** Returns how long a member in the primary zone must be active before it becomes the leader. */
  Duration returnDelay() {
    return leader.config().get(ClusterSettings.PRIMARY_ZONE_RETURN_DELAY);
  }

  private Optional<MemberRecord> named(String name) {
    return leader.state().members().stream().filter(m -> m.getName().equals(name)).findFirst();
  }

  private static RpcException nameInUse(String name) {
    return new RpcException(
        RpcStatus.ALREADY_EXISTS,
        "Member "
            + name
            + " already exists. Remove it first, use another name, or start this member with its"
            + " original data directory.");
  }
}
