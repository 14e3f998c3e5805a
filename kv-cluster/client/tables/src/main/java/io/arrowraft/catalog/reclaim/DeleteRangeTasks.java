package io.arrowraft.catalog.reclaim;

import io.arrowraft.catalog.lease.DroppedNames;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the deletion of the key ranges of dropped tables and indexes. A task record is written in
 * the same transaction as the drop. Once the GC safe point has passed the drop, so that the data
 * can no longer be read, any client may delete the range and remove the record. A crash therefore
 * leaves a pending task, never orphaned data.
 */
public final class DeleteRangeTasks {
  private static final Logger LOG = LoggerFactory.getLogger(DeleteRangeTasks.class);
  private static final Duration SHORT_INTERVAL = Duration.ofMinutes(1);
  private static final Duration IDLE_INTERVAL = Duration.ofMinutes(10);
  private static final int RECORDS_MAX = 10_000;
  private static final int ENDED_JOBS_KEPT = 1000;

  private final Transactions transactions;
  private Timer next;

  public DeleteRangeTasks(Transactions transactions) {
    this.transactions = transactions;
  }

  /** Records a task for a range in the transaction that drops it. Returns the task id. */
  public CompletableFuture<Long> add(OptimisticTransaction transaction, KeyRange range) {
    return transactions
        .timestamp()
        .thenApply(
            unique -> {
              long id = unique.value();
              transaction.put(MetaKeys.reclaim(id), DeleteRangeTask.of(id, range).encode());
              return id;
            });
  }

  /** Returns whether the task exists and deletion of its range has not started. */
  public static CompletableFuture<Boolean> isIntact(TransactionalReader reader, long id) {
    return reader
        .get(MetaKeys.reclaim(id))
        .thenApply(
            stored ->
                stored.filter(bytes -> DeleteRangeTask.decode(id, bytes).owner() == 0).isPresent());
  }

  /**
   * Cancels a delete-range task, in the transaction that assigns the task's key range to a table.
   * Returns false if the task no longer exists or the deletion has started.
   */
  public static CompletableFuture<Boolean> withdraw(OptimisticTransaction transaction, long id) {
    return isIntact(transaction, id)
        .thenApply(
            intact -> {
              if (intact) {
                transaction.delete(MetaKeys.reclaim(id));
              }
              return intact;
            });
  }

  /**
   * Starts checking for tasks periodically until the client closes, so that the tasks of failed
   * clients are completed.
   */
  public synchronized void watch() {
    if (next == null) {
      next = transactions.later(IDLE_INTERVAL, this::check);
    }
  }

  /**
   * Schedules the next check for pending delete-range tasks sooner than usual, because a table or
   * index has just been dropped.
   */
  public synchronized void onTaskAdded() {
    if (next != null) {
      next.cancel();
    }
    next = transactions.later(SHORT_INTERVAL, this::check);
  }

  private void check() {
    sweep()
        .whenComplete(
            (left, failure) -> {
              Throwable cause = failure == null ? null : Async.cause(failure);
              if (cause instanceof InvalidRequestException closed
                  && closed.code() == ErrorCode.CLIENT_CLOSED) {
                return;
              }
              if (cause instanceof InvalidRequestException denied
                  && denied.code() == ErrorCode.PERMISSION_DENIED) {
                // Stores that enforce grants run the tasks themselves.
                return;
              }
              if (cause != null) {
                LOG.warn(
                    "Failed to reclaim the space of dropped tables and indexes, will retry", cause);
              }
              synchronized (this) {
                next.cancel();
                next =
                    transactions.later(
                        cause == null && left == 0 ? IDLE_INTERVAL : SHORT_INTERVAL, this::check);
              }
            });
  }

  /**
   * Sequentially deletes all ranges whose drop is below the GC safe point and that no other client
   * is deleting.
   *
   * @return the number of remaining tasks. If any task fails, the others are still attempted and
   *     the future fails with the first error
   */
  public CompletableFuture<Integer> sweep() {
    return DroppedNames.removeExpired(transactions)
        .thenCompose(forgotten -> removeOldJobs())
        .thenCompose(removed -> pending())
        .thenCompose(
            ids -> {
              CompletableFuture<Integer> done = CompletableFuture.completedFuture(0);
              List<Throwable> failures = new ArrayList<>();
              for (long id : ids) {
                done =
                    done.thenCompose(
                        left ->
                            new DeleteRangeRun(transactions, id)
                                .run()
                                .handle(
                                    (gone, failure) -> {
                                      if (failure != null) {
                                        failures.add(Async.cause(failure));
                                      }
                                      return failure == null && gone ? left : left + 1;
                                    }));
              }
              return done.thenCompose(
                  left ->
                      failures.isEmpty()
                          ? CompletableFuture.completedFuture(left)
                          : CompletableFuture.failedFuture(failures.get(0)));
            });
  }

  /** Deletes the records of finished schema changes, except for the latest ones. */
  private CompletableFuture<Void> removeOldJobs() {
    ScanRange newestFirst =
        new ScanRange(MetaKeys.endedJobs(), MetaKeys.endOf(MetaKeys.endedJobs()), true, false)
            .withoutValues();
    return transactions.retrying(
        transaction ->
            transaction
                .scan(newestFirst, RECORDS_MAX)
                .thenAccept(
                    page ->
                        page.pairs().stream()
                            .skip(ENDED_JOBS_KEPT)
                            .forEach(job -> transaction.delete(job.key()))));
  }

  /** Returns the ids of all pending tasks. */
  public CompletableFuture<List<Long>> pending() {
    return records().thenApply(records -> records.stream().map(DeleteRangeTask::id).toList());
  }

  /** Returns the progress of each pending task. */
  public CompletableFuture<List<DeleteRangeProgress>> progress() {
    return records().thenApply(records -> records.stream().map(DeleteRangeProgress::of).toList());
  }

  private CompletableFuture<List<DeleteRangeTask>> records() {
    Bytes prefix = MetaKeys.reclaims();
    return transactions
        .timestamp()
        .thenCompose(
            now -> transactions.snapshotAt(now).scan(prefix, MetaKeys.endOf(prefix), RECORDS_MAX))
        .thenApply(
            page -> {
              List<DeleteRangeTask> records = new ArrayList<>();
              for (KeyValue pair : page.pairs()) {
                records.add(DeleteRangeTask.decode(MetaKeys.numberOf(pair.key()), pair.value()));
              }
              return records;
            });
  }
}
