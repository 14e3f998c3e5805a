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
 * The write path of one instance: batches, syncs and ingested files, with the marks that tell
 * {@link WalAudit} what was durable. Safe for use by any thread.
 */
final class RocksWriter {
  /** A key that is only ever deleted. Records of stores and PD members never start with 0xFF. */
  private static final byte[] ANCHOR_KEY = {(byte) 0xff, 'a', 'n', 'c', 'h', 'o', 'r'};

  private final RocksEngine engine;
  private final Path directory;
  private final ReaderGate gate;
  private final RocksSortedFiles sortedFiles;
  private final boolean manualWalFlush;
  private final RocksDB db;

  /** Null for an instance outside a node's data directory. */
  private final HighWaterMark highWater;

  private final WriteOptions buffered = new WriteOptions();
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final RangeDeletions rangeDeletions;
  private final LongAdder lockBytes = new LongAdder();

  /** Null until somebody measures. */
  private volatile Timer syncs;

  /** The first failure of a write or sync, which no later one may seem to have mended. */
  private volatile EngineException broken;

  /** Different each time an instance is opened. */
  private final long incarnation = System.currentTimeMillis() << 20 ^ System.nanoTime();

  /** Up to here everything is known to be durable. */
  private final AtomicLong durableSequence = new AtomicLong();

  /** Held while files are ingested, one call at a time. */
  private final Object ingesting = new Object();

  /**
   * While files are ingested, nothing past this sequence is called durable. Ingesting takes
   * sequence numbers that are not in the log; {@link WalAudit} would miss them, until a mark stands
   * behind them.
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
        // Its own numbers follow those of what was written before, if not at once.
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
        vouch();
      }
      recordSynced(before);
    } catch (RocksDBException e) {
      throw fail(RocksErrors.translate("syncing " + directory, e));
    } finally {
      gate.leave();
    }
  }

  /** The newest sequence number of which everything up to it is in the log, or ingested. */
  private long knownSequence() {
    // In this order: who sees a number that ingesting took sees the bound, or the mark is written.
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
          vouch();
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
   * Moves the high-water mark to a sequence number that only the WAL holds. Recovery and ingestion
   * record sequence numbers in the manifest, where they would hide the loss of the WAL.
   */
  void anchor() {
    ColumnFamily family = engine.has(ColumnFamily.RAFT) ? ColumnFamily.RAFT : ColumnFamily.DEFAULT;
    write(new WriteBatch().delete(family, ANCHOR_KEY), true);
  }

  /** Runs before the write returns, and therefore before anything is acknowledged. */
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

  /** Puts a mark behind what was synced; see {@link WalAudit}. */
  private void vouch() throws RocksDBException {
    try (org.rocksdb.WriteBatch mark =
        new org.rocksdb.WriteBatch(RocksBatchEncoder.markOnly(mark()))) {
      db.write(buffered, mark);
    }
  }

  /**
   * After a failed sync the system may have dropped what could not be written and call the next
   * sync a success. So there is no next one.
   */
  private void requireIntact() {
    EngineException failure = broken;
    if (failure != null) {
      throw new EngineException(
          failure.kind(), "no write is possible any more: " + failure.getMessage(), failure);
    }
  }

  private EngineException fail(EngineException failure) {
    if (failure.kind() != EngineException.Kind.CLOSED && broken == null) {
      broken = failure;
    }
    return failure;
  }

  /** The first failure of a write or sync; null if there was none. */
  EngineException failure() {
    return broken;
  }

  long lockBytesWritten() {
    return lockBytes.sum();
  }

  void measure(String name, MeterRegistry meters) {
    syncs =
        Timer.builder("arrowraft_engine_synced_write_seconds")
            .description("Writes that wait for the disk")
            .tag("engine", name)
            .register(meters);
  }

  /** After the instance has closed. */
  void close() {
    rangeDeletions.close();
    buffered.close();
    synced.close();
  }
}
