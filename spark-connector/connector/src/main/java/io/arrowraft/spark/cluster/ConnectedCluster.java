package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.spark.cluster.history.ClusterHistory;
import io.arrowraft.spark.cluster.history.StoredHistory;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.error.ClusterFailures;
import io.arrowraft.spark.planner.options.ClusterLocation;
import io.arrowraft.spark.write.transaction.CommitMarker;
import io.arrowraft.spark.write.transaction.DistributedRowTransaction;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A {@link TikvCluster} that is reached through its placement driver addresses. Thread-safe. */
public final class ConnectedCluster extends ConnectedReader implements TikvCluster {
  /** Extends a reader, whose host and settings apply to all scans. */
  public ConnectedCluster(ConnectedReader reader) {
    super(reader);
  }

  /** Connects a Spark application to a cluster. Only scans and writes require an active session. */
  public static TikvCluster ofApplication(ClusterLocation location) {
    return new ConnectedCluster(ConnectedReader.at(location).withHost(new SparkScanHost()));
  }

  @Override
  public List<String> namespaces() {
    return call(client -> client.tables().namespaces().list());
  }

  @Override
  public List<TableName> tables() {
    return call(client -> client.tables().tables());
  }

  @Override
  public List<TableName> tables(String namespace) {
    return call(client -> client.tables().tables(namespace));
  }

  @Override
  public Optional<ViewDefinition> view(TableName name, OptionalLong timestamp) {
    return call(
        client ->
            snapshot(client, timestamp).thenCompose(at -> client.tables().views().find(at, name)));
  }

  @Override
  public List<TableName> views(String namespace) {
    return call(client -> client.snapshot().thenCompose(now -> CatalogNames.views(now, namespace)));
  }

  @Override
  public List<TableName> spellings(TableName name, OptionalLong timestamp) {
    return call(
        client -> snapshot(client, timestamp).thenCompose(at -> CatalogNames.spellings(at, name)));
  }

  private static CompletableFuture<SnapshotReader> snapshot(
      AsyncClient client, OptionalLong timestamp) {
    return timestamp.isPresent()
        ? CompletableFuture.completedFuture(client.snapshotAt(new Timestamp(timestamp.getAsLong())))
        : client.snapshot();
  }

  @Override
  public boolean createTable(TableDefinition definition) {
    return call(
        client -> client.tables().createTableIfAbsent(definition, ClusterCatalog.nameMatching()));
  }

  @Override
  public boolean replaceTable(TableDefinition definition) {
    return runIfTableExists(
        client -> client.tables().alter().replaceTable(definition).thenCompose(SchemaJob::done));
  }

  @Override
  public boolean dropTable(TableName name) {
    return runIfTableExists(client -> client.tables().dropTable(name.toString()));
  }

  /** Runs an operation on a table. Returns false if the table does not exist. */
  private boolean runIfTableExists(Function<AsyncClient, CompletionStage<Void>> work) {
    try {
      await(work);
      return true;
    } catch (ArrowraftException rejected) {
      if (rejected.code() == ErrorCode.UNKNOWN_TABLE) {
        return false;
      }
      throw ClusterFailures.translate(rejected);
    }
  }

  @Override
  public RowTransaction write(TableSchema table, long timestamp, int shares) {
    return DistributedRowTransaction.begin(location(), table, timestamp, shares);
  }

  @Override
  public Optional<RowTransaction> writeOnce(
      TableSchema table, long timestamp, int shares, CommitMarker batch) {
    return DistributedRowTransaction.beginOnce(location(), table, timestamp, shares, batch);
  }

  @Override
  public Map<String, String> namespace(String namespace) {
    return call(client -> client.tables().namespaces().properties(namespace));
  }

  @Override
  public boolean acceptsImport(TableSchema table) {
    KeyRange rows = TableKeys.tableRange(table.tableId());
    Timestamp now = new Timestamp(timestamp());
    try {
      return await(client -> client.snapshotAt(now).scan(rows.start(), rows.end(), 1))
          .pairs()
          .isEmpty();
    } catch (RuntimeException failure) {
      // A user that may insert but not read can still append in a transaction.
      if (failure instanceof ArrowraftException denied
          && denied.code() == ErrorCode.PERMISSION_DENIED) {
        return false;
      }
      throw ClusterFailures.translate(failure);
    }
  }

  @Override
  public ClusterCatalog catalog() {
    return new ClusterCatalog(location());
  }

  @Override
  public KeyValueSource pairs(KeySpace space) {
    return new KeyValueSource(location(), space);
  }

  @Override
  public ClusterHistory history() {
    return new StoredHistory(location());
  }
}
