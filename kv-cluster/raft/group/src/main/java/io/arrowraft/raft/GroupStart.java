package io.arrowraft.raft;

import io.arrowraft.raft.core.Membership;
import io.arrowraft.raft.log.GroupLogState;
import java.util.Objects;

/**
 * The initial state with which a group is opened.
 *
 * @param peerId this replica's ID, never reused within the group
 * @param membership the membership as of {@code applied}
 * @param applied the index that the state machine has durably applied
 * @param appliedTerm the term of the entry at {@code applied}
 * @param newLog the initial log if the log store has none: {@link GroupLogState#BOOTSTRAP} for an
 *     initial member, {@link GroupLogState#EMPTY} for a peer added later
 * @param ranBefore whether this replica may have run on this data before. If so, it withholds its
 *     vote for one election timeout, because a lease may depend on its earlier acknowledgements
 */
public record GroupStart(
    long groupId,
    long peerId,
    Membership membership,
    long applied,
    long appliedTerm,
    GroupLogState newLog,
    boolean ranBefore) {
  public GroupStart {
    Objects.requireNonNull(membership, "membership");
    Objects.requireNonNull(newLog, "newLog");
  }

  /** Returns the state for an initial member of a new group. */
  public static GroupStart bootstrap(long groupId, long peerId, Membership membership) {
    return new GroupStart(
        groupId,
        peerId,
        membership,
        GroupLogState.BOOTSTRAP.lastIndex(),
        GroupLogState.BOOTSTRAP.truncatedTerm(),
        GroupLogState.BOOTSTRAP,
        false);
  }

  /**
   * Returns the state for a replica that waits for its first snapshot. Its heartbeat responses do
   * not count toward a leader lease until the snapshot arrives.
   */
  public static GroupStart uninitialized(long groupId, long peerId) {
    return new GroupStart(groupId, peerId, Membership.EMPTY, 0, 0, GroupLogState.EMPTY, false);
  }

  /** Returns the state for reopening an existing replica. */
  public static GroupStart restart(
      long groupId, long peerId, Membership membership, long applied, long appliedTerm) {
    return new GroupStart(
        groupId, peerId, membership, applied, appliedTerm, GroupLogState.BOOTSTRAP, true);
  }
}
