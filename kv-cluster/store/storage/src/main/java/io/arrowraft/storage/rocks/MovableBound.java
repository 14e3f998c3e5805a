package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.rocksdb.DirectSlice;

/**
 * A mutable upper bound for a native iterator, held in a direct buffer. Each seek can use a
 * different bound without a new iterator, and without a native call unless the length changes.
 * RocksDB keeps a pointer to the bound and supports changing it before a seek.
 */
final class MovableBound {
  private final ByteBuffer bytes = ByteBuffer.allocateDirect(WriteBatch.KEY_BYTES_MAX + 1);
  private final DirectSlice slice = new DirectSlice(bytes, 0);
  private int length;

  /** Sets the bound. May be called only between seeks of the iterator that uses it. */
  void moveTo(byte[] end) {
    bytes.put(0, end);
    if (length != end.length) {
      length = end.length;
      slice.setLength(length);
    }
  }

  DirectSlice slice() {
    return slice;
  }

  /** A pool of unused bounds, because direct memory is expensive to allocate. */
  static final class Pool implements AutoCloseable {
    private static final int KEPT_MAX = 32;

    private final BlockingQueue<MovableBound> kept = new ArrayBlockingQueue<>(KEPT_MAX);

    MovableBound take() {
      MovableBound bound = kept.poll();
      return bound == null ? new MovableBound() : bound;
    }

    void release(MovableBound bound) {
      if (!kept.offer(bound)) {
        bound.slice.close();
      }
    }

    /** Releases the pooled bounds. All bounds must have been returned. */
    @Override
    public void close() {
      for (MovableBound bound = kept.poll(); bound != null; bound = kept.poll()) {
        bound.slice.close();
      }
    }
  }
}
