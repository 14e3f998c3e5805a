package io.arrowraft.spark.catalog;

import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.ddl.SchemaEvolution;
import io.arrowraft.spark.write.WriteStatement;
import io.arrowraft.table.TableSchema;
import java.util.OptionalLong;
import org.apache.spark.sql.connector.catalog.SupportsSchemaEvolution;
import org.apache.spark.sql.connector.catalog.TableChange;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A {@link TikvTable} that implements {@code SupportsSchemaEvolution}, which Spark 4.2 added. Spark
 * 4.1 cannot load this class.
 */
final class EvolvingTikvTable extends TikvTable implements SupportsSchemaEvolution {
  private EvolvingTikvTable(
      TikvCluster cluster,
      TableSchema schema,
      CaseInsensitiveStringMap catalogOptions,
      OptionalLong timeTravel,
      WriteStatement writing) {
    super(cluster, schema, catalogOptions, timeTravel, writing);
  }

  /**
   * Creates the table. The return type is {@code TikvTable} so that bytecode verification of a
   * caller does not load this class on Spark 4.1.
   */
  static TikvTable create(
      TikvCluster cluster,
      TableSchema schema,
      CaseInsensitiveStringMap catalogOptions,
      OptionalLong timeTravel,
      WriteStatement writing) {
    return new EvolvingTikvTable(cluster, schema, catalogOptions, timeTravel, writing);
  }

  @Override
  public boolean supportsColumnChange(TableChange.ColumnChange change) {
    return SchemaEvolution.requests(tableSchema(), change);
  }
}
