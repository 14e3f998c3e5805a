package io.arrowraft.raft;

/** The result of preparing a linearizable read. */
public sealed interface ReadOutcome {
  /**
   * The local state machine has applied every write that was acknowledged before the read was
   * requested.
   */
  record Ready(long index) implements ReadOutcome {}

  /**
   * The leader's state machine blocked the read.
   *
   * @param conflict the encoded conflict that blocks the read
   */
  record Blocked(byte[] conflict) implements ReadOutcome {}

  sealed interface Failed extends ReadOutcome {}

  /** No leader is known, or the leader changed while the read was pending. */
  record NoLeader(long leaderPeer) implements Failed {}

  record Overloaded(int pending) implements Failed {}

  /** The read was not confirmed, or its index was not applied, within the timeout. */
  record TimedOut() implements Failed {}

  record Closed() implements Failed {}
}
