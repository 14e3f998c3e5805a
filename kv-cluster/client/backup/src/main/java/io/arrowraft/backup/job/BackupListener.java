package io.arrowraft.backup.job;

/**
 * Receives progress updates from a backup or restore. Called by one thread at a time. An exception
 * thrown by the listener aborts the operation, which can be resumed later.
 */
public interface BackupListener {
  BackupListener SILENT = new BackupListener() {};

  /**
   * Called when a phase starts, which also ends the previous phase.
   *
   * @param expected the approximate number of steps in the phase
   */
  default void begin(String phase, long expected) {}

  /**
   * Reports the number of completed steps in the current phase. Must not block, because it may run
   * on the client's event loop.
   */
  default void reached(long steps) {}

  /** Reports an informational message for the user. */
  default void note(String text) {}
}
