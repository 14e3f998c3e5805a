package io.arrowraft.client.txn;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.client.region.RegionCalls;
import io.arrowraft.client.retry.Backoff;
import io.arrowraft.client.txn.Mutation.Kind;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A transaction whose writes come from many processes and take effect at once: each process
 * prewrites shares of them, one process commits. The package's page says how it holds together.
 *
 * <pre>{@code
 * // the driver
 * DistributedTransaction all =
 *     client.await(client.beginDistributed(client.await(client.timestamp()), 2, ranges));
 * all.keepAlive();
 * send(all.state());
 * // a task, for share 0 or 1
 * DistributedTransaction here = client.await(client.joinDistributed(state));
 * DistributedShare share = client.await(here.share(0, attempt));
 * Transaction part = share.part();
 * client.await(table.insertAll(part, rows));
 * client.await(share.prewrite(part));
 * client.await(share.finish());
 * // the driver, once all tasks have ended
 * Timestamp committed = client.await(all.commit());
 * }</pre>
 *
 * <p>Safe for use by any thread.
 */
public final class DistributedTransaction implements AutoCloseable {
  private final Transactions transactions;
  private final RegionCalls calls;
  private final DistributedState state;
  private final TransactionAge age;
  private final FlushedWrites writes;
  private final SecondPhase ends;

  /** Of the loop; null while this process does not keep the transaction alive. */
  private LockHeartbeat heartbeat;

  private DistributedTransaction(
      Transactions transactions, CommitShape shape, DistributedState state, TransactionAge age) {
    this.transactions = transactions;
    this.calls = transactions.calls();
    this.state = state;
    this.age = age;
    this.writes = new FlushedWrites(calls, transactions.resolver(), shape, state, age);
    this.ends = new SecondPhase(calls, shape, state.startTs());
  }

  /** Locks the primary key, so that from the first share on others can tell how it stands. */
  static CompletableFuture<DistributedTransaction> begin(
      Transactions transactions, CommitShape shape, DistributedState state) {
    return join(transactions, shape, state)
        .thenCompose(
            begun ->
                begun.calls.batchWrite(
                    0, backoff -> begun.lockPrimary(backoff).thenApply(locked -> begun)));
  }

  static CompletableFuture<DistributedTransaction> join(
      Transactions transactions, CommitShape shape, DistributedState state) {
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

  /** The start timestamp, at which it reads. */
  public Timestamp timestamp() {
    return new Timestamp(state.startTs());
  }

  /** What another process needs to take part, by {@code joinDistributed}. */
  public byte[] state() {
    return state.encode();
  }

  /**
   * Begins an attempt at a share. It takes the place of all earlier ones that have not finished:
   * what they wrote will not take effect.
   *
   * @param share from 0 on, below the number that the transaction was begun with
   * @param attempt a number that no other attempt at the share has
   */
  public CompletableFuture<DistributedShare> share(int share, long attempt) {
    state.requireShare(share);
    return calls
        .batchWrite(0, this::status)
        .thenCompose(
            status -> {
              if (status instanceof TransactionStatus.Final ended) {
                throw over(ended);
              }
              return DistributedShare.begin(transactions, writes, share, attempt);
            });
  }

  private CompletableFuture<TransactionStatus> status(Backoff backoff) {
    return transactions.resolver().look(state.primary(), state.startTs(), backoff);
  }

  private ArrowraftException over(TransactionStatus.Final ended) {
    return ended instanceof TransactionStatus.Committed
        ? new InvalidRequestException(
            ErrorCode.TRANSACTION_FINISHED,
            "distributed transaction " + state.startTs() + " has been committed")
        : new TransactionAbortedException(
            ErrorCode.TRANSACTION_ABORTED,
            "distributed transaction "
                + state.startTs()
                + " was rolled back, by a process of its own or because nobody kept it alive");
  }

  /**
   * Keeps the transaction's locks from expiring until this process commits it, rolls it back or
   * closes it; one process must do so. If that one dies, the transaction is rolled back by whoever
   * meets a lock after {@code LockTimes.managedTtl}.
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
                transactions.keptAliveHere().add(this);
              }
            });
  }

  /**
   * Makes the writes of all shares visible, all at once. Any process may call it, also again after
   * a failure or the death of another one that has: if the transaction has committed, that is the
   * result.
   *
   * @return the commit timestamp. Fails with {@link ErrorCode#INVALID_ARGUMENT}, and has changed
   *     nothing, while a share has not finished; with {@link ErrorCode#KEY_EXISTS} if a key is
   *     there that was to be deleted ({@link Transaction#insertOnceDeleted}); with {@link
   *     TransactionAbortedException} if the transaction was rolled back, or if a table that it
   *     wrote to was dropped or replaced ({@link ErrorCode#SCHEMA_CHANGED}); with {@link
   *     OutcomeUnknownException} if the answer to the deciding request was lost: call it again to
   *     find out
   */
  public CompletableFuture<Timestamp> commit() {
    return settleAndCommit().whenComplete((committed, failure) -> ended(Async.cause(failure)));
  }

  /** Keys that change hands between shares may take longer than one operation. */
  private CompletableFuture<Timestamp> settleAndCommit() {
    List<Integer> unsettled = new ArrayList<>();
    return calls
        .batchWrite(
            0, backoff -> status(backoff).thenCompose(status -> commit(status, unsettled, backoff)))
        .thenCompose(
            committed ->
                committed.isPresent()
                    ? CompletableFuture.completedFuture(committed.get())
                    : new TakenKeys(writes)
                        .settle(unsettled)
                        .thenCompose(settled -> settleAndCommit()));
  }

  /** Unless the transaction is over it stays alive: a commit may be tried again. */
  private void ended(Throwable failure) {
    if (failure == null || failure instanceof TransactionAbortedException) {
      close();
    }
    if (!(failure instanceof InvalidRequestException)) {
      transactions.meters().onEnd(age, failure);
    }
  }

  /**
   * Commits, or finds that some shares are to be settled before.
   *
   * @param unsettled is told which
   */
  private CompletableFuture<Optional<Timestamp>> commit(
      TransactionStatus status, List<Integer> unsettled, Backoff backoff) {
    if (status instanceof TransactionStatus.Committed committed) {
      return sweep(committed.commitVersion()).thenApply(Optional::of);
    }
    if (status instanceof TransactionStatus.RolledBack rolledBack) {
      return CompletableFuture.failedFuture(over(rolledBack));
    }

    return requireFinished(backoff)
        .thenCompose(
            withTakenKeys -> {
              unsettled.addAll(withTakenKeys);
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
                new PrimaryCommit(calls, ends, fences, state.primary())
                    .now(List.of(state.primary()), backoff))
        .thenCompose(decided -> sweep(decided.commitTs()))
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof TransactionAbortedException aborted
                        && aborted.code() == ErrorCode.SCHEMA_CHANGED
                    ? abort(aborted, backoff)
                    : CompletableFuture.failedFuture(failure));
  }

  /** An earlier commit call may still be in flight, so only a rollback makes the failure final. */
  private CompletableFuture<Timestamp> abort(TransactionAbortedException reason, Backoff backoff) {
    return ends.rollBackAll(List.of(state.primary()), backoff)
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

  /** The shares that have {@link TakenKeys}, once all have finished. */
  private CompletableFuture<List<Integer>> requireFinished(Backoff backoff) {
    List<Bytes> wanted = new ArrayList<>();
    for (int share = 0; share < state.shares(); share++) {
      wanted.add(state.finished(share));
    }
    for (int share = 0; share < state.shares(); share++) {
      wanted.add(state.taken(share, 0));
    }
    return writes
        .read(wanted, backoff)
        .thenApply(
            found -> {
              List<Integer> withTakenKeys = new ArrayList<>();
              for (int share = 0; share < state.shares(); share++) {
                if (!found.containsKey(state.finished(share))) {
                  throw new InvalidRequestException(
                      ErrorCode.INVALID_ARGUMENT,
                      "share "
                          + share
                          + " of distributed transaction "
                          + state.startTs()
                          + " has not finished: write it, then commit, or roll back");
                }
                if (!found.getOrDefault(state.taken(share, 0), Bytes.EMPTY).isEmpty()) {
                  withTakenKeys.add(share);
                }
              }
              return withTakenKeys;
            });
  }

  /** Ends the locks in the background; whoever meets one before that does so himself. */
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
   * Makes sure that none of the writes ever takes effect, whoever still sends some.
   *
   * @return fails with {@link TransactionAbortedException} if the transaction has committed
   */
  public CompletableFuture<Void> rollback() {
    close();
    return calls.batchWrite(
        0,
        backoff ->
            ends.rollBackAll(List.of(state.primary()), backoff)
                .thenCompose(decided -> sweep(0))
                .thenApply(started -> null));
  }

  /** Keeps the transaction alive no longer. It neither commits nor rolls back. Idempotent. */
  @Override
  public void close() {
    calls.loop().run(this::stop);
  }

  /** On the loop. */
  void stop() {
    if (heartbeat != null) {
      heartbeat.stop();
      heartbeat = null;
      transactions.keptAliveHere().remove(this);
    }
  }
}
