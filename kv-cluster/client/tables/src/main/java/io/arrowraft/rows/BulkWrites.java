package io.arrowraft.rows;

import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.bulk.ImportOptions;
import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Loads many rows into a table, in several transactions or bypassing them. Thread-safe. */
public final class BulkWrites {
  private final OpenTables tables;
  private final Transactions transactions;
  private final TableHandle table;

  BulkWrites(OpenTables tables, TableHandle table) {
    this.tables = tables;
    this.transactions = tables.transactions();
    this.table = table;
  }

  /**
   * Inserts many rows, using multiple transactions.
   *
   * @param rows the rows; the iterator is called on the client's threads, by one thread at a time
   * @param progress receives the number of rows committed so far
   * @return the number of rows inserted. On failure, rows that were already committed remain in the
   *     table
   */
  public CompletableFuture<Long> load(
      Iterator<Row> rows, LoadOptions options, LongConsumer progress) {
    return new BulkLoad(table, tables, options, rows, progress).run();
  }

  /**
   * Bulk-imports rows and their index entries into an empty table, bypassing transactions. This is
   * several times faster than {@link #load}. Until the import finishes, no other client may write
   * to the table or change its schema, and readers may see any subset of the rows. See the {@code
   * io.arrowraft.kv.bulk} package for the full contract.
   *
   * @param rows the rows; the iterator is called on the client's threads, by one thread at a time.
   *     For a table without a primary key, rows are stored in iteration order. If the table has
   *     indexes, rows and index entries are always sorted first, regardless of the options
   * @param progress receives the number of rows imported so far
   * @return the number of rows imported. Cancelling the future stops the import but does not remove
   *     the data already imported. Fails with {@link ErrorCode#KEY_EXISTS} if the table is not
   *     empty and the import is not resumed, or if two rows have the same primary key or unique
   *     index key. Fails with {@link ErrorCode#SCHEMA_CHANGED} if the schema has changed
   */
  public CompletableFuture<Long> importRows(
      Iterator<Row> rows, ImportOptions options, LongConsumer progress) {
    TableView view = table.newest();
    SchemaRecords.requireWritable(view.schema());
    KeyRange range = KeyRange.prefix(TableKeys.tablePrefix(view.schema().tableId()));
    if (options.resumed() && view.hasHiddenRowId()) {
      return CompletableFuture.failedFuture(
          new InvalidRequestException(
              ErrorCode.INVALID_ARGUMENT,
              "Cannot resume an import into table "
                  + view.schema().tableName()
                  + " because it has no primary key. Truncate the table and restart the import."));
    }
    if (view.hasParents()) {
      return CompletableFuture.failedFuture(
          new InvalidRequestException(
              ErrorCode.INVALID_ARGUMENT,
              "Cannot import into table %s, because an import does not check its foreign key %s. Load the rows in transactions, or add the key afterwards."
                  .formatted(
                      view.schema().tableName(), view.schema().enforcedKeys().get(0).name())));
    }
    boolean ordered =
        view.hasHiddenRowId() ? view.schema().keyColumns().isEmpty() : options.inKeyOrder();
    ReportedJob job = tables.imports().report(view.schema().tableName().toString(), "keys");
    return job.endingWith(
        tables
            .imports()
            .versions(
                Bytes.wrap(range.start().toByteArray()),
                Bytes.wrap(range.end().toByteArray()),
                new RowImportSource(
                    view,
                    tables.rowIdsOf(view.schema()),
                    this::currentSchema,
                    transactions::timestamp,
                    rows),
                options.withKeyOrder(ordered && !view.hasEntries()),
                progress.andThen(done -> job.progress(done, 0))));
  }

  private CompletableFuture<TableSchema> currentSchema() {
    return transactions
        .timestamp()
        .thenCompose(now -> table.schemaAt(transactions.snapshotAt(now)));
  }
}
