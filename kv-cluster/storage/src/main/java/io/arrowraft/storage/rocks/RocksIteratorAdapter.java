package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.EngineException;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.IterateOptions;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/** Wraps a native iterator and owns the native objects that hold its bounds. */
final class RocksIteratorAdapter implements EngineIterator {
  private final ColumnFamily family;
  private final IterateOptions options;
  private final ReaderGate gate;
  private final ReadBudget budget;
  private final RocksIterator nativeIterator;
  private final List<AbstractNativeReference> owned = new ArrayList<>(3);
  private final MovableBound.Pool bounds;

  /**
   * The adjustable upper bound that {@code seekWithin} uses. Null unless the iterator was opened
   * with {@code withNarrowing()}.
   */
  private final MovableBound bound;

  /** Whether {@link #seekWithin} has narrowed the upper bound. */
  private boolean narrowed;

  private boolean valid;
  private boolean closed;

  /**
   * Opens an iterator. The caller must have entered {@code gate}, which keeps the native handle
   * open; {@link #close} leaves it.
   */
  RocksIteratorAdapter(
      RocksEngine engine,
      ColumnFamily family,
      Snapshot snapshot,
      IterateOptions options,
      ReaderGate gate,
      ReadBudget budget) {
    this.budget = budget;
    this.family = family;
    this.options = options;
    this.gate = gate;
    this.bounds = engine.bounds();
    ColumnFamilyHandle handle = engine.handle(family);
    ReadOptions read = budget.restrict(new ReadOptions().setFillCache(options.fillCache()));
    owned.add(read);
    if (snapshot != null) {
      read.setSnapshot(snapshot);
    }
    if (options.lower().length > 0) {
      Slice lower = new Slice(options.lower());
      owned.add(lower);
      read.setIterateLowerBound(lower);
    }
    bound = options.narrowing() ? bounds.take() : null;
    if (bound != null) {
      bound.moveTo(widest());
      read.setIterateUpperBound(bound.slice());
    } else if (options.upper().length > 0) {
      Slice upper = new Slice(options.upper());
      owned.add(upper);
      read.setIterateUpperBound(upper);
    }
    nativeIterator = engine.db().newIterator(handle, read);
  }

  private byte[] widest() {
    return options.upper().length > 0 ? options.upper() : RocksBatchEncoder.BEYOND_ALL_KEYS;
  }

  @Override
  public boolean seek(byte[] key) {
    search().seek(key);
    return moved();
  }

  @Override
  public boolean seekWithin(byte[] key, byte[] end) {
    RocksIterator iterator = open();
    if (bound == null) {
      throw new IllegalStateException(
          "seekWithin requires an iterator opened with withNarrowing()");
    }
    byte[] widest = widest();
    narrowed = Arrays.compareUnsigned(end, widest) < 0;
    bound.moveTo(narrowed ? end : widest);
    iterator.seek(key);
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
    nativeIterator.close();
    owned.forEach(AbstractNativeReference::close);
    if (bound != null) {
      bounds.release(bound);
    }
    gate.leave();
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
    valid = nativeIterator.isValid();
    if (!valid) {
      try {
        nativeIterator.status();
      } catch (RocksDBException e) {
        throw RocksErrors.translate(
            "moving an iterator",
            new CorruptDataException.CorruptRange(family, options.lower(), options.upper()),
            e);
      }
    }
    return valid;
  }

  /** Returns the native iterator with its original upper bound restored. */
  private RocksIterator search() {
    RocksIterator iterator = open();
    if (narrowed) {
      narrowed = false;
      bound.moveTo(widest());
    }
    return iterator;
  }

  private RocksIterator open() {
    if (closed) {
      throw new EngineException(EngineException.Kind.CLOSED, "The iterator is closed");
    }
    return nativeIterator;
  }

  private RocksIterator positioned() {
    RocksIterator iterator = open();
    if (!valid) {
      throw new IllegalStateException("The iterator is not positioned on a key");
    }
    return iterator;
  }
}
