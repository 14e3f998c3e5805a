package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Slice;

/**
 * Keeps range deletions from slowing down seeks. RocksDB skips a deleted range in one step if the
 * range tombstone is in a newer memtable or SST file than the keys, but key by key if they are in
 * the same one. This class therefore flushes a memtable that has many keys in a range before the
 * range is deleted.
 */
final class RangeDeletions implements AutoCloseable {
  /** Maximum number of deleted keys that a seek may have to skip one by one. */
  private static final long SKIPPED_KEYS_MAX = 1_000;

  private final RocksDB db;
  private final FlushOptions asyncFlush =
      new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true);

  RangeDeletions(RocksDB db) {
    this.db = db;
  }

  /** Flushes the memtable if necessary. Must be called before {@code range} is written. */
  void prepare(WriteBatch.DeleteRange range, ColumnFamilyHandle family) throws RocksDBException {
    byte[] last = range.end().length > 0 ? range.end() : RocksBatchEncoder.BEYOND_ALL_KEYS;
    if (range.family() == ColumnFamily.RAFT || Arrays.compareUnsigned(range.start(), last) >= 0) {
      return; // Raft logs are short-lived; avoid flushing them
    }
    long keysInRange;
    try (Slice start = new Slice(range.start());
        Slice end = new Slice(last)) {
      keysInRange = db.getApproximateMemTableStats(family, new Range(start, end)).count;
    }
    if (keysInRange > SKIPPED_KEYS_MAX) {
      db.flush(asyncFlush, List.of(family));
    }
  }

  @Override
  public void close() {
    asyncFlush.close();
  }
}
