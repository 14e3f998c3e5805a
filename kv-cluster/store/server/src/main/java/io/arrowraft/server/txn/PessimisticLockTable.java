package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.MvccReader;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The pessimistic locks that a store holds in memory for the regions that it leads, so that locking
 * a key takes no Raft entry. Follows TiKV's RFC 77, "In-memory pessimistic locks".
 *
 * <p>Unlike in TiKV, the table belongs to the store and not to a region, so a split moves nothing.
 * Its contents never affect safety: a lost lock is detected by the prewrite, and {@link MvccReader}
 * ignores an outdated one (correctness rule 45).
 *
 * <p>A full table evicts nothing. Garbage collection resolves abandoned locks, as it does stored
 * ones.
 *
 * <p>Thread-safe. Keys are encoded. Only the holder of a key's latch may add its lock.
 */
public final class PessimisticLockTable {
  /** The estimated heap of an entry, without the contents of its keys. */
  private static final int ENTRY_OVERHEAD_BYTES = 256;

  /**
   * A larger request is replicated: its keys share the cost of the entry, and would fill the table.
   */
  private static final int KEYS_PER_REQUEST_MAX = 128;

  private static final int COPIED_MAX = 1024;

  private final ConcurrentNavigableMap<Bytes, Lock> locks = new ConcurrentSkipListMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private final long bytesMax;
  private final TimeSource time;

  /** The regions whose new locks must be replicated, and until when. Guarded by this. */
  private final Map<Long, Deadline> suspended = new HashMap<>();

  /** Creates a table that may occupy {@code bytesMax} of the heap. With 0, it accepts no lock. */
  public PessimisticLockTable(long bytesMax, TimeSource time, MeterRegistry meters) {
    this.bytesMax = bytesMax;
    this.time = time;

    Gauge.builder("arrowraft_server_in_memory_pessimistic_lock_bytes", bytes, AtomicLong::get)
        .description(
            "Estimated size of the pessimistic locks that exist only in this store's memory")
        .register(meters);
  }

  /** Returns a reader of a snapshot that also sees the locks in this table. */
  public MvccReader reader(RegionSnapshot snapshot) {
    return TxnReads.reader(snapshot, locks);
  }

  /**
   * Returns a copy of the locks in a range, or a live view if there are too many to copy on an
   * event loop. A reader of the view misses a lock that reaches the engine after its snapshot.
   */
  public NavigableMap<Bytes, Lock> copyIfFew(KeyRange range) {
    NavigableMap<Bytes, Lock> copy = new TreeMap<>();
    for (Map.Entry<Bytes, Lock> each : within(range).entrySet()) {
      if (copy.size() == COPIED_MAX) {
        return within(range);
      }
      copy.put(each.getKey(), each.getValue());
    }
    return copy;
  }

  NavigableMap<Bytes, Lock> within(KeyRange range) {
    if (range.isEmpty()) {
      return Collections.emptyNavigableMap();
    }
    return range.end().isEmpty()
        ? locks.tailMap(range.start(), true)
        : locks.subMap(range.start(), true, range.end(), false);
  }

  boolean contains(Bytes key) {
    return !locks.isEmpty() && locks.containsKey(key);
  }

  /** Adds all locks of a request, or none. Returns false if they must be replicated instead. */
  boolean add(long regionId, Map<Bytes, Lock> acquired) {
    if (acquired.size() > KEYS_PER_REQUEST_MAX) {
      return false;
    }
    long size = 0;

    for (Map.Entry<Bytes, Lock> each : acquired.entrySet()) {
      size += sizeOf(each.getKey(), each.getValue());
    }
    synchronized (this) {
      Deadline until = suspended.get(regionId);
      if ((until != null && !until.isExpired(time)) || bytes.get() + size > bytesMax) {
        return false;
      }
      bytes.addAndGet(size);
      acquired.forEach((key, lock) -> onRemoved(key, locks.put(key, lock)));
      return true;
    }
  }

  void remove(Bytes key) {
    onRemoved(key, locks.remove(key));
  }

  void removeAll(KeyRange range) {
    within(range).keySet().forEach(this::remove);
  }

  private void onRemoved(Bytes key, Lock lock) {
    if (lock != null) {
      bytes.addAndGet(-sizeOf(key, lock));
    }
  }

  /** Stops accepting locks for a region for some time. */
  synchronized void suspend(long regionId, Duration duration) {
    suspended.values().removeIf(until -> until.isExpired(time));
    suspended.put(regionId, Deadline.after(duration, time));
  }

  static long sizeOf(Bytes key, Lock lock) {
    return ENTRY_OVERHEAD_BYTES + key.length() + lock.keyBytes();
  }
}
