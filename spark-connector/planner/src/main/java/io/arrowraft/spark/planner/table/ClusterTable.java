package io.arrowraft.spark.planner.table;

import io.arrowraft.spark.planner.cluster.ReadableCluster;
import org.apache.spark.sql.connector.catalog.SupportsRead;

/**
 * A Spark table whose rows are in a cluster. Rules use it to leave other data sources unchanged.
 */
public interface ClusterTable extends SupportsRead {
  ReadableCluster cluster();
}
