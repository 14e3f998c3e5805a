package io.arrowraft.storage.rocks;

import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.IterateOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/**
 * A native snapshot with its read options and idle iterators. All reads between two writes share
 * one, because creating these objects costs about as much as a point read. Thread-safe.
 */
final class SharedSnapshot {
  private static final int IDLE_ITERATORS_MAX = 16;

  private final RocksEngine engine;
  private final Snapshot snapshot;
  private final long sequence;
  private final AtomicInteger users = new AtomicInteger(1);

  // Guarded by this.
  private final List<NativeIterator> idle = new ArrayList<>();
  private ReadOptions blocking;
  private ReadOptions nonBlocking;

  /** Takes a snapshot with one user. It leaves the engine's gate, which the caller has entered. */
  SharedSnapshot(RocksEngine engine) {
    this.engine = engine;
    this.snapshot = engine.db().getSnapshot();
    this.sequence = snapshot.getSequenceNumber();
  }

  long sequence() {
    return sequence;
  }

  /** Adds a user. The caller must be one already. */
  SharedSnapshot retain() {
    users.incrementAndGet();
    return this;
  }

  synchronized ReadOptions options(ReadBudget budget) {
    if (budget == ReadBudget.UNLIMITED) {
      blocking = blocking == null ? new ReadOptions().setSnapshot(snapshot) : blocking;
      return blocking;
    }
    if (nonBlocking == null) {
      nonBlocking = budget.restrict(new ReadOptions().setSnapshot(snapshot));
    }
    return nonBlocking;
  }

  /** Returns an idle iterator with these options, or a new one. Its position is undefined. */
  NativeIterator iterator(ColumnFamily family, IterateOptions options, ReadBudget budget) {
    synchronized (this) {
      for (int i = idle.size() - 1; i >= 0; i--) {
        if (idle.get(i).matches(family, options, budget)) {
          return idle.remove(i);
        }
      }
    }
    return new NativeIterator(engine, family, snapshot, options, budget);
  }

  /** Closes an iterator, or keeps it if it spans a region, so that other point reads can use it. */
  void recycle(NativeIterator iterator) {
    synchronized (this) {
      if (iterator.isReusable() && idle.size() < IDLE_ITERATORS_MAX) {
        idle.add(iterator);
        return;
      }
    }
    iterator.close();
  }

  /** Removes a user. The last one frees the native objects. */
  void release() {
    if (users.decrementAndGet() > 0) {
      return;
    }
    synchronized (this) {
      idle.forEach(NativeIterator::close);
      if (blocking != null) {
        blocking.close();
      }
      if (nonBlocking != null) {
        nonBlocking.close();
      }
    }
    engine.db().releaseSnapshot(snapshot);
    engine.leave();
  }
}
