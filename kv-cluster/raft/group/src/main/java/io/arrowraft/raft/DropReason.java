package io.arrowraft.raft;

/** The reason why an accepted proposal is not returned with its committed entry. */
public enum DropReason {
  /** Another leader's entry replaced the proposal, which will never be applied. */
  SUPERSEDED,
  /**
   * A snapshot covers the proposal's index, so this replica cannot determine whether it was
   * applied.
   */
  UNKNOWN,
  /** The group was closed. The proposal may or may not be applied. */
  CLOSED
}
