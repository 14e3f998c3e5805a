package io.arrowraft.spark;

import io.arrowraft.spark.cluster.TikvCluster;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** What Spark reads of a cluster: a table, or a view of keys and values. */
interface ClusterTable extends SupportsRead {
  TikvCluster cluster();

  /** The same for queries, however it was found: Spark compares it with what is cached. */
  ClusterTable read();

  /** The same with options that hold for all of its reads which do not say otherwise. */
  ClusterTable with(CaseInsensitiveStringMap options);
}
