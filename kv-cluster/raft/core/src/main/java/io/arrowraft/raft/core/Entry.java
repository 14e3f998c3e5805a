package io.arrowraft.raft.core;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * A Raft log entry. The data array is shared, not copied, and must not be modified after the entry
 * is created.
 *
 * @param term the term of the leader that created the entry, at least 1
 * @param index the position in the log, at least 1
 */
public record Entry(long term, long index, EntryType type, byte[] data) {
  /** Fixed overhead per entry, added to the data length when size limits are enforced. */
  static final int OVERHEAD_BYTES = 24;

  public Entry {
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(data, "data");
    if (term < 0 || index < 0) {
      throw new IllegalArgumentException(
          "Term and index must not be negative: " + term + ", " + index);
    }
  }

  public static Entry normal(long term, long index, byte[] data) {
    return new Entry(term, index, EntryType.NORMAL, data);
  }

  /**
   * Returns the data length plus a fixed overhead. This size counts toward the byte limits of
   * messages, log reads and caches.
   */
  public long sizeBytes() {
    return (long) data.length + OVERHEAD_BYTES;
  }

  public static long sizeBytes(List<Entry> entries) {
    long total = 0;
    for (Entry entry : entries) {
      total += entry.sizeBytes();
    }
    return total;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Entry that
        && term == that.term
        && index == that.index
        && type == that.type
        && Arrays.equals(data, that.data);
  }

  @Override
  public int hashCode() {
    return Objects.hash(term, index, type) * 31 + Arrays.hashCode(data);
  }

  @Override
  public String toString() {
    return term + "/" + index + " " + type + " " + data.length + "B";
  }
}
