package io.arrowraft.pd.replication;

import io.arrowraft.pd.state.PdResult;
import io.arrowraft.proto.pd.MemberIdentity;
import io.arrowraft.proto.pd.MemberRecord;
import io.arrowraft.raft.core.MembershipChange;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Membership queries and operations of the replicated log. Must be called on the event loop. */
public interface MemberLog {
  /** Returns this member's view of the group, or empty while the group is not open. */
  Optional<GroupView> view();

  /** Returns this member's id, or 0 if it is not yet known. May be called from any thread. */
  long memberId();

  /** Returns this member's persisted identity, which is empty until the group is open. */
  MemberIdentity identity();

  /** Returns the cluster id, or 0 if it is not yet known. */
  long clusterId();

  /**
   * Proposes a membership change.
   *
   * @param member record to store with the change; null if the record is unchanged or the member is
   *     removed
   * @return a future that fails with {@link io.arrowraft.pd.state.NotLeaderException} if the change
   *     was not, or may not have been, replicated
   */
  CompletableFuture<PdResult> change(
      MembershipChange.StepKind kind, long peer, MemberRecord member);

  /**
   * Starts a leadership transfer and returns whether it started. The lease is invalidated
   * immediately.
   */
  boolean transferTo(long peer);

  /**
   * Transfers leadership to a member. The future completes when this member is no longer the
   * leader, and fails after a timeout of a few seconds.
   */
  CompletableFuture<Void> handOver(long peer);

  /** Durably records that this member has been removed, and closes the group. */
  void retire();
}
