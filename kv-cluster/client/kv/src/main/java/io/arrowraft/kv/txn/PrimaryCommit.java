package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.CommitResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Invariant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Commits a transaction's primary key after all its keys have been prewritten. This commit decides
 * the transaction's outcome. Confined to the client's event loop.
 */
record PrimaryCommit(RegionCalls calls, SecondPhase secondPhase, Fences fences, Bytes primary) {

  /**
   * The result of a successful primary commit.
   *
   * @param left keys whose locks have not been committed yet
   */
  record Decided(long commitTs, List<Bytes> left) {}

  /**
   * Commits the primary key at a new timestamp.
   *
   * @param locked the locked keys in order, including the primary; keys in the same batch as the
   *     primary are committed with it
   * @return the result; fails with {@link OutcomeUnknownException} if a response was lost and no
   *     retry established the outcome
   */
  CompletableFuture<Decided> now(List<Bytes> locked, Backoff backoff) {
    return calls
        .timestamp(backoff)
        .thenCompose(ts -> permitted(ts, backoff))
        .thenCompose(ts -> commitFrom(ts, locked, backoff));
  }

  /**
   * Returns {@code ts} if the transaction's commit fences, such as schema leases, allow it as the
   * commit timestamp. Otherwise extends the fences and returns a later timestamp that they allow.
   */
  CompletableFuture<Long> permitted(long ts, Backoff backoff) {
    return ts <= fences.newestCommitTs()
        ? CompletableFuture.completedFuture(ts)
        : backoff
            .requireTimeLeft(
                BackoffKind.CONFLICT, "the commit timestamp repeatedly exceeded the commit fence")
            .thenCompose(inTime -> Async.on(calls.loop()::run, fences.extend(ts)))
            .thenCompose(extended -> calls.timestamp(backoff))
            .thenCompose(later -> permitted(later, backoff));
  }

  private CompletableFuture<Decided> commitFrom(
      long commitTs, List<Bytes> locked, Backoff backoff) {
    Invariant.check(
        Long.compareUnsigned(commitTs, secondPhase.startTs()) > 0,
        "The commit timestamp must be greater than the start timestamp",
        "start",
        secondPhase.startTs(),
        "commit",
        commitTs);
    // Use a separate backoff, because only responses lost from here on make the outcome unknown.
    Backoff deciding = backoff.fork();
    CompletableFuture<Decided> decided = new CompletableFuture<>();
    commit(commitTs, locked, deciding)
        .whenComplete(
            (done, failure) ->
                Async.complete(
                    decided, done, failure == null ? null : classifyFailure(failure, deciding)));
    return decided;
  }

  private Throwable classifyFailure(Throwable failure, Backoff deciding) {
    Throwable cause = Async.cause(failure);
    return deciding.isOutcomeUnknown() && !(cause instanceof TransactionAbortedException)
        ? unknown(cause)
        : cause;
  }

  /**
   * Returns the exception to report when the transaction may have committed despite {@code cause}.
   */
  OutcomeUnknownException unknown(Throwable cause) {
    return cause instanceof OutcomeUnknownException known
        ? known
        : new OutcomeUnknownException(
            ErrorCode.OUTCOME_UNKNOWN,
            "Transaction "
                + secondPhase.startTs()
                + " may or may not have committed: "
                + cause.getMessage(),
            cause);
  }

  private CompletableFuture<Decided> commit(long commitTs, List<Bytes> locked, Backoff backoff) {
    return calls
        .group(locked, secondPhase.keyShape(), backoff)
        .thenCompose(
            batches -> {
              RegionBatch<Bytes> first =
                  batches.stream()
                      .filter(batch -> batch.items().contains(primary))
                      .findFirst()
                      .orElseThrow();
              return secondPhase
                  .commit(first, commitTs, backoff)
                  .thenCompose(outcome -> onResponse(first, outcome, commitTs, locked, backoff));
            });
  }

  private CompletableFuture<Decided> onResponse(
      RegionBatch<Bytes> first,
      RegionOutcome<CommitResponse> outcome,
      long commitTs,
      List<Bytes> locked,
      Backoff backoff) {
    if (outcome instanceof RegionOutcome.Moved<CommitResponse> moved) {
      return backoff
          .pause(BackoffKind.REGION_MOVED, moved.reason())
          .thenCompose(paused -> commit(commitTs, locked, backoff));
    }
    CommitResponse response = ((RegionOutcome.Success<CommitResponse>) outcome).response();
    if (response.hasError()) {
      if (response.getError().hasCommitTsExpired()) {
        backoff.outcomeIsKnown();
        return backoff
            .requireTimeLeft(
                BackoffKind.LOCK,
                "readers keep pushing the minimum commit timestamp of transaction "
                    + secondPhase.startTs())
            .thenCompose(inTime -> calls.timestamp(backoff))
            .thenCompose(later -> permitted(later, backoff))
            .thenCompose(later -> commit(later, locked, backoff));
      }
      return onRejected(aborted(response.getError()), backoff);
    }
    backoff.outcomeIsKnown();
    Set<Bytes> committed = new HashSet<>(first.items());
    return CompletableFuture.completedFuture(
        new Decided(commitTs, locked.stream().filter(key -> !committed.contains(key)).toList()));
  }

  /**
   * Handles a commit that found no primary lock. If the response to an earlier attempt was lost,
   * that attempt may have committed and garbage collection may since have removed its record,
   * because a collected delete leaves no trace.
   */
  private CompletableFuture<Decided> onRejected(ArrowraftException aborted, Backoff backoff) {
    return backoff.isOutcomeUnknown()
        ? calls
            .safePoint(backoff)
            .thenCompose(
                safePoint ->
                    CompletableFuture.failedFuture(
                        Long.compareUnsigned(safePoint.value(), secondPhase.startTs()) >= 0
                            ? unknown(aborted)
                            : aborted))
        : CompletableFuture.failedFuture(aborted);
  }

  private ArrowraftException aborted(KeyError error) {
    ArrowraftException failure = KeyErrors.failure(error, secondPhase.startTs());
    return failure instanceof TransactionAbortedException
        ? failure
        : new TransactionAbortedException(
            ErrorCode.TRANSACTION_ABORTED, failure.getMessage(), failure);
  }
}
