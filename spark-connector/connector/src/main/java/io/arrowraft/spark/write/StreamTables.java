package io.arrowraft.spark.write;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.spark.cluster.StagedRows;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.ddl.ColumnDefaults;
import io.arrowraft.spark.planner.ddl.CreateTableTranslator;
import io.arrowraft.spark.planner.ddl.InheritedKeys;
import io.arrowraft.spark.planner.ddl.TableProperties;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Workaround for SPARK-33638: {@code writeStream.toTable} creates a missing table without the
 * stream's options, which reach the connector only with the first micro-batch. That micro-batch
 * therefore adds the key and the indexes that the options name, before it writes.
 */
public final class StreamTables {
  private StreamTables() {}

  /**
   * Re-creates the table with the primary key and indexes that the options specify. Does so only if
   * the table is still as {@code toTable} created it: empty, never altered, and without a key or an
   * index.
   *
   * @return the current schema, which the caller must check against the options
   */
  public static TableSchema withKeys(
      TikvCluster cluster, TableSchema planned, CaseInsensitiveStringMap options) {
    if (TableProperties.hasKeys(planned, options)) {
      return planned;
    }
    TableSchema table = cluster.table(planned.tableName()).orElse(planned);
    if (!isNew(table) || !cluster.acceptsImport(table)) {
      return table;
    }
    Map<String, String> properties = new TreeMap<>(table.properties());
    properties.putAll(TableProperties.ofOptions(options));
    TableDefinition keyed =
        CreateTableTranslator.definition(
            table.tableName(), ColumnDefaults.columns(table), List.of(), properties);
    try (StagedRows empty = cluster.catalog().stage(keyed)) {
      empty.seal(List.of());
      empty.replaceIfEmpty();
    }
    return cluster.table(table.tableName()).orElse(table);
  }

  private static boolean isNew(TableSchema table) {
    return table.schemaVersion() == 1
        && table.primaryKeyColumns().isEmpty()
        && table.indexes().isEmpty()
        && table.constraints().isEmpty()
        && table.columns().stream()
            .allMatch(column -> column.generator().isEmpty() || column.hasDefaultExpression());
  }

  /**
   * Implements {@code overwriteSchema} for a stream in complete mode. If the stream's columns
   * differ from the table's, replaces the table with an empty one that has them.
   *
   * @return the current schema
   */
  public static TableSchema withColumns(
      TikvCluster cluster, TableMapping mapping, StructType rows) {
    TableSchema table = mapping.table();
    if (mapping.schema().asNullable().catalogString().equals(rows.catalogString())) {
      return table;
    }
    Column[] columns =
        Arrays.stream(rows.asNullable().fields())
            .map(field -> Column.create(field.name(), field.dataType()))
            .toArray(Column[]::new);
    Map<String, String> properties = TableProperties.withoutKeys(table);
    TableDefinition own =
        CreateTableTranslator.definition(table.tableName(), columns, List.of(), properties);
    cluster.replaceTable(InheritedKeys.addTo(own, properties, table));
    return cluster.schemaAt(table.tableName(), cluster.timestamp());
  }
}
