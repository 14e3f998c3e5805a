package io.arrowraft.storage.rocks;

import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Timer;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.engine.EngineException;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically compacts the lock column family if enough has been written to it. Locks are
 * short-lived, and every lock scan has to skip their tombstones. Small memtables and automatic
 * compactions remove most of them ({@link RocksConfiguration}). This class handles the cases they
 * miss, such as a few tombstones among many old records.
 */
public final class LockCompaction implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LockCompaction.class);

  private final RocksEngine engine;
  private final DiskOptions.LockCompaction settings;
  private final EventLoop loop;

  /**
   * Total bytes written to the lock column family as of the last compaction. Accessed only on the
   * event loop.
   */
  private long compactedBytes;

  // Guarded by the monitor.
  private Timer timer;
  private CompactRangeOptions running;
  private boolean closed;

  private LockCompaction(RocksEngine engine, DiskOptions.LockCompaction settings, EventLoop loop) {
    this.engine = engine;
    this.settings = settings;
    this.loop = loop;
  }

  /**
   * Starts periodic compaction. The result must be closed before the engine.
   *
   * @param loop a dedicated event loop, which each compaction blocks until it completes
   */
  public static LockCompaction start(
      RocksEngine engine, DiskOptions.LockCompaction settings, EventLoop loop) {
    LockCompaction compaction = new LockCompaction(engine, settings, loop);
    compaction.scheduleCheck();
    return compaction;
  }

  private synchronized void scheduleCheck() {
    if (!closed) {
      timer = loop.schedule(settings.interval(), this::compactIfNeeded);
    }
  }

  private void compactIfNeeded() {
    long written = engine.lockBytesWritten();
    if (written - compactedBytes >= settings.bytesThreshold()) {
      compactedBytes = written;
      compact();
    }
    scheduleCheck();
  }

  private void compact() {
    // Allow concurrent compactions, and force compaction of the bottommost level, because
    // tombstones are dropped only there.
    try (CompactRangeOptions options =
        new CompactRangeOptions()
            .setExclusiveManualCompaction(false)
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
      if (!begin(options)) {
        return;
      }
      try {
        engine.compact(ColumnFamily.LOCK, options);
        LOG.atInfo().addKeyValue("written", compactedBytes).log("Compacted the lock column family");
      } catch (RocksDBException | EngineException failure) {
        // Only log the failure: the next write reports any corruption, and a cancelled compaction
        // is not an error.
        LOG.atWarn().setCause(failure).log("Failed to compact the lock column family");
      } finally {
        end();
      }
    }
  }

  private synchronized boolean begin(CompactRangeOptions options) {
    running = closed ? null : options;
    return !closed;
  }

  private synchronized void end() {
    running = null;
  }

  /** Stops the timer and requests cancellation of a running compaction. */
  @Override
  public synchronized void close() {
    closed = true;
    timer.cancel();
    if (running != null) {
      running.setCanceled(true);
    }
  }
}
