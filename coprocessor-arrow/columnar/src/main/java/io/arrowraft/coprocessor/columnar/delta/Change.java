package io.arrowraft.coprocessor.columnar.delta;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;

/**
 * A committed version of a row.
 *
 * @param index the entry of the region's log that brought it; 0 if every reader has that entry
 * @param value in the row format; empty but for a {@link Kind#PUT}
 */
public record Change(Kind kind, long commitTs, long index, Bytes value) {
  /** What is known of the row. */
  public enum Kind {
    PUT,
    DELETE,
    /** Only that it has changed: the row store is asked. */
    MARK
  }

  public static Change put(long commitTs, long index, Bytes value) {
    return new Change(Kind.PUT, commitTs, index, value);
  }

  public static Change delete(long commitTs, long index) {
    return new Change(Kind.DELETE, commitTs, index, Bytes.EMPTY);
  }

  public static Change mark(long commitTs) {
    return new Change(Kind.MARK, commitTs, 0, Bytes.EMPTY);
  }

  /** Whether this, as the newest version of its key, is what a read sees. */
  boolean answers(long readTs, long appliedIndex) {
    return kind != Kind.MARK && index <= appliedIndex && !Timestamps.isAfter(commitTs, readTs);
  }
}
