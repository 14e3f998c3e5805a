package io.arrowraft.client;

import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.name.TableNames;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Creates, alters, lists and drops tables. Names have the form {@code namespace.table} and are
 * case-sensitive. Obtain it from {@link Database#catalog}.
 *
 * <p>A schema change runs while the table is in use, and is not part of any transaction. Its method
 * returns when all clients use the new schema. A change that is not valid for the table fails with
 * {@link ErrorCode#INVALID_SCHEMA}, and one that had to be rolled back with {@link
 * ErrorCode#SCHEMA_CHANGE_FAILED}. A missing table is {@link ErrorCode#UNKNOWN_TABLE}.
 */
public final class Catalog {
  /**
   * A schema change that has not finished.
   *
   * @param id identifies the change to {@link #cancelChange}
   * @param table the name of the table
   * @param description what the change does
   * @param rowsDone the number of rows that it has processed
   * @param rowsExpected the estimated number of rows to process, if known
   */
  public record Change(
      long id, String table, String description, long rowsDone, OptionalLong rowsExpected) {}

  private final Database database;
  private final Waits waits;
  private final Tables tables;

  Catalog(Database database) {
    this.database = database;
    this.waits = database.waits();
    this.tables = database.client().tables();
  }

  /** Returns the names of all namespaces, sorted. */
  public List<String> namespaces() {
    return waits.read(tables.namespaces()::list);
  }

  /** Creates a namespace. Returns false if it already exists. */
  public boolean createNamespace(String namespace) {
    return waits.write(() -> tables.namespaces().create(namespace));
  }

  /**
   * Drops an empty namespace.
   *
   * @throws InvalidRequestException {@link ErrorCode#NAMESPACE_NOT_EMPTY} if it is not empty
   */
  public void dropNamespace(String namespace) {
    waits.write(() -> tables.namespaces().drop(namespace));
  }

  /** Returns the qualified names of all tables, sorted. */
  public List<String> tables() {
    return names(tables::tables);
  }

  /** Returns the qualified names of the tables in a namespace, sorted. */
  public List<String> tables(String namespace) {
    return names(() -> tables.tables(namespace));
  }

  /** Returns the qualified names of the views in a namespace, sorted. Only Spark can query them. */
  public List<String> views(String namespace) {
    Snapshot now = database.snapshot();
    return names(() -> CatalogNames.views(now.reader(), TableNames.namespace(namespace)));
  }

  /** Drops a view. Returns false if there is no such view. */
  public boolean dropView(String view) {
    return waits.write(() -> tables.views().drop(TableNames.parse(view)));
  }

  /** Returns the current columns, keys, indexes and properties of a table. */
  public TableSchema schema(String table) {
    return waits.read(() -> tables.open(table)).schema();
  }

  /**
   * Creates a table, and its namespace if necessary.
   *
   * @throws InvalidRequestException {@link ErrorCode#TABLE_EXISTS} if the name is in use
   */
  public void createTable(TableDefinition definition) {
    waits.write(() -> tables.createTable(definition));
  }

  /** Creates a table unless one has its name, with any schema. Returns whether it was created. */
  public boolean createTableIfAbsent(TableDefinition definition) {
    return waits.write(() -> tables.createTableIfAbsent(definition));
  }

  /** Drops a table. Earlier snapshots can read its rows until they are garbage-collected. */
  public void dropTable(String table) {
    waits.write(() -> tables.dropTable(table));
  }

  /** Drops a table if it exists. Returns whether it was dropped. */
  public boolean dropTableIfExists(String table) {
    try {
      dropTable(table);
      return true;
    } catch (InvalidRequestException rejected) {
      if (rejected.code() != ErrorCode.UNKNOWN_TABLE) {
        throw rejected;
      }
      return false;
    }
  }

  /** Renames a table without moving its rows. A {@link Table} must be opened again afterwards. */
  public void renameTable(String table, String newName) {
    change(() -> tables.alter().renameTable(table, newName));
  }

  /** Removes all rows of a table atomically. */
  public void truncateTable(String table) {
    change(() -> tables.alter().truncate(table));
  }

  /** Adds a nullable column, which is NULL in the existing rows. */
  public void addColumn(String table, String column, DataType type) {
    addColumns(table, new ColumnDefinition(column, type, true));
  }

  /** Adds columns atomically. Existing rows return their defaults, or NULL. */
  public void addColumns(String table, ColumnDefinition... columns) {
    change(() -> tables.alter().addColumns(table, List.of(columns)));
  }

  /** Drops a column that is not part of the primary key or of an index. */
  public void dropColumn(String table, String column) {
    change(() -> tables.alter().dropColumn(table, column));
  }

  /** Renames a column. */
  public void renameColumn(String table, String column, String newName) {
    change(() -> tables.alter().renameColumn(table, column, newName));
  }

  /** Atomically changes the names, types, defaults, comments or properties of a table. */
  public void alterTable(String table, SchemaEdit... edits) {
    change(() -> tables.alter().edit(table, List.of(edits)));
  }

  /** Adds a CHECK constraint, after verifying it for the existing rows, or a foreign key. */
  public void addConstraint(String table, TableConstraint constraint) {
    change(() -> tables.alter().addConstraint(table, constraint));
  }

  /** Drops a CHECK constraint or a foreign key. */
  public void dropConstraint(String table, String constraint) {
    alterTable(table, new SchemaEdit.DropConstraint(constraint));
  }

  /** Makes a column NOT NULL. The change is rolled back if a row has NULL in it. */
  public void setNotNull(String table, String column) {
    change(() -> tables.alter().setNotNull(table, column));
  }

  /** Builds an index on the given columns. */
  public void addIndex(String table, String index, String... columns) {
    change(
        () -> tables.alter().addIndex(table, new IndexDefinition(index, false, List.of(columns))));
  }

  /** Builds a unique index. The change is rolled back if two rows have the same non-NULL values. */
  public void addUniqueIndex(String table, String index, String... columns) {
    change(
        () -> tables.alter().addIndex(table, new IndexDefinition(index, true, List.of(columns))));
  }

  /** Drops an index. */
  public void dropIndex(String table, String index) {
    change(() -> tables.alter().dropIndex(table, index));
  }

  /** Returns the unfinished schema changes of all clients, oldest first. */
  public List<Change> changes() {
    return waits.read(tables.changes()::active).stream()
        .map(
            job ->
                new Change(
                    job.id(),
                    job.table().toString(),
                    job.change(),
                    job.rowsDone(),
                    job.rowsExpected()))
        .toList();
  }

  /**
   * Requests the rollback of an unfinished schema change.
   *
   * @throws InvalidRequestException if the change has progressed too far to be rolled back
   */
  public void cancelChange(long id) {
    waits.write(() -> tables.changes().cancel(id));
  }

  /** Runs all unfinished schema changes to their end, including those of clients that crashed. */
  public void resumeChanges() {
    waits.job(tables.changes()::resume);
  }

  private void change(Supplier<CompletableFuture<SchemaJob>> submit) {
    waits.job(() -> submit.get().thenCompose(SchemaJob::done));
  }

  private List<String> names(Supplier<CompletableFuture<List<TableName>>> list) {
    return waits.read(list).stream().map(TableName::toString).toList();
  }
}
