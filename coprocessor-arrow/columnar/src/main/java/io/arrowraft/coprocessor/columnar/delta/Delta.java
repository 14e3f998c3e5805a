package io.arrowraft.coprocessor.columnar.delta;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** The newest change of each key in a chunk's range for which the chunk no longer answers. */
public final class Delta {
  /** What the objects around a key and its value take. */
  private static final int OVERHEAD_BYTES = 200;

  record Entry(ChangedKey key, Change change) {}

  private final NavigableMap<Bytes, Entry> entries = new TreeMap<>();
  private final long horizon;
  private long keyBytes;
  private long valueBytes;
  private int marks;

  /** Null after a change, until somebody reads. */
  private Overlay overlay;

  /**
   * @param horizon no key outside of the delta has a version above this timestamp
   */
  public Delta(long horizon) {
    this.horizon = horizon;
  }

  /** Takes a change; they may come twice, and in another order than that of their timestamps. */
  public void add(Bytes key, Change change) {
    Entry known = entries.get(key);
    if (known == null) {
      keyBytes += OVERHEAD_BYTES + key.length();
    } else if (Timestamps.isAfter(known.change().commitTs(), change.commitTs())) {
      return;
    } else {
      count(known.change(), -1);
    }
    // At or below the horizon the chunk's own row may be the newer one.
    Change newest =
        Timestamps.isAfter(change.commitTs(), horizon) ? change : Change.mark(change.commitTs());
    entries.put(key, new Entry(known == null ? new ChangedKey(key) : known.key(), newest));
    count(newest, 1);
    overlay = null;
  }

  /** Frees the rows' bytes, and leaves marks. */
  public void dropValues() {
    replaceAll(
        change -> change.kind() == Change.Kind.PUT ? Change.mark(change.commitTs()) : change);
  }

  /** Forgets which entries brought the changes, since another region's log counts from now on. */
  public void forgetIndexes() {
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

  /** The changes as they are now. */
  public Overlay overlay() {
    if (overlay == null) {
      overlay = new Overlay(entries.values().toArray(Delta.Entry[]::new));
    }
    return overlay;
  }

  /** Tells of all changes, in key order. */
  public void forEach(BiConsumer<Bytes, Change> action) {
    entries.forEach((key, entry) -> action.accept(key, entry.change()));
  }

  public boolean contains(Bytes key) {
    return entries.containsKey(key);
  }

  /** The oldest timestamp at which the chunk can be read. */
  public long horizon() {
    return horizon;
  }

  public int size() {
    return entries.size();
  }

  public int marks() {
    return marks;
  }

  /** Memory that it takes, an estimate. */
  public long bytes() {
    return keyBytes + valueBytes;
  }

  /** What {@link #dropValues} would free. */
  public long valueBytes() {
    return valueBytes;
  }
}
