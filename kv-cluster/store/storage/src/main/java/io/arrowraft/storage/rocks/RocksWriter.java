package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.SortedFiles;
import io.arrowraft.storage.engine.WriteBatch;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * The write path of one RocksDB instance: batches, syncs and ingestion. Also writes the durability
 * marks that {@link WalAudit} checks. Thread-safe.
 */
final class RocksWriter {
  /**
   * The key that {@link #anchor} deletes in order to write a WAL record. It never holds data,
   * because keys of stores and PD members never start with 0xFF.
   */
  private static final byte[] ANCHOR_KEY = {(byte) 0xff, 'a', 'n', 'c', 'h', 'o', 'r'};

  private final RocksEngine engine;
  private final Path directory;
  private final ReaderGate gate;
  private final RocksSortedFiles sortedFiles;
  private final boolean manualWalFlush;
  private final RocksDB db;

  /**
   * Records how much of the instance is known to be durable. Null for an instance outside a node's
   * data directory.
   */
  private final HighWaterMark highWater;

  private final WriteOptions buffered = new WriteOptions();
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final RangeDeletions rangeDeletions;
  private final LongAdder lockBytes = new LongAdder();

  /** Latency of synced writes. Null until metrics are registered. */
  private volatile Timer syncs;

  /** The first write or sync failure. Once set, all later writes and syncs fail. */
  private volatile EngineException broken;

  /**
   * An id that differs each time the instance is opened, so that the WAL check can distinguish
   * writes from different runs.
   */
  private final long incarnation = System.currentTimeMillis() << 20 ^ System.nanoTime();

  /** All writes up to this sequence number are known to be durable. */
  private final AtomicLong durableSequence = new AtomicLong();

  /** Serializes calls to {@link #ingest}. */
  private final Object ingesting = new Object();

  /**
   * Caps the sequence number reported as durable during ingestion. Ingestion consumes sequence
   * numbers that are not in the WAL, and {@link WalAudit} would report them as lost until a
   * durability mark is written after them.
   */
  private volatile long durableBound = Long.MAX_VALUE;

  RocksWriter(
      RocksEngine engine,
      Path directory,
      ReaderGate gate,
      RocksSortedFiles sortedFiles,
      boolean manualWalFlush,
      HighWaterMark highWater) {
    this.highWater = highWater;
    this.engine = engine;
    this.directory = directory;
    this.gate = gate;
    this.sortedFiles = sortedFiles;
    this.manualWalFlush = manualWalFlush;
    this.db = engine.db();
    this.rangeDeletions = new RangeDeletions(db);
  }

  void write(WriteBatch batch, boolean sync) {
    gate.enter();
    try {
      requireIntact();
      RocksBatchEncoder encoder = new RocksBatchEncoder(family -> engine.handle(family).getID());
      byte[] encoded = encoder.encode(batch, mark());
      lockBytes.add(encoder.lockBytes());
      for (WriteBatch.Operation operation : batch.operations()) {
        if (operation instanceof WriteBatch.DeleteRange range) {
          rangeDeletions.prepare(range, engine.handle(range.family()));
        }
      }
      Timer timer = sync ? syncs : null;
      long begin = timer == null ? 0 : System.nanoTime();
      long before = sync ? knownSequence() : 0;
      try (org.rocksdb.WriteBatch nativeBatch = new org.rocksdb.WriteBatch(encoded)) {
        db.write(sync && !manualWalFlush ? synced : buffered, nativeBatch);
      }
      if (sync && manualWalFlush) {
        db.flushWal(true);
      }
      if (sync) {
        // The batch's sequence numbers follow `before`, possibly after concurrent writes.
        recordSynced(durableSequence.accumulateAndGet(before + encoder.count(), Math::max));
      }
      if (timer != null) {
        timer.record(System.nanoTime() - begin, TimeUnit.NANOSECONDS);
      }
    } catch (RocksDBException e) {
      throw fail(RocksErrors.translate("writing to " + directory, e));
    } finally {
      gate.leave();
    }
  }

  void sync() {
    gate.enter();
    try {
      requireIntact();
      long before = knownSequence();
      db.flushWal(true);
      if (durableSequence.getAndAccumulate(before, Math::max) < before) {
        writeDurabilityMark();
      }
      recordSynced(before);
    } catch (RocksDBException e) {
      throw fail(RocksErrors.translate("syncing " + directory, e));
    } finally {
      gate.leave();
    }
  }

  /** Returns the highest sequence number up to which all writes are in the WAL or ingested. */
  private long knownSequence() {
    // Read the sequence number before durableBound. If an ingestion consumed that number, then
    // either durableBound is still set or the durability mark after the ingestion has been written.
    long latest = db.getLatestSequenceNumber();
    return Math.min(latest, durableBound);
  }

  void ingest(List<SortedFiles.Name> files) {
    gate.enter();
    try {
      synchronized (ingesting) {
        requireIntact();
        sync();
        durableBound = db.getLatestSequenceNumber();
        try {
          for (SortedFiles.Name file : files) {
            sortedFiles.ingest(engine, file);
          }
        } finally {
          writeDurabilityMark();
          durableBound = Long.MAX_VALUE;
        }
        if (highWater != null) {
          highWater.advanceManifest();
          anchor();
        }
      }
    } catch (RocksDBException e) {
      EngineException failure = RocksErrors.translate("ingesting into " + directory, e);
      throw failure.kind() == EngineException.Kind.CORRUPTION ? failure : fail(failure);
    } catch (IOException e) {
      throw fail(RocksErrors.translate("ingesting into " + directory, e));
    } finally {
      gate.leave();
    }
  }

  /**
   * Writes a synced no-op delete, which moves the high-water mark to a sequence number that only
   * the WAL holds. Recovery and ingestion record sequence numbers in the manifest, and a mark at
   * such a number would not detect the loss of the WAL.
   */
  void anchor() {
    ColumnFamily family = engine.has(ColumnFamily.RAFT) ? ColumnFamily.RAFT : ColumnFamily.DEFAULT;
    write(new WriteBatch().delete(family, ANCHOR_KEY), true);
  }

  /**
   * Advances the high-water mark to a synced sequence number. Runs before the write returns, and
   * therefore before the write is acknowledged.
   */
  private void recordSynced(long sequence) {
    if (highWater != null) {
      try {
        highWater.advance(sequence);
      } catch (EngineException e) {
        throw fail(e);
      }
    }
  }

  private RocksBatchEncoder.Mark mark() {
    return new RocksBatchEncoder.Mark(durableSequence.get(), incarnation);
  }

  /** Appends a durability mark after the synced data; see {@link WalAudit}. */
  private void writeDurabilityMark() throws RocksDBException {
    try (org.rocksdb.WriteBatch mark =
        new org.rocksdb.WriteBatch(RocksBatchEncoder.markOnly(mark()))) {
      db.write(buffered, mark);
    }
  }

  /**
   * Throws if a write or sync has failed before. After a failed sync, the operating system may drop
   * the unwritten pages and report the next sync as successful.
   */
  private void requireIntact() {
    EngineException failure = broken;
    if (failure != null) {
      throw new EngineException(
          failure.kind(),
          "Writes are disabled after an earlier failure: " + failure.getMessage(),
          failure);
    }
  }

  private EngineException fail(EngineException failure) {
    if (failure.kind() != EngineException.Kind.CLOSED && broken == null) {
      broken = failure;
    }
    return failure;
  }

  /** Returns the first write or sync failure, or null. */
  EngineException failure() {
    return broken;
  }

  long lockBytesWritten() {
    return lockBytes.sum();
  }

  void measure(String name, MeterRegistry meters) {
    syncs =
        Timer.builder("arrowraft_engine_synced_write_seconds")
            .description("Latency of synchronous writes, including the WAL sync")
            .tag("engine", name)
            .register(meters);
  }

  /** Releases native objects. Called after the instance has closed. */
  void close() {
    rangeDeletions.close();
    buffered.close();
    synced.close();
  }
}
