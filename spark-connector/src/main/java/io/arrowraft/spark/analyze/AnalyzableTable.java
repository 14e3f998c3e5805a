package io.arrowraft.spark.analyze;

import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.table.TableSchema;
import org.apache.spark.sql.connector.catalog.Table;

/** A table whose statistics can be gathered. */
public interface AnalyzableTable extends Table {
  TikvCluster cluster();

  TableSchema tableSchema();

  /** The same table, with the definition and the rows of a timestamp. */
  AnalyzableTable asOf(long timestamp);
}
