package io.arrowraft.spark.catalog;

import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.table.ClusterTable;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** A table of the connector's catalog: either a SQL table or a key-value view. */
public interface ConnectorTable extends ClusterTable {
  @Override
  TikvCluster cluster();

  /**
   * Returns this table without statement-specific state, so that it matches cached plans regardless
   * of how it was loaded.
   */
  ConnectorTable forRead();

  /** Returns a copy with default options, which individual reads can override. */
  ConnectorTable withOptions(CaseInsensitiveStringMap options);
}
