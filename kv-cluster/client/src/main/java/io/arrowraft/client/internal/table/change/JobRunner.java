package io.arrowraft.client.internal.table.change;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.client.internal.table.change.CheckedPage.Violation;
import io.arrowraft.client.internal.table.change.Job.Phase;
import io.arrowraft.client.internal.table.schema.DelegatedCalls;
import io.arrowraft.client.internal.table.schema.MetaKeys;
import io.arrowraft.client.internal.table.schema.SchemaLeases;
import io.arrowraft.client.internal.table.schema.SchemaRecords;
import io.arrowraft.client.internal.txn.OptimisticTransaction;
import io.arrowraft.client.internal.txn.Transactions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.SchemaException;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableKeys;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one schema change job from its recorded state, unless another client owns it. Each round
 * reads the job record and performs one action. If a round loses a conflict, the next round
 * re-reads the record.
 */
final class JobRunner {
  private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
  private static final Duration OWNERSHIP = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
  private static final CompletableFuture<Long> NO_STEP = CompletableFuture.completedFuture(0L);

  private final Transactions transactions;
  private final SchemaLeases leases;
  private final JobRecords records;
  private final DeleteRangeTasks reclaims;
  private final RowEstimate estimate;
  private final FenceWait fence;
  private final ParallelBackfill filling;
  private final long jobId;
  private final CompletableFuture<Job> ended = new CompletableFuture<>();

  /**
   * Unique owner id of this runner in job records: the start timestamp of its first transaction.
   */
  private long owner;

  /** The schema version that this runner last committed, and its commit timestamp. */
  private long committedVersion;

  private Timestamp committedAt;

  /** The violation that this runner found, or null. */
  private Violation violation;

  JobRunner(
      Transactions transactions,
      SchemaLeases leases,
      DeleteRangeTasks reclaims,
      RowEstimate estimate,
      long jobId) {
    this.transactions = transactions;
    this.records = new JobRecords(transactions);
    this.reclaims = reclaims;
    this.estimate = estimate;
    this.fence = new FenceWait(transactions, leases);
    this.leases = leases;
    this.filling = new ParallelBackfill(transactions);
    this.jobId = jobId;
  }

  /** Runs the job and returns its final record, whether it succeeded or failed. */
  CompletableFuture<Job> run() {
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

  private CompletableFuture<Void> pause() {
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                transactions.after(
                    Timestamp.of(now.physicalMillis() + POLL_INTERVAL.toMillis(), 0)))
        .thenApply(later -> null);
  }

  /** Reads the job record, performs the next action, and returns whether the job has finished. */
  private CompletableFuture<Boolean> poll() {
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
    if (isOwnedByOther(first, now)) {
      return pause().thenApply(paused -> false);
    }
    if (first.change() instanceof SchemaChange.RenameTable
        && (owner == 0 || first.owner() != owner)) {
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
      return new JobRunner(transactions, leases, reclaims, estimate, first.id())
          .run()
          .thenApply(done -> false);
    }
    boolean ours = owner != 0 && job.owner() == owner;
    return ours && job.ownedUntilMillis() - now.physicalMillis() > OWNERSHIP.toMillis() / 2
        ? work(job, now)
        : change(job, (transaction, current) -> current).thenApply(claimed -> false);
  }

  private boolean isOwnedByOther(Job job, Timestamp now) {
    return job.owner() != 0
        && job.owner() != owner
        && job.ownedUntilMillis() > now.physicalMillis();
  }

  private boolean over(Job job) {
    boolean foundHere = violation != null && violation.recorded().equals(job.failure());
    ended.complete(foundHere ? job.failing(job.phase(), violation.detail()) : job);
    return true;
  }

  private CompletableFuture<Boolean> work(Job job, Timestamp now) {
    return switch (job.phase()) {
      case QUEUED ->
          (job.cancelled()
                  ? end(job, job.failing(Phase.FAILED, "the change was cancelled"))
                  : begin(job))
              .thenApply(done -> false);
      case RUNNING -> running(job, now).thenApply(done -> false);
      case ROLLING_BACK ->
          awaitFence(job, now)
              .thenCompose(passed -> step(job, JobStep::next))
              .thenApply(done -> false);
      case ENDING ->
          awaitFence(job, now)
              .thenCompose(
                  passed -> end(job, job.in(job.failure().isEmpty() ? Phase.DONE : Phase.FAILED)))
              .thenApply(done -> false);
      case DONE, FAILED -> end(job, job).thenApply(done -> false);
    };
  }

  private CompletableFuture<Void> begin(Job job) {
    if (!(job.change() instanceof SchemaChange.AddIndex)) {
      return step(job, JobStep::first);
    }
    return records
        .table(job)
        .thenCompose(
            schema ->
                schema.isEmpty()
                    ? CompletableFuture.completedFuture(0L)
                    : estimate.rows(TableKeys.tableRange(schema.get().tableId())))
        .thenCompose(
            rows ->
                step(
                    job,
                    (current, schema) ->
                        JobStep.first(current.filled(Job.Fill.expecting(rows)), schema)));
  }

  private CompletableFuture<Void> running(Job job, Timestamp now) {
    if (job.cancelled() && JobStep.isCancellable(job)) {
      return rollBack(job, "the change was cancelled");
    }
    if (job.state() == SchemaState.BACKFILL && !job.fill().complete()) {
      return fill(job, now);
    }
    if (ConstraintValidation.appliesTo(job.change()) && !job.fill().complete()) {
      return check(
          job,
          now,
          start -> ConstraintValidation.nextPage(transactions, job, start),
          reason -> rollBack(job, reason));
    }
    if (UnchangedCheck.pending(job).isPresent()) {
      return check(
          job,
          now,
          start -> UnchangedCheck.nextPage(transactions, job, start),
          reason -> step(job, (current, schema) -> JobStep.reopened(current, schema, reason)));
    }
    return awaitFence(job, now)
        .thenCompose(
            passed ->
                JobStep.changesTableId(job.change())
                    ? onTable(job, new RowSwap(transactions)::step)
                    : step(job, JobStep::next));
  }

  /** Checks the next page of a table. The position is stored in the job's only part record. */
  private CompletableFuture<Void> check(
      Job job,
      Timestamp now,
      Function<Bytes, CompletableFuture<CheckedPage>> nextPage,
      Function<String, CompletableFuture<Void>> fail) {
    KeyRange rows = TableKeys.tableRange(job.tableId());
    // A stored position means that the wait for old-schema transactions has already completed.
    CompletableFuture<BackfillPart> position =
        job.fill().parts() == 0
            ? awaitFence(job, now).thenApply(passed -> BackfillPart.of(0, rows.start(), rows.end()))
            : records
                .parts(job)
                .thenApply(
                    parts ->
                        parts.isEmpty()
                            ? BackfillPart.of(0, rows.start(), rows.end())
                            : parts.get(0));
    return position.thenCompose(
        part ->
            nextPage
                .apply(part.next())
                .thenCompose(
                    page ->
                        page.violation().isPresent()
                            ? fail.apply(found(page.violation().get()))
                            : change(
                                job,
                                (transaction, current) ->
                                    checked(transaction, current, part, page))));
  }

  private Job checked(
      OptimisticTransaction transaction, Job job, BackfillPart part, CheckedPage page) {
    if (job.fill().complete()) {
      return job;
    }
    if (page.next().isEmpty()) {
      return job.filled(job.fill().completed(part.rowsDone() + page.rows()));
    }
    transaction.put(
        MetaKeys.fillPart(job.tableId(), jobId, 0),
        part.after(page.rows(), page.next().get()).encode());
    return job.filled(job.fill().inParts(1));
  }

  /** Keeps a violation for this runner's caller, and returns the reason to record. */
  private String found(Violation found) {
    violation = found;
    return found.recorded();
  }

  private CompletableFuture<Void> rollBack(Job job, String reason) {
    return change(job, (transaction, current) -> current.failing(Phase.ROLLING_BACK, reason));
  }

  /** Waits until no transaction can commit with the schema from before the job's last step. */
  private CompletableFuture<Void> awaitFence(Job job, Timestamp now) {
    // After a takeover, the step's commit timestamp is unknown; the current time is an upper bound.
    return committedVersion == job.schemaVersion()
        ? fence.await(
            job.table(), job.tableId(), new Timestamp(committedAt.value() - 1), committedAt)
        : fence.awaitFullLease(job.tableId(), now);
  }

  // Transactions on the job record.

  /** Updates only the job record, and acquires or renews this runner's ownership of it. */
  private CompletableFuture<Void> change(
      Job job, BiFunction<OptimisticTransaction, Job, Job> change) {
    return inTransaction(
        job,
        (transaction, current) -> {
          Job after =
              withoutUnusedParts(
                  transaction, current.fill().parts(), change.apply(transaction, current));
          transaction.put(MetaKeys.job(jobId), JobCodec.encode(owned(after, transaction)));
          return NO_STEP;
        });
  }

  private CompletableFuture<Void> step(Job job, BiFunction<Job, TableSchema, JobStep> next) {
    return onTable(
        job,
        (transaction, current, schema) ->
            CompletableFuture.completedFuture(next.apply(current, schema)));
  }

  private interface Stepping {
    CompletableFuture<JobStep> step(
        OptimisticTransaction transaction, Job current, TableSchema schema);
  }

  private CompletableFuture<Void> onTable(Job job, Stepping stepping) {
    return inTransaction(
        job,
        (transaction, current) ->
            SchemaRecords.find(transaction, current.table())
                .thenCompose(
                    found -> {
                      if (found.isEmpty()
                          || (current.tableId() != 0
                              && found.get().tableId() != current.tableId())) {
                        endWithin(
                            transaction, current.failing(Phase.FAILED, "the table was dropped"));
                        return NO_STEP;
                      }
                      return stepping(transaction, current, found.get(), stepping);
                    }));
  }

  private CompletableFuture<Long> stepping(
      OptimisticTransaction transaction, Job current, TableSchema schema, Stepping stepping) {
    CompletableFuture<JobStep> made;
    try {
      made = stepping.step(transaction, current, schema);
    } catch (SchemaException rejected) {
      endWithin(transaction, current.failing(Phase.FAILED, rejected.getMessage()));
      return NO_STEP;
    }
    return made.thenCompose(step -> stepped(transaction, current, schema, step));
  }

  private CompletableFuture<Long> stepped(
      OptimisticTransaction transaction, Job current, TableSchema before, JobStep step) {
    boolean renames = !step.schema().tableName().equals(before.tableName());
    CompletableFuture<Optional<String>> named =
        renames && current.change() instanceof SchemaChange.RenameTable rename
            ? new TableNaming(transactions, leases)
                .rename(transaction, before, step.schema(), rename.matching())
            : CompletableFuture.completedFuture(Optional.empty());
    return named.thenApply(
        rejection -> {
          if (rejection.isPresent()) {
            endWithin(transaction, current.failing(Phase.FAILED, rejection.get()));
            return 0L;
          }
          transaction.put(MetaKeys.job(jobId), JobCodec.encode(owned(step.job(), transaction)));
          transaction.put(
              MetaKeys.table(step.schema().tableName()), SchemaRecords.encode(step.schema()));
          DeleteRangeTasks.add(transaction, jobId, step.dropped());
          if (step.dropped().isPresent()) {
            reclaims.onTaskAdded();
          }
          return step.schema().schemaVersion();
        });
  }

  /**
   * Runs the index backfill until the ownership lease needs renewal. The runner then renews the
   * lease and continues.
   */
  private CompletableFuture<Void> fill(Job job, Timestamp now) {
    return records
        .table(job)
        .thenCompose(
            schema -> {
              if (schema.isEmpty() || schema.get().tableId() != job.tableId()) {
                return end(job, job.failing(Phase.FAILED, "the table was dropped"));
              }
              if (job.fill().parts() == 0) {
                return filling.divide(schema.get()).thenCompose(parts -> divide(job, parts));
              }
              return records.parts(job).thenCompose(parts -> fill(job, parts, now));
            });
  }

  private CompletableFuture<Void> divide(Job job, List<BackfillPart> parts) {
    return change(
        job,
        (transaction, current) -> {
          if (current.fill().parts() > 0) {
            return current;
          }
          parts.forEach(
              part ->
                  transaction.put(
                      MetaKeys.fillPart(job.tableId(), jobId, part.number()), part.encode()));
          return current.filled(current.fill().inParts(parts.size()));
        });
  }

  private CompletableFuture<Void> fill(Job job, List<BackfillPart> parts, Timestamp now) {
    if (parts.size() == job.fill().parts() && parts.stream().allMatch(BackfillPart::complete)) {
      long rows = parts.stream().mapToLong(BackfillPart::rowsDone).sum();
      return change(
          job,
          (transaction, current) ->
              current.fill().complete() ? current : current.filled(current.fill().completed(rows)));
    }
    long until =
        Math.max(
            now.physicalMillis() + POLL_INTERVAL.toMillis(),
            job.ownedUntilMillis() - OWNERSHIP.toMillis() / 2);
    return filling
        .run(job, parts, until)
        .thenCompose(
            duplicate ->
                duplicate.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : rollBack(
                        job,
                        found(
                            Violation.ofRows(
                                "existing rows have the same key in the unique index",
                                duplicate.get()))));
  }

  /**
   * Deletes the job's index backfill progress records if it has left the backfill phase, and
   * returns the updated job. Deleting the records makes every in-flight backfill batch fail.
   */
  private Job withoutUnusedParts(OptimisticTransaction transaction, int parts, Job after) {
    boolean fills = after.phase() == Phase.RUNNING && !after.fill().complete();
    if (fills || parts == 0) {
      return after;
    }
    for (int part = 0; part < parts; part++) {
      transaction.delete(MetaKeys.fillPart(after.tableId(), jobId, part));
    }
    return after.filled(after.fill().inParts(0));
  }

  private CompletableFuture<Void> end(Job job, Job finalState) {
    return inTransaction(
        job,
        (transaction, current) -> {
          endWithin(transaction, finalState);
          return NO_STEP;
        });
  }

  private void endWithin(OptimisticTransaction transaction, Job job) {
    Job ended = withoutUnusedParts(transaction, job.fill().parts(), job);
    transaction.delete(MetaKeys.job(jobId));
    transaction.put(MetaKeys.endedJob(jobId), JobCodec.encode(ended));
    if (jobId > ChangeRecords.ENDED_JOBS_KEPT) {
      transaction.delete(MetaKeys.endedJob(jobId - ChangeRecords.ENDED_JOBS_KEPT));
    }
  }

  private Job owned(Job job, OptimisticTransaction transaction) {
    if (owner == 0) {
      owner = transaction.timestamp().value();
    }
    return job.ownedBy(owner, transaction.timestamp().physicalMillis() + OWNERSHIP.toMillis());
  }

  private interface Body {
    /**
     * Returns the schema version that the transaction writes, or 0 if it does not change the
     * schema.
     */
    CompletableFuture<Long> run(OptimisticTransaction transaction, Job current);
  }

  /**
   * Runs and commits {@code body} if the job record is still at the same step as {@code expected}
   * and no other client owns it.
   */
  private CompletableFuture<Void> inTransaction(Job expected, Body body) {
    return transactions
        .begin()
        .thenCompose(
            transaction ->
                records
                    .find(transaction, jobId)
                    .thenCompose(
                        current ->
                            current.filter(expected::isAtSameStep).isEmpty()
                                    || isOwnedByOther(current.get(), transaction.timestamp())
                                ? CompletableFuture.completedFuture(null)
                                : body.run(transaction, current.get())
                                    .thenCompose(
                                        version ->
                                            transaction
                                                .commit()
                                                .thenAccept(at -> made(version, at)))));
  }

  private void made(long version, Timestamp committed) {
    if (version != 0) {
      LOG.info("Schema change advanced: job={}, version={}", jobId, version);
      committedVersion = version;
      committedAt = committed;
    }
  }

  /** Returns the exception reported to callers that wait for a failed job. */
  static InvalidRequestException failure(Job job) {
    return new InvalidRequestException(
        ErrorCode.SCHEMA_CHANGE_FAILED,
        "Failed to alter table "
            + job.table()
            + " ("
            + job.change().describe()
            + "): "
            + job.failure());
  }
}
