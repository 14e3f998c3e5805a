package io.arrowraft.rows;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.bulk.PairSource;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Encodes rows for an import. Emits each row's pair followed by its index entries, and assigns
 * hidden row ids if the table has no primary key.
 */
final class RowImportSource implements PairSource {
  private static final int IDS_PER_TURN = 100_000;

  private final TableView view;
  private final Supplier<CompletableFuture<Timestamp>> clock;
  private final RowIds rowIds;
  private final Supplier<CompletableFuture<TableSchema>> currentSchema;
  private final Iterator<Row> rows;
  private final Bytes rowPrefix;
  private final ArrayDeque<KeyValue> entries = new ArrayDeque<>();

  // The future returned by prepare() publishes these fields from the event loop to the reading
  // thread.
  private RowCodec codec;
  private long nextId;
  private int idsLeft;
  private long greatestId;

  RowImportSource(
      TableView view,
      RowIds rowIds,
      Supplier<CompletableFuture<TableSchema>> currentSchema,
      Supplier<CompletableFuture<Timestamp>> clock,
      Iterator<Row> rows) {
    this.view = view;
    this.clock = clock;
    this.rowIds = rowIds;
    this.currentSchema = currentSchema;
    this.rows = rows;
    this.rowPrefix = Bytes.wrap(TableKeys.rowPrefix(view.schema().tableId()));
  }

  @Override
  public CompletableFuture<Void> prepare() {
    if (codec == null) {
      return requireSameSchema()
          .thenCompose(same -> clock.get())
          .thenAccept(now -> codec = view.codec(rowIds.contextAt(now)))
          .thenCompose(started -> prepare());
    }
    if (isPrepared()) {
      return CompletableFuture.completedFuture(null);
    }
    return rowIds
        .skip(greatestId)
        .thenCompose(skipped -> rowIds.take(IDS_PER_TURN))
        .thenAccept(
            first -> {
              nextId = first;
              idsLeft = IDS_PER_TURN;
            });
  }

  private CompletableFuture<Void> requireSameSchema() {
    return currentSchema
        .get()
        .thenAccept(
            now -> {
              if (!now.isSameVersion(view.schema()) || now.state() != SchemaState.PUBLIC) {
                throw new TransactionAbortedException(
                    ErrorCode.SCHEMA_CHANGED,
                    "The schema of table "
                        + now.tableName()
                        + " changed during the import. Truncate the table and restart the import.");
              }
            });
  }

  @Override
  public boolean isPrepared() {
    return codec != null
        && (idsLeft > 0 || !(view.hasHiddenRowId() || view.identities().areInherited()));
  }

  @Override
  public KeyValue next() {
    if (!entries.isEmpty()) {
      return entries.poll();
    }
    if (!rows.hasNext()) {
      return null;
    }
    Row row = rows.next();
    if (codec.needsGeneratedId(row)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_VALUE,
          "A row imported into table "
              + view.schema().tableName()
              + " has no primary key value. Imports do not generate keys; specify them, or insert"
              + " the rows in transactions.");
    }
    Object[] values = codec.draft(row);
    // The counter must not generate the explicit values later.
    greatestId = Math.max(greatestId, view.identities().numberOf(values));
    long number = nextId;
    if (view.hasHiddenRowId() || view.identities().areMissingIn(values)) {
      nextId++;
      idsLeft--;
    }
    view.identities().fill(values, number, 0);
    Bytes key = codec.key(codec.complete(values), number);
    for (IndexEntry entry : IndexEntries.all(view.written(), values, key.unsafeArray())) {
      if (entry.index().state().adds()) {
        entries.add(new KeyValue(bytes(entry.key()), bytes(entry.value())));
      }
    }
    return new KeyValue(key, codec.encode(values));
  }

  private static Bytes bytes(Bytes bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  @Override
  public boolean counts(KeyValue pair) {
    return pair.key().startsWith(rowPrefix);
  }

  @Override
  public CompletableFuture<Void> verify() {
    return requireSameSchema()
        .thenCompose(
            same ->
                greatestId > 0 ? rowIds.skip(greatestId) : CompletableFuture.completedFuture(null));
  }
}
