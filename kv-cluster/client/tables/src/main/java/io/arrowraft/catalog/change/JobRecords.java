package io.arrowraft.catalog.change;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.PrefixScan;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reads the stored records of schema change jobs. */
final class JobRecords {

  private static final int PARTS_MAX = 1_000;

  private final Transactions transactions;

  JobRecords(Transactions transactions) {
    this.transactions = transactions;
  }

  /** Returns all active jobs, in submission order. */
  CompletableFuture<List<Job>> active(TransactionalReader reader) {
    return jobs(reader, MetaKeys.jobs());
  }

  /** Returns the completed jobs whose records are still retained, in submission order. */
  CompletableFuture<List<Job>> completed(TransactionalReader reader) {
    return jobs(reader, MetaKeys.endedJobs());
  }

  private static CompletableFuture<List<Job>> jobs(TransactionalReader reader, Bytes prefix) {
    return PrefixScan.scan(
        reader,
        ScanRange.of(prefix, MetaKeys.endOf(prefix)),
        pair -> JobCodec.decode(pair.key(), pair.value()),
        new ArrayList<>());
  }

  /** Returns the active job with the given id, if any. */
  CompletableFuture<Optional<Job>> find(TransactionalReader reader, long id) {
    return read(reader, MetaKeys.job(id));
  }

  /** Returns a completed job, or fails with {@link ErrorCode#UNKNOWN_SCHEMA_CHANGE}. */
  CompletableFuture<Job> ended(TransactionalReader reader, long id) {
    return read(reader, MetaKeys.endedJob(id))
        .thenApply(found -> found.orElseThrow(() -> unknown(id)));
  }

  /** Returns a job in any phase, or fails with {@link ErrorCode#UNKNOWN_SCHEMA_CHANGE}. */
  CompletableFuture<Job> get(TransactionalReader reader, long id) {
    return find(reader, id)
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedFuture(found.get())
                    : ended(reader, id));
  }

  /** Returns the progress record of each row range in a job's index backfill. */
  CompletableFuture<List<BackfillPart>> parts(Job job) {
    return transactions.timestamp().thenCompose(now -> parts(transactions.snapshotAt(now), job));
  }

  private static CompletableFuture<List<BackfillPart>> parts(TransactionalReader reader, Job job) {
    Bytes prefix = MetaKeys.fillParts(job.tableId(), job.id());
    return reader
        .scan(prefix, MetaKeys.endOf(prefix), PARTS_MAX)
        .thenApply(
            page ->
                page.pairs().stream()
                    .map(
                        pair ->
                            BackfillPart.decode((int) MetaKeys.numberOf(pair.key()), pair.value()))
                    .toList());
  }

  /** Returns the progress of a job. */
  CompletableFuture<JobProgress> progress(TransactionalReader reader, Job job) {
    return job.fill().parts() == 0
        ? CompletableFuture.completedFuture(JobProgress.of(job, 0))
        : parts(reader, job)
            .exceptionallyCompose(
                failure ->
                    // Only users that may read the table see how many rows have been scanned.
                    Async.cause(failure) instanceof InvalidRequestException denied
                            && denied.code() == ErrorCode.PERMISSION_DENIED
                        ? CompletableFuture.completedFuture(List.of())
                        : CompletableFuture.failedFuture(failure))
            .thenApply(
                parts ->
                    JobProgress.of(job, parts.stream().mapToLong(BackfillPart::rowsDone).sum()));
  }

  /** Returns the current schema of a job's table. */
  CompletableFuture<Optional<TableSchema>> table(Job job) {
    return transactions
        .timestamp()
        .thenCompose(now -> SchemaRecords.find(transactions.snapshotAt(now), job.table()));
  }

  private static CompletableFuture<Optional<Job>> read(TransactionalReader reader, Bytes key) {
    return reader.get(key).thenApply(stored -> stored.map(bytes -> JobCodec.decode(key, bytes)));
  }

  static InvalidRequestException unknown(long id) {
    return new InvalidRequestException(
        ErrorCode.UNKNOWN_SCHEMA_CHANGE, "Schema change " + id + " does not exist");
  }
}
