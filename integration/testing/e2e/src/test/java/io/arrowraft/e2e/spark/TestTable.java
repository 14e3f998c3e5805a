package io.arrowraft.e2e.spark;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.List;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.StructType;

/**
 * A test table that exists both in the cluster and in memory.
 *
 * @param rows values in column order, using Java types that both Spark and the client accept
 * @param splitAt primary keys at which to split regions
 */
record TestTable(TableDefinition definition, List<Object[]> rows, List<Object[]> splitAt) {
  private static final Duration LOAD_TIMEOUT = Duration.ofMinutes(2);

  /** Returns the qualified name, {@code namespace.table}. */
  String name() {
    return definition.name().toString();
  }

  /** Returns the view name that queries use. */
  String view() {
    return definition.name().name();
  }

  /** Creates, splits and loads the table through the plain client. */
  void load(AsyncClient client) {
    client.await(client.tables().createTable(definition));
    TableHandle table = client.await(client.tables().open(name()));
    TableSchema schema = table.schema();
    List<Bytes> starts =
        splitAt.stream().map(key -> Bytes.wrap(TableKeys.rowKey(schema, key, 0))).toList();
    client.await(client.split(KeySpace.TRANSACTIONAL, starts));
    client.await(
        table
            .bulk()
            .load(rows.stream().map(table::row).iterator(), LoadOptions.defaults(), loaded -> {}),
        LOAD_TIMEOUT);
  }

  /** Returns the same rows as an in-memory dataset. */
  Dataset<Row> local(SparkSession spark, StructType schema) {
    return spark.createDataFrame(rows.stream().map(RowFactory::create).toList(), schema);
  }
}
