package io.arrowraft.storage.mvcc;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.EngineIterator;
import io.arrowraft.storage.engine.EngineReader;
import io.arrowraft.storage.engine.IterateOptions;

/**
 * Iterates in scan direction over the locks in a range that affect a {@link ReadView}. The scanner
 * merges it with the write records, so a lock is encountered in key order even if its key has no
 * committed version.
 */
final class LockCursor implements AutoCloseable {
  private final EngineIterator iterator;
  private final ReadView view;
  private final boolean reverse;
  private final ReadCounters counters;
  private byte[] encodedKey;
  private LockedKey locked;
  private ReadView.Verdict verdict;

  LockCursor(
      EngineReader engine, KeyRange range, ReadView view, boolean reverse, ReadCounters counters) {
    this.view = view;
    this.reverse = reverse;
    this.counters = counters;
    this.iterator =
        engine.iterator(
            ColumnFamily.LOCK,
            IterateOptions.range(range.start().unsafeArray(), range.end().unsafeArray()));
    skipIgnoredLocks(reverse ? iterator.seekToLast() : iterator.seekToFirst());
  }

  /** Returns whether the cursor is on a lock that affects the read. */
  boolean valid() {
    return locked != null;
  }

  byte[] encodedKey() {
    return encodedKey;
  }

  LockedKey locked() {
    return locked;
  }

  ReadView.Verdict verdict() {
    return verdict;
  }

  void advance() {
    skipIgnoredLocks(reverse ? iterator.prev() : iterator.next());
  }

  @Override
  public void close() {
    locked = null;
    iterator.close();
  }

  private void skipIgnoredLocks(boolean positioned) {
    locked = null;
    boolean on = positioned;
    while (on) {
      counters.locksSeen++;
      encodedKey = iterator.key();
      Bytes key = MvccKeys.decode(encodedKey);
      Lock lock = Lock.decode(iterator.value());
      verdict = view.checkLock(key, lock);
      if (verdict != ReadView.Verdict.IGNORE) {
        locked = new LockedKey(key, lock);
        return;
      }
      on = reverse ? iterator.prev() : iterator.next();
    }
  }
}
