package io.arrowraft.raft.core;

/**
 * Indicates whether a leadership transfer was started. A transfer completes when another leader is
 * elected, or is aborted after one election timeout.
 */
public sealed interface TransferResult {
  record Started() implements TransferResult {}

  /**
   * This node is not the leader.
   *
   * @param leaderId the last known leader, or 0 if unknown
   */
  record NotLeader(long leaderId) implements TransferResult {}

  /** The target is not a voter, or is already the leader. */
  record NotEligible(long peer) implements TransferResult {}
}
