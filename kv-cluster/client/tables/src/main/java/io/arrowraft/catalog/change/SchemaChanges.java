package io.arrowraft.catalog.change;

import io.arrowraft.catalog.lease.FenceWait;
import io.arrowraft.catalog.lease.SchemaLeases;
import io.arrowraft.catalog.reclaim.DeleteRangeProgress;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.catalog.record.DelegatedCalls;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.function.stored.RowRules;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Submits, monitors, cancels and resumes the schema changes of a cluster. */
public final class SchemaChanges {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaChanges.class);

  private final Transactions transactions;
  private final JobContext context;
  private final JobRecords records;
  private final DeleteRangeTasks reclaims;

  /**
   * Tables for which this client is running a pending schema change, because that change blocks
   * this client's writes.
   */
  private final Set<TableName> resuming;

  public SchemaChanges(
      Transactions transactions,
      SchemaLeases leases,
      TableRecords tables,
      DeleteRangeTasks reclaims,
      RowEstimate estimate) {
    this(
        new JobContext(transactions, new FenceWait(transactions, leases), tables, estimate),
        reclaims,
        ConcurrentHashMap.newKeySet());
  }

  private SchemaChanges(JobContext context, DeleteRangeTasks reclaims, Set<TableName> resuming) {
    this.context = context;
    this.transactions = context.transactions();
    this.records = new JobRecords(transactions);
    this.reclaims = reclaims;
    this.resuming = resuming;
  }

  /** Returns the API whose jobs check foreign keys as {@code tables} does. */
  public SchemaChanges writingWith(TableRecords tables) {
    return new SchemaChanges(
        new JobContext(transactions, context.fence(), tables, context.estimate()),
        reclaims,
        resuming);
  }

  /**
   * Submits a schema change and starts running it. Changes to the same table run in submission
   * order.
   *
   * @return the job, as soon as it is recorded; fails with {@link ErrorCode#INVALID_SCHEMA} if the
   *     change is not valid for the table's current schema
   */
  public CompletableFuture<SchemaJob> submit(TableName table, SchemaChange change) {
    reclaims.watch();
    return transactions
        .retrying(transaction -> record(transaction, table, dated(change, transaction.timestamp())))
        .thenApply(id -> new SchemaJob(this, id, runToCompletion(id)));
  }

  private CompletableFuture<Long> record(
      OptimisticTransaction transaction, TableName table, SchemaChange change) {
    return SchemaRecords.get(transaction, table)
        .thenCompose(
            schema ->
                records
                    .active(transaction)
                    .thenApply(
                        active -> {
                          SchemaRecords.requireWritable(schema);
                          // Submissions for one table conflict, so their ids increase in commit
                          // order.
                          transaction.delete(MetaKeys.nameGuard(table));
                          Job job =
                              Job.queued(
                                  transaction.timestamp().value(),
                                  table,
                                  change,
                                  context.tables().checksForeignKeys());
                          if (active.stream().noneMatch(other -> other.table().equals(table))) {
                            requirePermitted(job, schema);
                          }
                          transaction.put(MetaKeys.job(job.id()), JobCodec.encode(job));
                          return job.id();
                        }));
  }

  /** Fixes the value that existing rows get for a new column with a default such as the time. */
  private static SchemaChange dated(SchemaChange change, Timestamp now) {
    if (change instanceof SchemaChange.Action action) {
      return new SchemaChange.Alter(List.of(datedAction(action, now)));
    }
    return change instanceof SchemaChange.Alter alter
        ? new SchemaChange.Alter(
            alter.actions().stream().map(action -> datedAction(action, now)).toList())
        : change;
  }

  private static SchemaChange.Action datedAction(SchemaChange.Action action, Timestamp now) {
    if (!(action instanceof SchemaChange.AddColumns add)) {
      return action;
    }
    Instant time = Instant.ofEpochMilli(now.physicalMillis());
    try {
      return new SchemaChange.AddColumns(
          add.columns().stream()
              .map(column -> RowRules.withValueForExistingRows(column, time))
              .toList());
    } catch (SchemaException | ValueException rejected) {
      throw new InvalidRequestException(ErrorCode.INVALID_SCHEMA, rejected.getMessage(), rejected);
    }
  }

  private static void requirePermitted(Job job, TableSchema schema) {
    try {
      JobStep.first(job, schema);
    } catch (SchemaException rejected) {
      throw new InvalidRequestException(ErrorCode.INVALID_SCHEMA, rejected.getMessage(), rejected);
    }
  }

  /**
   * Waits for a change to finish, and runs it if no other client owns it. Fails with {@link
   * ErrorCode#SCHEMA_CHANGE_FAILED} if the change was rolled back; the cause is then a {@link
   * SchemaChangeException}.
   */
  public CompletableFuture<Void> runToCompletion(long id) {
    return new JobRunner(context, id)
        .run()
        .thenAccept(
            outcome -> {
              Job job = outcome.job();
              if (outcome.failure().isPresent()) {
                SchemaChangeException reason = outcome.failure().get();
                throw new InvalidRequestException(
                    ErrorCode.SCHEMA_CHANGE_FAILED,
                    "Failed to alter table %s (%s): %s"
                        .formatted(job.table(), job.change().describe(), reason.getMessage()),
                    reason);
              }
            });
  }

  /**
   * Ensures that a table's pending change, which blocks writers, makes progress even if the client
   * that ran it has died. Returns immediately. If the attempt fails, the next blocked writer
   * triggers another one.
   */
  public void ensureProgress(TableName table) {
    if (!resuming.add(table)) {
      return;
    }
    now()
        .thenCompose(records::active)
        .thenCompose(
            jobs ->
                jobs.stream()
                    .filter(job -> job.table().equals(table))
                    .findFirst()
                    .map(job -> new JobRunner(context, job.id()).run())
                    .orElseGet(() -> CompletableFuture.completedFuture(null)))
        .exceptionallyCompose(
            failure ->
                // A writer may lack the privileges for the change that blocks it.
                Async.cause(failure) instanceof InvalidRequestException denied
                        && denied.code() == ErrorCode.PERMISSION_DENIED
                    ? DelegatedCalls.runSchemaChange(transactions, table).thenApply(started -> null)
                    : CompletableFuture.failedFuture(failure))
        .whenComplete(
            (ended, failure) -> {
              resuming.remove(table);
              if (failure != null) {
                LOG.info(
                    "Failed to resume a schema change that is blocking writers",
                    Async.cause(failure));
              }
            });
  }

  /** Returns the progress of a change. */
  public CompletableFuture<JobProgress> progress(long id) {
    return now()
        .thenCompose(
            snapshot ->
                records.get(snapshot, id).thenCompose(job -> records.progress(snapshot, job)));
  }

  /** Returns all unfinished changes, oldest first. */
  public CompletableFuture<List<JobProgress>> active() {
    return now()
        .thenCompose(
            snapshot ->
                records
                    .active(snapshot)
                    .thenCompose(
                        jobs -> {
                          List<JobProgress> all = new ArrayList<>();
                          CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
                          for (Job job : jobs) {
                            done =
                                done.thenCompose(before -> records.progress(snapshot, job))
                                    .thenAccept(all::add);
                          }
                          return done.thenApply(none -> all);
                        }));
  }

  /**
   * Requests that a change be rolled back. Fails with {@link ErrorCode#INVALID_ARGUMENT} if it is
   * too late, because readers can see the change.
   */
  public CompletableFuture<Void> cancel(long id) {
    return transactions.retrying(
        transaction ->
            records
                .find(transaction, id)
                .thenAccept(
                    found -> {
                      Job job = found.orElseThrow(() -> JobRecords.unknown(id));
                      if (!JobStep.isCancellable(job)) {
                        throw new InvalidRequestException(
                            ErrorCode.INVALID_ARGUMENT,
                            "Schema change "
                                + id
                                + " ("
                                + job.change().describe()
                                + ") is in phase "
                                + job.phase()
                                + " and can no longer be cancelled");
                      }
                      transaction.put(
                          MetaKeys.job(id), JobCodec.encode(job.copy().cancelled(true).build()));
                    }));
  }

  /**
   * Runs all pending changes, including those abandoned by other clients. Then reclaims the space
   * of dropped tables and indexes whose drop is below the GC safe point.
   */
  public CompletableFuture<Void> resume() {
    return active()
        .thenCompose(
            jobs -> {
              CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
              for (JobProgress job : jobs) {
                done =
                    done.thenCompose(
                        before -> new JobRunner(context, job.id()).run().thenAccept(ended -> {}));
              }
              return done;
            })
        .thenCompose(done -> reclaims.sweep())
        .thenAccept(left -> {});
  }

  /**
   * Reclaims the space of dropped tables and indexes whose drop is below the GC safe point. Clients
   * that use tables also do this periodically.
   *
   * @return the number of dropped tables and indexes that have not been reclaimed yet
   */
  public CompletableFuture<Integer> reclaim() {
    return reclaims.sweep();
  }

  /** Starts to {@link #reclaim} periodically, unless this client already does. */
  public void reclaimPeriodically() {
    reclaims.watch();
  }

  /**
   * Returns the dropped tables and indexes whose space has not been reclaimed yet, oldest first.
   */
  public CompletableFuture<List<DeleteRangeProgress>> reclaims() {
    return reclaims.progress();
  }

  /**
   * Returns the current id of the table that had the id {@code tableId}, following completed
   * imports into the table while it was empty. Such an import assigns a new id, but unlike after a
   * truncate or a replacement, the table counts as the same table.
   */
  public CompletableFuture<Long> idAfterAppends(TransactionalReader reader, long tableId) {
    return records
        .completed(reader)
        .thenApply(
            jobs -> {
              long id = tableId;
              for (Job job : jobs) {
                if (job.phase() == Job.Phase.DONE
                    && job.tableId() == id
                    && job.change() instanceof SchemaChange.Swap swap
                    && swap.onlyIfEmpty()) {
                  id = swap.staged().tableId();
                }
              }
              return id;
            });
  }

  private CompletableFuture<SnapshotReader> now() {
    return transactions.timestamp().thenApply(transactions::snapshotAt);
  }
}
