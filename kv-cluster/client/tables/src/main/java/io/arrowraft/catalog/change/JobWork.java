package io.arrowraft.catalog.change;

import io.arrowraft.catalog.change.Job.Phase;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Performs the next action of a job that its runner owns: a step, or a part of a scan. */
final class JobWork {
  private static final Duration BACKFILL_SLICE_MIN = Duration.ofMillis(500);

  private final JobContext context;
  private final Transactions transactions;
  private final JobOwner owner;
  private final JobRecords records;
  private final ParallelBackfill filling;
  private final RowValidation validation;

  /** The reason for a failure that this runner found, with the details; null if there is none. */
  private SchemaChangeException found;

  JobWork(JobContext context, JobOwner owner) {
    this.context = context;
    this.transactions = context.transactions();
    this.owner = owner;
    this.records = new JobRecords(transactions);
    this.filling = new ParallelBackfill(transactions);
    this.validation = new RowValidation(transactions);
  }

  SchemaChangeException reasonOf(Job failed) {
    return found != null && found.recorded().equals(failed.failure())
        ? found
        : SchemaChangeException.of(failed.failureKind(), failed.failure());
  }

  CompletableFuture<Void> next(Job job, Timestamp now) {
    return CompletableFuture.completedFuture(job.phase())
        .thenCompose(
            phase ->
                switch (phase) {
                  case QUEUED -> begin(requireNotCancelled(job));
                  case RUNNING -> running(requireNotCancelled(job), now);
                  case ROLLING_BACK -> awaitFence(job, now).thenCompose(passed -> step(job));
                  case ENDING ->
                      awaitFence(job, now)
                          .thenCompose(
                              passed ->
                                  owner.end(
                                      job,
                                      job.in(job.failure().isEmpty() ? Phase.DONE : Phase.FAILED)));
                  case DONE, FAILED -> owner.end(job, job);
                })
        .exceptionallyCompose(
            failure ->
                reasonIn(Async.cause(failure))
                    .filter(reason -> canFail(job))
                    .map(reason -> fail(job, reason))
                    .orElseGet(() -> CompletableFuture.failedFuture(failure)));
  }

  private static Job requireNotCancelled(Job job) {
    if (job.cancelled() && JobStep.isCancellable(job)) {
      throw SchemaChangeException.of("the change was cancelled");
    }
    return job;
  }

  /** Returns the reason if a failure is not that of the runner, but of the change itself. */
  private static Optional<SchemaChangeException> reasonIn(Throwable failure) {
    if (failure instanceof SchemaChangeException reason) {
      return Optional.of(reason);
    }
    if (failure.getCause() instanceof SchemaChangeException reason) {
      return Optional.of(reason);
    }
    boolean invalid =
        failure instanceof SchemaException
            || failure instanceof ValueException
            || (failure instanceof InvalidRequestException rejected
                && (rejected.code() == ErrorCode.TABLE_EXISTS
                    || rejected.code() == ErrorCode.UNKNOWN_NAMESPACE));
    return invalid ? Optional.of(SchemaChangeException.of(failure.getMessage())) : Optional.empty();
  }

  private static boolean canFail(Job job) {
    return JobStep.isCancellable(job)
        || (job.phase() == Phase.RUNNING && JobStep.changesTableId(job.change()));
  }

  private CompletableFuture<Void> fail(Job job, SchemaChangeException reason) {
    found = reason;
    if (job.phase() == Phase.QUEUED) {
      return owner.end(job, job.failing(Phase.FAILED, reason));
    }
    return JobStep.changesTableId(job.change())
        ? owner.step(
            job,
            (transaction, current, table) ->
                CompletableFuture.completedFuture(JobStep.reopened(current, table, reason)))
        : owner.change(job, (transaction, current) -> current.failing(Phase.ROLLING_BACK, reason));
  }

  private CompletableFuture<Void> begin(Job job) {
    boolean fills =
        job.change() instanceof SchemaChange.Alter alter
            && alter.actions().stream().anyMatch(SchemaChange.AddIndex.class::isInstance);
    return owner.step(
        job,
        (transaction, current, table) ->
            requireUnreferenced(transaction, job, table)
                .thenCompose(
                    allowed ->
                        fills
                            ? context.estimate().rows(TableKeys.tableRange(table.tableId()))
                            : CompletableFuture.completedFuture(0L))
                .thenApply(rows -> JobStep.first(current.filled(Job.Fill.expecting(rows)), table)));
  }

  /** As in MySQL, a parent cannot be emptied even if its children have no rows. */
  private CompletableFuture<Void> requireUnreferenced(
      OptimisticTransaction transaction, Job job, TableSchema table) {
    boolean truncates = job.change() instanceof SchemaChange.Truncate;
    return truncates || job.change() instanceof SchemaChange.Replace
        ? context
            .tables()
            .checkingForeignKeys(job.checksForeignKeys())
            .requireUnreferenced(transaction, table, truncates ? "truncate" : "replace")
        : CompletableFuture.completedFuture(null);
  }

  private CompletableFuture<Void> step(Job job) {
    return owner.step(
        job,
        (transaction, current, table) ->
            CompletableFuture.completedFuture(JobStep.next(current, table)));
  }

  /** Completes a scan and takes the next step, in one transaction. The fence must have passed. */
  private CompletableFuture<Void> stepAfterScan(Job job, long rows) {
    return owner.step(
        job,
        (transaction, current, table) ->
            CompletableFuture.completedFuture(JobStep.next(completed(current, rows), table)));
  }

  private static Job completed(Job job, long rows) {
    return job.fill().complete() ? job : job.filled(job.fill().completed(rows));
  }

  private CompletableFuture<Void> running(Job job, Timestamp now) {
    if (job.state() == SchemaState.BACKFILL && !job.fill().complete()) {
      return job.fill().parts() == 0 ? beginFill(job, now) : fill(job, now);
    }
    if (job.stage() == Job.Stage.VALIDATING && !job.fill().complete()) {
      return check(job, now, start -> validation.nextPage(job, start));
    }
    if (UnchangedCheck.pending(job).isPresent()) {
      return check(job, now, start -> UnchangedCheck.nextPage(transactions, job, start));
    }
    return awaitFence(job, now)
        .thenCompose(
            passed ->
                JobStep.changesTableId(job.change())
                    ? requireStagedRowsValid(job)
                        .thenCompose(valid -> owner.step(job, new RowSwap(transactions)::step))
                    : step(job));
  }

  /**
   * Checks the foreign keys from and to a table's replacement rows. The table is closed to writes,
   * which also stops the writers of the other tables that would need it.
   */
  private CompletableFuture<Void> requireStagedRowsValid(Job job) {
    if (!(job.change() instanceof SchemaChange.Swap swap) || !job.checksForeignKeys()) {
      return CompletableFuture.completedFuture(null);
    }
    return context
        .tables()
        .references()
        .announce(swap.staged())
        .thenCompose(announced -> transactions.timestamp())
        .thenCompose(
            now ->
                Relationship.of(transactions.snapshotAt(now), swap.staged())
                    .thenCompose(
                        all ->
                            context
                                .fence()
                                .await(Relationship.tableIds(all), now)
                                .thenCompose(
                                    passed ->
                                        Async.forEach(
                                            all,
                                            each ->
                                                validation.requireParents(
                                                    each, () -> owner.renew(job))))));
  }

  /** Waits until no transaction can commit with the schema from before the job's last step. */
  private CompletableFuture<Void> awaitFence(Job job, Timestamp now) {
    return affected(job)
        .thenCompose(
            related -> {
              Set<Long> ids = Relationship.tableIds(related);
              ids.add(job.tableId());
              return context.fence().await(ids, owner.lastStepAtMost(job, now));
            });
  }

  /**
   * Returns the foreign keys whose other table was also changed, or whose writers must be awaited.
   */
  private CompletableFuture<List<Relationship>> affected(Job job) {
    if (job.stage() == Job.Stage.VALIDATING) {
      return related(job.table(), Relationship::withParents)
          .thenApply(all -> all.stream().filter(each -> each.key().validating()).toList());
    }
    if (job.change() instanceof SchemaChange.RenameTable rename) {
      return related(rename.to(), Relationship::withChildren);
    }
    return job.stage() == Job.Stage.PUBLISHED && ChangeRecords.renamesColumns(job.change())
        ? related(job.table(), Relationship::withChildren)
        : CompletableFuture.completedFuture(List.of());
  }

  private CompletableFuture<List<Relationship>> related(
      TableName name,
      BiFunction<SnapshotReader, TableSchema, CompletableFuture<List<Relationship>>> keys) {
    return snapshot()
        .thenCompose(
            snapshot ->
                SchemaRecords.find(snapshot, name)
                    .thenCompose(
                        table ->
                            table
                                .map(found -> keys.apply(snapshot, found))
                                .orElseGet(() -> CompletableFuture.completedFuture(List.of()))));
  }

  private CompletableFuture<SnapshotReader> snapshot() {
    return transactions.timestamp().thenApply(transactions::snapshotAt);
  }

  /** Checks the next page of a table. The position is stored in the job's only part record. */
  private CompletableFuture<Void> check(
      Job job, Timestamp now, Function<Bytes, CompletableFuture<CheckedPage>> nextPage) {
    KeyRange rows = TableKeys.tableRange(job.tableId());
    BackfillPart whole = BackfillPart.of(0, rows.start(), rows.end());
    // A stored position means that the wait for old-schema transactions has already completed.
    CompletableFuture<BackfillPart> position =
        job.fill().parts() == 0
            ? awaitFence(job, now).thenApply(passed -> whole)
            : records.parts(job).thenApply(parts -> parts.isEmpty() ? whole : parts.get(0));
    return position.thenCompose(
        part ->
            nextPage
                .apply(part.next())
                .thenCompose(
                    page ->
                        page.next().isEmpty() && job.stage() == Job.Stage.VALIDATING
                            ? stepAfterScan(job, part.rowsDone() + page.rows())
                            : owner.change(
                                job,
                                (transaction, current) ->
                                    checked(transaction, current, part, page))));
  }

  private static Job checked(
      OptimisticTransaction transaction, Job job, BackfillPart part, CheckedPage page) {
    if (job.fill().complete()) {
      return job;
    }
    if (page.next().isEmpty()) {
      return completed(job, part.rowsDone() + page.rows());
    }
    transaction.put(
        MetaKeys.fillPart(job.tableId(), job.id(), 0),
        part.after(page.rows(), page.next().get()).encode());
    return job.filled(job.fill().inParts(1));
  }

  /** An empty table needs no backfill, because all writers already maintain the index. */
  private CompletableFuture<Void> beginFill(Job job, Timestamp now) {
    KeyRange rows = TableKeys.tableRange(job.tableId());
    return snapshot()
        .thenCompose(snapshot -> snapshot.scan(rows.start(), rows.end(), 1))
        .thenCompose(
            page ->
                page.pairs().isEmpty() && page.continuation().isEmpty()
                    ? awaitFence(job, now).thenCompose(passed -> stepAfterScan(job, 0))
                    : fill(job, now));
  }

  /** Runs the index backfill until the ownership needs renewal. */
  private CompletableFuture<Void> fill(Job job, Timestamp now) {
    return records
        .table(job)
        .thenCompose(
            schema -> {
              if (schema.isEmpty() || schema.get().tableId() != job.tableId()) {
                return owner.end(
                    job,
                    job.failing(Phase.FAILED, SchemaChangeException.of("the table was dropped")));
              }
              if (job.fill().parts() == 0) {
                return filling.divide(schema.get()).thenCompose(parts -> divide(job, parts));
              }
              return records.parts(job).thenCompose(parts -> fill(job, parts, now));
            });
  }

  private CompletableFuture<Void> divide(Job job, List<BackfillPart> parts) {
    return owner.change(
        job,
        (transaction, current) -> {
          if (current.fill().parts() > 0) {
            return current;
          }
          parts.forEach(
              part ->
                  transaction.put(
                      MetaKeys.fillPart(job.tableId(), job.id(), part.number()), part.encode()));
          return current.filled(current.fill().inParts(parts.size()));
        });
  }

  private CompletableFuture<Void> fill(Job job, List<BackfillPart> parts, Timestamp now) {
    if (parts.size() == job.fill().parts() && parts.stream().allMatch(BackfillPart::complete)) {
      long rows = parts.stream().mapToLong(BackfillPart::rowsDone).sum();
      return owner.change(job, (transaction, current) -> completed(current, rows));
    }
    long until =
        Math.max(now.physicalMillis() + BACKFILL_SLICE_MIN.toMillis(), JobOwner.renewalMillis(job));
    return filling
        .run(job, parts, until)
        .thenAccept(
            duplicate -> {
              if (duplicate.isPresent()) {
                throw SchemaChangeException.ofRows(
                    SchemaChangeException.Kind.DUPLICATE_KEY,
                    "existing rows have the same key in the unique index",
                    duplicate.get());
              }
            });
  }
}
