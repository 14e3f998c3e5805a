package io.arrowraft.kv.keyvalue;

import io.arrowraft.keys.Bytes;
import java.util.Objects;

/**
 * The key range and the options of a scan. Immutable.
 *
 * @param start start key, inclusive; empty to start at the first key
 * @param end end key, exclusive; empty for no upper bound
 * @param descending whether to scan in descending key order
 * @param keysOnly whether to transfer only keys; the returned pairs then have empty values
 */
public record ScanRange(Bytes start, Bytes end, boolean descending, boolean keysOnly) {
  public ScanRange {
    Objects.requireNonNull(start, "start");
    Objects.requireNonNull(end, "end");
  }

  /** Returns an ascending scan that reads keys and values. */
  public static ScanRange of(Bytes start, Bytes end) {
    return new ScanRange(start, end, false, false);
  }

  /** Returns a copy that scans in descending order. */
  public ScanRange downwards() {
    return new ScanRange(start, end, true, keysOnly);
  }

  /** Returns a copy that reads only keys. */
  public ScanRange withoutValues() {
    return new ScanRange(start, end, descending, true);
  }

  /** Returns the remainder of this range, given the continuation key of a page. */
  public ScanRange continuedAt(Bytes continuation) {
    return descending
        ? new ScanRange(start, continuation, true, keysOnly)
        : new ScanRange(continuation, end, false, keysOnly);
  }

  /**
   * Same as {@link #continuedAt}, for a key from an untrusted source: it never widens the range.
   */
  public ScanRange narrowedTo(Bytes continuation) {
    boolean narrows =
        descending
            ? !continuation.isEmpty() && (end.isEmpty() || continuation.compareTo(end) < 0)
            : continuation.compareTo(start) > 0;
    return narrows ? continuedAt(continuation) : this;
  }

  public boolean isEmpty() {
    return !end.isEmpty() && start.compareTo(end) >= 0;
  }
}
