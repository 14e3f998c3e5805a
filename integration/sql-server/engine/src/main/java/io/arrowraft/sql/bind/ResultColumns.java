package io.arrowraft.sql.bind;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.SetOperation;
import org.apache.spark.sql.catalyst.plans.logical.UnionBase;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DecimalType;

/** Describes the output of an analyzed plan, and traces each column to its table. */
final class ResultColumns {
  private ResultColumns() {}

  static List<ResultColumn> of(LogicalPlan plan) {
    return list(plan.output()).stream().map(column -> describe(plan, column)).toList();
  }

  private static ResultColumn describe(LogicalPlan plan, Attribute column) {
    if (column.dataType() instanceof BinaryType) {
      Optional<ResultColumn> wide =
          WideDecimals.describe(column.name(), PlanTrees.definition(plan, column));
      if (wide.isPresent()) {
        return wide.get();
      }
    }
    return new ResultColumn(
        column.name(),
        column.dataType(),
        column.nullable(),
        source(plan, column),
        column.dataType() instanceof DecimalType
            && MySqlFunctions.isUnsigned(PlanTrees.definition(plan, column)),
        DeclaredType.of(column)
            .map(type -> type.isWideDecimal() ? type.scale() : type.timePrecision())
            .orElse(0),
        /* wide= */ false);
  }

  private static Optional<ResultColumn.Source> source(LogicalPlan plan, Attribute column) {
    if (plan instanceof DataSourceV2Relation relation
        && relation.table() instanceof SqlTable stored) {
      TableSchema table = stored.tableSchema();
      return table.column(column.name()).map(found -> new ResultColumn.Source(table, found.name()));
    }
    if (plan instanceof UnionBase || plan instanceof SetOperation) {
      return Optional.empty();
    }
    Attribute input = column;
    for (Expression expression : list(plan.expressions())) {
      if (expression instanceof Alias alias
          && alias.exprId().equals(column.exprId())
          && alias.child() instanceof Attribute renamed) {
        input = renamed;
      }
    }
    for (LogicalPlan child : list(plan.children())) {
      if (child.outputSet().contains(input)) {
        return source(child, input);
      }
    }
    return Optional.empty();
  }
}
