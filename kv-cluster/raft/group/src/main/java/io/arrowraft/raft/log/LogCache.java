package io.arrowraft.raft.log;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the total memory that all groups of a node use to cache recent entries. Each group also
 * has its own limit, but thousands of small caches could still add up to too much. Thread-safe.
 */
public final class LogCache {
  private final long bytesMax;
  private final AtomicLong bytes = new AtomicLong();

  public LogCache(long bytesMax) {
    if (bytesMax < 0) {
      throw new IllegalArgumentException("bytesMax must not be negative: " + bytesMax);
    }
    this.bytesMax = bytesMax;
  }

  /** Returns the number of bytes currently cached. */
  public long bytes() {
    return bytes.get();
  }

  public void add(long delta) {
    bytes.addAndGet(delta);
  }

  /**
   * Returns whether the limit is exceeded, in which case groups should evict entries that can be
   * read from the store.
   */
  public boolean isOver() {
    return bytes.get() > bytesMax;
  }
}
