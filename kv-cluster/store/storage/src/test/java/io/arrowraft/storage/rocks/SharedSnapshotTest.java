package io.arrowraft.storage.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineSnapshot;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.MvccReader;
import io.arrowraft.storage.mvcc.Write;
import io.arrowraft.storage.mvcc.WriteType;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.TickerType;

/** Fixes the native objects and seeks that short reads cost, and what sharing must not change. */
class SharedSnapshotTest {
  @TempDir Path directory;
  private final RocksMemory memory = new RocksMemory(32 << 20, 16 << 20);
  private RocksEngine engine;

  @BeforeEach
  void open() {
    engine =
        RocksEngine.open(
            directory, ColumnFamily.dataFamilies(), RocksOptions.dataDefaults(), memory);
    for (int row = 0; row < 100; row++) {
      commit(row, 10);
    }
  }

  @AfterEach
  void close() {
    engine.close();
    memory.close();
  }

  @Test
  void pointReadsBetweenWritesShareOneSnapshotAndIterator() throws RocksDBException {
    long iterators = count(TickerType.NO_ITERATOR_CREATED);
    for (int row = 0; row < 100; row++) {
      assertThat(newestVersion(row)).isEqualTo(10);
    }

    assertThat(count(TickerType.NO_ITERATOR_CREATED) - iterators).isEqualTo(1);
    assertThat(count(TickerType.NUMBER_DB_SEEK)).isEqualTo(100);
    assertThat(snapshots()).isEqualTo(1);
  }

  @Test
  void writeIsVisibleToLaterSnapshotsOnly() {
    try (EngineSnapshot before = engine.snapshot()) {
      assertThat(newestVersion(before, 1)).isEqualTo(10);
      commit(1, 20);

      assertThat(newestVersion(1)).isEqualTo(20);
      assertThat(newestVersion(before, 1)).isEqualTo(10);
    }
  }

  @Test
  void reusedIteratorIsNeitherPositionedNorNarrowed() {
    newestVersion(1);
    try (EngineSnapshot snapshot = engine.snapshot();
        EngineSnapshot view = snapshot.nonBlocking().orElseThrow();
        EngineIterator reused =
            view.iterator(ColumnFamily.WRITE, IterateOptions.all().withNarrowing())) {
      assertThat(reused.valid()).isFalse();
      assertThat(reused.seek(storedKey(50, 10))).isTrue();
    }
  }

  @Test
  void idleSnapshotIsReleasedByWriteAndByCompaction() throws RocksDBException {
    newestVersion(1);
    commit(1, 20);
    assertThat(snapshots()).isZero();

    newestVersion(1);
    try (CompactRangeOptions options = new CompactRangeOptions()) {
      engine.compact(ColumnFamily.WRITE, options);
    }
    assertThat(snapshots()).isZero();
  }

  private void commit(int row, long commitTs) {
    byte[] write =
        new Write(
                WriteType.PUT,
                commitTs - 1,
                Bytes.ofUtf8("value"),
                false,
                OptionalLong.empty(),
                0,
                Bytes.EMPTY)
            .encode();
    engine.write(new WriteBatch().put(ColumnFamily.WRITE, storedKey(row, commitTs), write), false);
  }

  private long newestVersion(int row) {
    try (EngineSnapshot snapshot = engine.snapshot()) {
      return newestVersion(snapshot, row);
    }
  }

  private static long newestVersion(EngineSnapshot snapshot, int row) {
    try (EngineSnapshot view = snapshot.nonBlocking().orElseThrow();
        MvccReader reader = new MvccReader(view, KeyRange.ALL)) {
      return reader.put(key(row), Timestamps.MAX).commitTs();
    }
  }

  private static byte[] storedKey(int row, long commitTs) {
    return MvccKeys.withTimestamp(Memcomparable.encode(key(row)), commitTs);
  }

  private static Bytes key(int row) {
    return Bytes.ofUtf8("row" + (1_000 + row));
  }

  private long count(TickerType ticker) {
    return engine.statistics().getTickerCount(ticker);
  }

  private long snapshots() throws RocksDBException {
    return engine.db().getLongProperty("rocksdb.num-snapshots");
  }
}
