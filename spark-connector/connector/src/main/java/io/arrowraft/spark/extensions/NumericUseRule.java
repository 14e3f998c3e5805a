package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NativeColumn;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Between;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.aggregate.Average;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Deduplicate;
import org.apache.spark.sql.catalyst.plans.logical.DeduplicateWithinWatermark;
import org.apache.spark.sql.catalyst.plans.logical.Distinct;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.types.NumericType;

/**
 * Reads the stored number of a {@code TINYINT(1)} or a {@code YEAR} where a query uses the column
 * as a number, as in {@code active = 1} or {@code sum(active)}. Spark sees a BOOLEAN and a DATE,
 * and would reject these expressions. A cast would be wrong for values other than 0 and 1, so the
 * rule applies only where the {@link NativeColumn} is in scope.
 */
public final class NumericUseRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperatorsUp(
        Trees.everywhere(
            node ->
                node.resolved() || !node.childrenResolved()
                    ? node
                    : node.transformExpressionsUp(
                        Trees.everywhere(use -> withNumbers(use, node)))));
  }

  private static Expression withNumbers(Expression use, LogicalPlan operator) {
    if (use instanceof Between range && !use.resolved()) {
      return withNumericInput(range, operator);
    }
    if (!acceptsNumbers(use) || !use.childrenResolved() || use.checkInputDataTypes().isSuccess()) {
      return use;
    }
    Expression numeric =
        use.mapChildren(
            operand ->
                operand instanceof Attribute column
                    ? storedValue(column, operator).orElse(operand)
                    : operand);
    return numeric.children().forall(NumericUseRule::isNumber) ? numeric : use;
  }

  /** The comparisons of a BETWEEN refer to its input only indirectly. */
  private static Expression withNumericInput(Between range, LogicalPlan operator) {
    if (!(range.input() instanceof Attribute column)
        || !isNumber(range.lower())
        || !isNumber(range.upper())) {
      return range;
    }
    return storedValue(column, operator)
        .filter(NumericUseRule::isNumber)
        .map(stored -> new Between(stored, range.lower(), range.upper()))
        .orElse(range);
  }

  private static boolean isNumber(Expression value) {
    return value.resolved() && value.dataType() instanceof NumericType;
  }

  /** After {@code select("active").distinct()}, one row stands for the stored numbers 1 and 5. */
  private static boolean deduplicates(LogicalPlan node, Attribute column) {
    if (node instanceof Deduplicate || node instanceof DeduplicateWithinWatermark) {
      return node.references().contains(column);
    }
    return node instanceof Distinct && node.outputSet().contains(column);
  }

  private static boolean acceptsNumbers(Expression use) {
    return use instanceof BinaryComparison
        || use instanceof BinaryArithmetic
        || use instanceof In
        || use instanceof Coalesce
        || use instanceof Sum
        || use instanceof Average;
  }

  private static Optional<Expression> storedValue(Attribute column, LogicalPlan operator) {
    if (!column.resolved() || operator.exists(node -> deduplicates(node, column))) {
      return Optional.empty();
    }
    return Trees.nodes(operator, DataSourceV2Relation.class).stream()
        .filter(relation -> relation.outputSet().contains(column))
        .flatMap(relation -> nativeColumn(relation, column.name()).stream())
        .filter(
            stored ->
                operator
                    .children()
                    .exists(
                        input ->
                            input.outputSet().contains(stored)
                                || Trees.indexOf(stored, Trees.list(input.metadataOutput())) >= 0))
        .<Expression>map(stored -> reference(stored, column, operator))
        .findFirst();
  }

  /**
   * Keeps the name from which Spark derives that of a result column, such as {@code sum(active)}.
   */
  private static Attribute reference(Attribute stored, Attribute column, LogicalPlan operator) {
    // An outer join makes even a key nullable.
    Attribute nullable = stored.withNullability(true);
    return operator instanceof Aggregate || operator instanceof Project
        ? nullable.withName(column.name())
        : nullable;
  }

  private static Optional<Attribute> nativeColumn(DataSourceV2Relation relation, String name) {
    if (!(relation.table() instanceof TikvTable table)) {
      return Optional.empty();
    }
    return table
        .tableSchema()
        .column(name)
        .filter(column -> !table.mapping().isStored(column))
        .map(
            column ->
                relation.getMetadataAttributeByName(
                    new NativeColumn(table.tableSchema(), column).name()));
  }
}
