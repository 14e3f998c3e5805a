package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import java.util.List;

/**
 * The reason a scan stopped. Rows already appended are valid in every case. A resume key is a user
 * key: the inclusive start of the remaining range, or its exclusive end for a reverse scan.
 */
public sealed interface ScanResult {
  /** The batch reached its limit before the end of the range. */
  record Full(Bytes resumeKey) implements ScanResult {}

  /** The scan reached the end of the range. */
  record Exhausted() implements ScanResult {}

  /**
   * The next key is locked. Its lock comes first in the list, followed by later blocking locks so
   * that all can be resolved together.
   */
  record Locked(List<LockedKey> locks, Bytes resumeKey) implements ScanResult {
    public Locked {
      locks = List.copyOf(locks);
    }
  }

  /** The caller cancelled the scan. */
  record Cancelled(Bytes resumeKey) implements ScanResult {}
}
