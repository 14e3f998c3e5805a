package io.arrowraft.raft.core;

/** Result of a proposal. */
public sealed interface ProposeResult {
  /**
   * The entry was appended to the leader's log. It is not yet committed: the proposal succeeds only
   * if the entry that is later applied at this index has this term.
   */
  record Accepted(long index, long term) implements ProposeResult {}

  /** The proposal was rejected and nothing was appended. */
  sealed interface Rejection extends ProposeResult {}

  /**
   * This node is not the leader.
   *
   * @param leaderId the last known leader, or 0 if unknown
   */
  record NotLeader(long leaderId) implements Rejection {}

  /** A leadership transfer is in progress. Retry on the new leader. */
  record Transferring(long to) implements Rejection {}

  /** The limit on uncommitted bytes has been reached. */
  record TooManyUncommitted(long uncommittedBytes) implements Rejection {}

  /** Another membership change, at this index, is not applied yet. */
  record MembershipChangePending(long index) implements Rejection {}

  /** The change is not valid for the current membership. */
  record MembershipChangeInvalid(String problem) implements Rejection {}

  /** The new membership would not have an active majority. */
  record MembershipChangeLosesQuorum(Membership after) implements Rejection {}
}
