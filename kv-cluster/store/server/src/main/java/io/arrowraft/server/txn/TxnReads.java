package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.server.region.QueryKind;
import io.arrowraft.server.region.RegionLoad;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.ResponseMemory;
import io.arrowraft.storage.mvcc.GetResult;
import io.arrowraft.storage.mvcc.KeyValueBatch;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.MvccScanner;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.storage.mvcc.ScanEntry;
import io.arrowraft.storage.mvcc.ScanOptions;
import io.arrowraft.storage.mvcc.ScanResult;
import io.arrowraft.storage.mvcc.ScanStatistics;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Reads transactional data from one region's snapshot. Keys are unencoded. Keys outside the region
 * and timestamps below the GC safe point are rejected.
 */
public final class TxnReads {
  private static final int FIRST_ROWS = 256;
  private static final long STEP_BYTES = 1 << 20;

  private TxnReads() {}

  /** The result of a read and its statistics. */
  public record Read<T>(T result, ScanStatistics cost) {}

  public static Read<GetResult> get(RegionSnapshot snapshot, Bytes key, ReadView view) {
    snapshot.requireReadable(view.readTs());
    RegionBounds.of(snapshot.region()).requireContains(Memcomparable.encode(key));
    try (MvccReader reader = reader(snapshot)) {
      GetResult result = reader.get(key, view);
      count(snapshot, QueryKind.GET, key, reader.statistics());
      return new Read<>(result, reader.statistics());
    }
  }

  /**
   * Reads several keys. Absent keys are omitted, and locked keys are returned with their locks.
   *
   * @throws ResponseTooLargeException if the result exceeds {@code bytesMax}
   */
  public static Read<List<ScanEntry>> batchGet(
      RegionSnapshot snapshot, List<Bytes> keys, ReadView view, long bytesMax) {
    snapshot.requireReadable(view.readTs());
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    List<ScanEntry> entries = new ArrayList<>(keys.size());
    long bytes = 0;
    try (MvccReader reader = reader(snapshot)) {
      for (Bytes key : keys) {
        bounds.requireContains(Memcomparable.encode(key));
        GetResult result = reader.get(key, view);
        if (result instanceof GetResult.Found found) {
          snapshot.responseMemory().add(found.value().length());
          bytes += key.length() + (long) found.value().length();
          if (bytes > bytesMax) {
            throw new ResponseTooLargeException("batch get", bytesMax);
          }
          entries.add(new ScanEntry.Row(key, found.value(), found.commitTs()));
        } else if (result instanceof GetResult.Locked locked) {
          bytes += key.length() + locked.locked().lock().keyBytes();
          if (bytes > bytesMax) {
            throw new ResponseTooLargeException("batch get", bytesMax);
          }
          entries.add(new ScanEntry.Blocked(locked.locked()));
        }
      }
      if (!keys.isEmpty()) {
        count(snapshot, QueryKind.GET, keys.get(0), reader.statistics());
      }
      return new Read<>(entries, reader.statistics());
    }
  }

  /**
   * Reads the values that a pipelined transaction has flushed. Other keys are omitted.
   *
   * @param owner the restricted user that must own the locks; empty to read any lock
   * @throws ResponseTooLargeException if the result exceeds {@code bytesMax}
   */
  public static Read<List<ScanEntry>> flushed(
      RegionSnapshot snapshot, List<Bytes> keys, long startTs, Bytes owner, long bytesMax) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    List<ScanEntry> entries = new ArrayList<>();
    long bytes = 0;
    try (MvccReader reader = reader(snapshot)) {
      for (Bytes key : keys) {
        bounds.requireContains(Memcomparable.encode(key));
        Optional<Bytes> value = reader.flushed(key, startTs);
        if (value.isPresent() && (owner.isEmpty() || reader.lock(key).owner().equals(owner))) {
          bytes += key.length() + (long) value.get().length();
          if (bytes > bytesMax) {
            throw new ResponseTooLargeException("buffer batch get", bytesMax);
          }
          entries.add(new ScanEntry.Row(key, value.get()));
        }
      }
      return new Read<>(entries, reader.statistics());
    }
  }

  private static void count(
      RegionSnapshot snapshot, QueryKind kind, Bytes key, ScanStatistics cost) {
    RegionLoad load = snapshot.load();
    load.onRead(kind, cost.processedKeys(), cost.valueBytes());
    if (load.isSampleWanted()) {
      load.sample(KeyRange.point(Memcomparable.encode(key)));
    }
  }

  /**
   * A scan request with unencoded keys.
   *
   * @param lower inclusive; empty for the region's start
   * @param upper exclusive; empty for the region's end
   * @param sampleStep returns only the first of every {@code sampleStep} rows; 1 for all rows
   */
  public record Scan(
      Bytes lower, Bytes upper, boolean descending, boolean keysOnly, int limit, int sampleStep) {}

  /**
   * Scans a range, returning locked keys as entries in key order. A result with fewer entries than
   * the limit means that the region has no more data in the range.
   *
   * @param buffers their size limits the response
   * @throws ResponseTooLargeException if the result fills a buffer; it is never truncated
   */
  public static Read<List<ScanEntry>> scan(
      RegionSnapshot snapshot,
      Scan scan,
      ReadView view,
      ScanBuffers buffers,
      BooleanSupplier cancelled) {
    snapshot.requireReadable(view.readTs());
    KeyRange range = range(snapshot, scan);
    List<ScanEntry> entries = new ArrayList<>();
    if (scan.limit() == 0 || range.isEmpty()) {
      return new Read<>(entries, ScanStatistics.NONE);
    }
    ScanOptions options =
        (scan.descending() ? ScanOptions.backward(view) : ScanOptions.forward(view))
            .withKeyOnly(scan.keysOnly())
            .withSampleStep(scan.sampleStep())
            .withCancelled(cancelled);
    KeyValueBatch batch = buffers.take();
    try (MvccScanner scanner = new MvccScanner(snapshot.data(), range, options)) {
      ScanResult result =
          collect(
              scanner, batch, entries, scan.limit(), buffers.bytesMax(), snapshot.responseMemory());
      if (result instanceof ScanResult.Full && entries.size() < scan.limit()) {
        throw new ResponseTooLargeException("scan", buffers.bytesMax(), middle(entries));
      }
      if (result instanceof ScanResult.Cancelled) {
        throw new ReadCancelledException();
      }
      countScan(snapshot, range, scan, entries, scanner.statistics());
      return new Read<>(entries, scanner.statistics());
    } finally {
      buffers.release(batch);
    }
  }

  private static Bytes middle(List<ScanEntry> entries) {
    if (entries.size() < 2) {
      return null;
    }
    ScanEntry entry = entries.get(entries.size() / 2);
    Bytes key =
        entry instanceof ScanEntry.Row row ? row.key() : ((ScanEntry.Blocked) entry).locked().key();
    return Bytes.wrap(Memcomparable.encode(key));
  }

  private static void countScan(
      RegionSnapshot snapshot,
      KeyRange range,
      Scan scan,
      List<ScanEntry> entries,
      ScanStatistics cost) {
    RegionLoad load = snapshot.load();
    load.onRead(QueryKind.SCAN, cost.processedKeys(), cost.valueBytes());
    if (!load.isSampleWanted()) {
      return;
    }
    KeyRange read = range;
    // A scan that reached its limit did not read the rest of its range.
    if (entries.size() >= scan.limit()
        && entries.get(entries.size() - 1) instanceof ScanEntry.Row last) {
      KeyRange reached = KeyRange.point(Memcomparable.encode(last.key()));
      read =
          scan.descending()
              ? new KeyRange(reached.start(), range.end())
              : new KeyRange(range.start(), reached.end());
    }
    load.sample(read);
  }

  /** Collects rows, adding an entry for each locked key instead of stopping at it. */
  private static ScanResult collect(
      MvccScanner scanner,
      KeyValueBatch batch,
      List<ScanEntry> entries,
      int limit,
      long bytesMax,
      ResponseMemory memory) {
    int taken = 0;
    int blocked = 0;
    long lockBytes = 0;
    while (true) {
      long before = batch.byteSize();
      int some = (int) Math.min(limit - blocked, batch.rows() + rowsAtOnce(batch));
      ScanResult result = scanner.fill(batch, some);
      memory.add(batch.byteSize() - before);
      for (; taken < batch.rows(); taken++) {
        entries.add(new ScanEntry.Row(batch.key(taken), batch.value(taken)));
      }
      if (result instanceof ScanResult.Full && some < limit - blocked && !batch.isFull()) {
        continue;
      }
      if (!(result instanceof ScanResult.Locked locked) || entries.size() == limit) {
        return result;
      }
      LockedKey first = locked.locks().get(0);
      long bytes = first.key().length() + first.lock().keyBytes();
      memory.add(bytes);
      lockBytes += bytes;
      if (lockBytes > bytesMax) {
        throw new ResponseTooLargeException("scan", bytesMax);
      }
      entries.add(new ScanEntry.Blocked(first));
      blocked++;
      scanner.skipLocked();
    }
  }

  /**
   * Returns how many rows to read next, so that memory is reserved in steps of about {@link
   * #STEP_BYTES}.
   */
  private static long rowsAtOnce(KeyValueBatch batch) {
    return batch.rows() == 0
        ? FIRST_ROWS
        : Math.max(1, STEP_BYTES * batch.rows() / Math.max(1, batch.byteSize()));
  }

  /**
   * Returns the locks of transactions that started at or before {@code maxTs}, in key order.
   *
   * @param unreplicated locks from the {@link PessimisticLockTable}
   * @throws ResponseTooLargeException as soon as their primary and secondary keys exceed {@code
   *     bytesMax}
   */
  public static List<LockedKey> locks(
      RegionSnapshot snapshot,
      NavigableMap<Bytes, Lock> unreplicated,
      Bytes start,
      Bytes end,
      long maxTs,
      int limit,
      long bytesMax) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    if (!start.isEmpty()) {
      bounds.requireContains(Memcomparable.encode(start));
    }
    KeyRange range = Memcomparable.encode(new KeyRange(start, end)).within(bounds.range());
    try (MvccReader reader = reader(snapshot, unreplicated)) {
      AtomicLong bytes = new AtomicLong();
      return reader.locks(
          range,
          limit,
          lock -> {
            boolean wanted = !Timestamps.isAfter(lock.startTs(), maxTs);
            if (wanted && bytes.addAndGet(lock.keyBytes()) > bytesMax) {
              throw new ResponseTooLargeException("lock scan", bytesMax);
            }
            return wanted;
          });
    }
  }

  /**
   * Returns a reader limited to the region's keys. The caller must close it before the snapshot.
   */
  public static MvccReader reader(RegionSnapshot snapshot) {
    return reader(snapshot, Collections.emptyNavigableMap());
  }

  static MvccReader reader(RegionSnapshot snapshot, NavigableMap<Bytes, Lock> unreplicated) {
    return new MvccReader(
        snapshot.data(), RegionBounds.of(snapshot.region()).range(), unreplicated);
  }

  private static KeyRange range(RegionSnapshot snapshot, Scan scan) {
    RegionBounds bounds = RegionBounds.of(snapshot.region());
    // The scan's starting bound must be in the region that the caller addressed.
    Bytes from = scan.descending() ? scan.upper() : scan.lower();
    if (!from.isEmpty()) {
      if (scan.descending()) {
        bounds.requireContainsAsEnd(Memcomparable.encode(from));
      } else {
        bounds.requireContains(Memcomparable.encode(from));
      }
    }
    return Memcomparable.encode(new KeyRange(scan.lower(), scan.upper())).within(bounds.range());
  }
}
