package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.mvcc.CommittedWrite;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * All stored MVCC records of one key, for debugging.
 *
 * @param lock null if the key is not locked
 * @param writes the write records, newest first
 * @param values the long values, in descending order of start timestamp
 */
public record MvccHistory(Lock lock, List<CommittedWrite> writes, List<StoredValue> values) {
  /** Number of records scanned between cancellation checks. */
  private static final int RECORDS_PER_CANCEL_CHECK = 1024;

  /**
   * A value that is too long to inline in a write record, and the start timestamp of its
   * transaction.
   */
  public record StoredValue(long startTs, Bytes value) {}

  public MvccHistory {
    writes = List.copyOf(writes);
    values = List.copyOf(values);
    Objects.requireNonNull(values, "values");
  }

  /**
   * Reads the history of a user key.
   *
   * @throws ResponseTooLargeException if its values and records exceed {@code bytesMax}
   */
  public static MvccHistory of(
      RegionSnapshot snapshot, PessimisticLockTable locks, Bytes key, long bytesMax) {
    byte[] encoded = Memcomparable.encode(key);
    RegionBounds.of(snapshot.region()).requireContains(encoded);
    long bytes = 0;
    List<CommittedWrite> writes = new ArrayList<>();
    List<StoredValue> values = new ArrayList<>();
    try (MvccReader reader = locks.reader(snapshot);
        EngineIterator stored =
            snapshot
                .data()
                .iterator(
                    ColumnFamily.DEFAULT,
                    IterateOptions.range(
                        encoded,
                        Bytes.wrap(MvccKeys.withTimestamp(encoded, 0)).next().toByteArray()))) {
      long at = Timestamps.MAX;
      for (CommittedWrite write = reader.newestWrite(key, at); write != null; ) {
        writes.add(write);
        bytes +=
            32 + (write.write().shortValue() == null ? 0 : write.write().shortValue().length());
        require(bytes, bytesMax);
        write = write.commitTs() == 0 ? null : reader.newestWrite(key, write.commitTs() - 1);
      }
      for (boolean on = stored.seekToFirst(); on; on = stored.next()) {
        Bytes value = Bytes.wrap(stored.value());
        values.add(new StoredValue(MvccKeys.timestamp(stored.key()), value));
        bytes += 16 + (long) value.length();
        require(bytes, bytesMax);
      }
      return new MvccHistory(reader.lock(key), writes, values);
    }
  }

  private static void require(long bytes, long bytesMax) {
    if (bytes > bytesMax) {
      throw new ResponseTooLargeException("MVCC history request", bytesMax);
    }
  }

  /**
   * Returns the first user key found in the region that the transaction has locked or written. May
   * scan every record of the region.
   *
   * @throws ReadCancelledException if the caller cancels the read
   */
  public static Optional<Bytes> keyOf(
      RegionSnapshot snapshot,
      PessimisticLockTable locks,
      long startTs,
      BooleanSupplier cancelled) {
    KeyRange range = RegionBounds.of(snapshot.region()).range();
    try (MvccReader reader = locks.reader(snapshot)) {
      List<LockedKey> locked = reader.locks(range, 1, lock -> lock.startTs() == startTs);
      if (!locked.isEmpty()) {
        return Optional.of(locked.get(0).key());
      }
    }
    IterateOptions options =
        IterateOptions.range(range.start().toByteArray(), range.end().toByteArray())
            .withoutFillingCache();
    try (EngineIterator records = snapshot.data().iterator(ColumnFamily.WRITE, options)) {
      int scanned = 0;
      for (boolean on = records.seekToFirst(); on; on = records.next()) {
        if (++scanned % RECORDS_PER_CANCEL_CHECK == 0 && cancelled.getAsBoolean()) {
          throw new ReadCancelledException();
        }
        if (Write.decode(records.value()).startTs() == startTs) {
          return Optional.of(MvccKeys.decode(MvccKeys.withoutTimestamp(records.key())));
        }
      }
    }
    return Optional.empty();
  }
}
