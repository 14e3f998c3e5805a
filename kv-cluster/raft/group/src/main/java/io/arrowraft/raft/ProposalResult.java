package io.arrowraft.raft;

import io.arrowraft.raft.core.ProposeResult;

/** The immediate result of a proposal. Only an accepted proposal leads to a later callback. */
public sealed interface ProposalResult {
  record Accepted(long index, long term) implements ProposalResult {}

  /** The proposal was rejected and nothing was appended. */
  sealed interface Rejection extends ProposalResult {}

  /**
   * This replica is not the leader.
   *
   * @param leaderPeer the peer on which to retry, or 0 if unknown
   */
  record NotLeader(long leaderPeer) implements Rejection {}

  /** The proposal was prepared in a different term, so its preconditions may no longer hold. */
  record StaleTerm(long requiredTerm, long currentTerm) implements Rejection {}

  record TooLarge(long bytes, long bytesMax) implements Rejection {}

  /** The limit on the number or size of pending proposals has been reached. */
  record Overloaded(int proposals) implements Rejection {}

  /**
   * The Raft core rejected the proposal, for example because of a leadership transfer or a pending
   * membership change.
   */
  record Rejected(ProposeResult.Rejection reason) implements Rejection {}

  static ProposalResult of(ProposeResult result, int proposals) {
    if (result instanceof ProposeResult.Accepted accepted) {
      return new Accepted(accepted.index(), accepted.term());
    } else if (result instanceof ProposeResult.NotLeader notLeader) {
      return new NotLeader(notLeader.leaderId());
    } else if (result instanceof ProposeResult.TooManyUncommitted) {
      return new Overloaded(proposals);
    }
    return new Rejected((ProposeResult.Rejection) result);
  }
}
