package io.arrowraft.raft.core;

/**
 * Indicates whether a read index request was started. The read is confirmed only when a {@link
 * ReadState} with the request's context is returned.
 */
public sealed interface ReadIndexResult {
  record Started() implements ReadIndexResult {}

  /** No leader is known. */
  record NoLeader() implements ReadIndexResult {}

  record TooManyPending(int pending) implements ReadIndexResult {}
}
