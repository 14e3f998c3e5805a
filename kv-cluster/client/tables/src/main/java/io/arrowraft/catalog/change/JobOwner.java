package io.arrowraft.catalog.change;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the transactions of one runner on the record of its job. Each has no effect unless the
 * record is still at the expected step and no other runner owns it, and each renews the ownership.
 */
final class JobOwner {
  private static final Logger LOG = LoggerFactory.getLogger(JobOwner.class);
  private static final Duration OWNERSHIP = Duration.ofSeconds(10);

  private final JobContext context;
  private final JobRecords records;
  private final long jobId;

  /** The id of this runner in job records: the start timestamp of its first transaction. */
  private long id;

  /** The schema version that this runner last committed, and its commit timestamp. */
  private long committedVersion;

  private Timestamp committedAt;

  /** The record that the current transaction writes, and whether it moves to the history. */
  private Job written;

  private boolean ended;

  /** The result of the last transaction; null if it did not commit, or once it has been taken. */
  private Committed committed;

  /** The job record as this runner has committed it. */
  record Committed(Job job, Timestamp at, boolean ended) {}

  /** Computes a step in the transaction that stores it. */
  interface Stepping {
    CompletableFuture<JobStep> step(
        OptimisticTransaction transaction, Job current, TableSchema schema);
  }

  JobOwner(JobContext context, long jobId) {
    this.context = context;
    this.records = new JobRecords(context.transactions());
    this.jobId = jobId;
  }

  boolean owns(Job job) {
    return id != 0 && job.owner() == id;
  }

  /** Returns the record that this runner has committed since the previous call, if any. */
  Optional<Committed> takeCommitted() {
    Optional<Committed> result = Optional.ofNullable(committed);
    committed = null;
    return result;
  }

  boolean isExcludedFrom(Job job, Timestamp now) {
    return job.owner() != 0 && job.owner() != id && job.ownedUntilMillis() > now.physicalMillis();
  }

  /** Returns the placement driver's time at which the ownership of a job should be renewed. */
  static long renewalMillis(Job job) {
    return job.ownedUntilMillis() - OWNERSHIP.toMillis() / 2;
  }

  /** Returns the commit timestamp of a job's last step, or {@code now} after a takeover. */
  Timestamp lastStepAtMost(Job job, Timestamp now) {
    return committedVersion == job.schemaVersion() ? committedAt : now;
  }

  CompletableFuture<Void> renew(Job job) {
    return change(job, (transaction, current) -> current);
  }

  /** Updates only the job record. */
  CompletableFuture<Void> change(Job job, BiFunction<OptimisticTransaction, Job, Job> change) {
    return inTransaction(
        job,
        (transaction, current) -> {
          store(transaction, current, change.apply(transaction, current));
          return CompletableFuture.completedFuture(0L);
        });
  }

  /** Moves the record to the history of finished jobs. */
  CompletableFuture<Void> end(Job job, Job last) {
    return inTransaction(job, (transaction, current) -> end(transaction, current, last));
  }

  private CompletableFuture<Long> end(OptimisticTransaction transaction, Job current, Job last) {
    written = withoutUnusedParts(transaction, current, last);
    ended = true;
    transaction.delete(MetaKeys.job(jobId));
    transaction.put(MetaKeys.endedJob(jobId), JobCodec.encode(written));
    return CompletableFuture.completedFuture(0L);
  }

  /** Updates the job and its table. The job fails if the table no longer exists. */
  CompletableFuture<Void> step(Job job, Stepping stepping) {
    NameMatching matching =
        job.change() instanceof SchemaChange.RenameTable rename
            ? rename.matching()
            : NameMatching.EXACT;
    return inTransaction(
        job,
        (transaction, current) ->
            SchemaRecords.find(transaction, current.table())
                .thenCompose(
                    found -> {
                      if (found
                          .filter(
                              table ->
                                  current.tableId() == 0 || table.tableId() == current.tableId())
                          .isEmpty()) {
                        return end(
                            transaction,
                            current,
                            current.failing(
                                Job.Phase.FAILED,
                                SchemaChangeException.of("the table was dropped")));
                      }
                      return stepping
                          .step(transaction, current, found.get())
                          .thenCompose(
                              step -> {
                                store(transaction, current, step.job());
                                return context
                                    .tables()
                                    .checkingForeignKeys(job.checksForeignKeys())
                                    .write(
                                        transaction,
                                        List.of(
                                            TableRecords.Change.update(found.get(), step.schema())),
                                        matching)
                                    .thenApply(written -> step.schema().schemaVersion());
                              });
                    }));
  }

  private void store(OptimisticTransaction transaction, Job before, Job after) {
    id = id == 0 ? transaction.timestamp().value() : id;
    long until = transaction.timestamp().physicalMillis() + OWNERSHIP.toMillis();
    written =
        withoutUnusedParts(transaction, before, after)
            .copy()
            .owner(id)
            .ownedUntilMillis(until)
            .build();
    ended = false;
    transaction.put(MetaKeys.job(jobId), JobCodec.encode(written));
  }

  /** Deletes the progress records of a scan that has ended, which fails its batches in flight. */
  private Job withoutUnusedParts(OptimisticTransaction transaction, Job before, Job after) {
    if (after.phase() == Job.Phase.RUNNING && after.fill().parts() > 0) {
      return after;
    }
    for (int part = 0; part < before.fill().parts(); part++) {
      transaction.delete(MetaKeys.fillPart(before.tableId(), jobId, part));
    }
    return after.filled(after.fill().inParts(0));
  }

  /** Commits {@code body}, which returns the schema version that it writes, or 0. */
  private CompletableFuture<Void> inTransaction(
      Job expected, BiFunction<OptimisticTransaction, Job, CompletableFuture<Long>> body) {
    committed = null;
    return context
        .transactions()
        .begin()
        .thenCompose(
            transaction ->
                records
                    .find(transaction, jobId)
                    .thenCompose(
                        current ->
                            current.filter(expected::isAtSameStep).isEmpty()
                                    || isExcludedFrom(current.get(), transaction.timestamp())
                                ? CompletableFuture.completedFuture(null)
                                : body.apply(transaction, current.get())
                                    .thenCompose(
                                        version ->
                                            transaction
                                                .commit()
                                                .thenAccept(at -> committed(version, at)))));
  }

  private void committed(long version, Timestamp at) {
    committed = new Committed(written, at, ended);
    if (version != 0) {
      LOG.info("Schema change advanced: job={}, version={}", jobId, version);
      committedVersion = version;
      committedAt = at;
    }
  }
}
