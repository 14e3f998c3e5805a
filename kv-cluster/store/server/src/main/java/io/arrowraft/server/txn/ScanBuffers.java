package io.arrowraft.server.txn;

import io.arrowraft.storage.mvcc.KeyValueBatch;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A pool of scan buffers. They are off-heap, so allocating new ones for every short scan would
 * retain memory for too long. Thread-safe.
 */
public final class ScanBuffers {
  /** A batch that has grown beyond this size is not returned to the pool. */
  private static final int KEPT_BYTES_MAX = 4 << 20;

  private final int bytesMax;
  private final int keptMax;
  private final Deque<KeyValueBatch> kept = new ArrayDeque<>();

  /**
   * Creates the pool.
   *
   * @param bytesMax the size at which a batch is full
   * @param keptMax maximum number of idle batches to keep
   */
  public ScanBuffers(int bytesMax, int keptMax) {
    this.bytesMax = bytesMax;
    this.keptMax = keptMax;
  }

  public int bytesMax() {
    return bytesMax;
  }

  /** Returns an empty batch, which the caller owns until it calls {@link #release}. */
  public KeyValueBatch take() {
    synchronized (kept) {
      KeyValueBatch batch = kept.pollLast();
      if (batch != null) {
        return batch;
      }
    }
    return new KeyValueBatch(bytesMax);
  }

  /** Returns a batch to the pool. Its contents must no longer be in use. */
  public void release(KeyValueBatch batch) {
    batch.clear();
    if (batch.keys().capacity() + (long) batch.values().capacity() > KEPT_BYTES_MAX) {
      return;
    }
    synchronized (kept) {
      if (kept.size() < keptMax) {
        kept.addLast(batch);
      }
    }
  }
}
