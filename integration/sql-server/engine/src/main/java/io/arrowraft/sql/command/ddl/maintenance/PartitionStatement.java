package io.arrowraft.sql.command.ddl.maintenance;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.metadata.SessionlessSpark;
import io.arrowraft.sql.command.ddl.apply.SchemaExecutor;
import io.arrowraft.sql.command.ddl.apply.SchemaStatement;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.tree.ddl.PartitionCommand;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.TableName;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.catalyst.analysis.PartitionSpec;
import org.apache.spark.sql.catalyst.analysis.UnresolvedPartitionSpec;
import org.apache.spark.sql.catalyst.analysis.UnresolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.DropPartitions;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.ShowPartitions;
import org.apache.spark.sql.catalyst.plans.logical.TruncatePartition;
import scala.Option;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Lists or deletes the partitions of a table. It runs on Spark, which receives it as a plan. */
public record PartitionStatement(PartitionCommand command) implements SchemaStatement {
  @Override
  public StatementResult run(SchemaExecutor schemas) {
    TableName name =
        schemas.resolve(command.table().parts(), deletesRows() ? Privilege.DROP : Privilege.SELECT);
    return schemas.executeOnSpark(plan(schemas.catalog().existingTable(name).tableName()));
  }

  @Override
  public boolean commitsTransaction() {
    return deletesRows();
  }

  private boolean deletesRows() {
    return command.kind() != PartitionCommand.Kind.SHOW;
  }

  private LogicalPlan plan(TableName name) {
    LogicalPlan table =
        new UnresolvedTable(
            Trees.seq(List.of(SessionlessSpark.CATALOG, name.namespace(), name.name())),
            command.kind() + " PARTITIONS",
            /* suggestAlternative= */ false);
    Seq<PartitionSpec> partitions =
        Trees.seq(command.partitions().stream().map(PartitionStatement::specOf).toList());
    return switch (command.kind()) {
      case SHOW ->
          new ShowPartitions(table, partitions.headOption(), ShowPartitions.getOutputAttrs());
      case TRUNCATE -> new TruncatePartition(table, partitions.head());
      case DROP, DROP_IF_EXISTS ->
          new DropPartitions(
              table,
              partitions,
              command.kind() == PartitionCommand.Kind.DROP_IF_EXISTS,
              /* purge= */ false);
    };
  }

  private static PartitionSpec specOf(PartitionCommand.Selector selector) {
    Map<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (PartitionCommand.ColumnValue each : selector.values()) {
      if (values.containsKey(each.column())) {
        throw SqlError.SYNTAX.exception(
            "The PARTITION clause has column '%s' twice.", each.column());
      }
      values.put(each.column(), each.value().orElse(null));
    }
    return new UnresolvedPartitionSpec(
        scala.collection.immutable.Map.from(CollectionConverters.asScala(values)), Option.empty());
  }
}
