package io.arrowraft.kv.txn;

import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.runtime.Async;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Retry loop that runs a transaction body in successive transactions until one commits. Each
 * attempt has a new start timestamp and repeats its reads. Confined to the client's event loop.
 */
final class TransactionRetryLoop<X extends WritableTransaction, T> {
  private final Transactions transactions;
  private final TransactionMode<X> mode;
  private final Function<? super X, CompletableFuture<T>> body;
  private final Backoff backoff;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private Optional<ContentionQueue.Turn> turn = Optional.empty();
  private int runs;

  TransactionRetryLoop(
      Transactions transactions,
      TransactionMode<X> mode,
      Function<? super X, CompletableFuture<T>> body,
      Backoff backoff) {
    this.transactions = transactions;
    this.mode = mode;
    this.body = body;
    this.backoff = backoff;
  }

  CompletableFuture<T> run() {
    runOnce();
    return result;
  }

  private void runOnce() {
    runs++;
    mode.begin(transactions)
        .thenCompose(this::bodyAndCommit)
        .whenComplete(
            (value, failure) ->
                transactions.calls().loop().run(() -> ended(value, Async.cause(failure))));
  }

  private CompletableFuture<T> bodyAndCommit(X transaction) {
    CompletableFuture<T> run;
    try {
      CompletableFuture<T> running = body.apply(transaction);
      if (!running.isDone()) {
        mode.onBodySuspended(transaction);
      }
      run =
          running.thenCompose(
              value ->
                  Async.on(transactions.calls().loop(), transaction.commit())
                      .thenApply(committed -> value));
    } catch (RuntimeException broken) {
      run = CompletableFuture.failedFuture(broken);
    }
    // Releases the locks if commit was never called; has no effect otherwise.
    return run.whenComplete((value, failure) -> transaction.rollback());
  }

  private void ended(T value, Throwable failure) {
    // A lock wait is not retried: it has used up either the deadline or the caller's own timeout.
    if (!(failure instanceof TransactionAbortedException)
        || runs >= transactions.calls().options().limits().transactionAttemptsMax()) {
      endTurn();
      Async.complete(result, value, failure);
      return;
    }
    transactions.meters().onRetry();
    queueFor(failure)
        .thenCompose(
            queued ->
                queued
                    ? backoff.requireTimeLeft(BackoffKind.CONFLICT, failure.getMessage())
                    : backoff.pause(BackoffKind.CONFLICT, failure.getMessage()))
        .whenComplete(
            (paused, late) -> {
              if (late == null) {
                runOnce();
              } else {
                endTurn();
                result.completeExceptionally(Async.cause(late));
              }
            });
  }

  /**
   * Waits until no other transaction of this client is retrying after a conflict on the same key.
   * Does not wait if this transaction already has the right to retry on that key.
   *
   * @return whether the transaction waited in the queue and was granted the right to retry, in
   *     which case no backoff is needed
   */
  private CompletableFuture<Boolean> queueFor(Throwable failure) {
    Optional<Bytes> conflictKey =
        failure instanceof TransactionAbortedException aborted ? aborted.key() : Optional.empty();
    if (conflictKey.isPresent() && turn.isPresent() && turn.get().isFor(conflictKey.get())) {
      return CompletableFuture.completedFuture(false);
    }
    endTurn();
    if (conflictKey.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    turn = transactions.turns().takeFree(conflictKey.get());
    if (turn.isPresent()) {
      return CompletableFuture.completedFuture(false);
    }
    // Wait in the retry queue for up to half of the remaining time, and keep the rest for unqueued
    // attempts. The queue always advances, so leaving it earlier would only add conflicts.
    Duration remaining =
        backoff.attemptTimeout(transactions.calls().options().timeouts().operation());
    return transactions
        .turns()
        .await(conflictKey.get(), remaining.dividedBy(2))
        .thenApply(
            granted -> {
              turn = granted;
              return granted.isPresent();
            });
  }

  private void endTurn() {
    turn.ifPresent(ContentionQueue.Turn::end);
    turn = Optional.empty();
  }
}
