package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.txn.Mutation.Kind;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A transaction whose writes come from many processes and commit atomically. Each process prewrites
 * one or more task write sets, and one process commits. The package documentation describes the
 * protocol.
 *
 * <pre>{@code
 * // On the driver:
 * Timestamp start = client.await(client.timestamp());
 * DistributedTransaction all = client.await(client.beginDistributed(start, 2, ranges));
 * all.keepAlive();
 * send(all.state());
 *
 * // In the task for write set 0 (and likewise for write set 1):
 * DistributedTransaction here = client.await(client.joinDistributed(state));
 * TaskWriteSet writeSet = client.await(here.writeSet(0, attempt));
 * Transaction part = writeSet.part();
 * client.await(table.insertAll(part, rows));
 * client.await(writeSet.prewrite(part));
 * client.await(writeSet.finish());
 *
 * // On the driver, after all tasks have finished:
 * Timestamp committed = client.await(all.commit());
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class DistributedTransaction implements AutoCloseable {
  private final Transactions transactions;
  private final RegionCalls calls;
  private final DistributedState state;
  private final TransactionAge age;
  private final FlushedWrites writes;
  private final SecondPhase secondPhase;

  /** Null unless this process is keeping the transaction alive. Accessed only on the event loop. */
  private LockHeartbeat heartbeat;

  private DistributedTransaction(
      Transactions transactions,
      CommitBatchLimits shape,
      DistributedState state,
      TransactionAge age) {
    this.transactions = transactions;
    this.calls = transactions.calls();
    this.state = state;
    this.age = age;
    this.writes = new FlushedWrites(calls, transactions.resolver(), shape, state, age);
    this.secondPhase = new SecondPhase(calls, shape, state.startTs());
  }

  /**
   * Begins the transaction by locking its primary key, so that its status can be checked as soon as
   * any write set writes.
   */
  static CompletableFuture<DistributedTransaction> begin(
      Transactions transactions, CommitBatchLimits shape, DistributedState state) {
    return join(transactions, shape, state)
        .thenCompose(
            begun ->
                begun.calls.batchWrite(
                    0, backoff -> begun.lockPrimary(backoff).thenApply(locked -> begun)));
  }

  static CompletableFuture<DistributedTransaction> join(
      Transactions transactions, CommitBatchLimits shape, DistributedState state) {
    return transactions
        .timestamp()
        .thenApply(
            now ->
                new DistributedTransaction(
                    transactions,
                    shape,
                    state,
                    TransactionAge.since(
                        new Timestamp(state.startTs()),
                        now,
                        transactions.calls().environment().time())));
  }

  private CompletableFuture<Void> lockPrimary(Backoff backoff) {
    return writes.flush(List.of(new Mutation(Kind.LOCK, state.primary(), Bytes.EMPTY)), 1, backoff);
  }

  /** Returns the start timestamp, at which the transaction reads. */
  public Timestamp timestamp() {
    return new Timestamp(state.startTs());
  }

  /** Returns the serialized state that other processes pass to {@code joinDistributed}. */
  public byte[] state() {
    return state.encode();
  }

  /**
   * Begins an attempt to write a write set. It supersedes all earlier unfinished attempts, whose
   * writes will not take effect.
   *
   * @param writeSet zero-based write set number, less than the write set count that the transaction
   *     was begun with
   * @param attempt attempt number, unique among the attempts for this write set
   */
  public CompletableFuture<TaskWriteSet> writeSet(int writeSet, long attempt) {
    state.requireWriteSet(writeSet);
    return calls
        .batchWrite(0, this::status)
        .thenCompose(
            status -> {
              if (status instanceof TransactionStatus.Final ended) {
                throw alreadyFinished(ended);
              }
              return TaskWriteSet.begin(transactions, writes, writeSet, attempt);
            });
  }

  private CompletableFuture<TransactionStatus> status(Backoff backoff) {
    return transactions.resolver().peekStatus(state.primary(), state.startTs(), backoff);
  }

  private ArrowraftException alreadyFinished(TransactionStatus.Final ended) {
    return ended instanceof TransactionStatus.Committed
        ? new InvalidRequestException(
            ErrorCode.TRANSACTION_FINISHED,
            "Distributed transaction " + state.startTs() + " has already been committed")
        : new TransactionAbortedException(
            ErrorCode.TRANSACTION_ABORTED,
            "Distributed transaction "
                + state.startTs()
                + " was rolled back, either explicitly or because its heartbeats stopped");
  }

  /**
   * Starts heartbeats that keep the transaction's locks from expiring until this process commits,
   * rolls back or closes it. One process must call this. If that process dies, the locks expire
   * after {@code LockTimes.managedTtl}, and the next transaction that encounters one rolls this
   * transaction back.
   */
  public void keepAlive() {
    calls
        .loop()
        .run(
            () -> {
              if (heartbeat == null) {
                LockTimes times = calls.options().locks();
                heartbeat =
                    new LockHeartbeat(
                        calls,
                        age,
                        state.primary(),
                        state.startTs(),
                        times.heartbeatInterval(),
                        times.managedTtl());
                heartbeat.start();
                transactions.keptAliveDistributed().add(this);
              }
            });
  }

  /**
   * Atomically makes the writes of all write sets visible. Any process may call this, and the call
   * may be repeated after a failure or after the committing process has died. If the transaction
   * has already committed, the call returns its commit timestamp.
   *
   * <p>The returned future fails with:
   *
   * <ul>
   *   <li>{@link ErrorCode#INVALID_ARGUMENT} if a write set has not finished; nothing is changed.
   *   <li>{@link ErrorCode#KEY_EXISTS} if a key that was expected to be deleted still exists
   *       ({@link OptimisticTransaction#insertOnceDeleted}).
   *   <li>{@link TransactionAbortedException} if the transaction was rolled back, or if a table
   *       that it wrote to was dropped or replaced ({@link ErrorCode#SCHEMA_CHANGED}).
   *   <li>{@link OutcomeUnknownException} if the response to the primary key's commit was lost.
   *       Call this method again to learn the outcome.
   * </ul>
   *
   * @return the commit timestamp
   */
  public CompletableFuture<Timestamp> commit() {
    return applyReusedKeysAndCommit()
        .whenComplete((committed, failure) -> ended(Async.cause(failure)));
  }

  /**
   * Applies the deferred writes to keys that one task deleted and another task reused, then
   * commits. These are separate operations because the writes may exceed one operation timeout.
   */
  private CompletableFuture<Timestamp> applyReusedKeysAndCommit() {
    List<Integer> pending = new ArrayList<>();
    return calls
        .batchWrite(
            0, backoff -> status(backoff).thenCompose(status -> commit(status, pending, backoff)))
        .thenCompose(
            committed ->
                committed.isPresent()
                    ? CompletableFuture.completedFuture(committed.get())
                    : new DeferredKeyWrites(writes)
                        .apply(pending)
                        .thenCompose(applied -> applyReusedKeysAndCommit()));
  }

  /**
   * Handles the end of a commit call. Stops the lock heartbeat only if the transaction committed or
   * aborted, because after other failures the commit may be retried.
   */
  private void ended(Throwable failure) {
    if (failure == null || failure instanceof TransactionAbortedException) {
      close();
    }
    if (!(failure instanceof InvalidRequestException)) {
      transactions.meters().onEnd(age, failure);
    }
  }

  /**
   * Commits, or returns empty if the {@link DeferredKeyWrites} of some write sets must be written
   * first.
   *
   * @param pending receives the numbers of those write sets
   */
  private CompletableFuture<Optional<Timestamp>> commit(
      TransactionStatus status, List<Integer> pending, Backoff backoff) {
    if (status instanceof TransactionStatus.Committed committed) {
      return sweep(committed.commitVersion()).thenApply(Optional::of);
    }
    if (status instanceof TransactionStatus.RolledBack rolledBack) {
      return CompletableFuture.failedFuture(alreadyFinished(rolledBack));
    }

    return requireFinished(backoff)
        .thenCompose(
            withTakenKeys -> {
              pending.addAll(withTakenKeys);
              return withTakenKeys.isEmpty()
                  ? decide(backoff).thenApply(Optional::of)
                  : CompletableFuture.completedFuture(Optional.empty());
            });
  }

  private CompletableFuture<Timestamp> decide(Backoff backoff) {
    return new CommitGuards(writes)
        .load(transactions::fenceOf, backoff)
        .thenCompose(
            fences ->
                new PrimaryCommit(calls, secondPhase, fences, state.primary())
                    .now(List.of(state.primary()), backoff))
        .thenCompose(decided -> sweep(decided.commitTs()))
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof TransactionAbortedException aborted
                        && aborted.code() == ErrorCode.SCHEMA_CHANGED
                    ? abort(aborted, backoff)
                    : CompletableFuture.failedFuture(failure));
  }

  /**
   * Rolls the transaction back and fails with {@code reason}. The rollback makes the failure final,
   * since an earlier commit call may still be in flight. If that call has committed, returns its
   * commit timestamp instead.
   */
  private CompletableFuture<Timestamp> abort(TransactionAbortedException reason, Backoff backoff) {
    return secondPhase
        .rollBackAll(List.of(state.primary()), backoff)
        .thenCompose(rolledBack -> sweep(0))
        .thenCompose(started -> CompletableFuture.<Timestamp>failedFuture(reason))
        .exceptionallyCompose(
            failure ->
                status(backoff)
                    .thenCompose(
                        status ->
                            status instanceof TransactionStatus.Committed committed
                                ? sweep(committed.commitVersion())
                                : CompletableFuture.failedFuture(failure)));
  }

  /**
   * Verifies that all write sets have finished, and returns those that have {@link
   * DeferredKeyWrites}.
   */
  private CompletableFuture<List<Integer>> requireFinished(Backoff backoff) {
    List<Bytes> wanted = new ArrayList<>();
    for (int writeSet = 0; writeSet < state.writeSets(); writeSet++) {
      wanted.add(state.finished(writeSet));
    }
    for (int writeSet = 0; writeSet < state.writeSets(); writeSet++) {
      wanted.add(state.taken(writeSet, 0));
    }
    return writes
        .read(wanted, backoff)
        .thenApply(
            found -> {
              List<Integer> withTakenKeys = new ArrayList<>();
              for (int writeSet = 0; writeSet < state.writeSets(); writeSet++) {
                if (!found.containsKey(state.finished(writeSet))) {
                  throw new InvalidRequestException(
                      ErrorCode.INVALID_ARGUMENT,
                      "Task "
                          + writeSet
                          + " of distributed transaction "
                          + state.startTs()
                          + " has not finished. Finish it before committing, or roll back.");
                }
                if (!found.getOrDefault(state.taken(writeSet, 0), Bytes.EMPTY).isEmpty()) {
                  withTakenKeys.add(writeSet);
                }
              }
              return withTakenKeys;
            });
  }

  /**
   * Commits or rolls back the transaction's remaining locks in the background. Another transaction
   * that encounters one of these locks first resolves that lock itself.
   */
  private CompletableFuture<Timestamp> sweep(long commitTs) {
    List<KeyRange> ranges = new ArrayList<>(state.ranges());
    ranges.add(state.records());
    return transactions
        .background()
        .start(
            commitTs == 0 ? "rollback" : "commit",
            state.startTs(),
            own -> new LockSweep(calls, state.startTs(), commitTs).over(ranges))
        .thenApply(started -> new Timestamp(commitTs));
  }

  /**
   * Rolls back the transaction. None of its writes will take effect, including those still being
   * sent.
   *
   * @return a future that fails with {@link TransactionAbortedException} if the transaction has
   *     already committed
   */
  public CompletableFuture<Void> rollback() {
    close();
    return calls.batchWrite(
        0,
        backoff ->
            secondPhase
                .rollBackAll(List.of(state.primary()), backoff)
                .thenCompose(decided -> sweep(0))
                .thenApply(started -> null));
  }

  /** Stops keeping the transaction alive, without committing it or rolling it back. Idempotent. */
  @Override
  public void close() {
    calls.loop().run(this::stop);
  }

  /** Stops the heartbeat. Must be called on the event loop. */
  void stop() {
    if (heartbeat != null) {
      heartbeat.stop();
      heartbeat = null;
      transactions.keptAliveDistributed().remove(this);
    }
  }
}
