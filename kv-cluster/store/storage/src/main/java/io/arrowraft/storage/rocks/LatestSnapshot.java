package io.arrowraft.storage.rocks;

import org.rocksdb.AbstractEventListener;
import org.rocksdb.CompactionJobInfo;
import org.rocksdb.RocksDB;

/**
 * Keeps an instance's newest snapshot until the next write or compaction, so that an idle snapshot
 * retains neither old versions nor replaced files. Thread-safe.
 */
final class LatestSnapshot extends AbstractEventListener {
  private SharedSnapshot latest;
  private boolean ended;

  /** Whether a compaction has completed since the last snapshot was taken. */
  private boolean compacted;

  LatestSnapshot() {
    super(EnabledEventCallback.ON_COMPACTION_COMPLETED);
  }

  /**
   * Returns a snapshot with all writes that any reader has seen, which the caller must release. The
   * caller must have entered the engine's gate.
   */
  synchronized SharedSnapshot acquire(RocksEngine engine) {
    if (latest != null && latest.sequence() == engine.db().getLatestSequenceNumber()) {
      return latest.retain();
    }
    drop();
    if (compacted) {
      compacted = false;
      // A trivial move can leave tombstones in the last level, and RocksDB compacts such files only
      // after a snapshot is released. Without further writes, the one taken below never would be.
      engine.db().releaseSnapshot(engine.db().getSnapshot());
    }
    engine.enter();
    SharedSnapshot taken;
    try {
      taken = new SharedSnapshot(engine);
    } catch (RuntimeException failure) {
      engine.leave();
      throw failure;
    }
    latest = ended ? null : taken.retain();
    return taken;
  }

  /** Must follow every change, because ingestion and file deletion may keep the sequence number. */
  synchronized void drop() {
    if (latest != null) {
      latest.release();
      latest = null;
    }
  }

  /** Stops keeping snapshots, so that the engine can close. */
  synchronized void end() {
    ended = true;
    drop();
  }

  @Override
  public synchronized void onCompactionCompleted(RocksDB db, CompactionJobInfo compaction) {
    compacted = true;
    drop();
  }
}
