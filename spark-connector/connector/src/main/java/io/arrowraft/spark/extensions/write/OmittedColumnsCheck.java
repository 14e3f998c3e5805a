package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.TableSchema;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.AppendData;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Rejects a partial upsert in a session without the connector's extensions. Spark has filled in the
 * omitted columns there, so the write would reset them in existing rows.
 */
public final class OmittedColumnsCheck extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    for (AppendData write : Trees.nodes(plan, AppendData.class)) {
      if (write.isByName()
          && write.table() instanceof DataSourceV2Relation target
          && target.table() instanceof TikvTable table
          && WriteCommands.options(write, target, table).upsert()
          && write.analyzedQuery().isDefined()) {
        Trees.nodes(write.analyzedQuery().get(), Project.class).stream()
            .findFirst()
            .ifPresent(columns -> requireSupplied(table.tableSchema(), columns));
      }
    }
    return plan;
  }

  private static void requireSupplied(TableSchema table, Project columns) {
    for (NamedExpression column : Trees.list(columns.projectList())) {
      if (((Expression) column).references().isEmpty()
          && table
              .column(column.name())
              .filter(known -> !table.primaryKeyColumns().contains(known))
              .filter(
                  known ->
                      column.toAttribute().nullable()
                          || known.defaultValue().isPresent()
                          || known.hasDefaultExpression())
              .isPresent()) {
        throw TikvException.of(
            TikvException.Code.UNSUPPORTED,
            "The upsert into table %s appears to omit column %s, which requires a session that starts with the connector's jar. Pass the jar with --jars, or use MERGE."
                .formatted(table.tableName(), column.name()));
      }
    }
  }
}
