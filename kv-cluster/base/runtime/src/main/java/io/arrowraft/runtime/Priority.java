package io.arrowraft.runtime;

/**
 * The priority of a task relative to other tasks queued for the same threads. It affects only the
 * order: every accepted task runs, and each priority gets a share of the threads even under
 * sustained higher-priority load.
 */
public enum Priority {
  HIGH,
  NORMAL,
  LOW
}
