package io.arrowraft.sql.replicate;

/** Receives the messages and the progress of a replication, on any thread. */
public interface ReplicationListener {
  void note(String message);

  /** Called several times per second during a copy. {@code expected} is an estimate. */
  default void copying(long rows, long expected) {}

  default void copyEnded() {}
}
