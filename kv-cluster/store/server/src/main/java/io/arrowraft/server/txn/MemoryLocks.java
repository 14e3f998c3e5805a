package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.runtime.Invariant;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.storage.txn.Prewrite;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/**
 * In-memory concurrency control shared by a store's readers and writers: the maximum read
 * timestamp, and the locks of async commits that are not applied yet.
 *
 * <p>A reader raises the maximum, checks the in-memory locks and then takes its snapshot. A writer
 * registers its key, derives its lock from the maximum, and keeps the key registered until the lock
 * is applied. Whichever runs second observes the first: either the transaction commits after the
 * read timestamp, or the reader sees the lock in memory or in its snapshot.
 *
 * <p>In a two-phase commit, the client chooses the commit timestamp, so the store can only enforce
 * a lower limit: the sealed timestamp at the time of the prewrite. The same ordering applies. A
 * reader seals its timestamp and then checks the pending prewrites, and a prewrite is registered
 * before it reads the sealed timestamp. See decision record 0061.
 *
 * <p>Thread-safe. This is one of the few structures that a store's threads share.
 */
public final class MemoryLocks {
  private static final int SYNCED_MAX = 1 << 17;

  private final AtomicLong maxTimestamp = new AtomicLong();
  private final AtomicLong sealedTs = new AtomicLong();

  /** The pending prewrites of trusted clients, which block only reads that seal. */
  private final PendingPrewrites trusted = new PendingPrewrites();

  /** The pending prewrites of clients that grants restrict, which block every read. */
  private final PendingPrewrites restricted = new PendingPrewrites();

  /**
   * For each region, the leader term and epoch version in which the maximum read timestamp was
   * synced, so that it covers all earlier reads.
   */
  private final ConcurrentMap<Long, Synced> synced = new ConcurrentHashMap<>();

  /**
   * The leader term and epoch version in which a region's maximum read timestamp was synced. The
   * version matters because a range added by a merge was read under other leaders.
   */
  private record Synced(long term, long version) {
    private Synced later(Synced other) {
      return other.term > term || (other.term == term && other.version > version) ? other : this;
    }
  }

  private final ConcurrentNavigableMap<Bytes, Entry> entries = new ConcurrentSkipListMap<>();

  /** An in-memory lock on a key. Closing it releases the lock. */
  public final class Held implements AutoCloseable {
    private final Bytes key;
    private final Entry entry;
    private final Lock lock;

    private Held(Bytes key, Entry entry, Lock lock) {
      this.key = key;
      this.entry = entry;
      this.lock = lock;
    }

    /** Returns the registered lock. */
    public Lock lock() {
      return lock;
    }

    @Override
    public void close() {
      entries.remove(key, entry);
    }
  }

  private static final class Entry {
    private Lock lock;

    /** Blocks until the lock has been built. Returns null if building it failed. */
    synchronized Lock lock() {
      return lock;
    }
  }

  /** Records a read at {@code readTs}. Ignores {@link Timestamps#MAX}, which means "latest". */
  public void observeRead(long readTs) {
    if (readTs == Timestamps.MAX) {
      return;
    }
    long seen = maxTimestamp.get();
    while (Timestamps.isAfter(readTs, seen) && !maxTimestamp.compareAndSet(seen, readTs)) {
      seen = maxTimestamp.get();
    }
  }

  /**
   * Records that this store, as a region's leader in the given term and epoch version, has raised
   * the maximum read timestamp to a timestamp that the placement driver issued after that term and
   * version began. All reads served by earlier leaders, including those of merged regions, are
   * below that timestamp.
   */
  public void synced(long regionId, long term, long version) {
    if (synced.size() >= SYNCED_MAX) {
      synced.clear(); // Mostly removed regions; live ones sync again.
    }
    synced.merge(regionId, new Synced(term, version), Synced::later);
  }

  /**
   * Returns whether the maximum timestamp is synced for this term and version, so that commit
   * timestamps may be derived from it.
   */
  public boolean isSynced(long regionId, long term, long version) {
    return new Synced(term, version).equals(synced.get(regionId));
  }

  /** Returns the highest read timestamp so far. Async commits must commit after it. */
  public long maxTimestamp() {
    return maxTimestamp.get();
  }

  /**
   * Prevents locks that are prewritten from now on from committing at or below a timestamp.
   *
   * @param issuedTs must not be ahead of the placement driver, or a correct client could commit its
   *     primary key at a timestamp that a secondary lock rejects
   */
  public void seal(long issuedTs) {
    sealedTs.accumulateAndGet(issuedTs, Timestamps::max);
  }

  /** Returns the highest timestamp that was passed to {@link #seal}. */
  public long sealedTs() {
    return sealedTs.get();
  }

  /**
   * Registers a prewrite before it is evaluated.
   *
   * @return the action to run once the prewrite is applied or has failed
   */
  public Runnable announce(Prewrite prewrite, boolean isRestricted) {
    return (isRestricted ? restricted : trusted).add(prewrite, sealedTs());
  }

  /**
   * Like {@link #blocking(Bytes, Bytes, ReadView)}, for a read that has sealed its timestamp. Such
   * a read is also blocked by a pending prewrite whose locks could still commit below it.
   */
  public Optional<LockedKey> blockingSealed(KeyRange range, ReadView view) {
    return trusted.blocking(range, view).or(() -> blocking(range.start(), range.end(), view));
  }

  /**
   * Locks a key in memory. The caller must hold the key's latch.
   *
   * @param lock builds the lock from the maximum timestamp; its minCommitTs must be greater than
   *     that
   */
  public Held hold(Bytes key, LongFunction<Lock> lock) {
    Entry entry = new Entry();
    Entry other = entries.putIfAbsent(key, entry);
    Invariant.check(other == null, "a key is locked in memory twice", "key", key);
    // A reader that finds the entry blocks on this monitor until the lock is built. A reader that
    // does not find it has already raised the maximum read timestamp.
    synchronized (entry) {
      try {
        long seen = maxTimestamp.get();
        Lock made = lock.apply(seen);
        Invariant.check(
            Timestamps.isAfter(made.minCommitTs(), seen),
            "a memory lock's minCommitTs is not above the maximum read timestamp",
            "minCommitTs",
            made.minCommitTs(),
            "maxTimestamp",
            seen);
        entry.lock = made;
        return new Held(key, entry, made);
      } finally {
        if (entry.lock == null) {
          entries.remove(key, entry);
        }
      }
    }
  }

  /** Returns the in-memory lock that blocks a read of a user key, if any. */
  public Optional<LockedKey> blocking(Bytes key, ReadView view) {
    Entry entry = entries.get(key);
    Optional<LockedKey> held = entry == null ? Optional.empty() : judge(key, entry, view);
    return held.isPresent() || restricted.isEmpty()
        ? held
        : restricted.blocking(KeyRange.point(key), view);
  }

  /**
   * Returns the first in-memory lock that blocks a read of a range of user keys.
   *
   * @param end exclusive; empty for unbounded
   */
  public Optional<LockedKey> blocking(Bytes start, Bytes end, ReadView view) {
    Optional<LockedKey> held = blockingHeld(start, end, view);
    return held.isPresent() || restricted.isEmpty()
        ? held
        : restricted.blocking(new KeyRange(start, end), view);
  }

  private Optional<LockedKey> blockingHeld(Bytes start, Bytes end, ReadView view) {
    if (entries.isEmpty() || (!end.isEmpty() && start.compareTo(end) >= 0)) {
      return Optional.empty();
    }
    NavigableMap<Bytes, Entry> range =
        end.isEmpty() ? entries.tailMap(start, true) : entries.subMap(start, true, end, false);
    for (Map.Entry<Bytes, Entry> held : range.entrySet()) {
      Optional<LockedKey> blocking = judge(held.getKey(), held.getValue(), view);
      if (blocking.isPresent()) {
        return blocking;
      }
    }
    return Optional.empty();
  }

  /**
   * Returns an in-memory lock in a range of user keys whose transaction started at or before {@code
   * maxTs}, whether or not it would block a read.
   *
   * @param end exclusive; empty for unbounded
   */
  public Optional<LockedKey> startedBy(Bytes start, Bytes end, long maxTs) {
    if (entries.isEmpty() || (!end.isEmpty() && start.compareTo(end) >= 0)) {
      return Optional.empty();
    }
    NavigableMap<Bytes, Entry> range =
        end.isEmpty() ? entries.tailMap(start, true) : entries.subMap(start, true, end, false);
    for (Map.Entry<Bytes, Entry> held : range.entrySet()) {
      Lock lock = held.getValue().lock();
      if (lock != null && !Timestamps.isAfter(lock.startTs(), maxTs)) {
        return Optional.of(new LockedKey(held.getKey(), lock));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns an in-memory lock whose user key matches {@code wanted} and whose transaction started
   * at or before {@code maxTs}.
   */
  public Optional<LockedKey> startedBy(Predicate<Bytes> wanted, long maxTs) {
    for (Map.Entry<Bytes, Entry> held : entries.entrySet()) {
      if (!wanted.test(held.getKey())) {
        continue;
      }
      Lock lock = held.getValue().lock();
      if (lock != null && !Timestamps.isAfter(lock.startTs(), maxTs)) {
        return Optional.of(new LockedKey(held.getKey(), lock));
      }
    }
    return Optional.empty();
  }

  private static Optional<LockedKey> judge(Bytes key, Entry entry, ReadView view) {
    Lock lock = entry.lock();
    return lock != null && view.checkLock(key, lock) != ReadView.Verdict.IGNORE
        ? Optional.of(new LockedKey(key, lock))
        : Optional.empty();
  }
}
