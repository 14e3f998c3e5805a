package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.WouldBlockException;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;

/** The work that the reads of a non-blocking view may still do. Not thread-safe. */
final class ReadBudget {
  /** Allows any read, including from the disk. */
  static final ReadBudget UNLIMITED = new ReadBudget();

  /** Takes a fraction of a millisecond, and suffices for a page of a few hundred rows. */
  private static final int STEPS = 2048;

  private static final int BYTES_PER_STEP = 256;

  private long steps = STEPS;

  /** Limits a read to the memtables and the block cache, and the tombstones that it may skip. */
  ReadOptions restrict(ReadOptions options) {
    return this == UNLIMITED
        ? options
        : options.setReadTier(ReadTier.BLOCK_CACHE_TIER).setMaxSkippableInternalKeys(STEPS);
  }

  /** Accounts for one operation that has returned some bytes. */
  void spend(int bytes) {
    if (this != UNLIMITED) {
      steps -= 1 + bytes / BYTES_PER_STEP;
      if (steps < 0) {
        throw new WouldBlockException();
      }
    }
  }
}
