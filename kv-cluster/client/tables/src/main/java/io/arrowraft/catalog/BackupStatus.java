package io.arrowraft.catalog;

import io.arrowraft.catalog.proto.CatalogProtos;
import io.arrowraft.catalog.record.CatalogRecords;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionMode;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The cluster's record of its last successful backup and of running backups and restores, for
 * monitoring. All times are milliseconds since the epoch on the placement driver's clock.
 */
public final class BackupStatus {
  /** A job whose record is older than this has been killed or has lost its connection. */
  public static final Duration JOB_EXPIRY = Duration.ofSeconds(8);

  private static final Duration JOB_RETENTION = Duration.ofDays(1);
  private static final int JOBS_MAX = 256;

  /**
   * A successful backup.
   *
   * @param location a directory or an S3 URL; never contains credentials
   * @param timestamp the snapshot that the backup contains, from which its age is measured
   * @param wholeCluster false if it contains only selected tables
   */
  public record Completed(
      String location, int number, Timestamp timestamp, long fileBytes, boolean wholeCluster) {}

  /**
   * A backup or restore that is running, or whose process was killed within the last day.
   *
   * @param kind {@code backup} or {@code restore}
   * @param phase a description such as {@code reading keys}
   * @param done the completed steps of the phase
   * @param expected the approximate steps of the phase; 0 if unknown
   */
  public record Job(
      String kind,
      String location,
      long startedMillis,
      long updatedMillis,
      String phase,
      long done,
      long expected) {
    public boolean isRunning(long nowMillis) {
      return nowMillis - updatedMillis < JOB_EXPIRY.toMillis();
    }
  }

  private final Transactions transactions;

  public BackupStatus(Transactions transactions) {
    this.transactions = transactions;
  }

  /** Returns the successful backup with the latest timestamp. */
  public CompletableFuture<Optional<Completed>> lastBackup() {
    return transactions.timestamp().thenCompose(now -> last(transactions.snapshotAt(now)));
  }

  /** Returns the jobs, of which there is at most one for each kind and location. */
  public CompletableFuture<List<Job>> jobs() {
    return transactions.timestamp().thenCompose(this::jobsAt);
  }

  /** Records a successful backup, unless one with a later timestamp is recorded. */
  public CompletableFuture<Void> recordBackup(Completed backup) {
    return change(
        transaction ->
            last(transaction)
                .thenAccept(
                    last -> {
                      if (last.isEmpty() || backup.timestamp().isAfter(last.get().timestamp())) {
                        transaction.put(MetaKeys.lastBackup(), encode(backup));
                      }
                    }));
  }

  /**
   * Creates or updates the record of a job, and removes expired records.
   *
   * @param job builds the record from the current time
   */
  public CompletableFuture<Void> recordJob(Function<Long, Job> job) {
    return change(
        transaction ->
            jobsAt(transaction.timestamp())
                .thenAccept(
                    jobs -> {
                      long now = transaction.timestamp().physicalMillis();
                      jobs.stream()
                          .filter(old -> now - old.updatedMillis() > JOB_RETENTION.toMillis())
                          .forEach(
                              old ->
                                  transaction.delete(MetaKeys.backupJob(old.kind, old.location)));
                      Job next = job.apply(now);
                      transaction.put(MetaKeys.backupJob(next.kind, next.location), encode(next));
                    }));
  }

  /**
   * Creates the record of a job, unless one of the same kind and location is running.
   *
   * @return the running job, or empty if the record was created
   */
  public CompletableFuture<Optional<Job>> claimJob(Function<Long, Job> job) {
    return transactions.retrying(
        TransactionMode.OPTIMISTIC,
        transaction -> {
          long now = transaction.timestamp().physicalMillis();
          Job next = job.apply(now);
          Bytes key = MetaKeys.backupJob(next.kind, next.location);
          return transaction
              .get(key)
              .thenApply(
                  stored -> {
                    Optional<Job> rival =
                        stored.map(BackupStatus::job).filter(old -> old.isRunning(now));
                    if (rival.isEmpty()) {
                      transaction.put(key, encode(next));
                    }
                    return rival;
                  });
        });
  }

  /** Removes the record of a job that has ended. */
  public CompletableFuture<Void> removeJob(String kind, String location) {
    return change(
        transaction -> {
          transaction.delete(MetaKeys.backupJob(kind, location));
          return CompletableFuture.completedFuture(null);
        });
  }

  private CompletableFuture<Void> change(
      Function<OptimisticTransaction, CompletableFuture<Void>> body) {
    return transactions.retrying(TransactionMode.OPTIMISTIC, body);
  }

  private static CompletableFuture<Optional<Completed>> last(TransactionalReader reader) {
    return reader.get(MetaKeys.lastBackup()).thenApply(found -> found.map(BackupStatus::completed));
  }

  private CompletableFuture<List<Job>> jobsAt(Timestamp at) {
    return transactions
        .snapshotAt(at)
        .scan(MetaKeys.backupJobs(), MetaKeys.endOf(MetaKeys.backupJobs()), JOBS_MAX)
        .thenApply(page -> page.pairs().stream().map(pair -> job(pair.value())).toList());
  }

  private static Bytes encode(Completed backup) {
    return CatalogRecords.encode(
        CatalogProtos.CompletedBackup.newBuilder()
            .setLocation(backup.location)
            .setNumber(backup.number)
            .setTimestamp(backup.timestamp.value())
            .setFileBytes(backup.fileBytes)
            .setWholeCluster(backup.wholeCluster)
            .build());
  }

  private static Completed completed(Bytes stored) {
    return CatalogRecords.decode(
        "the last backup",
        stored,
        CatalogProtos.CompletedBackup.parser(),
        in ->
            new Completed(
                in.getLocation(),
                in.getNumber(),
                new Timestamp(in.getTimestamp()),
                in.getFileBytes(),
                in.getWholeCluster()));
  }

  private static Bytes encode(Job job) {
    return CatalogRecords.encode(
        CatalogProtos.RunningBackup.newBuilder()
            .setKind(job.kind)
            .setLocation(job.location)
            .setStartedMillis(job.startedMillis)
            .setUpdatedMillis(job.updatedMillis)
            .setPhase(job.phase)
            .setDone(job.done)
            .setExpected(job.expected)
            .build());
  }

  private static Job job(Bytes stored) {
    return CatalogRecords.decode(
        "a running backup",
        stored,
        CatalogProtos.RunningBackup.parser(),
        in ->
            new Job(
                in.getKind(),
                in.getLocation(),
                in.getStartedMillis(),
                in.getUpdatedMillis(),
                in.getPhase(),
                in.getDone(),
                in.getExpected()));
  }
}
