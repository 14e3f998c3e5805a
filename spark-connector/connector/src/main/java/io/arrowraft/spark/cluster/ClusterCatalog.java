package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.Tables;
import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.catalog.stage.TableRestore;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.spark.sql.internal.SQLConf;

/** Blocking DDL operations on a cluster's namespaces, tables and views. Thread-safe. */
public final class ClusterCatalog {
  /**
   * Timeout for operations that process all rows of a table. Each of their requests has a separate
   * deadline.
   */
  static final Duration BULK_OPERATION_TIMEOUT = Duration.ofDays(1);

  private final ClusterLocation location;

  ClusterCatalog(ClusterLocation location) {
    this.location = location;
  }

  /** Returns how the current session compares names, which {@code spark.sql.caseSensitive} sets. */
  public static NameMatching nameMatching() {
    return SQLConf.get().caseSensitiveAnalysis() ? NameMatching.EXACT : NameMatching.IGNORE_CASE;
  }

  /** Creates a namespace. Returns false if it already exists. */
  public boolean createNamespace(String namespace, Map<String, String> properties) {
    return await(tables -> tables.namespaces().create(namespace, properties, nameMatching()));
  }

  /** Updates namespace properties. An empty value removes a property. */
  public void alterNamespace(String namespace, Map<String, Optional<String>> properties) {
    await(tables -> tables.namespaces().alter(namespace, properties));
  }

  public void dropNamespace(String namespace, boolean withTables) {
    await(
        tables ->
            withTables
                ? tables.dropNamespaceWithTables(namespace)
                : tables.namespaces().drop(namespace));
  }

  /** Applies a schema change and waits until all clients use the new schema. */
  public void change(TableName table, SchemaChange change) {
    await(tables -> tables.changes().submit(table, change).thenCompose(SchemaJob::done));
  }

  public void rename(TableName from, TableName to) {
    await(
        tables ->
            tables
                .alter()
                .renameTable(from.toString(), to.toString(), nameMatching())
                .thenCompose(SchemaJob::done));
  }

  /** Creates a view and, if necessary, its namespace. Returns false if the name is taken. */
  public boolean createView(TableName name, ViewDefinition view) {
    return await(
        tables ->
            tables
                .views()
                .create(name, view, nameMatching())
                .thenApply(created -> true)
                .exceptionallyCompose(
                    failure ->
                        failure.getCause() instanceof ArrowraftException known
                                && known.code() == ErrorCode.TABLE_EXISTS
                            ? CompletableFuture.completedFuture(false)
                            : CompletableFuture.failedFuture(failure)));
  }

  /** Replaces a view. Returns false if there is no such view. */
  public boolean replaceView(TableName name, ViewDefinition view) {
    return await(tables -> tables.views().replace(name, view));
  }

  /** Drops a view. Returns false if there is no such view. */
  public boolean dropView(TableName name) {
    return await(tables -> tables.views().drop(name));
  }

  /** Renames a view. Returns false if there is no such view. */
  public boolean renameView(TableName from, TableName to) {
    return await(tables -> tables.views().rename(from, to, nameMatching()));
  }

  /** Returns a table to its state at a past timestamp, and returns the number of restored rows. */
  public long restore(TableName table, long at, Optional<TableName> newName) {
    NameMatching matching = nameMatching();
    try (TableRestore restore =
        await(tables -> tables.stages().restore(table, new Timestamp(at), newName, matching))) {

      return await(tables -> restore.run());
    }
  }

  /** Starts staging rows for a new table. */
  public StagedRows stage(TableDefinition definition) {
    return new StagedRows(location, await(tables -> tables.stages().stage(definition)));
  }

  /** Starts staging replacement rows for an existing table. */
  public StagedRows stageLike(TableSchema table) {
    return new StagedRows(location, await(tables -> tables.stages().stageLike(table)));
  }

  private <T> T await(Function<Tables, CompletableFuture<T>> work) {
    AsyncClient client = SharedClients.instance().to(location).client();
    return ClusterFailures.translated(
        () -> client.await(work.apply(client.tables()), BULK_OPERATION_TIMEOUT));
  }
}
