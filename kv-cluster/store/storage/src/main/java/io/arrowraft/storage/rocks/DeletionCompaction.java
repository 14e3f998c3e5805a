package io.arrowraft.storage.rocks;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.WriteBatch;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the space of deleted data while the disk is low on space. RocksDB compacts only when writes
 * fill a level, and such a store rejects most writes. This class moves each SST file that has
 * tombstones down by one level, until they have met the data that they delete. A step needs as
 * little temporary space as an automatic compaction, and no state has to survive a restart.
 */
public final class DeletionCompaction implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DeletionCompaction.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  private final RocksEngine engine;
  private final BooleanSupplier lowOnSpace;
  private final EventLoop loop;

  // Guarded by the monitor.
  private boolean running;
  private boolean closed;

  DeletionCompaction(RocksEngine engine, BooleanSupplier lowOnSpace, EventLoop loop) {
    this.engine = engine;
    this.lowOnSpace = lowOnSpace;
    this.loop = loop;
  }

  /**
   * Starts the periodic checks. The result must be closed just before the engine.
   *
   * @param loop an event loop that compactions may block
   */
  public static DeletionCompaction start(
      RocksEngine engine, BooleanSupplier lowOnSpace, EventLoop loop) {
    DeletionCompaction compaction = new DeletionCompaction(engine, lowOnSpace, loop);
    loop.schedule(INTERVAL, compaction::check);
    return compaction;
  }

  private void check() {
    if (!setRunning(true)) {
      return;
    }
    try {
      if (lowOnSpace.getAsBoolean() && !engine.hasSuspectFiles()) {
        compact();
      }
    } catch (RocksDBException | EngineException failure) {
      // The next write reports a failure of the disk.
      LOG.warn("Failed to compact deleted data", failure);
    } finally {
      if (setRunning(false)) {
        loop.schedule(INTERVAL, this::check);
      }
    }
  }

  /** Flushes the memtables, which also releases the write-ahead log, and compacts each level. */
  void compact() throws RocksDBException {
    engine.enter();
    try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
      for (ColumnFamily family : ColumnFamily.values()) {
        if (engine.has(family)) {
          ColumnFamilyHandle handle = engine.handle(family);
          engine.db().flush(waiting, handle);
          // RocksDB preallocates the new log at its first write. Until then, the space would seem
          // free, and the store would accept new data.
          engine.write(new WriteBatch(), false);
          for (int level = 0; level < engine.db().numberLevels(handle) - 1; level++) {
            compact(handle, level);
          }
        }
      }
    } finally {
      engine.leave();
    }
  }

  private void compact(ColumnFamilyHandle family, int level) throws RocksDBException {
    RocksDB db = engine.db();
    List<LevelMetaData> levels = db.getColumnFamilyMetaData(family).levels();
    int target = level + 1;
    while (target < levels.size() - 1 && levels.get(target).files().isEmpty()) {
      target++;
    }
    try (CompactionOptions options =
        new CompactionOptions()
            // This value selects the compression that is configured for the level.
            .setCompression(CompressionType.DISABLE_COMPRESSION_OPTION)
            .setOutputFileSizeLimit(engine.tableBytes())) {
      for (SstFileMetaData file : levels.get(level).files()) {
        try {
          if (file.numDeletions() > 0) {
            db.compactFiles(options, family, List.of(file.fileName()), target, -1, null);
          }
        } catch (RocksDBException failure) {
          switch (failure.getStatus().getCode()) {
            case Aborted, InvalidArgument, ShutdownInProgress ->
                LOG.debug("Skipped a file that another compaction has taken", failure);
            default -> throw failure;
          }
        }
      }
    }
  }

  private synchronized boolean setRunning(boolean value) {
    running = value && !closed;
    return !closed;
  }

  /** Stops the checks. If one is running, this cancels all compactions of the engine. */
  @Override
  public synchronized void close() {
    closed = true;
    if (running) {
      engine.db().cancelAllBackgroundWork(false);
    }
  }
}
