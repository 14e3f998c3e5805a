package io.arrowraft.kv.txn;

import com.google.protobuf.ByteString;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.runtime.Async;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * A transaction that locks keys before it modifies them, and waits if another transaction holds a
 * lock. Plain reads use the start timestamp, as in an optimistic transaction. {@link #getForUpdate}
 * reads the latest value and keeps it from changing until the transaction finishes. A commit fails
 * with a conflict only if locks were lost. A deadlock fails the call with {@link
 * ErrorCode#DEADLOCK} and rolls the transaction back.
 *
 * <p>Not thread-safe. Calls take effect in the order in which they were made: a commit waits for
 * pending writes, and fails if one of them fails.
 */
public final class PessimisticTransaction implements WritableTransaction {
  private final Transactions transactions;
  private final BufferedReads reads;
  private final KeyValueValidator rules;
  private final MutationBuffer buffer;
  private final KeyLocks locks;
  private final TransactionAge age;
  private final CommitBatchLimits shape;
  private final Timestamp startTimestamp;
  private final Fences fences = new Fences();
  private final CommitChecks checks;
  private final LockedValues lockedValues = new LockedValues();
  private final CallOrder order = new CallOrder();
  private volatile boolean finished;
  private volatile boolean oneRound;
  private volatile boolean selfContained;
  private volatile boolean skipsInsertLocks;

  /** Whether the buffer has inserts whose keys are not locked. */
  private volatile boolean insertedUnlocked;

  /** Whether the transaction has read at a timestamp at which it holds no lock. */
  private volatile boolean readLatest;

  /** Whether a later call has relied on a value that was read under a lock, which may be lost. */
  private volatile boolean reusedLockedValue;

  /** Applies to writes, and to locking reads that have no timeout of their own. */
  private volatile LockWaitPolicy defaultWait = LockWaitPolicy.WAIT;

  private volatile CompletableFuture<Void> rolledBack = CompletableFuture.completedFuture(null);

  /**
   * The failure of a write that was still pending when the transaction finished; null if there was
   * none.
   */
  private volatile Throwable lateFailure;

  /**
   * Whether the commit has taken over responsibility for the locks. Accessed only on the event
   * loop.
   */
  private boolean handedOver;

  /** The result of {@link #commit}; null before it is called. */
  private volatile CompletableFuture<Timestamp> commitResult;

  PessimisticTransaction(
      Transactions transactions,
      CommitBatchLimits shape,
      Timestamp startTimestamp,
      TransactionAge age,
      String caller) {
    this.transactions = transactions;
    this.shape = shape;
    this.startTimestamp = startTimestamp;
    this.age = age;
    this.reads = BufferedReads.of(transactions, startTimestamp.value(), caller);
    this.rules = reads.rules();
    this.buffer = reads.buffer();
    this.checks = new CommitChecks(transactions, reads, startTimestamp.value(), true);
    this.locks = new KeyLocks(transactions, age, startTimestamp.value());
  }

  /** Returns the start timestamp, which plain reads use. */
  @Override
  public Timestamp timestamp() {
    return startTimestamp;
  }

  @Override
  public <C extends CommitCheck> C check(Object subject, Class<C> type, Supplier<C> factory) {
    return checks.of(subject, type, factory);
  }

  @Override
  public <F extends CommitFence> F fence(Object subject, Class<F> type, Supplier<F> make) {
    return fences.of(subject, type, make);
  }

  @Override
  public CompletableFuture<Optional<Bytes>> get(Bytes key) {
    return afterWrites(() -> reads.get(key));
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys) {
    return afterWrites(() -> reads.batchGet(keys));
  }

  @Override
  public CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
    return afterWrites(() -> reads.scan(range, limit));
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> overwritten(List<ScanRange> ranges) {
    return afterWrites(() -> reads.overwritten(ranges));
  }

  @Override
  public CompletableFuture<List<KeyChange>> bufferedWrites(KeyRange range) {
    return afterWrites(() -> CompletableFuture.completedFuture(buffer.writesIn(range)));
  }

  @Override
  public boolean hasWritten(Bytes key) {
    return buffer.bufferedWrite(key).isPresent();
  }

  @Override
  public CompletableFuture<TransactionalReader> latest() {
    readLatest = true;
    return afterWrites(transactions::timestamp)
        .thenApply(
            now -> new StatementReader(this, reads.at(transactions.resolver(), now.value()), now));
  }

  <T> CompletableFuture<T> afterWrites(Supplier<CompletableFuture<T>> read) {
    requireOpen();
    return order.afterWrites(read);
  }

  @Override
  public void setLockTimeout(Duration timeout) {
    requireOpen();
    defaultWait = LockWaitPolicy.waitAtMost(timeout);
  }

  /**
   * While enabled, running and new calls fail with {@link ErrorCode#LOCK_NOT_AVAILABLE} instead of
   * sending another lock request, and the transaction remains usable. Any thread may call it.
   */
  public void failLockWaits(boolean enabled) {
    locks.failWaits(enabled);
  }

  /** Sets a number that identifies the following lock requests in the reports of deadlocks. */
  public void setLockTag(long tag) {
    locks.setTag(ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(0, tag)));
  }

  /** Returns the sum of the times for which lock requests have waited for other transactions. */
  public long lockWaitNanos() {
    return locks.waitedNanos();
  }

  /** Tries one-phase or async commit even if the client's options do not enable them. */
  public void enableOneRoundCommit() {
    oneRound = true;
  }

  /**
   * Declares that the caller learns nothing from other transactions before it commits, except
   * through this one. A one-phase commit then usually needs no new timestamp.
   */
  public void markAsSelfContained() {
    selfContained = true;
  }

  /**
   * Lets the next write take no locks, if it only inserts keys and this transaction holds none. The
   * transaction must then commit next, which it does optimistically: the commit reports existing
   * keys, and fails with {@link ErrorCode#WRITE_CONFLICT} instead of waiting for a lock.
   */
  public void skipInsertLocks() {
    skipsInsertLocks = true;
  }

  /** Returns whether {@link #skipInsertLocks} has taken effect. */
  public boolean hasSkippedLocks() {
    return insertedUnlocked;
  }

  /** Returns whether no write is in progress, which savepoints require. */
  public boolean isIdle() {
    return order.isIdle();
  }

  /** Estimates the heap that the writes and the locks occupy. No write may be in progress. */
  public long retainedBytes() {
    return buffer.retainedBytes() + locks.retainedBytes();
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGetForUpdate(
      Collection<Bytes> keys, LockWaitPolicy wait) {
    LockWaitPolicy effective = wait.timeout().isPresent() ? wait : defaultWait;
    return inOrder(() -> lockAndRead(keys, effective));
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGetForWrite(Collection<Bytes> keys) {
    return batchGetForUpdate(keys);
  }

  private CompletableFuture<Map<Bytes, Bytes>> lockAndRead(
      Collection<Bytes> keys, LockWaitPolicy wait) {
    SortedMap<Bytes, Bytes> found = new TreeMap<>();
    List<Bytes> others = reads.ownValues(keys, found);
    if (others.removeIf(key -> lockedValues.readInto(key, found)) && !selfContained) {
      reusedLockedValue = true;
    }
    return statement(others, KeyLocks.LockMode.LOCK_AND_READ, wait)
        .thenApply(
            values -> {
              for (Bytes key : others) {
                // A key that was skipped also has no value, but it is not locked.
                if (!wait.skipLocked() || values.containsKey(key)) {
                  lockedValues.put(key, values.get(key));
                }
              }
              found.putAll(values);
              return found;
            });
  }

  /** Locks keys without reading them. */
  public CompletableFuture<Void> lock(Collection<Bytes> keys) {
    LockWaitPolicy wait = defaultWait;
    return inOrder(() -> statement(keys, KeyLocks.LockMode.LOCK, wait).thenApply(locked -> null));
  }

  /** Returns the number of keys that this transaction has locked. No write may be in progress. */
  public int lockedKeys() {
    return locks.held().size();
  }

  /** Returns how often this transaction has sent a set of keys to be locked. */
  public int lockRounds() {
    return locks.statements();
  }

  /** Returns whether this transaction has locked a key. No write may be in progress. */
  public boolean holds(Bytes key) {
    return locks.held().containsKey(key);
  }

  /**
   * Releases the locks that {@link #lock} acquired on keys that were neither read nor written. The
   * first key that the transaction locked is kept, because all other locks refer to it.
   */
  public CompletableFuture<Void> unlock(Collection<Bytes> keys) {
    return inOrder(
        () -> transactions.calls().uncancellable(Duration.ZERO, backoff -> locks.unlock(keys)));
  }

  /** Returns the keys in the given ranges that other running transactions have locked. */
  public CompletableFuture<List<Bytes>> lockedByOthers(Collection<KeyRange> ranges) {
    return afterWrites(
            () ->
                transactions
                    .calls()
                    .operation(
                        backoff ->
                            transactions.liveLocks(
                                ranges,
                                lock -> lock.getLockVersion() != startTimestamp.value(),
                                backoff)))
        .thenApply(live -> live.stream().map(lock -> Wire.of(lock.getKey())).toList());
  }

  @Override
  public CompletableFuture<Void> write(List<KeyChange> changes) {
    changes.forEach(change -> rules.value(change.value()));
    LockWaitPolicy wait = defaultWait;
    return inOrder(
        () ->
            ConditionalDeletes.resolve(
                changes,
                keys -> lockAndRead(keys, wait),
                resolved -> lockAndWrite(resolved, wait)));
  }

  /** Locks the keys, starting with those that must not exist, and then buffers the writes. */
  private CompletableFuture<Void> lockAndWrite(List<KeyChange> changes, LockWaitPolicy wait) {
    List<Bytes> absent = new ArrayList<>();
    List<Bytes> any = new ArrayList<>();
    Map<Bytes, Boolean> existsAfter = new HashMap<>();
    for (KeyChange change : changes) {
      Bytes key = rules.key(change.key());
      switch (change.kind()) {
        case INSERT -> {
          Optional<Boolean> exists =
              Optional.ofNullable(existsAfter.get(key))
                  .or(() -> buffer.bufferedWrite(key).map(Mutation::storesValue));
          if (exists.orElse(false)) {
            return CompletableFuture.failedFuture(MutationBuffer.writtenBefore(key));
          }
          (exists.isPresent() ? any : absent).add(key);
        }
        case PUT, DELETE -> {
          if (!change.guarded()) {
            any.add(key);
          }
        }
        case UNCHANGED -> {}
        case INSERT_ONCE_DELETED, DELETE_SAME ->
            throw new IllegalArgumentException("Not valid in a pessimistic write: " + change);
      }
      existsAfter.put(key, change.kind() != KeyChange.Kind.DELETE);
    }
    absent.removeIf(lockedValues::isLockedAndAbsent);
    any.removeIf(lockedValues::isLocked);
    if (skipsInsertLocks
        && any.isEmpty()
        && !absent.isEmpty()
        && locks.statements() == 0
        && checks.isEmpty()) {
      insertedUnlocked = true;
      buffer.atomically(() -> changes.forEach(this::buffer));
      return CompletableFuture.completedFuture(null);
    }
    return statement(absent, KeyLocks.LockMode.LOCK_NEW, wait)
        .thenCompose(locked -> statement(any, KeyLocks.LockMode.LOCK, wait))
        .thenAccept(locked -> buffer.atomically(() -> changes.forEach(this::buffer)));
  }

  private void buffer(KeyChange change) {
    switch (change.kind()) {
      case DELETE -> buffer.delete(change.key());
      case UNCHANGED -> buffer.unchanged(change.key(), change.value());
      default -> {
        if (insertedUnlocked && change.kind() == KeyChange.Kind.INSERT) {
          buffer.insert(change.key(), change.value());
        } else {
          buffer.put(change.key(), change.value());
        }
      }
    }
  }

  private <T> CompletableFuture<T> inOrder(Supplier<CompletableFuture<T>> call) {
    requireOpen();
    return order.write(
        () ->
            call.get()
                .whenComplete(
                    (done, failure) -> {
                      if (failure != null && finished) {
                        lateFailure = Async.cause(failure);
                      }
                    }));
  }

  private CompletableFuture<SortedMap<Bytes, Bytes>> statement(
      Collection<Bytes> keys, KeyLocks.LockMode mode, LockWaitPolicy wait) {
    SortedSet<Bytes> wanted = new TreeSet<>();
    keys.forEach(key -> wanted.add(rules.key(key)));
    if (wanted.isEmpty()) {
      return CompletableFuture.completedFuture(new TreeMap<>());
    }
    if (insertedUnlocked) {
      return CompletableFuture.failedFuture(needsLocks());
    }
    return transactions
        .calls()
        .uncancellable(
            wait.timeout().orElse(Duration.ZERO),
            backoff -> locks.lock(wanted, mode, wait, backoff.onBehalfOf(reads.caller())))
        .whenComplete(
            (locked, failure) -> {
              if (failure != null && Async.cause(failure) instanceof TransactionAbortedException) {
                rollback(); // unblocks transactions waiting for these locks
              }
            });
  }

  private TransactionAbortedException needsLocks() {
    return new TransactionAbortedException(
        ErrorCode.WRITE_CONFLICT,
        "Transaction " + startTimestamp + " needs the locks that its inserts have skipped");
  }

  @Override
  public Savepoint savepoint() {
    requireIdle("create a savepoint");
    return buffer.savepoint();
  }

  @Override
  public void rollbackTo(Savepoint savepoint) {
    requireIdle("roll back to a savepoint");
    buffer.rollbackTo(savepoint);
  }

  @Override
  public void release(Savepoint savepoint) {
    requireIdle("release a savepoint");
    buffer.release(savepoint);
  }

  @Override
  public boolean isOpen() {
    return !finished;
  }

  /** Commits the transaction. See {@link OptimisticTransaction#commit}. */
  @Override
  public CompletableFuture<Timestamp> commit() {
    requireOpen();
    fences.beforeCommit();
    finished = true;
    CompletableFuture<Timestamp> committed =
        transactions
            .calls()
            .uncancellable(
                buffer.bytes(),
                backoff -> order.afterWrites(() -> commit(backoff.onBehalfOf(reads.caller()))));
    committed.whenComplete(
        (timestamp, failure) -> {
          fences.afterCommit(failure);
          transactions.meters().onEnd(age, Async.cause(failure));
          if (failure != null) {
            transactions.calls().loop().run(this::releaseLocksIfOwned);
          }
        });
    commitResult = committed.copy();
    return committed;
  }

  @Override
  public CompletableFuture<Optional<Timestamp>> outcome() {
    if (commitResult == null) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Transaction "
              + startTimestamp
              + " has no outcome because it has not attempted to commit");
    }
    return commitResult
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof OutcomeUnknownException
                    ? transactions.calls().operation(this::checkOutcome)
                    : CompletableFuture.completedFuture(Optional.empty()));
  }

  private CompletableFuture<Optional<Timestamp>> checkOutcome(Backoff backoff) {
    return !handedOver
        ? CompletableFuture.completedFuture(Optional.empty())
        : new CommitOutcomeCheck(
                transactions.calls(), transactions.resolver(), primary(), startTimestamp.value())
            .resolve(backoff)
            .thenApply(committed -> committed.map(Timestamp::new));
  }

  /**
   * Releases the pessimistic locks if the commit failed before the two-phase commit became
   * responsible for them.
   */
  private void releaseLocksIfOwned() {
    if (!handedOver) {
      locks.releaseAll();
    }
  }

  private CompletableFuture<Timestamp> commit(Backoff backoff) {
    if (lateFailure != null) {
      return CompletableFuture.failedFuture(lateFailure);
    }
    if (insertedUnlocked && !checks.isEmpty()) {
      return CompletableFuture.failedFuture(needsLocks());
    }
    if (buffer.isEmpty() && locks.statements() <= 1 && !reusedLockedValue) {
      // A read-only transaction with at most one locking statement needs no commit, because one
      // statement reads a consistent state. With several statements, only a real commit verifies
      // that the first statement's locks were still held when the last statement read.
      // The statement may have locked at the start timestamp, which says nothing about when it ran.
      CompletableFuture<Long> readBy =
          selfContained || locks.statements() == 0
              ? CompletableFuture.completedFuture(locks.forUpdateTs())
              : transactions.calls().timestamp(backoff);
      return readBy
          .thenCompose(ts -> Async.on(transactions.calls().loop()::run, fences.permit(ts)))
          .thenCompose(permitted -> locks.releaseAll())
          .thenApply(none -> startTimestamp);
    }
    handedOver = true;
    locks.stopHeartbeat();
    Writes writes =
        new Writes(
            startTimestamp.value(),
            mutations(),
            primary(),
            locks.forUpdateTs(),
            locks.held(),
            /* waitsForLocks= */ !insertedUnlocked,
            selfContained && !readLatest ? CommitOrder.AFTER_BEGIN : CommitOrder.AFTER_CALL,
            oneRound);
    return new TwoPhaseCommit(
            transactions.calls(),
            transactions.resolver(),
            transactions.background(),
            shape,
            age,
            writes,
            fences,
            checks)
        .run(backoff)
        .thenApply(Timestamp::new);
  }

  private Bytes primary() {
    return insertedUnlocked ? buffer.mutations().iterator().next().key() : locks.primary();
  }

  /**
   * Returns the writes, and a mutation for every other locked key. Unmodified keys get a lock-only
   * mutation, so that the commit releases them.
   */
  private List<Mutation> mutations() {
    TreeMap<Bytes, Mutation> all = new TreeMap<>();
    for (Bytes key : locks.held().keySet()) {
      all.put(key, new Mutation(Mutation.Kind.LOCK, key, Bytes.EMPTY));
    }
    buffer.mutations().forEach(mutation -> all.put(mutation.key(), mutation));
    return List.copyOf(all.values());
  }

  @Override
  public CompletableFuture<Void> rollback() {
    if (!finished) {
      finished = true;
      fences.release();
      rolledBack = transactions.calls().background(backoff -> locks.releaseAll());
    }
    // A closed client has released the locks itself, and its event loop may have stopped.
    return transactions.calls().isClosed() ? CompletableFuture.completedFuture(null) : rolledBack;
  }

  private void requireIdle(String what) {
    requireOpen();
    if (!order.isIdle()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Transaction "
              + startTimestamp
              + " cannot "
              + what
              + " while a write is in progress. Wait for the write's future first.");
    }
  }

  private void requireOpen() {
    if (finished) {
      throw new InvalidRequestException(
          ErrorCode.TRANSACTION_FINISHED,
          "Transaction " + startTimestamp + " has already been committed or rolled back");
    }
  }
}
