package io.arrowraft.rows;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.CommitBatchLimits;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.Column;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Inserts many rows using multiple transactions. Reads one transaction's worth of rows from the
 * source at a time and limits the number of concurrent commits. The encoder threads and the
 * client's event loop share the state under this object's lock.
 */
final class BulkLoad {
  private static final int ATTEMPTS_MAX = 16;

  private final TableHandle table;
  private final OpenTables tables;
  private final Transactions transactions;
  private final Executor encoders;
  private final LoadOptions options;
  private final Iterator<Row> source;
  private final LongConsumer progress;
  private final CommitBatchLimits shape;

  /** The schema version used for the whole load. */
  private final TableView view;

  private final CompletableFuture<Long> done = new CompletableFuture<>();
  private int committing;
  private boolean reading;
  private boolean exhausted;
  private Throwable failure;
  private long committedRows;

  BulkLoad(
      TableHandle table,
      OpenTables tables,
      LoadOptions options,
      Iterator<Row> source,
      LongConsumer progress) {
    this.table = table;
    this.tables = tables;
    this.transactions = tables.transactions();
    this.encoders = tables.encoders();
    this.options = options;
    this.source = source;
    this.progress = progress;
    this.view = table.newest();
    this.shape = new CommitBatchLimits(options.batchBytes(), options.rowsPerTransaction());
  }

  CompletableFuture<Long> run() {
    advance();
    return done;
  }

  /**
   * Reads the rows for the next transaction if the limit on concurrent commits allows it. Completes
   * the load if no work remains.
   */
  private void advance() {
    boolean read = false;
    boolean end = false;
    synchronized (this) {
      boolean over = exhausted || failure != null;
      if (!over && !reading && committing < options.transactionsInFlight()) {
        reading = true;
        read = true;
      } else if (over && !reading && committing == 0) {
        end = true;
      }
    }
    if (read) {
      try {
        encoders.execute(Async.guarded(this::readChunk, this::readEnded));
      } catch (RejectedExecutionException full) {
        readEnded(
            new OverloadedException(
                ErrorCode.CLIENT_BUSY,
                "Too many bulk loads are running in this client. Retry after one has finished.",
                full));
      }
    } else if (end) {
      finish();
    }
  }

  private void readChunk() {
    List<Row> rows = new ArrayList<>();
    long bytes = 0;
    // Defaults are evaluated here only to measure the rows.
    RowCodec codec = view.codec(tables.rowIdsOf(view.schema()).contextAt(new Timestamp(0)));
    boolean plain = isPlain();
    List<KeyValue> pairs = new ArrayList<>();
    while (source.hasNext()
        && pairs.size() + rows.size() < options.rowsPerTransaction()
        && bytes < options.bytesPerTransaction()) {
      Row row = source.next();
      if (plain) {
        KeyValue pair = codec.encode(row, 0);
        bytes += pair.key().length() + pair.value().length();
        pairs.add(pair);
      } else {
        bytes += codec.sizeOf(codec.draft(row));
        rows.add(row);
      }
    }
    start(rows, pairs);
  }

  private void start(List<Row> rows, List<KeyValue> pairs) {
    int count = rows.size() + pairs.size();
    synchronized (this) {
      reading = false;
      if (count == 0) {
        exhausted = true;
      } else {
        committing++;
      }
    }
    if (count > 0) {
      // Run inside a future stage, so that an exception is reported as a failure of this
      // transaction's rows.
      CompletableFuture.completedFuture(pairs)
          .thenCompose(encoded -> keyed(rows, encoded))
          .thenCompose(ready -> commit(ready, 1))
          .whenComplete((committed, failed) -> chunkEnded(count, failed));
    }
    advance();
  }

  /**
   * Returns whether rows can be stored as they are, without generated ids, index entries, foreign
   * keys or the time of their transaction.
   */
  private boolean isPlain() {
    return !view.hasHiddenRowId()
        && !view.hasParents()
        && !view.hasEntries()
        && view.identities().isEmpty()
        && view.schema().columns().stream().noneMatch(Column::hasDefaultExpression);
  }

  /**
   * Returns the writes of a transaction. Generated keys are allocated once, before the first commit
   * attempt.
   */
  private CompletableFuture<Inserts> keyed(List<Row> rows, List<KeyValue> pairs) {
    RowChange change = new RowChange(view, view.codec());
    if (isPlain()) {
      return CompletableFuture.completedFuture(inserts(change, pairs.stream()));
    }
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                new RowKeys(
                        view,
                        view.codec(tables.rowIdsOf(view.schema()).contextAt(now)),
                        tables.rowIdsOf(view.schema()))
                    .of(rows, now.value()))
        .thenApply(
            keyed -> {
              keyed.forEach(row -> change.insert(row.key(), row.values(), row.keyIsNew()));
              return inserts(
                  change,
                  change.changes().stream().map(each -> new KeyValue(each.key(), each.value())));
            });
  }

  /** The keys of a transaction, and its rows unless they are plain. */
  private record Inserts(RowChange rows, List<KeyChange> keys) {}

  private static Inserts inserts(RowChange rows, Stream<KeyValue> pairs) {
    return new Inserts(
        rows,
        pairs.map(pair -> new KeyChange(KeyChange.Kind.INSERT, pair.key(), pair.value())).toList());
  }

  private CompletableFuture<Void> write(OptimisticTransaction transaction, Inserts inserts) {
    return table.reading(
        transaction,
        current -> {
          if (!current.isOf(view.schema())) {
            throw new InvalidRequestException(
                ErrorCode.SCHEMA_CHANGED,
                "The schema of table %s changed during the load. Rows that were already committed remain in the table."
                    .formatted(view.schema().tableName()));
          }
          TableWriter writer =
              new TableWriter(
                  tables, view, transaction, WriteOptions.of(WriteOptions.ForeignKeys.CASCADING));
          return writer.writing(() -> writer.apply(inserts.rows(), inserts.keys()));
        });
  }

  private CompletableFuture<Void> commit(Inserts inserts, int attempt) {
    CompletableFuture<Void> result = new CompletableFuture<>();
    transactions
        .begin(shape)
        .thenCompose(
            transaction -> write(transaction, inserts).thenCompose(written -> commit(transaction)))
        .whenComplete(
            (stored, failed) -> {
              Throwable cause = failed == null ? null : Async.cause(failed);
              boolean retry = failed == null ? !stored : Transactions.isRetryable(cause);
              if (!retry) {
                Async.complete(result, null, cause);
              } else if (attempt < ATTEMPTS_MAX) {
                follow(result, commit(inserts, attempt + 1));
              } else {
                result.completeExceptionally(
                    cause != null
                        ? cause
                        : new OutcomeUnknownException(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "A transaction of the bulk load failed on every attempt because its"
                                + " commit response was lost"));
              }
            });
    return result;
  }

  /**
   * Returns true if the transaction committed. Returns false if the commit response was lost and
   * the transaction is known to have been rolled back.
   */
  private static CompletableFuture<Boolean> commit(OptimisticTransaction transaction) {
    transaction.markAsBatchWrite();

    return transaction
        .commit()
        .thenApply(committed -> true)
        .exceptionallyCompose(
            failure ->
                Async.cause(failure) instanceof OutcomeUnknownException
                    ? transaction
                        .outcome()
                        .thenApply(Optional::isPresent)
                        .exceptionallyCompose(hidden -> CompletableFuture.failedFuture(failure))
                    : CompletableFuture.failedFuture(failure));
  }

  private static void follow(CompletableFuture<Void> target, CompletableFuture<Void> source) {
    source.whenComplete((value, failed) -> Async.complete(target, value, failed));
  }

  private void readEnded(Throwable broken) {
    synchronized (this) {
      reading = false;
      if (failure == null) {
        failure = broken;
      }
    }
    advance();
  }

  private void chunkEnded(int rows, Throwable failed) {
    long total;
    synchronized (this) {
      committing--;
      if (failed == null) {
        committedRows += rows;
      } else if (failure == null) {
        failure = Async.cause(failed);
      }
      total = committedRows;
    }
    if (failed == null) {
      try {
        progress.accept(total);
      } catch (RuntimeException | Error broken) {
        readEnded(broken);
        return;
      }
    }
    advance();
  }

  private void finish() {
    if (failure == null) {
      done.complete(committedRows);
    } else {
      done.completeExceptionally(failure);
    }
  }
}
