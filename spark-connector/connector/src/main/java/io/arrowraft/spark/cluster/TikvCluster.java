package io.arrowraft.spark.cluster;

import io.arrowraft.catalog.view.ViewDefinition;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.spark.cluster.history.ClusterHistory;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.write.transaction.CommitMarker;
import io.arrowraft.spark.write.transaction.RowTransaction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The cluster operations of a Spark driver. It adds the catalog, write transactions, key-value
 * pairs and the change history to the planner's read access. Calls block, with a timeout.
 */
public interface TikvCluster extends ReadableCluster {

  List<String> namespaces();

  /** Returns the properties of an existing namespace. */
  Map<String, String> namespace(String namespace);

  /** Lists the tables of all namespaces. */
  List<TableName> tables();

  List<TableName> tables(String namespace);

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

  /**
   * Returns whether rows can be added by bulk import, which requires an empty table that the user
   * can read.
   */
  boolean acceptsImport(TableSchema table);

  /** Returns the DDL operations on namespaces and tables. */
  ClusterCatalog catalog();

  /**
   * Returns a reader of all key-value pairs in a key space, including the pairs that belong to
   * tables.
   */
  KeyValueSource pairs(KeySpace space);

  /** Returns access to the cluster's change history. */
  ClusterHistory history();
}
