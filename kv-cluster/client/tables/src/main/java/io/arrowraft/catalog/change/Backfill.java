package io.arrowraft.catalog.change;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.RowReader;
import io.arrowraft.table.row.TableKeyFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Backfills the new indexes from a range of rows, one batch per transaction. All writers already
 * maintain the index at this point. Each row is read, locked and indexed in the same transaction,
 * so a concurrent change to the row makes the batch fail. The batch size doubles after a success
 * and is halved after a conflict.
 */
final class Backfill {
  private static final int BATCH_MAX = 512;
  static final int BATCH_FIRST = 64;

  private int batch;

  /**
   * Creates a backfill.
   *
   * @param rows size of the first batch, in rows
   */
  Backfill(int rows) {
    this.batch = rows;
  }

  /** Returns the number of rows in the next batch. */
  int size() {
    return batch;
  }

  void onSuccess() {
    batch = Math.min(BATCH_MAX, batch * 2);
  }

  void onConflict() {
    batch = Math.max(1, batch / 2);
  }

  /**
   * The result of a batch.
   *
   * @param violation describes a uniqueness violation that prevents building the index; empty if
   *     there is none
   */
  record Added(BackfillPart part, Optional<String> violation) {}

  /**
   * Writes the index entries for the next batch of rows in a backfill range, and updates the
   * range's progress record.
   *
   * @param part the range's progress record as read by {@code transaction}
   */
  CompletableFuture<Added> add(
      OptimisticTransaction transaction, Job job, BackfillPart part, TableSchema schema) {
    if (!part.isWithin(schema.tableId())) {
      throw new InvalidRequestException(
          ErrorCode.CORRUPT_DATA,
          "Backfill part %d of schema change %d is not within table %s"
              .formatted(part.number(), job.id(), schema.tableName()));
    }
    return transaction
        .scan(part.next(), part.end(), batch)
        .thenCompose(page -> addAll(transaction, job, part, schema, page));
  }

  private CompletableFuture<Added> addAll(
      OptimisticTransaction transaction,
      Job job,
      BackfillPart part,
      TableSchema schema,
      ScanPage page) {
    CompletableFuture<Optional<String>> violation =
        CompletableFuture.completedFuture(Optional.empty());
    for (IndexSchema index : schema.indexes()) {
      if (index.state() == SchemaState.BACKFILL) {
        violation =
            violation.thenCompose(
                found ->
                    found.isPresent()
                        ? CompletableFuture.completedFuture(found)
                        : addEntries(transaction, schema.asWritten(), index, page));
      }
    }
    return violation.thenApply(
        found -> {
          if (found.isPresent()) {
            return new Added(part, found);
          }
          int rows = page.pairs().size();
          BackfillPart after =
              page.continuation()
                  .map(next -> part.after(rows, next))
                  .orElseGet(() -> part.completedAfter(rows));
          transaction.put(
              MetaKeys.fillPart(job.tableId(), job.id(), part.number()), after.encode());
          return new Added(after, found);
        });
  }

  /** Writes the entries of one index, or describes a uniqueness violation. */
  private static CompletableFuture<Optional<String>> addEntries(
      OptimisticTransaction transaction, TableSchema written, IndexSchema index, ScanPage page) {
    RowReader reader = new RowReader(written);
    Map<Bytes, PendingEntry> pending = new LinkedHashMap<>();
    for (KeyValue pair : page.pairs()) {
      byte[] rowKey = pair.key().unsafeArray();
      IndexEntry entry =
          IndexEntries.of(written, index, reader.read(rowKey, pair.value().unsafeArray()), rowKey);
      Bytes key = Bytes.wrap(entry.key().toByteArray());
      PendingEntry duplicate =
          pending.put(
              key,
              new PendingEntry(
                  pair.key(), Bytes.wrap(entry.value().toByteArray()), entry.distinct()));
      if (duplicate != null) {
        return CompletableFuture.completedFuture(
            Optional.of(violation(written, index, key, duplicate.rowKey(), pair.key())));
      }
    }
    List<Bytes> distinct = new ArrayList<>();
    pending.forEach(
        (key, entry) -> {
          if (entry.distinct()) {
            distinct.add(key);
          }
        });
    return (distinct.isEmpty()
            ? CompletableFuture.completedFuture(Map.<Bytes, Bytes>of())
            : transaction.batchGet(distinct))
        .thenApply(present -> put(transaction, written, index, pending, present));
  }

  private record PendingEntry(Bytes rowKey, Bytes value, boolean distinct) {}

  private static Optional<String> put(
      OptimisticTransaction transaction,
      TableSchema schema,
      IndexSchema index,
      Map<Bytes, PendingEntry> pending,
      Map<Bytes, Bytes> present) {
    for (Map.Entry<Bytes, Bytes> each : present.entrySet()) {
      PendingEntry entry = pending.get(each.getKey());
      if (!each.getValue().equals(entry.value())) {
        Bytes other =
            Bytes.wrap(
                IndexEntries.rowKeyOf(
                    schema, index, each.getKey().unsafeArray(), each.getValue().unsafeArray()));
        return Optional.of(violation(schema, index, each.getKey(), other, entry.rowKey()));
      }
    }
    pending.forEach(
        (key, entry) -> {
          // Skip an index entry that already exists: a concurrent writer added it, and writers keep
          // it up to date.
          if (!present.containsKey(key)) {
            transaction.put(key, entry.value());
            transaction.lock(entry.rowKey());
          }
        });
    return Optional.empty();
  }

  private static String violation(
      TableSchema schema, IndexSchema index, Bytes key, Bytes oneRow, Bytes otherRow) {
    return "cannot create unique index "
        + index.name()
        + ": the rows with "
        + TableKeyFormatter.of(schema, oneRow.unsafeArray())
        + " and "
        + TableKeyFormatter.of(schema, otherRow.unsafeArray())
        + " have the same "
        + TableKeyFormatter.of(schema, key.unsafeArray());
  }
}
