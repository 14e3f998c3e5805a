package io.arrowraft.catalog.stage;

import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.record.MetaCounter;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.StreamMarkers;
import io.arrowraft.catalog.recovery.CounterRepair;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.bulk.RunWriter;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.change.SchemaStep;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Returns a table to its state at a past timestamp that garbage collection has not passed. Rows and
 * index entries are copied to a staging table, which then replaces the table or becomes a new one.
 * The old versions are not modified, so a restore can itself be undone.
 *
 * <pre>{@code
 * try (TableRestore restore = await(tables.restore(name, at, Optional.empty(), EXACT))) {
 *   long rows = await(restore.run());
 * }
 * }</pre>
 *
 * <p>This object holds back garbage collection until it is closed. Only {@link #close} is
 * thread-safe.
 */
public final class TableRestore implements AutoCloseable {
  private static final int PAGE = 4096;
  private static final long RUN_BYTES = 16 << 20;

  /** Estimated heap overhead of a buffered pair. */
  private static final int PAIR_OVERHEAD_BYTES = 96;

  private final TableStages tables;
  private final Transactions transactions;
  private final TableRestorePlan plan;
  private final NameMatching matching;
  private final ServiceSafePoint hold;
  private final SnapshotReader past;
  private volatile boolean closed;

  private List<KeyValue> buffered = new ArrayList<>();
  private long bufferedBytes;
  private long rows;

  private TableRestore(
      TableStages tables,
      Transactions transactions,
      TableRestorePlan plan,
      NameMatching matching,
      ServiceSafePoint hold) {
    this.tables = tables;
    this.transactions = transactions;
    this.plan = plan;
    this.matching = matching;
    this.hold = hold;
    this.past = transactions.snapshotAt(hold.timestamp());
  }

  static CompletableFuture<TableRestore> prepare(
      TableStages tables,
      Transactions transactions,
      Imports imports,
      TableName name,
      Timestamp at,
      Optional<TableName> newName,
      NameMatching matching) {
    return transactions
        .timestamp()
        .thenCompose(
            now -> {
              if (at.physicalMillis() > now.physicalMillis()) {
                throw new InvalidRequestException(
                    ErrorCode.INVALID_ARGUMENT,
                    "Cannot restore table %s to %s, because the cluster's time is only %s. Check the time zone."
                        .formatted(name, describe(at), describe(now)));
              }
              return transactions.after(at);
            })
        .thenCompose(
            now ->
                imports
                    .holdSource(at, now)
                    .exceptionallyCompose(failure -> explain(name, at, Async.cause(failure)))
                    .thenCompose(
                        hold ->
                            TableRestorePlan.read(
                                    transactions.snapshotAt(at),
                                    transactions.snapshotAt(now),
                                    name,
                                    newName,
                                    matching)
                                .whenComplete(
                                    (plan, failure) -> {
                                      if (failure != null) {
                                        hold.close();
                                      }
                                    })
                                .thenApply(
                                    plan ->
                                        new TableRestore(
                                            tables, transactions, plan, matching, hold))));
  }

  private static <T> CompletableFuture<T> explain(TableName name, Timestamp at, Throwable cause) {
    return CompletableFuture.failedFuture(
        cause instanceof ArrowraftException known && known.code() == ErrorCode.TIMESTAMP_TOO_OLD
            ? new InvalidRequestException(
                ErrorCode.TIMESTAMP_TOO_OLD,
                "Cannot restore table %s to %s, because garbage collection has passed that timestamp. Use a later one, or restore from a backup with `arrowraft restore --at`. %s"
                    .formatted(name, describe(at), cause.getMessage()),
                cause)
            : cause);
  }

  private static String describe(Timestamp timestamp) {
    return Timestamps.describe(timestamp.value());
  }

  public TableRestorePlan plan() {
    return plan;
  }

  /**
   * Copies and publishes the table. May be called only once.
   *
   * @return the number of rows. Fails with {@link ErrorCode#SCHEMA_CHANGED} if the table that is to
   *     be replaced was altered in the meantime
   */
  public CompletableFuture<Long> run() {
    return transactions
        .lastRecovery(MetaKeys.issuedIds())
        .thenCompose(
            recovery ->
                MetaCounter.isRepaired(past, recovery)
                    .thenApply(
                        repaired ->
                            repaired
                                ? plan.restored()
                                : CounterRepair.withoutLostIds(plan.restored(), recovery)))
        .thenCompose(this::run);
  }

  private CompletableFuture<Long> run(TableSchema restored) {
    return tables
        .stage(
            restored.tableName(),
            id -> SchemaStep.settled(restored, id, restored.tableName()),
            OptionalLong.of(restored.tableId()))
        .thenCompose(
            stage ->
                fill(stage)
                    .thenCompose(filled -> publish(stage))
                    .exceptionallyCompose(failure -> discard(stage, Async.cause(failure)))
                    .thenCompose(published -> stage.release()))
        .thenApply(released -> rows);
  }

  private static CompletableFuture<Void> discard(TableStage stage, Throwable failure) {
    return stage
        .release()
        .handle(
            (released, secondary) -> {
              if (secondary != null) {
                failure.addSuppressed(secondary);
              }
              return failure;
            })
        .thenCompose(CompletableFuture::failedFuture);
  }

  private CompletableFuture<Void> fill(TableStage stage) {
    long from = plan.restored().tableId();
    long to = stage.schema().tableId();
    Deque<KeyRange> ranges = new ArrayDeque<>();
    stage.schema().indexes().forEach(index -> ranges.add(TableKeys.indexRange(from, index.id())));
    ranges.add(TableKeys.tableRange(from));
    RunWriter writer = tables.stagedRange(stage.schema()).writer();
    return copy(ranges, to, writer)
        .thenCompose(copied -> stage.seal(writer.runs()))
        .thenCompose(done -> copyMetadata(from, to));
  }

  private CompletableFuture<Void> copy(Deque<KeyRange> ranges, long to, RunWriter writer) {
    requireOpen();
    KeyRange range = ranges.poll();
    if (range == null) {
      return flush(writer);
    }
    return past.scan(ScanRange.of(range.start(), range.end()), PAGE)
        .thenCompose(
            page -> {
              page.continuation().ifPresent(next -> ranges.push(new KeyRange(next, range.end())));
              buffer(page.pairs(), to);
              return bufferedBytes < RUN_BYTES
                  ? CompletableFuture.<Void>completedFuture(null)
                  : flush(writer);
            })
        .thenCompose(written -> copy(ranges, to, writer));
  }

  /** Only keys contain the table id: index values refer to rows by their handle. */
  private void buffer(List<KeyValue> pairs, long to) {
    byte[] prefix = TableKeys.tablePrefix(to);
    for (KeyValue pair : pairs) {
      byte[] key = pair.key().toByteArray();
      System.arraycopy(prefix, 0, key, 0, prefix.length);
      buffered.add(new KeyValue(Bytes.wrap(key), pair.value()));
      bufferedBytes += key.length + pair.value().length() + PAIR_OVERHEAD_BYTES;
      rows += TableKeys.isRowKey(to, key) ? 1 : 0;
    }
  }

  private CompletableFuture<Void> flush(RunWriter writer) {
    List<KeyValue> run = buffered;
    buffered = new ArrayList<>();
    bufferedBytes = 0;
    return writer.write(run);
  }

  private CompletableFuture<Void> copyMetadata(long from, long to) {
    return transactions.retrying(
        transaction ->
            StreamMarkers.read(past, from)
                .thenAccept(markers -> StreamMarkers.write(transaction, to, markers))
                .thenCompose(written -> past.get(MetaKeys.statistics(from)))
                .thenAccept(
                    statistics ->
                        statistics.ifPresent(
                            stored -> transaction.put(MetaKeys.statistics(to), stored))));
  }

  private CompletableFuture<Void> publish(TableStage stage) {
    requireOpen();
    return plan.replaced()
        .map(stage::restoreOver)
        .orElseGet(() -> stage.create(matching).thenAccept(created -> {}));
  }

  private void requireOpen() {
    if (closed) {
      throw new InvalidRequestException(
          ErrorCode.TRANSACTION_FINISHED,
          "The restore of table " + plan.source().tableName() + " was cancelled");
    }
  }

  /** Releases garbage collection, and stops a restore that is still copying. Idempotent. */
  @Override
  public void close() {
    closed = true;
    hold.close();
  }
}
