package io.arrowraft.catalog.change;

import io.arrowraft.catalog.change.Job.Phase;
import io.arrowraft.catalog.record.DelegatedCalls;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one schema change job from its recorded state, unless another client owns it. Each round
 * performs one action. It continues from the record that the previous round has committed. If there
 * is none, for example after a conflict, it reads the record.
 */
final class JobRunner {
  private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
  private static final long PAUSE_MILLIS_MIN = 4;
  private static final long PAUSE_MILLIS_MAX = 500;

  private final Transactions transactions;
  private final JobContext context;
  private final JobRecords records;
  private final JobOwner owner;
  private final JobWork work;
  private final long jobId;
  private long pauseMillis = PAUSE_MILLIS_MIN;
  private final CompletableFuture<Outcome> ended = new CompletableFuture<>();

  /** The reason why a job has failed, or empty if it has succeeded. */
  record Outcome(Job job, Optional<SchemaChangeException> failure) {}

  JobRunner(JobContext context, long jobId) {
    this.context = context;
    this.transactions = context.transactions();
    this.records = new JobRecords(transactions);
    this.owner = new JobOwner(context, jobId);
    this.work = new JobWork(context, owner);
    this.jobId = jobId;
  }

  /** Runs the job to its end, whether it succeeds or fails. */
  CompletableFuture<Outcome> run() {
    round();
    return ended;
  }

  private void round() {
    CompletableFuture<Boolean> working;
    try {
      working = poll();
    } catch (RuntimeException broken) {
      working = CompletableFuture.failedFuture(broken);
    }
    working.whenComplete(
        (over, failure) -> {
          Throwable cause = failure == null ? null : Async.cause(failure);
          if (cause == null && !over) {
            round();
          } else if (cause != null && isTransient(cause)) {
            LOG.debug("Retrying a schema change step: job={}, reason={}", jobId, cause.toString());
            pause().whenComplete((paused, stopped) -> afterPause(stopped));
          } else if (cause != null) {
            ended.completeExceptionally(cause);
          }
        });
  }

  private void afterPause(Throwable stopped) {
    if (stopped == null) {
      round();
    } else {
      ended.completeExceptionally(Async.cause(stopped));
    }
  }

  /** Returns whether the failure is transient, so that a retry may succeed. */
  static boolean isTransient(Throwable cause) {
    return Transactions.isRetryable(cause)
        || cause instanceof OutcomeUnknownException
        || cause instanceof OverloadedException;
  }

  /** Performs the next action, and returns whether the job has finished. */
  private CompletableFuture<Boolean> poll() {
    JobOwner.Committed last = owner.takeCommitted().orElse(null);
    if (last != null) {
      return last.ended()
          ? CompletableFuture.completedFuture(over(last.job()))
          : advance(last.job(), last.job(), last.at());
    }
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                records.active(transactions.snapshotAt(now)).thenCompose(jobs -> poll(jobs, now)));
  }

  private CompletableFuture<Boolean> poll(List<Job> jobs, Timestamp now) {
    Optional<Job> mine = jobs.stream().filter(job -> job.id() == jobId).findFirst();
    if (mine.isEmpty()) {
      return records.ended(transactions.snapshotAt(now), jobId).thenApply(this::over);
    }
    Job first =
        jobs.stream().filter(job -> job.table().equals(mine.get().table())).findFirst().get();
    if (owner.isExcludedFrom(first, now)) {
      return pause().thenApply(paused -> false);
    }
    if (first.change() instanceof SchemaChange.RenameTable && !owner.owns(first)) {
      return DelegatedCalls.runSchemaChange(transactions, first.table())
          .thenCompose(
              delegated ->
                  delegated ? pause().thenApply(paused -> false) : advance(first, mine.get(), now));
    }
    return advance(first, mine.get(), now);
  }

  private CompletableFuture<Boolean> advance(Job first, Job job, Timestamp now) {
    if (first.id() != jobId) {
      // Changes to a table run sequentially, so first finish the abandoned job ahead of this one.
      return new JobRunner(context, first.id()).run().thenApply(done -> false);
    }
    // The first step takes the ownership itself.
    boolean ready =
        job.phase() == Phase.QUEUED
            || (owner.owns(job) && now.physicalMillis() < JobOwner.renewalMillis(job));
    return (ready ? work.next(job, now) : owner.renew(job)).thenApply(done -> false);
  }

  private boolean over(Job job) {
    ended.complete(
        new Outcome(
            job, job.phase() == Phase.DONE ? Optional.empty() : Optional.of(work.reasonOf(job))));
    return true;
  }

  /** Waits twice as long as the previous time, up to a limit. */
  private CompletableFuture<Void> pause() {
    long millis = pauseMillis;
    pauseMillis = Math.min(2 * millis, PAUSE_MILLIS_MAX);
    return transactions
        .timestamp()
        .thenCompose(now -> transactions.after(Timestamp.of(now.physicalMillis() + millis, 0)))
        .thenApply(later -> null);
  }
}
