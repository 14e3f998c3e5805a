package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;

/** One result of a scan that reports locked keys instead of stopping at them. */
public sealed interface ScanEntry {
  /**
   * A visible row.
   *
   * @param value empty in a key-only scan
   * @param commitTs the commit timestamp; 0 if it was not looked up, as in scans
   */
  record Row(Bytes key, Bytes value, long commitTs) implements ScanEntry {
    public Row(Bytes key, Bytes value) {
      this(key, value, 0);
    }
  }

  /** A key that cannot be read before its lock is resolved. */
  record Blocked(LockedKey locked) implements ScanEntry {}
}
