package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineIterator;
import java.nio.ByteBuffer;
import org.rocksdb.RocksIterator;

/** One reader's use of a native iterator. */
final class RocksIteratorAdapter implements EngineIterator {
  private final NativeIterator iterator;
  private final ReadBudget budget;
  private final Runnable release;
  private boolean valid;
  private boolean closed;

  /**
   * @param release disposes of the native iterator when this one is closed
   */
  RocksIteratorAdapter(NativeIterator iterator, ReadBudget budget, Runnable release) {
    this.iterator = iterator;
    this.budget = budget;
    this.release = release;
  }

  @Override
  public boolean seek(byte[] key) {
    search().seek(key);
    return moved();
  }

  @Override
  public boolean seekWithin(byte[] key, byte[] end) {
    open().narrowedTo(end).seek(key);
    return moved();
  }

  @Override
  public boolean seek(ByteBuffer key) {
    int position = key.position();
    search().seek(key);
    key.position(position);
    return moved();
  }

  @Override
  public boolean seekForPrev(byte[] key) {
    search().seekForPrev(key);
    return moved();
  }

  @Override
  public boolean seekToFirst() {
    search().seekToFirst();
    return moved();
  }

  @Override
  public boolean seekToLast() {
    search().seekToLast();
    return moved();
  }

  @Override
  public boolean next() {
    positioned().next();
    return moved();
  }

  @Override
  public boolean prev() {
    positioned().prev();
    return moved();
  }

  @Override
  public boolean valid() {
    return valid && !closed;
  }

  @Override
  public byte[] key() {
    return positioned().key();
  }

  @Override
  public byte[] value() {
    return positioned().value();
  }

  @Override
  public int key(ByteBuffer target) {
    int start = target.position();
    int limit = target.limit();
    int size = positioned().key(target);
    return advanceAfterCopy(target, start, limit, size);
  }

  @Override
  public int value(ByteBuffer target) {
    int start = target.position();
    int limit = target.limit();
    int size = positioned().value(target);
    return advanceAfterCopy(target, start, limit, size);
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    release.run();
  }

  /**
   * Adjusts a buffer after a copy: RocksDB sets the limit, but the engine interface advances the
   * position instead.
   */
  static int advanceAfterCopy(ByteBuffer target, int start, int limit, int size) {
    target.limit(limit);
    target.position(size <= limit - start ? start + size : start);
    return size;
  }

  private boolean moved() {
    budget.spend(0);
    valid = false; // in case the move has failed
    valid = iterator.isValid();
    return valid;
  }

  /** Returns the native iterator with its original upper bound restored. */
  private RocksIterator search() {
    return open().widened();
  }

  private NativeIterator open() {
    if (closed) {
      throw new EngineException(EngineException.Kind.CLOSED, "The iterator is closed");
    }
    return iterator;
  }

  private RocksIterator positioned() {
    RocksIterator current = open().current();
    if (!valid) {
      throw new IllegalStateException("The iterator is not positioned on a key");
    }
    return current;
  }
}
