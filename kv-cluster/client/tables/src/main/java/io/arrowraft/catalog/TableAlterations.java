package io.arrowraft.catalog;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.catalog.change.SchemaChanges;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.name.Namespaces;
import io.arrowraft.catalog.name.TableNames;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.table.Column;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.error.SchemaException;
import io.arrowraft.table.error.ValueException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Submits online schema changes (decision record 0017). Each method returns as soon as its job is
 * recorded. Thread-safe.
 */
public final class TableAlterations {
  private final Transactions transactions;
  private final SchemaChanges changes;

  TableAlterations(Transactions transactions, SchemaChanges changes) {
    this.transactions = transactions;
    this.changes = changes;
  }

  /** Adds an index. The index is readable once the job's {@code done} future completes. */
  public CompletableFuture<SchemaJob> addIndex(
      String table, TableDefinition.IndexDefinition index) {
    return changes.submit(
        TableNames.parse(table),
        new SchemaChange.AddIndex(index.name(), index.unique(), index.columns()));
  }

  public CompletableFuture<SchemaJob> dropIndex(String table, String index) {
    return changes.submit(TableNames.parse(table), new SchemaChange.DropIndex(index));
  }

  /** Adds a column. Existing rows return its default value, or NULL if it has none. */
  public CompletableFuture<SchemaJob> addColumn(
      String table, TableDefinition.ColumnDefinition column) {
    return addColumns(table, List.of(column));
  }

  /** Adds multiple columns atomically. */
  public CompletableFuture<SchemaJob> addColumns(
      String table, List<TableDefinition.ColumnDefinition> columns) {
    TableName parsed = TableNames.parse(table);
    List<Column> added = new ArrayList<>();
    try {
      columns.forEach(column -> added.add(column.toColumn(1)));
    } catch (SchemaException | ValueException invalid) {
      throw new InvalidRequestException(ErrorCode.INVALID_SCHEMA, invalid.getMessage(), invalid);
    }
    return changes.submit(parsed, new SchemaChange.AddColumns(added));
  }

  /**
   * Drops a column that is not part of any key. Its value is removed from each row when that row is
   * next written.
   */
  public CompletableFuture<SchemaJob> dropColumn(String table, String column) {
    return dropColumns(table, List.of(column));
  }

  /** Drops multiple columns atomically. */
  public CompletableFuture<SchemaJob> dropColumns(String table, List<String> columns) {
    return changes.submit(TableNames.parse(table), new SchemaChange.DropColumns(columns));
  }

  /** Adds a constraint. The job fails if an existing row violates it. */
  public CompletableFuture<SchemaJob> addConstraint(String table, TableConstraint constraint) {
    return changes.submit(TableNames.parse(table), new SchemaChange.AddConstraint(constraint));
  }

  /** Makes a column NOT NULL. The job fails if an existing row has NULL in the column. */
  public CompletableFuture<SchemaJob> setNotNull(String table, String column) {
    return changes.submit(TableNames.parse(table), new SchemaChange.SetNotNull(column));
  }

  public CompletableFuture<SchemaJob> renameColumn(String table, String from, String to) {
    return edit(table, List.of(new SchemaEdit.RenameColumn(from, to)));
  }

  /** Atomically changes names, defaults, comments, properties and types. */
  public CompletableFuture<SchemaJob> edit(String table, List<SchemaEdit> edits) {
    return changes.submit(TableNames.parse(table), new SchemaChange.Edit(edits));
  }

  /**
   * Renames a table without moving its rows.
   *
   * @return the job; fails with {@link ErrorCode#TABLE_EXISTS} if the new name is in use, or with
   *     {@link ErrorCode#UNKNOWN_NAMESPACE} if its namespace does not exist
   */
  public CompletableFuture<SchemaJob> renameTable(String from, String to) {
    return renameTable(from, to, NameMatching.EXACT);
  }

  /** Same as {@link #renameTable(String, String)}, with a rule for conflicting names. */
  public CompletableFuture<SchemaJob> renameTable(String from, String to, NameMatching matching) {
    TableName renamed = TableNames.parse(from);
    TableName name = TableNames.parse(to);
    return transactions
        .timestamp()
        .thenApply(transactions::snapshotAt)
        .thenCompose(
            snapshot ->
                Namespaces.require(snapshot, name.namespace())
                    .thenCompose(
                        found ->
                            CatalogNames.requireFree(
                                snapshot, name, matching, Optional.of(renamed))))
        .thenCompose(free -> changes.submit(renamed, new SchemaChange.RenameTable(name, matching)));
  }

  /** Removes all rows atomically. The table rejects writes during the change. */
  public CompletableFuture<SchemaJob> truncate(String table) {
    return changes.submit(TableNames.parse(table), new SchemaChange.Truncate());
  }

  /**
   * Atomically replaces the table of the same name with an empty table that has the given
   * definition. Readers always see either the old table or the new one. As with {@link #truncate},
   * writes are rejected during the change.
   */
  public CompletableFuture<SchemaJob> replaceTable(TableDefinition definition) {
    return changes.submit(definition.name(), new SchemaChange.Replace(definition.toSchema(1)));
  }
}
