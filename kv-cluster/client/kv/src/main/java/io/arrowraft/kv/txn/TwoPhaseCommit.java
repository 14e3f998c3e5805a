package io.arrowraft.kv.txn;

import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.options.CommitModes;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest.PessimisticAction;
import io.arrowraft.proto.kvrpcpb.PrewriteResponse;
import io.arrowraft.runtime.Async;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Commits a transaction from a single process. All keys are prewritten concurrently. Then the batch
 * that contains the primary key is committed, which decides the outcome, and the remaining keys are
 * committed in the background. Built from {@link PrewritePhase} and {@link PrimaryCommit}. Confined
 * to the client's event loop.
 *
 * <p>Follows TiKV's variant of Percolator (Peng and Dabek, OSDI 2010).
 */
final class TwoPhaseCommit implements PrewritePhase.Requests {
  private final RegionCalls calls;
  private final LockResolver resolver;
  private final BackgroundWork background;
  private final CommitBatchLimits shape;
  private final TransactionAge age;
  private final Writes writes;
  private final Fences fences;
  private final CommitChecks checks;
  private final long startTs;
  private final SecondPhase secondPhase;
  private final PrimaryCommit primaryCommit;
  private final List<Mutation> mutations;

  /** Keys that hold a lock after prewrite, in order. */
  private final List<Bytes> locked;

  private final Bytes primary;
  private final boolean managed;

  /** State of the one-phase or async commit; null for a plain two-phase commit. */
  private CommitProtocol early;

  TwoPhaseCommit(
      RegionCalls calls,
      LockResolver resolver,
      BackgroundWork background,
      CommitBatchLimits shape,
      TransactionAge age,
      Writes writes,
      Fences fences,
      CommitChecks checks) {
    this.calls = calls;
    this.resolver = resolver;
    this.background = background;
    this.shape = shape;
    this.age = age;
    this.writes = writes;
    this.fences = fences;
    this.checks = checks;
    this.startTs = writes.startTs();
    this.secondPhase = new SecondPhase(calls, shape, startTs);
    this.mutations = writes.mutations();
    this.locked = mutations.stream().filter(Mutation::leavesLock).map(Mutation::key).toList();
    this.primary = writes.primary();
    this.primaryCommit = new PrimaryCommit(calls, secondPhase, fences, primary);
    this.managed = writes.isPessimistic() || isLarge(mutations, shape);
  }

  private static boolean isLarge(List<Mutation> mutations, CommitBatchLimits shape) {
    long bytes = 0;
    for (Mutation mutation : mutations) {
      bytes += mutation.bytes();
    }
    return bytes > shape.batchBytesMax() || mutations.size() > shape.batchKeysMax();
  }

  /**
   * Runs the commit. Returns the commit timestamp, or the start timestamp if no key had to be
   * locked.
   */
  CompletableFuture<Long> run(Backoff backoff) {
    LockTimes times = calls.options().locks();
    // Even a small transaction needs heartbeats if a store is slow: its lock TTL is shorter than
    // the request timeout.
    LockHeartbeat heartbeat =
        managed
            ? new LockHeartbeat(
                calls, age, primary, startTs, times.heartbeatInterval(), times.managedTtl())
            : new LockHeartbeat(
                calls, age, primary, startTs, times.ttl().dividedBy(2), times.ttl());
    if (!locked.isEmpty()) {
      heartbeat.start();
    }
    CompletableFuture<Long> result = new CompletableFuture<>();
    prepare(backoff)
        .thenCompose(prepared -> prewrite(backoff))
        .thenCompose(prewritten -> Async.on(calls.loop()::run, checks.verify(backoff)))
        .thenCompose(verified -> decide(backoff))
        .whenComplete(
            (commitTs, failure) -> {
              heartbeat.stop();
              if (failure == null) {
                result.complete(commitTs);
                return;
              }
              Throwable cause = Async.cause(failure);
              if (early == null || !early.mayHaveCommitted(cause)) {
                failed(cause, result);
              } else {
                resolveOutcome(cause, result, backoff);
              }
            });
    return result;
  }

  private void failed(Throwable cause, CompletableFuture<Long> result) {
    rollBackAfter(cause);
    result.completeExceptionally(fences.explain(cause));
  }

  /**
   * Determines whether the transaction committed after a prewrite failed. The failure may come from
   * a retry, while an earlier one-phase or async attempt with a lost response has committed.
   */
  private void resolveOutcome(Throwable cause, CompletableFuture<Long> result, Backoff backoff) {
    backoff
        .requireTimeLeft(BackoffKind.LOCK, "prewrite responses were lost")
        .thenCompose(inTime -> outcome().resolve(backoff))
        .whenComplete(
            (committed, unresolved) -> {
              if (unresolved != null) {
                failed(primaryCommit.unknown(cause), result);
              } else if (committed.isPresent()) {
                result.complete(committed.get());
              } else {
                failed(cause, result);
              }
            });
  }

  private CommitOutcomeCheck outcome() {
    return new CommitOutcomeCheck(calls, resolver, primary, startTs);
  }

  private CompletableFuture<Void> prepare(Backoff backoff) {
    CommitModes modes = calls.options().commits();
    if (!checks.isEmpty() || !CommitProtocol.isApplicable(modes, writes, locked)) {
      return CompletableFuture.completedFuture(null);
    }
    return newest(modes, backoff)
        .thenCompose(latest -> primaryCommit.permitted(latest, backoff))
        .thenAccept(
            latest ->
                early = new CommitProtocol(modes, writes, locked, latest, fences.newestCommitTs()));
  }

  /**
   * Returns a recent timestamp that is greater than the timestamps of all commits that must be
   * ordered before this one.
   */
  private CompletableFuture<Long> newest(CommitModes modes, Backoff backoff) {
    boolean isYoung = age.elapsed().compareTo(modes.laterAtMost().dividedBy(2)) < 0;
    return writes.order() == CommitOrder.AFTER_BEGIN && isYoung
        ? CompletableFuture.completedFuture(Timestamps.max(startTs, writes.forUpdateTs()))
        : calls.timestamp(backoff);
  }

  private CompletableFuture<Long> decide(Backoff backoff) {
    if (locked.isEmpty()) {
      return CompletableFuture.completedFuture(startTs);
    }
    if (early != null && early.isCommitted()) {
      return CompletableFuture.completedFuture(early.commitTs());
    }
    if (early != null && early.isCommittedAsync()) {
      return commitInBackground(locked, early.commitTs());
    }
    boolean mayHaveCommitted = early != null && early.hasLostOnePhase();
    early = null; // continue as a plain two-phase commit
    return mayHaveCommitted ? commitUnlessCommitted(backoff) : commitNow(backoff);
  }

  /**
   * Commits the primary key, unless an earlier one-phase commit request with a lost response has
   * already committed the transaction. That request was retried as several prewrites, which succeed
   * even if it committed, but do not report its commit timestamp.
   */
  private CompletableFuture<Long> commitUnlessCommitted(Backoff backoff) {
    return outcome()
        .committedBefore(backoff)
        .exceptionallyCompose(
            failure -> CompletableFuture.failedFuture(primaryCommit.unknown(Async.cause(failure))))
        .thenCompose(
            before ->
                before.isPresent()
                    ? CompletableFuture.completedFuture(before.get())
                    : commitNow(backoff));
  }

  private CompletableFuture<Long> commitNow(Backoff backoff) {
    return primaryCommit
        .now(locked, backoff)
        .thenCompose(
            decided ->
                decided.left().isEmpty()
                    ? CompletableFuture.completedFuture(decided.commitTs())
                    : commitInBackground(decided.left(), decided.commitTs()));
  }

  private CompletableFuture<Long> commitInBackground(List<Bytes> keys, long commitTs) {
    return background
        .start(
            "commit",
            startTs,
            branch ->
                resolver.bypassDuring(
                    secondPhase.commitAll(keys, commitTs, branch), primary, startTs, commitTs))
        .thenApply(started -> commitTs);
  }

  // Phase one.

  private CompletableFuture<Void> prewrite(Backoff backoff) {
    return new PrewritePhase(calls, resolver, shape, startTs, this).run(mutations, backoff.fork());
  }

  @Override
  public CompletableFuture<RegionOutcome<List<KeyError>>> send(
      RegionBatch<Mutation> batch, Backoff backoff) {
    List<io.arrowraft.proto.kvrpcpb.Mutation> wire =
        batch.items().stream().map(Mutation::onWire).toList();
    LockTimes times = calls.options().locks();
    Duration ttl = managed ? times.managedTtl() : times.ttl();
    return calls
        .send(
            batch.region(),
            TxnRequests.prewrite(
                context -> {
                  PrewriteRequest.Builder request =
                      PrewriteRequest.newBuilder()
                          .setContext(context)
                          .addAllMutations(wire)
                          .setPrimaryLock(Wire.of(primary))
                          .setStartVersion(startTs)
                          .setLockTtl(age.lockTtlMillis(ttl))
                          .setTxnSize(mutations.size())
                          // Set explicitly, because a store only pushes locks that have a minimum
                          // commit timestamp.
                          .setMinCommitTs(startTs + 1)
                          .setForUpdateTs(writes.forUpdateTs());
                  if (writes.isPessimistic()) {
                    batch.items().forEach(each -> addLockCheck(request, each.key()));
                  }
                  if (early != null) {
                    early.addTo(request, batch.items());
                  }
                  return request.build();
                }),
            backoff)
        .thenApply(outcome -> outcome.map(response -> errors(batch, response)));
  }

  /**
   * Specifies the pessimistic lock that the next key must have. The store accepts a lost lock if
   * the key is unchanged. That is not sufficient with commit checks, whose locks also exclude the
   * writers of other keys.
   */
  private void addLockCheck(PrewriteRequest.Builder request, Bytes key) {
    Long lockedAt = writes.held().get(key);
    if (lockedAt != null && !checks.isEmpty()) {
      request
          .addForUpdateTsConstraintsBuilder()
          .setIndex(request.getPessimisticActionsCount())
          .setExpectedForUpdateTs(lockedAt);
    }
    request.addPessimisticActions(
        lockedAt == null
            ? PessimisticAction.SKIP_PESSIMISTIC_CHECK
            : PessimisticAction.DO_PESSIMISTIC_CHECK);
  }

  private List<KeyError> errors(RegionBatch<Mutation> batch, PrewriteResponse response) {
    if (early != null && response.getErrorsCount() == 0) {
      early.onPrewritten(batch.items(), response);
    }
    return response.getErrorsList();
  }

  @Override
  public boolean isPessimistic() {
    return writes.isPessimistic();
  }

  @Override
  public void onUnconfirmed(RegionBatch<Mutation> batch, Backoff attempts) {
    if (early != null) {
      early.inDoubt(batch.items(), attempts);
    }
  }

  /**
   * Returns whether to abort on encountering a newer transaction's lock. A pessimistic transaction
   * waits instead. So does a transaction that lost the response to a one-phase or async prewrite,
   * because it may still commit.
   */
  @Override
  public boolean abortsOnNewerLock(Backoff attempts) {
    return !writes.isPessimistic() && (early == null || !attempts.isOutcomeUnknown());
  }

  @Override
  public boolean abortsOnOlderLock() {
    return !writes.waitsForLocks();
  }

  // Rollback.

  private void rollBackAfter(Throwable failure) {
    if (failure instanceof OutcomeUnknownException || locked.isEmpty()) {
      return;
    }
    background.start("rollback", startTs, branch -> secondPhase.rollBackAll(locked, branch));
  }
}
