package io.arrowraft.spark.extensions.workarounds;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.HigherOrderFunction;
import org.apache.spark.sql.catalyst.expressions.InSubquery;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Nondeterministic;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeRows;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.types.Metadata;
import scala.Option;

/**
 * Workaround for a Spark limitation: {@link MergeRows}, which evaluates the assignments of a {@code
 * MERGE}, accepts neither non-deterministic functions such as {@code uuid()} nor most subqueries.
 * This rule moves them into a projection below it, where Spark evaluates them once for each joined
 * row.
 *
 * <p>Affects Spark 4.1 to 4.3. SPARK-57685 covers non-deterministic functions. No Spark ticket is
 * known for subqueries.
 */
public final class MergeValuesRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.resolveOperators(
        Trees.everywhere(
            node ->
                node instanceof V2WriteCommand write
                        && node.resolved()
                        && write.query() instanceof MergeRows merge
                        && TikvTable.isTargetOf(write)
                    ? (LogicalPlan) write.withNewQuery(withProjectedValues(merge))
                    : node));
  }

  private static LogicalPlan withProjectedValues(MergeRows merge) {
    List<NamedExpression> columns = new ArrayList<>(Trees.list(merge.child().output()));
    LogicalPlan rewritten = merge.mapExpressions(value -> project(value, columns));
    return columns.size() == merge.child().output().size()
        ? merge
        : rewritten.withNewChildren(
            Trees.seq(List.<LogicalPlan>of(new Project(Trees.seq(columns), merge.child()))));
  }

  /**
   * Replaces the unsupported subexpressions of {@code value} with references to new columns, which
   * are appended to {@code columns}.
   */
  private static Expression project(Expression value, List<NamedExpression> columns) {
    if (!(isNondeterministic(value)
        || value instanceof InSubquery
        || value instanceof SubqueryExpression)) {
      return value.mapChildren(part -> project(part, columns));
    }
    Alias column =
        new Alias(
            value,
            "_merge_value",
            NamedExpression.newExprId(),
            Trees.seq(List.of()),
            Option.<Metadata>empty(),
            Trees.seq(List.of()));
    columns.add(column);
    return column.toAttribute();
  }

  /**
   * Returns whether the expression is itself a source of non-determinism and must move to the
   * projection. A higher-order function moves as a whole, because it evaluates its lambda for each
   * element.
   */
  private static boolean isNondeterministic(Expression value) {
    return !value.deterministic()
        && (value instanceof Nondeterministic
            || value instanceof HigherOrderFunction
            || value.children().forall(Expression::deterministic));
  }
}
