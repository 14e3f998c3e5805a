package io.arrowraft.client.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.keyvalue.ScanPage;
import io.arrowraft.client.keyvalue.ScanRange;
import io.arrowraft.client.region.RegionCalls;
import io.arrowraft.client.retry.Backoff;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.Async;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * An optimistic transaction: reads at its start timestamp, keeps its writes to itself and finds out
 * at {@link #commit} whether somebody else wrote the same keys meanwhile. Belongs to one thread at
 * a time.
 */
public final class Transaction implements WritableTransaction {
  private final Transactions transactions;
  private final BufferedReads reads;
  private final MutationBuffer buffer;
  private final TransactionAge age;
  private final CommitShape shape;
  private final Timestamp startTimestamp;
  private CommitOrder order;
  private final Fences fences = new Fences();
  private boolean finished;

  /** Whether it is a part of a distributed transaction, which commits as a whole. */
  private boolean isPart;

  private boolean isBatchWrite;

  Transaction(
      Transactions transactions,
      CommitShape shape,
      Timestamp startTimestamp,
      TransactionAge age,
      CommitOrder order) {
    this.transactions = transactions;
    this.shape = shape;
    this.startTimestamp = startTimestamp;
    this.age = age;
    this.order = order;
    this.reads = BufferedReads.of(transactions, startTimestamp.value());
    this.buffer = reads.buffer();
  }

  /** Some of the writes of a distributed transaction, which never commit by themselves. */
  static Transaction part(
      Transactions transactions, CommitShape shape, Timestamp startTimestamp, TransactionAge age) {
    Transaction part =
        new Transaction(transactions, shape, startTimestamp, age, CommitOrder.AFTER_CALL);
    part.isPart = true;
    return part;
  }

  /** Ends it as a part of the distributed transaction that began at {@code start}. */
  List<Mutation> handOver(Timestamp start) {
    requireOpen();
    if (!isPart || !startTimestamp.equals(start)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "transaction " + startTimestamp + " is no part of the distributed transaction " + start);
    }
    fences.beforeCommit();
    finished = true;
    return buffer.mutations();
  }

  /** What it was built on. */
  Fences fences() {
    return fences;
  }

  /** Its caller may have heard of commits that ended after it began. */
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

  /** The start timestamp, at which it reads. */
  @Override
  public Timestamp timestamp() {
    return startTimestamp;
  }

  @Override
  public <F extends CommitFence> F fence(Object subject, Class<F> type, Supplier<F> make) {
    return fences.of(subject, type, make);
  }

  /** Whether nothing has been written so far. */
  public boolean isReadOnly() {
    return buffer.isEmpty();
  }

  /** Size of the keys and values written so far. */
  public long bufferedBytes() {
    return buffer.bytes();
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

  /** Stores a value. */
  public void put(Bytes key, Bytes value) {
    requireOpen();
    buffer.put(key, value);
  }

  /**
   * Stores a value under a key that must not exist: the commit fails with {@link
   * ErrorCode#KEY_EXISTS} if it does.
   *
   * @throws InvalidRequestException at once if this transaction itself has written the key
   */
  public void insert(Bytes key, Bytes value) {
    requireOpen();
    buffer.insert(key, value);
  }

  /**
   * Stores a value under a key that exists and that another write of this transaction deletes,
   * before or after this call: in a distributed transaction one of any share. The commit fails with
   * {@link ErrorCode#KEY_EXISTS} if none does.
   *
   * @throws InvalidRequestException at once if this transaction itself has stored the key
   */
  public void insertOnceDeleted(Bytes key, Bytes value) {
    requireOpen();
    buffer.take(key, value);
  }

  /** Removes a key, whether it is there or not. */
  public void delete(Bytes key) {
    requireOpen();
    buffer.delete(key);
  }

  /** Runs writes of this transaction, none of which takes effect if one of them is refused. */
  public void together(Runnable writes) {
    requireOpen();
    buffer.together(writes);
  }

  /** Makes the commit fail if somebody else writes the key meanwhile, without changing it. */
  public void lock(Bytes key) {
    requireOpen();
    buffer.lock(key);
  }

  /**
   * Makes the writes visible, all or none.
   *
   * @return the commit timestamp, or the start timestamp if nothing was written. Fails with {@link
   *     io.arrowraft.client.error.TransactionAbortedException} if the transaction lost against
   *     another one, with {@link io.arrowraft.client.error.OutcomeUnknownException} if the answer
   *     to the deciding request was lost, else without having changed anything. It may take as long
   *     as any operation, and a second more for each MiB written. Cancelling it has no effect on
   *     the commit.
   */
  @Override
  public CompletableFuture<Timestamp> commit() {
    requireOpen();
    if (isPart) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "a part of a distributed transaction is prewritten, and does not commit by itself");
    }
    fences.beforeCommit();
    finished = true;
    Optional<Bytes> kept = buffer.notDeleted();
    if (kept.isPresent()) {
      return CompletableFuture.failedFuture(fences.explain(TakenKeys.notDeleted(kept.get())));
    }
    if (buffer.isEmpty()) {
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
                    fences)
                .run(backoff)
                .thenApply(Timestamp::new);
    CompletableFuture<Timestamp> committed =
        isBatchWrite
            ? calls.batchWrite(buffer.bytes(), commit)
            : calls.toTheEnd(buffer.bytes(), commit);
    committed.whenComplete(
        (timestamp, failure) -> transactions.meters().onEnd(age, Async.cause(failure)));
    return committed;
  }

  /**
   * After a commit whose outcome is unknown: finds out and, if the transaction has not committed,
   * makes sure that it never will.
   *
   * @return the commit timestamp; empty if nothing was committed. Fails with {@link
   *     io.arrowraft.client.error.OutcomeUnknownException} if it is too late to tell, because
   *     garbage collection has passed the start of the transaction
   */
  public CompletableFuture<Optional<Timestamp>> outcome() {
    if (!finished || buffer.isEmpty()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "transaction " + startTimestamp + " has no outcome: it has not committed any writes");
    }
    Writes writes = writes();
    return transactions
        .calls()
        .operation(
            backoff ->
                new OwnOutcome(
                        transactions.calls(),
                        transactions.resolver(),
                        writes.primary(),
                        writes.startTs())
                    .settle(backoff)
                    .thenApply(committed -> committed.map(Timestamp::new)));
  }

  private Writes writes() {
    return Writes.optimistic(startTimestamp.value(), buffer.mutations(), order);
  }

  /** A point that {@link #rollbackTo} can come back to. */
  public Savepoint savepoint() {
    requireOpen();
    return buffer.savepoint();
  }

  /** Forgets the writes since a savepoint of this transaction; the savepoint stays valid. */
  public void rollbackTo(Savepoint savepoint) {
    requireOpen();
    buffer.restore(savepoint);
  }

  /** Forgets the writes. Nothing of them has left this client. Idempotent, also after commit. */
  @Override
  public void rollback() {
    finished = true;
  }

  private void requireOpen() {
    if (finished) {
      throw new InvalidRequestException(
          ErrorCode.TRANSACTION_FINISHED,
          "transaction " + startTimestamp + " has been committed or rolled back");
    }
  }
}
