package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.ReadView;
import io.arrowraft.storage.txn.Prewrite;
import io.arrowraft.storage.txn.PrewriteMutation;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * Prewrites that have been received but not applied. A read that finds one treats its keys as
 * locked. Registering costs the same for any number of keys, and reads do the searching.
 * Thread-safe.
 */
final class PendingPrewrites {
  private final AtomicLong ids = new AtomicLong();
  private final ConcurrentNavigableMap<Long, Pending> pending = new ConcurrentSkipListMap<>();

  /** A prewrite whose locks will not commit at or below {@code sealedTs}. */
  private static final class Pending {
    private final Prewrite prewrite;
    private final long sealedTs;

    /** The keys that the prewrite changes; null until a read needs them. Guarded by this. */
    private NavigableSet<Bytes> keys;

    Pending(Prewrite prewrite, long sealedTs) {
      this.prewrite = prewrite;
      this.sealedTs = sealedTs;
    }

    Optional<LockedKey> blocking(KeyRange range, ReadView view) {
      Lock lock =
          Lock.twoPhase(
              LockType.PUT,
              prewrite.primary(),
              prewrite.startTs(),
              prewrite.lockTtlMillis(),
              null,
              prewrite.txnSize(),
              sealedTs + 1);
      // Check the lock as a secondary lock, which is the stricter test.
      return view.checkLock(Bytes.EMPTY, lock) == ReadView.Verdict.IGNORE
          ? Optional.empty()
          : Optional.ofNullable(keys().ceiling(range.start()))
              .filter(range::contains)
              .map(key -> new LockedKey(key, lock));
    }

    private synchronized NavigableSet<Bytes> keys() {
      if (keys == null) {
        keys =
            prewrite.mutations().stream()
                .filter(Pending::changesKey)
                .map(PrewriteMutation::key)
                .collect(Collectors.toCollection(TreeSet::new));
      }
      return keys;
    }

    private static boolean changesKey(PrewriteMutation mutation) {
      return switch (mutation.operation()) {
        case PUT, INSERT, DELETE -> true;
        case LOCK, CHECK_NOT_EXISTS -> false;
      };
    }
  }

  /** Registers a prewrite, and returns the action that removes it. */
  Runnable add(Prewrite prewrite, long sealedTs) {
    Long id = ids.incrementAndGet();
    pending.put(id, new Pending(prewrite, sealedTs));
    return () -> pending.remove(id);
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Returns a future lock that blocks a read of a range of user keys, if there is one. */
  Optional<LockedKey> blocking(KeyRange range, ReadView view) {
    for (Pending each : pending.values()) {
      Optional<LockedKey> blocking = each.blocking(range, view);
      if (blocking.isPresent()) {
        return blocking;
      }
    }
    return Optional.empty();
  }
}
