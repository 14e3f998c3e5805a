package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;

/**
 * A paginated scan of the changes committed in a key range between two timestamps. Changes are
 * returned in storage order: by key, then newest first.
 *
 * <p>For example, for a key with versions {@code PUT x@10, PUT y@20, LOCK@25, DELETE@30}, the
 * changes in (10, 30] are {@code DELETE@30 (before: y), PUT y@20 (before: x)}. If only the newest
 * change is requested, the result is {@code DELETE@30 (before: x)}.
 *
 * <p>The result is complete only if garbage collection has not passed the lower timestamp. The scan
 * ignores locks: a caller that must be sure that nothing more can commit at or below the upper
 * timestamp has to check locks first.
 */
public final class ChangeScan {
  /**
   * Selects the changes to return.
   *
   * @param after exclusive lower bound on the commit timestamp
   * @param upTo inclusive upper bound on the commit timestamp
   * @param previousValues whether to also read the value that each change replaced
   * @param newestOnly whether to return only the last change of each key; its previous value is
   *     then the value as of {@code after}
   */
  public record ChangeFilter(long after, long upTo, boolean previousValues, boolean newestOnly) {}

  /**
   * Limits for one page. A page exceeds them by at most one change.
   *
   * @param bytesMax maximum size of the returned keys and values
   * @param recordsMax maximum number of records to scan
   */
  public record Limits(long bytesMax, long recordsMax) {
    public Limits {
      if (bytesMax < 1 || recordsMax < 1) {
        throw new IllegalArgumentException(
            "Page limits must be positive: bytesMax=" + bytesMax + ", recordsMax=" + recordsMax);
      }
    }
  }

  /**
   * The start position of a page.
   *
   * @param key the unencoded user key
   * @param upTo versions of this key above this timestamp have already been processed
   */
  public record Position(Bytes key, long upTo) {
    public Position {
      Objects.requireNonNull(key, "key");
    }
  }

  /**
   * One page of results.
   *
   * @param nextPage start position of the next page; empty at the end of the range
   */
  public record Page(
      List<MvccChange> changes, Optional<Position> nextPage, ScanStatistics statistics) {
    public Page {
      changes = List.copyOf(changes);
      Objects.requireNonNull(nextPage, "rest");
      Objects.requireNonNull(statistics, "statistics");
    }
  }

  private final EngineReader engine;
  private final RecordCursor records;
  private final ReadCounters counters;
  private final ChangeFilter filter;
  private final Limits limits;
  private final WriteView view = new WriteView();
  private final List<MvccChange> changes = new ArrayList<>();
  private long bytes;

  /** The encoded key being scanned, in the first {@link #keyLength} bytes. */
  private byte[] key = new byte[256];

  private int keyLength;

  private ChangeScan(
      EngineReader engine,
      RecordCursor records,
      ReadCounters counters,
      ChangeFilter filter,
      Limits limits) {
    this.engine = engine;
    this.records = records;
    this.counters = counters;
    this.filter = filter;
    this.limits = limits;
  }

  /**
   * Reads one page from the given engine state.
   *
   * @param range the range of encoded keys
   * @param from the position returned by the previous page; empty to start at the beginning of the
   *     range
   */
  public static Page run(
      EngineReader engine,
      KeyRange range,
      ChangeFilter filter,
      Optional<Position> from,
      Limits limits) {
    return run(engine, range, Optional.empty(), filter, from, limits);
  }

  /**
   * Reads one page, optionally restricted to known candidate keys.
   *
   * @param keys if present, the only keys to examine; they must be encoded, within the range and
   *     not before {@code from}
   */
  public static Page run(
      EngineReader engine,
      KeyRange range,
      Optional<SortedSet<Bytes>> keys,
      ChangeFilter filter,
      Optional<Position> from,
      Limits limits) {
    if (range.isEmpty() || keys.filter(SortedSet::isEmpty).isPresent()) {
      return new Page(List.of(), Optional.empty(), ScanStatistics.NONE);
    }
    IterateOptions options =
        IterateOptions.range(range.start().unsafeArray(), range.end().unsafeArray())
            .withoutFillingCache();
    ReadCounters counters = new ReadCounters();
    try (RecordCursor records =
        new RecordCursor(engine.iterator(ColumnFamily.WRITE, options), counters)) {
      ChangeScan scan = new ChangeScan(engine, records, counters, filter, limits);
      return keys.isPresent() ? scan.pageOf(keys.get(), from) : scan.page(from);
    }
  }

  private Page pageOf(SortedSet<Bytes> keys, Optional<Position> from) {
    for (Bytes encoded : keys) {
      Bytes plain = MvccKeys.decode(encoded.unsafeArray());
      Position at =
          from.filter(begun -> begun.key().equals(plain))
              .orElse(new Position(plain, filter.upTo()));
      if (isFull()) {
        return result(Optional.of(at));
      }
      records.seek(MvccKeys.withTimestamp(encoded.unsafeArray(), at.upTo()));
      if (records.isVersionOf(encoded.unsafeArray(), encoded.length())) {
        beginKey();
        Optional<Position> nextPage = collectKey(at.upTo());
        if (nextPage.isPresent()) {
          return result(nextPage);
        }
      }
    }
    return result(Optional.empty());
  }

  private Page page(Optional<Position> from) {
    long upTo = from.map(this::seek).orElse(filter.upTo());
    if (from.isEmpty()) {
      records.seekToFirst();
    }
    while (records.valid()) {
      if (isFull()) {
        Bytes next = MvccKeys.decode(records.key(), records.userLength());
        return result(Optional.of(new Position(next, filter.upTo())));
      }
      beginKey();
      Optional<Position> nextPage = collectKey(upTo);
      if (nextPage.isPresent()) {
        return result(nextPage);
      }
      skipKey();
      upTo = filter.upTo();
    }
    return result(Optional.empty());
  }

  /**
   * Seeks to a position and returns the highest timestamp still to be scanned for the key found
   * there.
   */
  private long seek(Position from) {
    byte[] encoded = Memcomparable.encode(from.key());
    records.seek(MvccKeys.withTimestamp(encoded, from.upTo()));
    return records.isVersionOf(encoded, encoded.length) ? from.upTo() : filter.upTo();
  }

  private boolean isFull() {
    return bytes >= limits.bytesMax() || counters.scannedVersions >= limits.recordsMax();
  }

  /**
   * Collects the changes of the current key at or below {@code upTo}. Returns the resume position
   * if the page fills up before the key is finished.
   */
  private Optional<Position> collectKey(long upTo) {
    MvccChange change = newest(upTo, filter.after());
    while (change != null) {
      long below = filter.newestOnly() ? filter.after() : change.commitTs() - 1;
      MvccChange older = newest(below, filter.previousValues() ? 0 : filter.after());
      add(older == null || !filter.previousValues() ? change : change.replacing(older.value()));
      boolean isLast = older == null || !Timestamps.isAfter(older.commitTs(), filter.after());
      if (!isLast && isFull()) {
        return Optional.of(new Position(change.key(), below));
      }
      change = isLast ? null : older;
    }
    return Optional.empty();
  }

  /** Returns the newest PUT or DELETE of the current key in {@code (after, upTo]}, or null. */
  private MvccChange newest(long upTo, long after) {
    while (advanceTo(upTo) && Timestamps.isAfter(records.timestamp(), after)) {
      records.parse(view);
      if (view.type().changesData()) {
        // A record whose GC fence is at or below upTo is invalid: a newer DELETE hid it and has
        // since been garbage-collected.
        return view.isValidAt(upTo) ? change() : null;
      }
      records.next();
    }
    return null;
  }

  private MvccChange change() {
    Bytes user = MvccKeys.decode(key, keyLength);
    Optional<Bytes> value =
        view.type() == WriteType.DELETE ? Optional.empty() : Optional.of(value(user));
    return new MvccChange(
        user, view.startTs(), records.timestamp(), value, Optional.empty(), view.txnSource());
  }

  private Bytes value(Bytes user) {
    if (view.hasShortValue()) {
      return view.shortValue();
    }
    byte[] stored = MvccKeys.withTimestamp(Arrays.copyOf(key, keyLength), view.startTs());
    byte[] value = engine.get(ColumnFamily.DEFAULT, stored);
    if (value == null) {
      throw MvccReader.missingValue(user, view.startTs());
    }
    return Bytes.wrap(value);
  }

  private void add(MvccChange change) {
    changes.add(change);
    bytes += change.byteSize();
    counters.processedKeys++;
    counters.valueBytes += change.value().map(Bytes::length).orElse(0);
  }

  private void beginKey() {
    keyLength = records.userLength();
    if (key.length < keyLength) {
      key = new byte[keyLength * 2];
    }
    System.arraycopy(records.key(), 0, key, 0, keyLength);
  }

  /**
   * Advances to the newest version of the key at or below {@code upTo}. Returns false if there is
   * none.
   */
  private boolean advanceTo(long upTo) {
    int steps = 0;
    while (records.isVersionOf(key, keyLength) && Timestamps.isAfter(records.timestamp(), upTo)) {
      if (steps++ < MvccReader.STEPS_BEFORE_SEEK) {
        records.next();
      } else {
        records.seek(MvccKeys.withTimestamp(Arrays.copyOf(key, keyLength), upTo));
      }
    }
    return records.isVersionOf(key, keyLength);
  }

  private void skipKey() {
    int steps = 0;
    while (records.isVersionOf(key, keyLength)) {
      if (steps++ < MvccReader.STEPS_BEFORE_SEEK) {
        records.next();
      } else {
        records.seek(MvccKeys.afterVersions(key, keyLength));
      }
    }
  }

  private Page result(Optional<Position> nextPage) {
    return new Page(changes, nextPage, counters.statistics());
  }
}
