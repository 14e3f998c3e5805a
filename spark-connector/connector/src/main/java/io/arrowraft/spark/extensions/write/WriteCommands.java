package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.options.TikvWriteOptions;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.options.ConnectorOption;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.plans.logical.AppendData;
import org.apache.spark.sql.catalyst.plans.logical.InsertIntoStatement;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OverwriteByExpression;
import org.apache.spark.sql.catalyst.plans.logical.OverwritePartitionsDynamic;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Accesses the target and the options of write commands, whose fields vary with Spark's version.
 */
final class WriteCommands {
  static final String SCHEMA_EVOLUTION = "withSchemaEvolution";

  private WriteCommands() {}

  /** Returns whether a node appends to a table or overwrites it. */
  static boolean isInsert(LogicalPlan node) {
    return node instanceof InsertIntoStatement
        || node instanceof AppendData
        || node instanceof OverwriteByExpression
        || node instanceof OverwritePartitionsDynamic;
  }

  /** Returns the options that the command itself carries, such as those of a Dataset writer. */
  @SuppressWarnings("unchecked") // The field has this type in every command.
  static CaseInsensitiveStringMap ownOptions(LogicalPlan command) {
    return new CaseInsensitiveStringMap(
        Trees.field(command, "writeOptions")
            .map(
                options ->
                    CollectionConverters.asJava((scala.collection.Map<String, String>) options))
            .orElse(Map.of()));
  }

  /** Returns the options of the command and of its target relation, with their case preserved. */
  static Map<String, String> givenOptions(LogicalPlan command, DataSourceV2Relation target) {
    Map<String, String> options = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    options.putAll(ownOptions(command).asCaseSensitiveMap());
    options.putAll(target.options().asCaseSensitiveMap());
    if (Trees.field(command, SCHEMA_EVOLUTION).equals(Optional.of(true))) {
      options.put(ConnectorOption.MERGE_SCHEMA.key(), "true");
    }
    return options;
  }

  /** Returns the options in effect, including those of the session and the catalog. */
  static TikvWriteOptions options(
      LogicalPlan command, DataSourceV2Relation target, TikvTable table) {
    return TikvWriteOptions.of(
        table.options(new CaseInsensitiveStringMap(givenOptions(command, target))));
  }

  static scala.collection.immutable.Map<String, String> toScala(Map<String, String> options) {
    return scala.collection.immutable.Map.from(CollectionConverters.asScala(options));
  }

  static DataSourceV2Relation withTable(DataSourceV2Relation relation, Table table) {
    return (DataSourceV2Relation) Trees.<LogicalPlan>copy(relation, Map.of("table", old -> table));
  }

  static LogicalPlan withTarget(LogicalPlan command, DataSourceV2Relation target) {
    return Trees.copy(command, Map.of(command.productElementName(0), old -> target));
  }
}
