package io.arrowraft.sql.optimize;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.plan.PlanTrees;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Ascending$;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GreaterThan;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.NullsFirst$;
import org.apache.spark.sql.catalyst.expressions.RowNumber;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SubExprUtils;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.expressions.WindowSpecDefinition;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Offset;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import org.apache.spark.sql.catalyst.trees.TreePattern;
import scala.Option;
import scala.collection.immutable.Seq;

/**
 * Replaces the {@code LIMIT} of a correlated subquery with a filter on {@code row_number()}.
 *
 * <p>Catalyst does the same, but only if each correlated condition compares two bare columns. For a
 * condition such as {@code CAST(b.k AS BIGINT) = a.k}, it applies the limit once for all outer rows
 * and drops the order, which gives a wrong result. It decorrelates windows correctly.
 */
public final class CorrelatedLimits {
  private CorrelatedLimits() {}

  public static LogicalPlan rewrite(LogicalPlan resolved) {
    return resolved.containsPattern(TreePattern.PLAN_EXPRESSION())
        ? PlanTrees.transform(resolved, CorrelatedLimits::rewriteNode)
        : resolved;
  }

  private static LogicalPlan rewriteNode(LogicalPlan node) {
    if (!(node instanceof GlobalLimit limit
        && limit.child() instanceof LocalLimit local
        && SubExprUtils.hasOuterReferences(local.child()))) {
      return node;
    }
    LogicalPlan rows = local.child();
    if (rows instanceof Offset offset) {
      Expression skipped = offset.offsetExpr();
      return numbered(offset.child(), skipped, new Add(skipped, limit.limitExpr()));
    }
    boolean oneRow = rows.maxRows().isDefined() && (Long) rows.maxRows().get() <= 1;
    return oneRow ? node : numbered(rows, PlanTrees.literal(0), limit.limitExpr());
  }

  /** Keeps the rows whose number is above {@code skipped} and at most {@code last}. */
  private static LogicalPlan numbered(LogicalPlan rows, Expression skipped, Expression last) {
    if (rows instanceof Project project) {
      return new Project(project.projectList(), numbered(project.child(), skipped, last));
    }
    SortOrder any =
        new SortOrder(
            PlanTrees.literal(0), Ascending$.MODULE$, NullsFirst$.MODULE$, seq(List.of()));
    Seq<SortOrder> order = rows instanceof Sort sort ? sort.order() : seq(List.of(any));
    LogicalPlan input = rows instanceof Sort sort ? sort.child() : rows;
    RowNumber function = new RowNumber();
    WindowSpecDefinition all = new WindowSpecDefinition(seq(List.of()), order, function.frame());
    Alias number = PlanTrees.alias(new WindowExpression(function, all), "position");
    Expression kept =
        new And(
            new GreaterThan(number.toAttribute(), skipped),
            new LessThanOrEqual(number.toAttribute(), last));
    LogicalPlan window =
        new Window(seq(List.of(number)), seq(List.of()), order, input, Option.empty());
    List<NamedExpression> columns = new ArrayList<>();
    rows.output().foreach(columns::add);
    return new Project(seq(columns), new Filter(kept, window));
  }
}
