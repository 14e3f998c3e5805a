package io.arrowraft.catalog.change;

import io.arrowraft.catalog.lease.LeaseFence;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Backfills an index from several ranges of rows (parts) in parallel. Each part is one region of
 * the table, or a group of adjacent regions if there are many. Each part has its own progress
 * record, updated by its batches, so batches of different parts do not conflict and a client that
 * takes over the job can resume every part.
 */
final class ParallelBackfill {
  static final int PARTS_MAX = 64;
  private static final int WORKERS_MAX = 4;
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  private final Transactions transactions;

  private final Map<Integer, Backfill> batches = new TreeMap<>();

  /**
   * Batch size, in rows, after the most recent successful batch. The backfill of the next row range
   * starts with this size.
   */
  private int batchSize = Backfill.BATCH_FIRST;

  ParallelBackfill(Transactions transactions) {
    this.transactions = transactions;
  }

  /** Divides the table's rows into parts for the backfill. */
  CompletableFuture<List<BackfillPart>> divide(TableSchema schema) {
    KeyRange rows = TableKeys.tableRange(schema.tableId());
    Bytes start = rows.start();
    Bytes end = Bytes.wrap(rows.end().toByteArray());
    return transactions
        .regionStarts(start, end)
        .thenApply(
            starts -> {
              int regions = starts.size() + 1;
              int count = Math.min(PARTS_MAX, regions);
              List<BackfillPart> parts = new ArrayList<>(count);
              Bytes from = start;
              for (int i = 1; i <= count; i++) {
                Bytes to = i == count ? end : starts.get((int) ((long) i * regions / count) - 1);
                parts.add(BackfillPart.of(i - 1, from, to));
                from = to;
              }
              return parts;
            });
  }

  /**
   * Runs the backfill for a limited time.
   *
   * @param untilMillis placement driver time at which to stop
   * @return a description of the uniqueness violation, if one was found
   */
  CompletableFuture<Optional<String>> run(Job job, List<BackfillPart> parts, long untilMillis) {
    return new Slice(job, parts, untilMillis).run();
  }

  private synchronized Backfill batchesOf(int part) {
    return batches.computeIfAbsent(part, absent -> new Backfill(batchSize));
  }

  private synchronized void onSuccess(Backfill batch) {
    batch.onSuccess();
    batchSize = batch.size();
  }

  /**
   * The result of a batch.
   *
   * @param hasMore whether the part has more rows
   * @param millis placement driver time at which the batch started
   */
  private record Outcome(Optional<String> violation, boolean hasMore, long millis) {}

  /** One time slice of the backfill, in which several workers each process one part at a time. */
  private final class Slice {
    private final Job job;
    private final long untilMillis;
    private final Deque<Integer> waiting = new ArrayDeque<>();
    private final CompletableFuture<Optional<String>> ended = new CompletableFuture<>();
    private int working;
    private boolean over;
    private Optional<String> violation = Optional.empty();
    private Throwable failure;

    Slice(Job job, List<BackfillPart> parts, long untilMillis) {
      this.job = job;
      this.untilMillis = untilMillis;
      parts.stream().filter(part -> !part.complete()).forEach(part -> waiting.add(part.number()));
    }

    CompletableFuture<Optional<String>> run() {
      int workers = Math.min(WORKERS_MAX, waiting.size());
      working = workers;
      for (int i = 0; i < workers; i++) {
        nextPart();
      }
      return ended;
    }

    private void nextPart() {
      Integer part;
      synchronized (this) {
        part = over ? null : waiting.poll();
        if (part == null && --working > 0) {
          return;
        }
      }
      if (part != null) {
        nextBatch(part);
      } else if (failure != null) {
        ended.completeExceptionally(failure);
      } else {
        ended.complete(violation);
      }
    }

    private void nextBatch(int part) {
      Backfill batch = batchesOf(part);
      CompletableFuture<Outcome> filled;
      try {
        filled = fill(part, batch);
      } catch (RuntimeException broken) {
        filled = CompletableFuture.failedFuture(broken);
      }
      filled.whenComplete(
          (outcome, failed) -> {
            if (failed != null) {
              onFailure(part, batch, Async.cause(failed));
              return;
            }
            onSuccess(batch);
            if (outcome.violation().isPresent() || outcome.millis() >= untilMillis) {
              stop(outcome.violation(), null);
            } else if (outcome.hasMore()) {
              nextBatch(part);
            } else {
              nextPart();
            }
          });
    }

    /**
     * Handles a failed batch. After a conflict with a writer, retries with fewer rows following a
     * short delay.
     */
    private void onFailure(int part, Backfill batch, Throwable cause) {
      if (!JobRunner.isTransient(cause)) {
        stop(Optional.empty(), cause);
        return;
      }
      batch.onConflict();
      transactions
          .timestamp()
          .thenCompose(
              now ->
                  transactions.after(
                      Timestamp.of(now.physicalMillis() + RETRY_DELAY.toMillis(), 0)))
          .whenComplete(
              (now, stopped) -> {
                if (stopped != null) {
                  stop(Optional.empty(), Async.cause(stopped));
                } else if (now.physicalMillis() >= untilMillis) {
                  stop(Optional.empty(), null);
                } else {
                  nextBatch(part);
                }
              });
    }

    private void stop(Optional<String> found, Throwable cause) {
      synchronized (this) {
        over = true;
        violation = violation.or(() -> found);
        failure = failure == null ? cause : failure;
      }
      nextPart();
    }

    private CompletableFuture<Outcome> fill(int part, Backfill batch) {
      return transactions
          .begin()
          .thenCompose(
              transaction -> {
                LeaseFence.bind(transaction);
                return transaction
                    .get(MetaKeys.fillPart(job.tableId(), job.id(), part))
                    .thenCompose(
                        stored ->
                            SchemaRecords.find(transaction, job.table())
                                .thenCompose(
                                    schema ->
                                        fill(
                                            transaction,
                                            stored.map(bytes -> BackfillPart.decode(part, bytes)),
                                            schema.filter(
                                                found -> found.tableId() == job.tableId()),
                                            batch)));
              });
    }

    private CompletableFuture<Outcome> fill(
        OptimisticTransaction transaction,
        Optional<BackfillPart> part,
        Optional<TableSchema> schema,
        Backfill batch) {
      long millis = transaction.timestamp().physicalMillis();
      if (schema.isEmpty() || part.isEmpty() || part.get().complete()) {
        // Another client has advanced the job or dropped the table. The runner detects this in its
        // next round.
        return CompletableFuture.completedFuture(new Outcome(Optional.empty(), false, millis));
      }
      return batch
          .add(transaction, job, part.get(), schema.get())
          .thenCompose(
              added ->
                  added.violation().isPresent()
                      ? CompletableFuture.completedFuture(
                          new Outcome(added.violation(), false, millis))
                      : transaction
                          .commit()
                          .thenApply(
                              committed ->
                                  new Outcome(Optional.empty(), !added.part().complete(), millis)));
    }
  }
}
