package io.arrowraft.bench.targets;

import java.util.List;

/** A key-value store under test. Its methods block, and are called by many threads concurrently. */
public interface KeyValueTarget extends AutoCloseable {
  /** Writes a value, and returns once it is synced. */
  void put(byte[] key, byte[] value);

  /** Reads the latest acknowledged value; null if there is none. */
  byte[] get(byte[] key);

  /**
   * Returns the cumulative number of log syncs on all replicas, or a negative number if unknown.
   */
  long syncs();

  /** Returns the processes of the stores; empty if they run in this process. */
  default List<ProcessHandle> storeProcesses() {
    return List.of();
  }

  @Override
  void close();
}
