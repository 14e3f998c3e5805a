package io.arrowraft.server.state;

import io.arrowraft.storage.engine.Engine;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.WriteBatch;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The highest GC safe point known to this store. Reads and transactional writes below it are
 * rejected. It never decreases, even across restarts.
 *
 * <p>Any operation that removes versions raises the safe point first and persists it in the same
 * batch. A reader whose snapshot lacks those versions therefore also sees the raised safe point. As
 * a result, a leader cannot return partial data even after a long loss of contact with the
 * placement driver. Thread-safe.
 */
public final class LocalSafePoint {
  private final AtomicLong timestamp;

  /**
   * The highest safe point that was persisted in its own engine write. Later write batches need not
   * include safe points up to this value.
   */
  private final AtomicLong stored;

  private LocalSafePoint(long stored) {
    this.timestamp = new AtomicLong(stored);
    this.stored = new AtomicLong(stored);
  }

  /** Loads the persisted safe point. */
  public static LocalSafePoint of(EngineReader engine) {
    return new LocalSafePoint(RegionRecords.safePoint(engine));
  }

  /** Returns the safe point, or 0 if none has been set. */
  public long timestamp() {
    return timestamp.get();
  }

  /**
   * Raises the safe point in memory. Must be called before the corresponding change to the engine.
   *
   * @return whether the safe point increased
   */
  public boolean raise(long safePoint) {
    long known = timestamp.get();
    while (Long.compareUnsigned(safePoint, known) > 0) {
      if (timestamp.compareAndSet(known, safePoint)) {
        return true;
      }
      known = timestamp.get();
    }
    return false;
  }

  /** Raises the safe point and adds it to the batch, unless it is already persisted. */
  public void raise(long safePoint, WriteBatch batch) {
    raise(safePoint);
    if (Long.compareUnsigned(safePoint, stored.get()) > 0) {
      RegionRecords.putSafePoint(batch, safePoint);
    }
  }

  /**
   * Raises the safe point and persists it in a dedicated write. No sync is needed, because later
   * writes cannot survive a crash without this one.
   */
  public void raise(long safePoint, Engine engine) {
    raise(safePoint);
    long before = stored.get();
    if (Long.compareUnsigned(safePoint, before) > 0) {
      WriteBatch batch = new WriteBatch();
      RegionRecords.putSafePoint(batch, safePoint);
      engine.write(batch, false);
      stored.accumulateAndGet(safePoint, (a, b) -> Long.compareUnsigned(a, b) >= 0 ? a : b);
      WriteBatch obsolete = new WriteBatch();
      RegionRecords.deleteSafePoint(obsolete, before);
      engine.write(obsolete, false);
    }
  }
}
