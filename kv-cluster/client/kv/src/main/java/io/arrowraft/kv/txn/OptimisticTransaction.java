package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.runtime.Async;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An optimistic transaction. It reads at its start timestamp, buffers its writes locally, and
 * detects write conflicts at {@link #commit}. Not thread-safe.
 */
public final class OptimisticTransaction implements WritableTransaction {
  private final Transactions transactions;
  private final BufferedReads reads;
  private final MutationBuffer buffer;
  private final TransactionAge age;
  private final CommitBatchLimits shape;
  private final Timestamp startTimestamp;
  private CommitOrder order;
  private final Fences fences = new Fences();
  private final CommitChecks checks;
  private boolean finished;

  /** Whether this is a part of a distributed transaction and therefore cannot commit by itself. */
  private boolean isPart;

  private boolean isBatchWrite;

  OptimisticTransaction(
      Transactions transactions,
      CommitBatchLimits shape,
      Timestamp startTimestamp,
      TransactionAge age,
      CommitOrder order) {
    this.transactions = transactions;
    this.shape = shape;
    this.startTimestamp = startTimestamp;
    this.age = age;
    this.order = order;
    this.reads = BufferedReads.of(transactions, startTimestamp.value(), "");
    this.buffer = reads.buffer();
    this.checks = new CommitChecks(transactions, reads, startTimestamp.value(), false);
  }

  /** Creates a buffer for some writes of a distributed transaction. It cannot commit by itself. */
  static OptimisticTransaction part(
      Transactions transactions,
      CommitBatchLimits shape,
      Timestamp startTimestamp,
      TransactionAge age) {
    OptimisticTransaction part =
        new OptimisticTransaction(transactions, shape, startTimestamp, age, CommitOrder.AFTER_CALL);
    part.isPart = true;
    return part;
  }

  /**
   * Closes this write buffer of the distributed transaction that began at {@code start}, and
   * returns its mutations.
   */
  List<Mutation> handOver(Timestamp start) {
    requireOpen();
    if (!isPart || !startTimestamp.equals(start)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Transaction " + startTimestamp + " is not a part of distributed transaction " + start);
    }
    fences.beforeCommit();
    finished = true;
    return buffer.mutations();
  }

  /** See {@link Transactions#lastRecovery}. */
  public CompletableFuture<Timestamp> lastRecovery(KeyRange range) {
    return transactions.lastRecovery(range);
  }

  CommitChecks checks() {
    return checks;
  }

  /** Returns whether this is a part of a distributed transaction, which sees no other part. */
  public boolean isPart() {
    return isPart;
  }

  /** Returns the commit fences of this transaction. */
  Fences fences() {
    return fences;
  }

  /**
   * Orders the commit after all commits acknowledged before the commit call, because the caller may
   * have observed commits made after this transaction began.
   */
  void followAll() {
    order = CommitOrder.AFTER_CALL;
  }

  /**
   * Marks this transaction as a step of a batch write. On an overloaded cluster its commit then
   * slows down, and fails only after {@code Timeouts.stall} has passed without progress.
   */
  public void markAsBatchWrite() {
    isBatchWrite = true;
  }

  /** Returns the start timestamp, at which the transaction reads. */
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

  /** Returns whether the transaction has no writes so far. */
  public boolean isReadOnly() {
    return buffer.isEmpty();
  }

  /** Returns the total size of the buffered keys and values. */
  public long bufferedBytes() {
    return buffer.bytes();
  }

  /** Passes each buffered key that gets a value to {@code action}, with that value. */
  public void forEachBufferedPair(BiConsumer<Bytes, Bytes> action) {
    buffer.mutations().stream()
        .filter(Mutation::storesValue)
        .forEach(each -> action.accept(each.key(), each.value()));
  }

  @Override
  public CompletableFuture<Optional<Bytes>> get(Bytes key) {
    requireOpen();
    return reads.get(key);
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys) {
    requireOpen();
    return reads.batchGet(keys);
  }

  @Override
  public CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
    requireOpen();
    return reads.scan(range, limit);
  }

  @Override
  public CompletableFuture<List<KeyChange>> bufferedWrites(KeyRange range) {
    requireOpen();
    return CompletableFuture.completedFuture(buffer.writesIn(range));
  }

  @Override
  public boolean hasWritten(Bytes key) {
    return buffer.bufferedWrite(key).isPresent();
  }

  @Override
  public CompletableFuture<TransactionalReader> latest() {
    requireOpen();
    return CompletableFuture.completedFuture(this);
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGetForUpdate(
      Collection<Bytes> keys, LockWaitPolicy wait) {
    requireOpen();
    if (!wait.equals(LockWaitPolicy.WAIT)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "NOWAIT, SKIP LOCKED and lock timeouts do not apply to an optimistic transaction, which"
              + " locks keys only when it commits. Use a pessimistic transaction.");
    }
    keys.forEach(buffer::lock);
    return reads.batchGet(keys);
  }

  @Override
  public CompletableFuture<Map<Bytes, Bytes>> batchGetForWrite(Collection<Bytes> keys) {
    return batchGet(keys);
  }

  @Override
  public void setLockTimeout(Duration timeout) {
    requireOpen();
  }

  @Override
  public CompletableFuture<Void> write(List<KeyChange> changes) {
    return ConditionalDeletes.resolve(
        changes,
        this::batchGet,
        resolved -> {
          requireOpen();
          buffer.atomically(() -> resolved.forEach(this::buffer));
          return CompletableFuture.completedFuture(null);
        });
  }

  private void buffer(KeyChange change) {
    switch (change.kind()) {
      case PUT -> buffer.put(change.key(), change.value());
      case INSERT -> buffer.insert(change.key(), change.value());
      case INSERT_ONCE_DELETED -> buffer.take(change.key(), change.value());
      case DELETE -> buffer.delete(change.key());
      case UNCHANGED -> {} // The snapshot has this value, or else the commit fails.
      case DELETE_SAME -> throw new IllegalStateException("Unresolved delete: " + change);
    }
  }

  /**
   * Stores a value under an existing key that another write of this transaction deletes, either
   * before or after this call. In a distributed transaction, the delete may come from any write
   * set. If the key is not deleted, the commit fails with {@link ErrorCode#KEY_EXISTS}.
   *
   * @throws InvalidRequestException immediately if this transaction has already stored a value
   *     under the key
   */
  public void insertOnceDeleted(Bytes key, Bytes value) {
    requireOpen();
    buffer.take(key, value);
  }

  /**
   * Locks a key without changing it, so that the commit fails if another transaction writes the key
   * concurrently.
   */
  public void lock(Bytes key) {
    requireOpen();
    buffer.lock(key);
  }

  /**
   * Commits the writes atomically. The commit may take up to the operation timeout plus one second
   * per MiB written. Cancelling the returned future does not affect the commit.
   *
   * @return the commit timestamp, or the start timestamp if nothing was written. Fails with {@link
   *     io.arrowraft.client.error.TransactionAbortedException} if the transaction lost a conflict,
   *     and with {@link io.arrowraft.client.error.OutcomeUnknownException} if the response to the
   *     request that decides the outcome was lost. After any other failure, no data has changed.
   */
  @Override
  public CompletableFuture<Timestamp> commit() {
    requireOpen();
    if (isPart) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "A part of a distributed transaction cannot be committed on its own. Pass it to the"
              + " prewrite method of its write set.");
    }
    fences.beforeCommit();
    finished = true;
    Optional<Bytes> kept = buffer.notDeleted();
    if (kept.isPresent()) {
      return CompletableFuture.failedFuture(
          fences.explain(DeferredKeyWrites.notDeleted(kept.get())));
    }
    if (buffer.isEmpty()) {
      fences.release();
      transactions.meters().onReadOnly();
      return CompletableFuture.completedFuture(startTimestamp);
    }
    Writes writes = writes();
    RegionCalls calls = transactions.calls();
    Function<Backoff, CompletableFuture<Timestamp>> commit =
        backoff ->
            new TwoPhaseCommit(
                    calls,
                    transactions.resolver(),
                    transactions.background(),
                    shape,
                    age,
                    writes,
                    fences,
                    checks)
                .run(backoff)
                .thenApply(Timestamp::new);
    CompletableFuture<Timestamp> committed =
        isBatchWrite
            ? calls.batchWrite(buffer.bytes(), commit)
            : calls.uncancellable(buffer.bytes(), commit);
    committed.whenComplete(
        (timestamp, failure) -> {
          fences.afterCommit(failure);
          transactions.meters().onEnd(age, Async.cause(failure));
        });
    return committed;
  }

  /**
   * Determines the result of a commit that failed with an unknown outcome. If the transaction has
   * not committed, it is rolled back so that it never will.
   *
   * @return the commit timestamp, or empty if the transaction did not commit. Fails with {@link
   *     io.arrowraft.client.error.OutcomeUnknownException} if the outcome can no longer be
   *     determined because garbage collection has passed the transaction's start timestamp
   */
  @Override
  public CompletableFuture<Optional<Timestamp>> outcome() {
    if (!finished || buffer.isEmpty()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Transaction "
              + startTimestamp
              + " has no outcome because it has not attempted to commit any writes");
    }
    Writes writes = writes();
    return transactions
        .calls()
        .operation(
            backoff ->
                new CommitOutcomeCheck(
                        transactions.calls(),
                        transactions.resolver(),
                        writes.primary(),
                        writes.startTs())
                    .resolve(backoff)
                    .thenApply(committed -> committed.map(Timestamp::new)));
  }

  private Writes writes() {
    return Writes.optimistic(startTimestamp.value(), buffer.mutations(), order);
  }

  @Override
  public Savepoint savepoint() {
    requireOpen();
    return buffer.savepoint();
  }

  @Override
  public void rollbackTo(Savepoint savepoint) {
    requireOpen();
    buffer.rollbackTo(savepoint);
  }

  @Override
  public void release(Savepoint savepoint) {
    requireOpen();
    buffer.release(savepoint);
  }

  @Override
  public boolean isOpen() {
    return !finished;
  }

  @Override
  public CompletableFuture<Void> rollback() {
    if (!finished) {
      finished = true;
      fences.release();
    }
    return CompletableFuture.completedFuture(null);
  }

  private void requireOpen() {
    if (finished) {
      throw new InvalidRequestException(
          ErrorCode.TRANSACTION_FINISHED,
          "Transaction " + startTimestamp + " has already been committed or rolled back");
    }
  }
}
