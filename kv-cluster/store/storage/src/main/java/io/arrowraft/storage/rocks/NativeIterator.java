package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.IterateOptions;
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

/** A RocksDB iterator with the native objects that hold its options and bounds. */
final class NativeIterator implements AutoCloseable {
  private final ColumnFamily family;
  private final IterateOptions options;
  private final boolean blocking;
  private final RocksIterator iterator;
  private final List<AbstractNativeReference> owned = new ArrayList<>(3);
  private final MovableBound.Pool bounds;

  /** The adjustable upper bound. Null unless the options allow narrowing. */
  private final MovableBound bound;

  private boolean narrowed;
  private boolean failed;

  /**
   * @param snapshot null for the latest state
   */
  NativeIterator(
      RocksEngine engine,
      ColumnFamily family,
      Snapshot snapshot,
      IterateOptions options,
      ReadBudget budget) {
    this.family = family;
    this.options = options;
    this.blocking = budget == ReadBudget.UNLIMITED;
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
    iterator = engine.db().newIterator(handle, read);
  }

  boolean isReusable() {
    return bound != null && !blocking && !failed;
  }

  boolean matches(ColumnFamily wanted, IterateOptions other, ReadBudget budget) {
    return family == wanted
        && blocking == (budget == ReadBudget.UNLIMITED)
        && options.narrowing() == other.narrowing()
        && options.fillCache() == other.fillCache()
        && Arrays.equals(options.lower(), other.lower())
        && Arrays.equals(options.upper(), other.upper());
  }

  /** Returns the iterator with its current upper bound. */
  RocksIterator current() {
    return iterator;
  }

  /** Returns the iterator with its original upper bound, for a seek. */
  RocksIterator widened() {
    if (narrowed) {
      narrowed = false;
      bound.moveTo(widest());
    }
    return iterator;
  }

  /** Returns the iterator with an upper bound of at most {@code end}, for a seek. */
  RocksIterator narrowedTo(byte[] end) {
    if (bound == null) {
      throw new IllegalStateException(
          "seekWithin requires an iterator opened with withNarrowing()");
    }
    byte[] widest = widest();
    narrowed = Arrays.compareUnsigned(end, widest) < 0;
    bound.moveTo(narrowed ? end : widest);
    return iterator;
  }

  private byte[] widest() {
    return options.upper().length > 0 ? options.upper() : RocksBatchEncoder.BEYOND_ALL_KEYS;
  }

  /** Returns whether the iterator is on a key, and throws if its last move failed. */
  boolean isValid() {
    if (iterator.isValid()) {
      return true;
    }
    try {
      iterator.status();
      return false;
    } catch (RocksDBException e) {
      failed = true;
      throw RocksErrors.translate(
          "moving an iterator",
          new CorruptDataException.CorruptRange(family, options.lower(), options.upper()),
          e);
    }
  }

  @Override
  public void close() {
    iterator.close();
    owned.forEach(AbstractNativeReference::close);
    if (bound != null) {
      bounds.release(bound);
    }
  }
}
