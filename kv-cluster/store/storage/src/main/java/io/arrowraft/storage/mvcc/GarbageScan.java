package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A paginated scan for versions that are invisible to every read at or above a safe point.
 *
 * <p>Among the records of a key at or below the safe point, only the newest PUT is kept, and only
 * if no newer DELETE at or below the safe point hides it. LOCK and ROLLBACK records are ignored
 * when choosing that PUT and are removed. A DELETE is removed after all the versions it hides, so
 * that an unapplied page cannot resurrect deleted data. A PUT whose GC fence shows that a newer
 * version was already removed is treated as removed too (rule 34).
 *
 * <p>The scan relies on the safe point's guarantees: no transaction that started at or before it
 * still holds a lock, acquires one or commits at or below it, and there are no reads below it.
 */
public final class GarbageScan {
  /**
   * Limits for one page.
   *
   * @param removalsMax maximum number of records to remove
   * @param recordsMax number of scanned records after which the page ends, once the current key is
   *     finished
   */
  public record Limits(int removalsMax, int recordsMax) {
    public Limits {
      if (removalsMax < 1 || recordsMax < 1) {
        throw new IllegalArgumentException(
            "Page limits must be positive: removalsMax="
                + removalsMax
                + ", recordsMax="
                + recordsMax);
      }
    }
  }

  /**
   * The start position of a page.
   *
   * @param from a storage key
   * @param newerChange when resuming within a key, whether it has a PUT or DELETE above the safe
   *     point
   * @param counted when resuming within a key, whether its retained PUT has already been counted
   */
  public record Position(Bytes from, boolean newerChange, boolean counted) {
    public Position {
      Objects.requireNonNull(from, "from");
    }

    /** Returns the position at the start of a range. */
    public static Position startOf(KeyRange range) {
      return new Position(range.start(), false, false);
    }
  }

  /**
   * One page of results.
   *
   * @param writes storage keys of the write records to remove, ordered so that any prefix can
   *     safely be applied
   * @param values storage keys of the long values of those records
   * @param remaining number of remaining records other than each key's newest PUT; they may become
   *     garbage at a later safe point
   * @param scanned number of records scanned
   * @param nextPage start position of the next page, valid once this page is applied; empty at the
   *     end of the range
   */
  public record Page(
      List<byte[]> writes,
      List<byte[]> values,
      long remaining,
      long scanned,
      Optional<Position> nextPage) {
    public Page {
      writes = List.copyOf(writes);
      values = List.copyOf(values);
      Objects.requireNonNull(nextPage, "rest");
    }
  }

  private final long safePoint;
  private final Limits limits;
  private final WriteView view = new WriteView();
  private final List<byte[]> writes = new ArrayList<>();
  private final List<byte[]> values = new ArrayList<>();
  private long remaining;
  private long scanned;

  // State for the key being scanned.
  private byte[] key;
  private boolean newerChange;
  private boolean counted;
  private boolean newestVersionFound;
  private byte[] deferredWrite;
  private byte[] deferredValue;

  private GarbageScan(long safePoint, Limits limits) {
    this.safePoint = safePoint;
    this.limits = limits;
  }

  /** Scans one page of the given engine state. */
  public static Page run(
      EngineReader engine, KeyRange range, long safePoint, Position from, Limits limits) {
    IterateOptions options =
        IterateOptions.range(from.from().unsafeArray(), range.end().unsafeArray())
            .withoutFillingCache();
    try (RecordCursor records =
        new RecordCursor(engine.iterator(ColumnFamily.WRITE, options), new ReadCounters())) {
      return new GarbageScan(safePoint, limits).page(records, from);
    }
  }

  private Page page(RecordCursor records, Position from) {
    newerChange = from.newerChange();
    counted = from.counted();
    boolean first = true;
    for (boolean on = records.seekToFirst(); on; on = records.next()) {
      if (first) {
        key = Arrays.copyOf(records.key(), records.userLength());
        boolean midway = from.from().length() == key.length + MvccKeys.TIMESTAMP_BYTES;
        if (!midway || !from.from().startsWith(Bytes.wrap(key))) {
          newerChange = false; // the resume key has no more records
          counted = false;
        }
        first = false;
      } else if (!records.isVersionOf(key, key.length)) {
        endKey();
        byte[] next = Arrays.copyOf(records.key(), records.userLength());
        if (isFull() || scanned >= limits.recordsMax()) {
          return result(Optional.of(new Position(Bytes.wrap(next), false, false)));
        }
        beginKey(next);
      } else if (isFull()) {
        // The page is full in the middle of a key. Resume at the key's newest record at or below
        // the safe point, which must stay until the older versions that it hides are removed.
        byte[] midway = MvccKeys.withTimestamp(key, safePoint);
        return result(Optional.of(new Position(Bytes.wrap(midway), newerChange, counted)));
      }
      examine(records);
    }
    if (key != null) {
      endKey();
    }
    return result(Optional.empty());
  }

  private boolean isFull() {
    return writes.size() >= limits.removalsMax();
  }

  private void beginKey(byte[] encoded) {
    key = encoded;
    newerChange = false;
    counted = false;
    newestVersionFound = false;
  }

  private void examine(RecordCursor records) {
    scanned++;
    records.parse(view);
    if (Timestamps.isAfter(records.timestamp(), safePoint)) {
      remaining++;
      if (!newerChange && view.type().changesData()) {
        newerChange = true;
        remaining -= view.type() == WriteType.PUT ? 1 : 0;
      }
    } else if (newestVersionFound) {
      remove(records);
    } else {
      switch (view.type()) {
        case LOCK, ROLLBACK -> remove(records);
        case DELETE -> deferRemoval(records);
        case PUT -> {
          if (view.isValidAt(safePoint)) {
            keep();
          } else {
            deferRemoval(records);
          }
        }
      }
    }
  }

  private void keep() {
    newestVersionFound = true;
    if (!counted) {
      counted = true;
      remaining += newerChange ? 1 : 0;
    }
  }

  private void deferRemoval(RecordCursor records) {
    newestVersionFound = true;
    deferredWrite = storedKey(records);
    deferredValue = valueKey();
  }

  private void remove(RecordCursor records) {
    writes.add(storedKey(records));
    byte[] value = valueKey();
    if (value != null) {
      values.add(value);
    }
  }

  private void endKey() {
    if (deferredWrite != null) {
      writes.add(deferredWrite);
      if (deferredValue != null) {
        values.add(deferredValue);
      }
      deferredWrite = null;
      deferredValue = null;
    }
  }

  private static byte[] storedKey(RecordCursor records) {
    return Arrays.copyOf(records.key(), records.keyLength());
  }

  /**
   * Returns the storage key of the record's long value, or null if it has no value or an inline
   * one.
   */
  private byte[] valueKey() {
    return view.type() == WriteType.PUT && !view.hasShortValue()
        ? MvccKeys.withTimestamp(key, view.startTs())
        : null;
  }

  private Page result(Optional<Position> nextPage) {
    return new Page(writes, values, remaining, scanned, nextPage);
  }
}
