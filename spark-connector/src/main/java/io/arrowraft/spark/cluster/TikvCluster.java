package io.arrowraft.spark.cluster;

import io.arrowraft.client.coprocessor.ReplicaRouting;
import io.arrowraft.client.region.KeySpace;
import io.arrowraft.client.table.TableDefinition;
import io.arrowraft.coprocessor.read.RegionShare;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.error.TikvException;
import io.arrowraft.spark.options.HoldTimes;
import io.arrowraft.spark.options.TikvReadOptions;
import io.arrowraft.spark.read.BatchSource;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Access to a cluster: what the connector asks of it while it plans, on the driver. Calls wait for
 * their answer within a bound.
 */
public interface TikvCluster {
  /** A fresh timestamp: everything committed before this call is visible at it. */
  long timestamp();

  List<String> namespaces();

  /** What is noted of a namespace that there is. */
  Map<String, String> namespace(String namespace);

  /** Those of all namespaces. */
  List<TableName> tables();

  List<TableName> tables(String namespace);

  Optional<TableSchema> table(TableName name);

  /**
   * A table as it was defined at a timestamp, whatever has become of it since; empty if there was
   * none.
   */
  Optional<TableSchema> tableAt(TableName name, long timestamp);

  /**
   * A table as it was defined at a timestamp.
   *
   * @throws RuntimeException {@link TikvException.Code#INVALID_TIMESTAMP} if there was none
   */
  default TableSchema schemaAt(TableName name, long timestamp) {
    return tableAt(name, timestamp)
        .orElseThrow(
            () ->
                TikvException.of(
                    TikvException.Code.INVALID_TIMESTAMP,
                    "there is no table "
                        + name
                        + " at timestamp "
                        + Timestamps.describe(timestamp)));
  }

  /** Makes a table, and its namespace if there is none; false if the name is taken. */
  boolean createTable(TableDefinition definition);

  /**
   * Puts an empty table into the place of the one of its name, at once for everybody; false if
   * there is none.
   */
  boolean replaceTable(TableDefinition definition);

  /** Removes a table and its rows; false if there is none. */
  boolean dropTable(TableName name);

  /**
   * Begins a transaction that writes to a table.
   *
   * @param timestamp at which it begins; no other one does
   * @param shares how many write: tasks, and behind them the driver if it has something to add
   */
  RowTransaction write(TableSchema table, long timestamp, int shares);

  /**
   * As {@link #write}, for a micro-batch, whose marker commits with its rows.
   *
   * @return empty if the table has this batch already
   */
  Optional<RowTransaction> writeOnce(
      TableSchema table, long timestamp, int shares, StreamBatch batch);

  /** The regions that hold the ranges, in key order. */
  List<RegionShare> regions(List<KeyRange> ranges, ReplicaRouting routing);

  /** The same with the hosts of their leaders. */
  default List<RegionShare> regions(List<KeyRange> ranges) {
    return regions(ranges, ReplicaRouting.LEADER);
  }

  /**
   * Keeps the versions that reads at a timestamp need, until the result is closed.
   *
   * @param service names the claim among all others
   * @param times when it ends if nobody closes it
   * @return fails if they are being collected already
   */
  CompletableFuture<Hold> holdVersions(String service, long timestamp, HoldTimes times);

  /** Whether the versions that reads at a timestamp need could still be held. */
  boolean keeps(long timestamp);

  /** A claim on old versions. Closing it is idempotent, does not wait and does not fail. */
  interface Hold extends AutoCloseable {
    @Override
    void close();
  }

  /** Whether rows that are added to a table may go by import: it has none. */
  boolean takesImport(TableSchema table);

  /** Changes namespaces and tables. */
  ClusterCatalog catalog();

  /** Its keys and values, whether they belong to a table or not. */
  StoredPairs pairs(KeySpace space);

  /** How many rows there are, and with which values. */
  ClusterStatistics statistics();

  /** What has changed here. */
  ClusterHistory history();

  /** What tasks read this cluster with. */
  BatchSource batches(TikvReadOptions options);

  /** Tells clusters apart. */
  String address();

  /** Whether both lead to the same cluster, possibly through different addresses. */
  default boolean isSameAs(TikvCluster other) {
    return address().equals(other.address());
  }
}
