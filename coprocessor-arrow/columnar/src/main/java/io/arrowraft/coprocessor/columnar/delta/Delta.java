package io.arrowraft.coprocessor.columnar.delta;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/**
 * Tracks the rows in a column chunk's key range for which the chunk is out of date, and holds the
 * newest change of each such row.
 */
public final class Delta {
  /** Estimated object overhead per entry. */
  private static final int OVERHEAD_BYTES = 200;

  record Entry(ChangedKey key, Change change) {}

  private final NavigableMap<Bytes, Entry> entries = new TreeMap<>();
  private final long horizon;
  private long keyBytes;
  private long valueBytes;
  private int marks;

  /**
   * Cached immutable snapshot of the changes. Cleared by every change and rebuilt by the next read.
   */
  private Overlay overlay;

  /**
   * Creates an empty delta.
   *
   * @param horizon the oldest timestamp at which the chunk can be read; no key outside the delta
   *     has a newer version
   */
  public Delta(long horizon) {
    this.horizon = horizon;
  }

  /** Records a change. Changes may arrive more than once and out of timestamp order. */
  public void add(Bytes key, Change change) {
    Entry known = entries.get(key);
    if (known == null) {
      keyBytes += OVERHEAD_BYTES + key.length();
    } else if (Timestamps.isAfter(known.change().commitTs(), change.commitTs())) {
      return;
    } else {
      count(known.change(), -1);
    }
    // If the change is not newer than the horizon, the chunk's row may be newer than the change.
    // Record only that the key changed, so that reads use the row store.
    Change newest =
        Timestamps.isAfter(change.commitTs(), horizon) ? change : Change.mark(change.commitTs());
    entries.put(key, new Entry(known == null ? new ChangedKey(key) : known.key(), newest));
    count(newest, 1);
    overlay = null;
  }

  /**
   * Frees the row values held in memory. Each put becomes a {@code MARK}, whose value is then read
   * from the row store.
   */
  public void dropValues() {
    replaceAll(
        change -> change.kind() == Change.Kind.PUT ? Change.mark(change.commitTs()) : change);
  }

  /**
   * Clears the Raft log indexes of the changes. Used when the chunk moves to another region, which
   * has a different log.
   */
  public void clearIndexes() {
    replaceAll(change -> new Change(change.kind(), change.commitTs(), 0, change.value()));
  }

  private void replaceAll(UnaryOperator<Change> replacement) {
    entries.replaceAll(
        (key, entry) -> {
          Change next = replacement.apply(entry.change());
          count(entry.change(), -1);
          count(next, 1);
          return new Entry(entry.key(), next);
        });
    overlay = null;
  }

  private void count(Change change, int sign) {
    valueBytes += (long) sign * change.value().length();
    marks += change.kind() == Change.Kind.MARK ? sign : 0;
  }

  /** Returns a snapshot of the current changes. */
  public Overlay overlay() {
    if (overlay == null) {
      overlay = new Overlay(entries.values().toArray(Delta.Entry[]::new));
    }
    return overlay;
  }

  /** Passes each change to {@code action}, in key order. */
  public void forEach(BiConsumer<Bytes, Change> action) {
    entries.forEach((key, entry) -> action.accept(key, entry.change()));
  }

  public boolean contains(Bytes key) {
    return entries.containsKey(key);
  }

  /** Returns the oldest timestamp at which the chunk can be read. */
  public long horizon() {
    return horizon;
  }

  public int size() {
    return entries.size();
  }

  public int marks() {
    return marks;
  }

  /** Returns the estimated memory usage. */
  public long bytes() {
    return keyBytes + valueBytes;
  }

  /** Returns the number of bytes that {@link #dropValues} would free. */
  public long valueBytes() {
    return valueBytes;
  }
}
