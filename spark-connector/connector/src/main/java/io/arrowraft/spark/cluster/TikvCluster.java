package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.spark.cluster.history.ClusterHistory;
import io.arrowraft.spark.planner.cluster.ScanHost;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.columnar.BatchSource;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.options.HoldTimes;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.write.transaction.CommitMarker;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The cluster operations that the connector uses on the driver during planning. Calls block, with a
 * timeout.
 */
public interface TikvCluster {
  /** Returns a new timestamp, at which everything committed before this call is visible. */
  long timestamp();

  /**
   * Returns the timestamp that covers every commit acknowledged up to the end of a millisecond.
   *
   * @throws RuntimeException a {@link TikvException} if timestamps were ahead of the clock then
   */
  long timestampAt(long millis);

  List<String> namespaces();

  /** Returns the properties of an existing namespace. */
  Map<String, String> namespace(String namespace);

  /** Lists the tables of all namespaces. */
  List<TableName> tables();

  List<TableName> tables(String namespace);

  Optional<TableSchema> table(TableName name);

  /**
   * Returns the schema of a table at a timestamp, or empty if the table did not exist then. Later
   * changes have no effect on the result.
   */
  Optional<TableSchema> tableAt(TableName name, long timestamp);

  /**
   * Returns the schema of a table at a timestamp.
   *
   * @throws RuntimeException {@link TikvException.Code#INVALID_TIMESTAMP} if the table did not
   *     exist then
   */
  default TableSchema schemaAt(TableName name, long timestamp) {
    return tableAt(name, timestamp)
        .orElseThrow(
            () ->
                TikvException.of(
                    TikvException.Code.INVALID_TIMESTAMP,
                    "Table "
                        + name
                        + " did not exist at timestamp "
                        + Timestamps.describe(timestamp)
                        + "."));
  }

  /** Returns the view with exactly this name, at the timestamp or else now. */
  Optional<ViewDefinition> view(TableName name, OptionalLong timestamp);

  /** Lists the views of a namespace. */
  List<TableName> views(String namespace);

  /**
   * Returns the tables and views whose names equal the given one if case is ignored, at the
   * timestamp or else now. An exact match of the name, or of its namespace, excludes all other
   * spellings of it.
   */
  List<TableName> spellings(TableName name, OptionalLong timestamp);

  /** Creates a table and, if necessary, its namespace. Returns false if the name is taken. */
  boolean createTable(TableDefinition definition);

  /**
   * Atomically replaces the table of the same name with an empty one. Returns false if there is no
   * such table.
   */
  boolean replaceTable(TableDefinition definition);

  /** Drops a table and its rows. Returns false if there is no such table. */
  boolean dropTable(TableName name);

  /**
   * Begins a transaction that writes to a table.
   *
   * @param timestamp the start timestamp, which no other transaction may use
   * @param writeSets number of write sets: one per task, followed by one for the driver if it also
   *     writes
   */
  RowTransaction write(TableSchema table, long timestamp, int writeSets);

  /**
   * Like {@link #write}, but for a micro-batch or another idempotent write. Its commit marker is
   * committed in the same transaction as the rows.
   *
   * @return empty if the batch is already committed to the table
   */
  Optional<RowTransaction> writeOnce(
      TableSchema table, long timestamp, int writeSets, CommitMarker batch);

  /** Returns the regions that overlap the ranges, in key order. */
  List<RegionSlice> regions(List<KeyRange> ranges, ReplicaRouting routing);

  /** Starts {@link #regions} without waiting for it. The result waits for the response. */
  default Supplier<List<RegionSlice>> requestRegions(
      List<KeyRange> ranges, ReplicaRouting routing) {
    return () -> regions(ranges, routing);
  }

  /** Returns the regions that overlap the ranges, with the hosts of their leaders. */
  default List<RegionSlice> regions(List<KeyRange> ranges) {
    return regions(ranges, ReplicaRouting.LEADER);
  }

  /**
   * Holds a service safe point at the timestamp until the result is closed.
   *
   * @param service unique name of the safe point
   * @param times when the safe point expires if it is not closed
   * @return a future that fails if garbage collection has already passed the timestamp
   */
  CompletableFuture<Hold> holdVersions(String service, long timestamp, HoldTimes times);

  /**
   * Registers or moves a service safe point that outlives this process and is not renewed
   * automatically. Returns false if garbage collection has already passed the timestamp.
   */
  boolean registerSafePoint(String service, long timestamp, Duration timeToLive);

  /** Returns whether a service safe point could still be registered at the timestamp. */
  boolean isRetained(long timestamp);

  /** A held service safe point. Closing it is idempotent, does not block and does not fail. */
  interface Hold extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Returns whether rows can be added by bulk import, which requires an empty table that the user
   * can read.
   */
  boolean acceptsImport(TableSchema table);

  /** Returns the DDL operations on namespaces and tables. */
  ClusterCatalog catalog();

  /**
   * Returns a reader of all key-value pairs in a key space, including those that belong to tables.
   */
  KeyValueSource pairs(KeySpace space);

  /** Returns access to row counts and column statistics. */
  ClusterStatistics statistics();

  /** Returns access to the cluster's change history. */
  ClusterHistory history();

  /** Returns the source from which tasks read record batches. */
  BatchSource batches(TikvReadOptions options);

  /** Returns the process in which scans of this cluster run. */
  default ScanHost host() {
    return ScanHost.SPARK;
  }

  /** Returns the address that identifies this cluster. */
  String address();

  /**
   * Returns whether both objects refer to the same cluster, possibly through different addresses.
   */
  default boolean isSameAs(TikvCluster other) {
    return address().equals(other.address());
  }
}
