package io.arrowraft.sql.optimize;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import java.util.List;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedSubqueryColumnAliases;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Exists;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias$;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/** Rewrites the forms of a parsed query that Catalyst rejects or plans badly. */
final class QueryRewrites {
  /** The functions with which {@link SyntaxRewrites} marks a quantified subquery. */
  static final String ALL = "arrowraft_all";

  static final String ANY = "arrowraft_any";

  private static final Expression UNKNOWN = new Literal(null, DataTypes.BooleanType);

  private QueryRewrites() {}

  static LogicalPlan apply(LogicalPlan parsed) {
    return PlanTrees.transform(
        parsed, node -> node.transformExpressionsDown(everywhere(QueryRewrites::expression)));
  }

  private static Expression expression(Expression expression) {
    if (expression instanceof Exists exists) {
      return exists.withNewPlan(withoutLimit(exists.plan()));
    }
    // The parser writes x <> y as NOT (x = y), which differs from NOT (x = ANY ...).
    if (expression instanceof Not not
        && not.child() instanceof EqualTo equal
        && isQuantified(equal, ANY)) {
      return new Not(forAll(equal, false));
    }
    if (expression instanceof BinaryComparison comparison) {
      if (isQuantified(comparison, ALL)) {
        return forAll(comparison, false);
      } else if (isQuantified(comparison, ANY)) {
        return new Not(forAll(comparison, true));
      }
    }
    return expression;
  }

  /** Names the only column of a subquery, so that {@link #value} refers to it. */
  private static LogicalPlan asValues(LogicalPlan rows) {
    LogicalPlan named = new UnresolvedSubqueryColumnAliases(seq(List.of("value")), rows);
    return SubqueryAlias$.MODULE$.apply("compared", named);
  }

  private static Expression value() {
    return UnresolvedAttribute.quoted("value");
  }

  /** Drops the limit of {@code EXISTS}, for which Catalyst would number all rows of the table. */
  private static LogicalPlan withoutLimit(LogicalPlan query) {
    return query instanceof GlobalLimit global
            && global.child() instanceof LocalLimit local
            && local.limitExpr() instanceof Literal literal
            && literal.value() instanceof Integer count
            && count > 0
        ? local.child()
        : query;
  }

  private static boolean isQuantified(BinaryComparison comparison, String marker) {
    return comparison.right() instanceof UnresolvedFunction call
        && call.nameParts().head().equals(marker)
        && call.arguments().size() == 1
        && call.arguments().head() instanceof ScalarSubquery;
  }

  /**
   * Returns whether a comparison holds for all rows of its subquery, or fails for all of them. It
   * suffices to compare with the extremes; a NULL among the rows turns true into unknown.
   */
  private static Expression forAll(BinaryComparison comparison, boolean negated) {
    LogicalPlan rows = ((ScalarSubquery) comparison.right().children().head()).plan();
    Expression value = value();
    boolean below = comparison instanceof LessThan || comparison instanceof LessThanOrEqual;
    List<String> extremes =
        comparison instanceof EqualTo
            ? List.of("min", "max")
            : List.of(below != negated ? "min" : "max");
    Expression rowCount = PlanTrees.call("count", PlanTrees.literal(1));
    Expression complete = new EqualTo(rowCount, PlanTrees.call("count", value));
    Expression holds = new Or(aggregate(complete, rows), UNKNOWN);
    for (String extreme : extremes) {
      Expression bound = aggregate(PlanTrees.call(extreme, value), rows);
      Expression test = comparison.withNewChildren(seq(List.of(comparison.left(), bound)));
      holds = new And(negated ? new Not(test) : test, holds);
    }
    return new Or(aggregate(new EqualTo(rowCount, PlanTrees.literal(0)), rows), holds);
  }

  private static Expression aggregate(Expression result, LogicalPlan rows) {
    LogicalPlan query =
        new Project(seq(List.of(PlanTrees.alias(result, "result"))), asValues(rows));
    return new ScalarSubquery(
        query,
        seq(List.of()),
        NamedExpression.newExprId(),
        seq(List.of()),
        Option.empty(),
        Option.empty(),
        Option.empty());
  }
}
