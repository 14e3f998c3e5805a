package io.arrowraft.storage.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.Lock.Flushed;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.txn.PrewriteMutation.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The locks of a pipelined transaction, which may have several independent writers.
 *
 * <p>A lock remembers the latest flush of <em>each</em> writer, and is a function of those flushes
 * alone: a put if one of them is a put, otherwise a delete if one of them is a delete, otherwise a
 * lock without a change. Consequently:
 *
 * <ol>
 *   <li>A flush replaces only the earlier flush of its own writer. A writer undoes its change by
 *       flushing a lock without a change; the changes of other writers remain.
 *   <li>A flush that arrives after a later one of its writer has no effect, whatever other writers
 *       did in between.
 *   <li>A put excludes every change by another writer, while deletes can be combined. Only a
 *       closing writer, which runs after all others have finished, may put a key that another has
 *       deleted.
 *   <li>An insert is checked against the committed value unless a current flush deletes the key.
 * </ol>
 *
 * @param floor the {@link Lock#commitFloor} of locks whose change this flush determines
 */
record FlushLocks(Prewrite prewrite, long generation, long floor) implements PrewriteLocks {
  /**
   * Maximum number of writers of one transaction that may flush the same key. Limits the size of
   * the lock record, which grows by 9 bytes per writer.
   */
  static final int WRITERS_MAX = 2048;

  @Override
  public Rewrite rewrite(PrewriteMutation mutation, Lock own) throws CommandAbortException {
    if (own.generation() == 0) {
      return Rewrite.IGNORED;
    }
    Operation operation = mutation.operation();
    Flushed previous = flushes(own).filter(this::isOfThisWriter).findAny().orElse(null);
    if (previous != null && previous.generation() >= generation) {
      // Reject an insert that a later flush of the same writer has superseded, because its
      // existence check can no longer be performed.
      boolean overtaken = previous.generation() > generation;
      return overtaken && operation.mustNotExist() ? Rewrite.KEY_EXISTS : Rewrite.IGNORED;
    }
    List<Flushed> others = ofOtherWriters(own);
    if (others.size() >= WRITERS_MAX) {
      throw new CommandAbortException(
          new TxnError.TooManyWriters(prewrite.startTs(), mutation.key(), WRITERS_MAX));
    }
    boolean exists =
        switch (operation) {
          case LOCK -> false;
          case DELETE -> has(others, LockType.PUT);
          case PUT -> excludePut(others);
          case INSERT, CHECK_NOT_EXISTS -> own.type() == LockType.PUT || excludePut(others);
        };
    if (exists) {
      return Rewrite.KEY_EXISTS;
    }
    return own.type() == LockType.DELETE ? Rewrite.OVER_DELETE : Rewrite.OVER_COMMITTED_VALUE;
  }

  private boolean excludePut(List<Flushed> others) {
    return has(others, LockType.PUT)
        || (has(others, LockType.DELETE) && !Flush.isClosing(generation));
  }

  private static boolean has(List<Flushed> flushes, LockType type) {
    return flushes.stream().anyMatch(flush -> flush.type() == type);
  }

  private static Stream<Flushed> flushes(Lock lock) {
    return Stream.concat(
        Stream.of(new Flushed(lock.generation(), lock.type())), lock.otherFlushes().stream());
  }

  private List<Flushed> ofOtherWriters(Lock lock) {
    return flushes(lock).filter(flush -> !isOfThisWriter(flush)).toList();
  }

  private boolean isOfThisWriter(Flushed flush) {
    return Flush.writerOf(generation) == Flush.writerOf(flush.generation());
  }

  @Override
  public void locked(Lock own) {
    // This flush, or a later one, has already been applied.
  }

  @Override
  public void checked() {
    // Nothing to record.
  }

  @Override
  public void lock(ModificationBuffer changes, Bytes key, LockType type, Bytes inline, Lock held) {
    if (held == null) {
      changes.putLock(
          key,
          TwoPhaseLocks.of(prewrite, type, inline, null)
              .withCommitFloor(floor)
              .withFlushes(generation, List.of()));
      return;
    }
    List<Flushed> flushes = new ArrayList<>(ofOtherWriters(held));
    flushes.add(new Flushed(generation, type));
    flushes.sort(Comparator.comparingInt(FlushLocks::rank).thenComparingLong(Flushed::generation));
    Flushed deciding = flushes.remove(0);
    Bytes shortValue = isOfThisWriter(deciding) ? inline : held.shortValue();
    if (hasLongValue(held.type(), held.shortValue())
        && !hasLongValue(deciding.type(), shortValue)) {
      changes.deleteValue(key, held.startTs()); // no longer referenced
    }
    // A late flush of an abandoned attempt may follow the commit of the primary key. It must not
    // raise the floor of a change that it leaves as it is.
    boolean sameChange =
        deciding.type() == held.type()
            && (deciding.type() != LockType.PUT || !isOfThisWriter(deciding));
    changes.putLock(
        key,
        TwoPhaseLocks.of(prewrite, deciding.type(), shortValue, held)
            .withCommitFloor(sameChange ? held.commitFloor() : floor)
            .withFlushes(deciding.generation(), flushes));
  }

  /**
   * Returns the precedence of a flush: put, then delete, then lock. The flush with the lowest value
   * determines the type and value of the key's lock.
   */
  private static int rank(Flushed flush) {
    return switch (flush.type()) {
      case PUT -> 0;
      case DELETE -> 1;
      case LOCK, PESSIMISTIC -> 2;
    };
  }

  private static boolean hasLongValue(LockType type, Bytes shortValue) {
    return type == LockType.PUT && shortValue == null;
  }

  @Override
  public Prewrite.Result finish(ModificationBuffer changes) {
    return Prewrite.Result.TWO_PHASE;
  }

  @Override
  public Prewrite.Result committedBefore(long commitTs) {
    return Prewrite.Result.TWO_PHASE;
  }
}
