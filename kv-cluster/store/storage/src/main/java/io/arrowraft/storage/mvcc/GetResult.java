package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;

/** The outcome of reading one key at a timestamp. */
public sealed interface GetResult {
  /**
   * The key has a value.
   *
   * @param commitTs commit timestamp of the value; 0 if it was read from a lock
   */
  record Found(Bytes value, long commitTs) implements GetResult {}

  /** The key has no value at the timestamp. */
  record Absent() implements GetResult {}

  /** A lock must be resolved before the key can be read. */
  record Locked(LockedKey locked) implements GetResult {}
}
