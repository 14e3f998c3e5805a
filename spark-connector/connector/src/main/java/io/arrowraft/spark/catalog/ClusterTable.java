package io.arrowraft.spark.catalog;

import io.arrowraft.spark.cluster.TikvCluster;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** A Spark table backed by a cluster: either a SQL table or a key-value view. */
public interface ClusterTable extends SupportsRead {
  TikvCluster cluster();

  /**
   * Returns this table without statement-specific state, so that it matches cached plans regardless
   * of how it was loaded.
   */
  ClusterTable forRead();

  /** Returns a copy with default options, which individual reads can override. */
  ClusterTable withOptions(CaseInsensitiveStringMap options);
}
