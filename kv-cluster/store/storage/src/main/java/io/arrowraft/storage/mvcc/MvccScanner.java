package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Scans a range at a timestamp, forward or backward, into reusable buffers.
 *
 * <p>The scanner merges two cursors: one over the user keys that have write records, and one over
 * the locks that affect the view. Both are in key order, so a lock stops the scan at its key and
 * all earlier rows are final.
 *
 * <p>The lock cursor is opened only after such a lock is found. Until then, the scanner reads rows
 * first and then checks only the key range they cover for locks. Every released lock leaves a
 * tombstone that the engine must skip, so an unbounded search for the next lock would skip the
 * tombstones of the whole range, however few rows are requested.
 */
public final class MvccScanner implements AutoCloseable {
  private static final int KEYS_BETWEEN_CANCEL_CHECKS = 64;

  private final EngineReader engine;
  private final KeyRange range;
  private final ScanOptions options;
  private final ReadCounters counters = new ReadCounters();
  private final RowCursor rows;

  /** The key from which, in scan direction, locks have not been checked yet. */
  private Bytes unsearched;

  /**
   * True while the scan must check for locks, has not found one yet, and has not yet checked the
   * whole range.
   */
  private boolean searching;

  /** Cursor over the locks that affect the read. Null until the first such lock is found. */
  private LockCursor locks;

  private ByteBuffer longValueKey = ByteBuffer.allocateDirect(256);
  private int keysSinceCancelCheck;

  /** Number of visible rows to skip before the next sampled row. */
  private int unsampled;

  /**
   * Opens a scan over {@code engine}, usually a snapshot. The caller must close the snapshot after
   * the scanner.
   */
  public MvccScanner(EngineReader engine, KeyRange range, ScanOptions options) {
    this.engine = Objects.requireNonNull(engine, "engine");
    this.range = Objects.requireNonNull(range, "range");
    this.options = Objects.requireNonNull(options, "options");
    ReadView view = options.view();
    if (range.isEmpty()) {
      rows = null;
      return;
    }
    unsearched = options.reverse() ? range.end() : range.start();
    searching = view.isolation() == ReadView.Isolation.SNAPSHOT;
    IterateOptions bounds =
        IterateOptions.range(range.start().unsafeArray(), range.end().unsafeArray());
    if (!options.fillCache()) {
      bounds = bounds.withoutFillingCache();
    }
    RecordCursor cursor = new RecordCursor(engine.iterator(ColumnFamily.WRITE, bounds), counters);
    rows =
        options.reverse()
            ? new BackwardRowCursor(cursor, view.readTs())
            : new ForwardRowCursor(cursor, view.readTs());
  }

  /**
   * Appends rows to the batch until it has {@code maxRows} rows or is full, a lock blocks the scan,
   * the range ends or the scan is cancelled. Resumes where the previous call stopped.
   */
  public ScanResult fill(KeyValueBatch batch, int maxRows) {
    if (!searching) {
      return merge(batch, maxRows);
    }
    int rowsBefore = batch.rows();
    long bytesBefore = counters.valueBytes;
    int unsampledBefore = unsampled;
    byte[] savedPosition = rows.position();
    ScanResult result = merge(batch, maxRows);
    Bytes reached = reached();
    searching = rows.valid();
    if (!hasLocks(subrange(unsearched, reached))) {
      unsearched = reached;
      return result;
    }
    searching = false;
    counters.processedKeys -= batch.rows() - rowsBefore;
    counters.valueBytes = bytesBefore;
    batch.truncate(rowsBefore);
    unsampled = unsampledBefore;
    if (savedPosition != null) {
      rows.returnTo(savedPosition);
    }
    locks = cursor(subrange(unsearched, options.reverse() ? range.start() : range.end()));
    return merge(batch, maxRows);
  }

  private ScanResult merge(KeyValueBatch batch, int maxRows) {
    while (true) {
      int order = nextSource();
      if (order == NOTHING_LEFT) {
        return new ScanResult.Exhausted();
      }
      if (batch.rows() >= maxRows || batch.isFull()) {
        return new ScanResult.Full(resumeKey(order));
      }
      if (++keysSinceCancelCheck >= KEYS_BETWEEN_CANCEL_CHECKS) {
        keysSinceCancelCheck = 0;
        if (options.cancelled().getAsBoolean()) {
          return new ScanResult.Cancelled(resumeKey(order));
        }
      }
      if (order == ROW_FIRST) {
        takeRow(batch);
      } else if (locks.verdict() == ReadView.Verdict.BLOCKED) {
        return new ScanResult.Locked(blockingLocks(), resumeKey(order));
      } else {
        readThroughLock(batch, order);
      }
    }
  }

  /** Returns the key up to which, in scan direction, all rows have been read. */
  private Bytes reached() {
    if (!rows.valid()) {
      return options.reverse() ? range.start() : range.end();
    }
    Bytes next = Bytes.wrap(Arrays.copyOf(rows.key(), rows.keyLength()));
    return options.reverse() ? next.next() : next;
  }

  private KeyRange subrange(Bytes from, Bytes to) {
    return options.reverse() ? new KeyRange(to, from) : new KeyRange(from, to);
  }

  private boolean hasLocks(KeyRange subrange) {
    if (subrange.isEmpty()) {
      return false;
    }
    try (LockCursor cursor = cursor(subrange)) {
      return cursor.valid();
    }
  }

  private LockCursor cursor(KeyRange subrange) {
    return new LockCursor(engine, subrange, options.view(), options.reverse(), counters);
  }

  /**
   * Skips the locked key after a {@link ScanResult.Locked} result, so that the scan can continue.
   */
  public void skipLocked() {
    int order = nextSource();
    if (order != LOCK_FIRST && order != SAME_KEY) {
      throw new IllegalStateException("The scanner is not positioned on a locked key");
    }
    if (order == SAME_KEY) {
      rows.skipRow();
    }
    locks.advance();
  }

  /**
   * Scans until there are {@code limit} entries or {@code bytesMax} bytes. A locked key becomes an
   * entry instead of stopping the scan.
   *
   * @param entries receives the entries
   * @return the reason the scan stopped; never {@code Locked}
   */
  public ScanResult collect(List<ScanEntry> entries, int limit, int bytesMax) {
    KeyValueBatch batch = new KeyValueBatch(bytesMax);
    int blocked = 0;
    int taken = 0;
    while (true) {
      ScanResult result = fill(batch, limit - blocked);
      for (; taken < batch.rows(); taken++) {
        entries.add(new ScanEntry.Row(batch.key(taken), batch.value(taken)));
      }
      if (!(result instanceof ScanResult.Locked locked)) {
        return result;
      }
      entries.add(new ScanEntry.Blocked(locked.locks().get(0)));
      blocked++;
      skipLocked();
    }
  }

  /** Returns the statistics accumulated so far. */
  public ScanStatistics statistics() {
    return counters.statistics();
  }

  @Override
  public void close() {
    if (rows != null) {
      rows.close();
    }
    if (locks != null) {
      locks.close();
    }
  }

  private static final int NOTHING_LEFT = 0;
  private static final int ROW_FIRST = 1;
  private static final int LOCK_FIRST = 2;
  private static final int SAME_KEY = 3;

  /**
   * Returns whether the next key in scan direction comes from the row cursor, the lock cursor, both
   * or neither.
   */
  private int nextSource() {
    boolean hasRow = rows != null && rows.valid();
    boolean hasLock = locks != null && locks.valid();
    if (!hasLock) {
      return hasRow ? ROW_FIRST : NOTHING_LEFT;
    }
    if (!hasRow) {
      return LOCK_FIRST;
    }
    byte[] lockKey = locks.encodedKey();
    int order = Arrays.compareUnsigned(rows.key(), 0, rows.keyLength(), lockKey, 0, lockKey.length);
    if (order == 0) {
      return SAME_KEY;
    }
    return order < 0 != options.reverse() ? ROW_FIRST : LOCK_FIRST;
  }

  private void takeRow(KeyValueBatch batch) {
    WriteView visible = rows.takeRow();
    if (visible == null || !isSampled()) {
      return;
    }
    long before = batch.byteSize();
    startRow(batch, rows.row(), rows.rowLength());
    if (!options.keyOnly()) {
      if (visible.hasShortValue()) {
        batch.appendValue(visible.source(), visible.valueAt(), visible.valueLength());
      } else {
        appendLongValue(batch, rows.row(), rows.rowLength(), visible.startTs());
      }
    }
    endRow(batch, before, rows.commitTs);
  }

  /** Returns whether the next visible row is in the sample. Must be called once per row. */
  private boolean isSampled() {
    if (unsampled > 0) {
      unsampled--;
      return false;
    }
    unsampled = options.sampleStep() - 1;
    return true;
  }

  private void readThroughLock(KeyValueBatch batch, int order) {
    Lock lock = locks.locked().lock();
    if (lock.type() == LockType.PUT && isSampled()) {
      long before = batch.byteSize();
      byte[] key = locks.encodedKey();
      startRow(batch, key, key.length);
      if (!options.keyOnly()) {
        if (lock.shortValue() != null) {
          batch.appendValue(lock.shortValue().unsafeArray(), 0, lock.shortValue().length());
        } else {
          appendLongValue(batch, key, key.length, lock.startTs());
        }
      }
      endRow(batch, before, 0);
    }
    if (order == SAME_KEY) {
      rows.skipRow();
    }
    locks.advance();
  }

  private void startRow(KeyValueBatch batch, byte[] key, int length) {
    if (options.valueOnly()) {
      counters.valueBytes +=
          Memcomparable.uncheckedDecodedLength(key, length); // still counts as read
    } else {
      batch.appendKey(key, length);
    }
  }

  private void endRow(KeyValueBatch batch, long bytesBefore, long commitTs) {
    batch.endRow(commitTs);
    counters.processedKeys++;
    counters.valueBytes += batch.byteSize() - bytesBefore;
  }

  private void appendLongValue(KeyValueBatch batch, byte[] key, int length, long startTs) {
    int size = length + MvccKeys.TIMESTAMP_BYTES;
    if (longValueKey.capacity() < size) {
      longValueKey = ByteBuffer.allocateDirect(size * 2);
    }
    // Timestamps are stored bitwise inverted.
    longValueKey.clear().put(key, 0, length).putLong(~startTs).flip();
    ByteBuffer target = batch.reserveValue(Lock.SHORT_VALUE_BYTES_MAX + 1);
    int capacity = target.remaining();
    int found = engine.get(ColumnFamily.DEFAULT, longValueKey, target);
    if (found > capacity) {
      found = engine.get(ColumnFamily.DEFAULT, longValueKey, batch.reserveValue(found));
    }
    if (found < 0) {
      throw MvccReader.missingValue(MvccKeys.decode(key, length), startTs);
    }
  }

  /** Returns the current lock and the blocking locks after it, up to the limit. */
  private List<LockedKey> blockingLocks() {
    List<LockedKey> blocking = new ArrayList<>();
    blocking.add(locks.locked());
    Bytes key = Bytes.wrap(locks.encodedKey());
    KeyRange ahead =
        options.reverse()
            ? new KeyRange(range.start(), key)
            : new KeyRange(key.next(), range.end());
    if (ahead.isEmpty()) {
      return blocking;
    }
    try (LockCursor cursor = cursor(ahead)) {
      for (; cursor.valid() && blocking.size() < options.locksMax(); cursor.advance()) {
        if (cursor.verdict() == ReadView.Verdict.BLOCKED) {
          blocking.add(cursor.locked());
        }
      }
    }
    return blocking;
  }

  private Bytes resumeKey(int order) {
    Bytes next =
        order == ROW_FIRST ? MvccKeys.decode(rows.key(), rows.keyLength()) : locks.locked().key();
    return options.reverse() ? next.next() : next;
  }
}
