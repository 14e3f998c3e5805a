package io.arrowraft.spark.extensions.write;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.ddl.GeneratedValues;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.WriteDelta;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.util.RowDeltaUtils;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Rejects {@code SET c = DEFAULT} if the default is an expression that has no {@linkplain
 * GeneratedValues#placeholder placeholder}. Spark resolves it to {@code SET c = NULL}, so that
 * assignment is rejected too.
 */
public final class AssignedDefaultsCheck extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    for (WriteDelta write : Trees.nodes(plan, WriteDelta.class)) {
      if (write.resolved()
          && write.originalTable() instanceof DataSourceV2Relation target
          && target.table() instanceof TikvTable table) {
        List<String> names = List.of(write.query().schema().fieldNames());
        WrittenValues.rows(write.query()).forEach(row -> check(table.tableSchema(), names, row));
      }
    }
    return plan;
  }

  private static void check(TableSchema table, List<String> names, List<Expression> row) {
    for (Column column : table.columns()) {
      if (GeneratedValues.lacksPlaceholder(table, column)
          && !isDeletion(row.get(names.indexOf(RowDeltaUtils.OPERATION_COLUMN())))
          && unwrapped(row.get(names.indexOf(column.name()))) instanceof Literal assigned
          && assigned.value() == null) {
        throw TikvException.of(
            TikvException.Code.INVALID_REQUEST,
            "Column %s of table %s has a default expression, and Spark cannot distinguish DEFAULT from NULL for its type. Assign a value, or use the SQL server."
                .formatted(column.name(), table.tableName()));
      }
    }
  }

  private static boolean isDeletion(Expression operation) {
    return unwrapped(operation) instanceof Literal code
        && code.value().equals(RowDeltaUtils.DELETE_OPERATION());
  }

  private static Expression unwrapped(Expression value) {
    return value instanceof Alias || value instanceof Cast
        ? unwrapped(value.children().head())
        : value;
  }
}
