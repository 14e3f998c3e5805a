package io.arrowraft.sql.bind.spark;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.DialectRules;
import io.arrowraft.sql.plan.ParameterSlot;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.analysis.ExpressionWithUnresolvedIdentifier;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.UnresolvedWindowExpression;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.DataType;

/** The select list of the query of a DML statement in Spark's dialect. */
final class SparkColumnValues {
  private final List<NamedExpression> items = new ArrayList<>();

  /** Adds a value and returns its ordinal. */
  int add(Expression value) {
    items.add(PlanTrees.alias(value, "$" + items.size()));
    return items.size() - 1;
  }

  /** Adds an expression that is converted to the type of a column, or {@code DEFAULT}. */
  ColumnInput addForColumn(TableSchema table, int column, Expression value) {
    if (isDefault(value)) {
      return new ColumnInput(column, ColumnInput.DEFAULT);
    }
    if (value.exists(
        part -> part instanceof WindowExpression || part instanceof UnresolvedWindowExpression)) {
      throw SqlError.UNSUPPORTED.exception(
          "The value of a column cannot be a window function. Compute it in a subquery.");
    }
    DataType type = SqlTable.valueTypeOf(table.columns().get(column)).asNullable();
    return new ColumnInput(column, add(DialectRules.assign(value, type)));
  }

  LogicalPlan selectFrom(LogicalPlan rows) {
    return new Project(seq(items), rows);
  }

  /**
   * Returns false only for {@code DEFAULT} and for operators on constants. A search for names would
   * not be enough, because {@code struct(*)} and {@code IDENTIFIER('a' || 'b')} also read columns.
   */
  static boolean mayReadColumns(Expression parsed) {
    return !isDefault(parsed) && parsed.exists(part -> !isConstantOrOperator(part));
  }

  private static boolean isConstantOrOperator(Expression node) {
    if (node.children().isEmpty()) {
      return node instanceof Literal || node instanceof ParameterSlot;
    }
    return !(node instanceof UnresolvedFunction
        || node instanceof ExpressionWithUnresolvedIdentifier);
  }

  /** Spark's parser reads the keyword as the name of a column. */
  private static boolean isDefault(Expression value) {
    return value instanceof UnresolvedAttribute column && column.name().equalsIgnoreCase("DEFAULT");
  }
}
