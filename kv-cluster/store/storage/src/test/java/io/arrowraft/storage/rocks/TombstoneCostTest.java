package io.arrowraft.storage.rocks;

import static io.arrowraft.storage.engine.ColumnFamily.LOCK;
import static io.arrowraft.storage.engine.ColumnFamily.WRITE;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.engine.IterateOptions;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.arrowraft.storage.mvcc.MvccReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;

/**
 * Tests that operations next to deleted keys do not iterate over their tombstones. The tests use
 * RocksDB's counters of skipped keys, not timing.
 */
class TombstoneCostTest {
  private static final int DELETED = 20_000;

  /**
   * Maximum number of keys that RocksDB may skip in one operation next to 20,000 deleted keys. It
   * is not zero because every seek skips a few.
   */
  private static final long STEPS_MAX = 1_100;

  private static final int LOCKS_TAKEN = 100_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir Path directory;
  private RocksMemory memory;
  private RocksEngine engine;

  /** How the neighboring keys were deleted, and whether they were flushed to table files. */
  enum Deleted {
    ONE_BY_ONE,
    ONE_BY_ONE_IN_TABLES,
    AS_A_RANGE,
    AS_A_RANGE_IN_TABLES,
    TO_THE_END_OF_THE_FAMILY
  }

  @BeforeEach
  void open() {
    memory = new RocksMemory(32 << 20, 16 << 20);
    engine =
        RocksEngine.open(
            directory, ColumnFamily.dataFamilies(), RocksOptions.dataDefaults(), memory);
  }

  @AfterEach
  void close() {
    engine.close();
    memory.close();
  }

  @ParameterizedTest
  @EnumSource
  void pointLookupDoesNotScanAdjacentTombstones(Deleted how) throws RocksDBException {
    delete(how);
    try (var snapshot = engine.snapshot();
        var reader = new MvccReader(snapshot, KeyRange.ALL)) {
      long steps =
          steps(
              () -> {
                assertThat(reader.newestWrite(userKey(-1), Timestamps.MAX)).isNull();
                assertThat(reader.newestWrite(userKey(DELETED / 2), Timestamps.MAX)).isNull();
              });

      assertThat(steps).isLessThan(STEPS_MAX);
    }
  }

  @ParameterizedTest
  @EnumSource
  void unboundedRangeDeletionDoesNotScanEarlierTombstones(Deleted how) throws RocksDBException {
    delete(how);

    long steps =
        steps(
            () ->
                engine.write(
                    new WriteBatch().deleteRange(WRITE, storedKey(0), new byte[0]), false));

    assertThat(steps).isLessThan(STEPS_MAX);
  }

  /**
   * Applies a burst of writes without reading, as a follower does, and then only reads. A delayed
   * flush writes the tombstones into one file, which moves to the empty last level unchanged.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lockScanSkipsTombstonesOfUnderOneFifthOfReleasedLocks(boolean delayFlushes)
      throws RocksDBException {
    if (delayFlushes) {
      engine.db().pauseBackgroundWork();
    }
    for (int i = 0; i < LOCKS_TAKEN; i += 1_000) {
      WriteBatch locks = new WriteBatch();
      WriteBatch unlocks = new WriteBatch();
      for (int at = i; at < i + 1_000; at++) {
        byte[] key = Memcomparable.encode(userKey(at * 7 % LOCKS_TAKEN));
        locks.put(LOCK, key, new byte[60]);
        unlocks.delete(LOCK, key);
      }
      engine.write(locks, false);
      engine.write(unlocks, false);
    }
    if (delayFlushes) {
      engine.db().continueBackgroundWork();
    }
    awaitBackgroundWork();

    await("the compaction that the first scan triggers", TIMEOUT)
        .untilAsserted(() -> assertThat(stepsOfLockScan()).isLessThan(LOCKS_TAKEN / 5));
  }

  /**
   * Writes the locks of a large transaction in two interleaved key ranges, as two concurrent tasks
   * would, and waits for compaction after each flush.
   */
  @Test
  void limitsWriteAmplificationOfLargeTransactionLocks() throws RocksDBException {
    SplittableRandom random = new SplittableRandom(1);
    for (int part = 0; part < 48; part++) {
      WriteBatch locks = new WriteBatch();
      for (int row = 500 * part; row < 500 * (part + 1); row++) {
        for (int task = 0; task < 2; task++) {
          byte[] lock = new byte[900];
          random.nextBytes(lock);
          locks.put(LOCK, Memcomparable.encode(userKey(task * 1_000_000 + row)), lock);
        }
      }
      engine.write(locks, false);
      flush(LOCK);
      awaitBackgroundWork();
    }

    String amplification =
        engine
            .db()
            .getMapProperty(engine.handle(LOCK), "rocksdb.cfstats")
            .get("compaction.Sum.WriteAmp");
    assertThat(Double.parseDouble(amplification)).isLessThan(8);
  }

  private void awaitBackgroundWork() {
    await("flushes and compactions", TIMEOUT).until(() -> !hasBackgroundWork());
  }

  private boolean hasBackgroundWork() throws RocksDBException {
    return engine.db().getLongProperty(engine.handle(LOCK), "rocksdb.num-immutable-mem-table")
            + engine.db().getLongProperty(engine.handle(LOCK), "rocksdb.compaction-pending")
            + engine.db().getLongProperty("rocksdb.num-running-compactions")
        > 0;
  }

  private long stepsOfLockScan() throws RocksDBException {
    return steps(
        () -> {
          try (var snapshot = engine.snapshot();
              var locks = snapshot.iterator(LOCK, IterateOptions.all())) {
            assertThat(locks.seekToFirst()).isFalse();
          }
        });
  }

  @Test
  void periodicCompactionRemovesLockTombstones() throws RocksDBException {
    engine.write(new WriteBatch().put(LOCK, storedKey(1), new byte[60]), false);
    engine.write(new WriteBatch().delete(LOCK, storedKey(1)), false);
    assertThat(stepsOfLockScan()).isPositive();
    try (ThreadLoopFactory loops =
            new ThreadLoopFactory(
                "test",
                (component, cause) -> {
                  throw new AssertionError(component, cause);
                });
        LockCompaction compaction =
            LockCompaction.start(
                engine,
                new DiskOptions.LockCompaction(Duration.ofMillis(1), 60),
                loops.newLoop("locks"))) {
      assertThat(compaction).isNotNull();
      await("the periodic compaction", TIMEOUT).until(() -> stepsOfLockScan() == 0);
    }
    assertThat(stepsOfLockScan()).isZero();
  }

  private void delete(Deleted how) throws RocksDBException {
    write(batch -> each(key -> batch.put(WRITE, key, new byte[] {'P', 1})));
    switch (how) {
      case ONE_BY_ONE -> write(batch -> each(key -> batch.delete(WRITE, key)));
      case ONE_BY_ONE_IN_TABLES -> {
        flush(WRITE);
        write(batch -> each(key -> batch.delete(WRITE, key)));
        flush(WRITE);
      }
      case AS_A_RANGE -> write(batch -> batch.deleteRange(WRITE, storedKey(0), storedKey(DELETED)));
      case AS_A_RANGE_IN_TABLES -> {
        flush(WRITE);
        write(batch -> batch.deleteRange(WRITE, storedKey(0), storedKey(DELETED)));
        flush(WRITE);
      }
      case TO_THE_END_OF_THE_FAMILY ->
          write(batch -> batch.deleteRange(WRITE, storedKey(0), new byte[0]));
    }
  }

  private void write(Consumer<WriteBatch> filler) {
    WriteBatch batch = new WriteBatch();
    filler.accept(batch);
    engine.write(batch, false);
  }

  private static void each(Consumer<byte[]> use) {
    for (int i = 0; i < DELETED; i++) {
      use.accept(storedKey(i));
    }
  }

  private void flush(ColumnFamily family) throws RocksDBException {
    try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
      engine.db().flush(waiting, engine.handle(family));
    }
  }

  /** Returns the number of keys that RocksDB skips while {@code work} runs. */
  private long steps(Runnable work) throws RocksDBException {
    engine.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
    PerfContext counts = engine.db().getPerfContext();
    counts.reset();
    try {
      work.run();
      return counts.getInternalKeySkippedCount()
          + counts.getInternalDeleteSkippedCount()
          + counts.getNextOnMemtableCount()
          + counts.getPrevOnMemtableCount();
    } finally {
      engine.db().setPerfLevel(PerfLevel.DISABLE);
    }
  }

  private static Bytes userKey(int number) {
    return Bytes.ofUtf8("row%08d".formatted(number + 1));
  }

  private static byte[] storedKey(int number) {
    return MvccKeys.withTimestamp(Memcomparable.encode(userKey(number)), 7);
  }
}
