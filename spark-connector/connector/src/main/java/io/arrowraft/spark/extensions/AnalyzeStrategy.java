package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.analyze.AnalyzedColumns;
import java.util.Optional;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.AnalyzeColumn;
import org.apache.spark.sql.catalyst.plans.logical.AnalyzeTable;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.SparkStrategy;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Planner strategy for {@code ANALYZE TABLE}, which Spark does not support for DataSource V2
 * tables.
 */
public final class AnalyzeStrategy extends SparkStrategy {
  @Override
  public Seq<SparkPlan> apply(LogicalPlan plan) {
    Optional<SparkPlan> planned = Optional.empty();
    if (plan instanceof AnalyzeTable command) {
      planned =
          analyzableTable(command.child())
              .map(table -> new AnalyzeExec(table.name(), () -> run(table, command)));
    } else if (plan instanceof AnalyzeColumn command) {
      planned =
          analyzableTable(command.child())
              .map(table -> new AnalyzeExec(table.name(), () -> run(table, command)));
    }
    return CollectionConverters.asScala(planned.stream().toList()).toList();
  }

  private static Optional<TikvTable> analyzableTable(LogicalPlan named) {
    return named instanceof ResolvedTable resolved && resolved.table() instanceof TikvTable table
        ? Optional.of(table)
        : Optional.empty();
  }

  private static void run(TikvTable table, AnalyzeTable command) {
    if (!command.partitionSpec().isEmpty()) {
      throw TikvException.of(
          TikvException.Code.UNSUPPORTED,
          "Table "
              + table.name()
              + " has no statistics per partition. Run ANALYZE TABLE without the PARTITION clause.");
    }
    // Sizes are fetched from the stores for every query, so NOSCAN only needs to load statistics
    // collected by other clients.
    TableStatistics known = table.cluster().statistics().reload(table.tableSchema().tableId());
    if (!command.noScan()) {
      table.analyze(AnalyzedColumns.byDefault(table.tableSchema(), known));
    }
  }

  private static void run(TikvTable table, AnalyzeColumn command) {
    table.analyze(
        command.allColumns()
            ? table.tableSchema().columns()
            : AnalyzedColumns.named(
                table.tableSchema(), CollectionConverters.asJava(command.columnNames().get())));
  }
}
