package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.MvccReader;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Scans a range for locks. Used by range lock resolution and by garbage collection.
 *
 * @param wanted selects the locks to return
 * @param limit maximum number of locks; must be positive
 */
public record ScanLocks(KeyRange range, Predicate<Lock> wanted, int limit) {

  /**
   * One page of locks, in key order.
   *
   * @param remaining the range that remains to be scanned; empty at the end
   */
  public record Page(List<LockedKey> locks, Optional<KeyRange> remaining) {
    public Page {
      locks = List.copyOf(locks);
    }
  }

  public ScanLocks {
    Objects.requireNonNull(range, "range");
    Objects.requireNonNull(wanted, "wanted");
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be positive, was " + limit);
    }
  }

  /** Returns a scan for locks of transactions that started at or before {@code maxTs}. */
  public static ScanLocks upTo(long maxTs, KeyRange range, int limit) {
    return new ScanLocks(range, lock -> !Timestamps.isAfter(lock.startTs(), maxTs), limit);
  }

  /** Returns a scan for locks of the given transactions. */
  public static ScanLocks of(Set<Long> startTimestamps, KeyRange range, int limit) {
    Set<Long> wanted = new HashSet<>(startTimestamps);
    return new ScanLocks(range, lock -> wanted.contains(lock.startTs()), limit);
  }

  public Page run(MvccReader reader) {
    List<LockedKey> found = reader.locks(range, limit, wanted);
    if (found.size() < limit) {
      return new Page(found, Optional.empty());
    }
    byte[] last = Memcomparable.encode(found.get(found.size() - 1).key());
    KeyRange remaining = new KeyRange(Bytes.wrap(last).next(), range.end());
    return new Page(found, remaining.isEmpty() ? Optional.empty() : Optional.of(remaining));
  }
}
