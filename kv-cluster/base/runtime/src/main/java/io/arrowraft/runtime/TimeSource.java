package io.arrowraft.runtime;

/** Provides a node's monotonic and wall clocks. Thread-safe. */
public interface TimeSource {
  /**
   * Returns monotonic time in nanoseconds since an arbitrary origin. Use it for deadlines, leases
   * and latencies.
   */
  long nanos();

  /**
   * Returns wall-clock time in milliseconds since the epoch, which may jump. Use it for timestamps
   * that users or other nodes read.
   */
  long wallMillis();
}
