package io.arrowraft.sql.plan;

import static io.arrowraft.spark.shared.catalyst.Trees.everywhere;
import static io.arrowraft.spark.shared.catalyst.Trees.list;
import static io.arrowraft.spark.shared.catalyst.Trees.seq;

import io.arrowraft.sql.text.Dialect;
import java.util.List;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.analysis.UnresolvedFunction;
import org.apache.spark.sql.catalyst.analysis.UnresolvedHaving;
import org.apache.spark.sql.catalyst.analysis.UnresolvedSubqueryColumnAliases;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Exists;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.InSubquery;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Distinct;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias$;
import org.apache.spark.sql.catalyst.plans.logical.UnresolvedHint;
import org.apache.spark.sql.types.DataTypes;
import scala.Option;

/** Rewrites the forms of a parsed query that Catalyst rejects or plans badly. */
final class QueryRewrites {
  /** The functions with which {@link SyntaxRewrites} marks a quantified subquery. */
  static final String ALL = "arrowraft_all";

  static final String ANY = "arrowraft_any";

  private static final Expression UNKNOWN = new Literal(null, DataTypes.BooleanType);

  private QueryRewrites() {}

  static LogicalPlan apply(LogicalPlan parsed, Dialect dialect) {
    boolean mysql = dialect == Dialect.MYSQL;
    return PlanTrees.transform(
        parsed,
        node ->
            (mysql ? inAsValue(orderAfterDistinct(node)) : node)
                .transformExpressionsDown(everywhere(QueryRewrites::expression)));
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

  /**
   * Makes {@code IN (query)} unknown if a NULL prevents a match, wherever it is used as a value.
   */
  private static LogicalPlan inAsValue(LogicalPlan node) {
    if (node instanceof Project || node instanceof Aggregate) {
      return node.transformExpressionsUp(everywhere(QueryRewrites::threeValued));
    }
    return node instanceof Filter || node instanceof UnresolvedHaving || node instanceof Join
        ? node.mapExpressions(QueryRewrites::operandsOfCondition)
        : node;
  }

  /** Leaves an {@code IN} that is itself a condition, which Spark evaluates correctly. */
  private static Expression operandsOfCondition(Expression condition) {
    if (condition instanceof And || condition instanceof Or || condition instanceof Not) {
      return condition.mapChildren(QueryRewrites::operandsOfCondition);
    }
    return condition instanceof InSubquery
        ? condition
        : condition.transformUp(everywhere(QueryRewrites::threeValued));
  }

  /** Spark returns false instead of NULL. */
  private static Expression threeValued(Expression expression) {
    if (!(expression instanceof InSubquery in) || in.values().size() != 1) {
      return expression;
    }
    LogicalPlan rows = asValues(in.query().plan());
    Expression hasNull = exists(new Filter(new IsNull(value()), rows));
    Expression comparesNull = new And(new IsNull(in.values().head()), exists(rows));
    Expression unmatched = new And(new Or(hasNull, comparesNull), UNKNOWN);
    // Unlike OR, this hides the IN from a NOT around it, which Spark treats specially.
    return new If(in, PlanTrees.literal(true), unmatched);
  }

  private static Expression exists(LogicalPlan rows) {
    return new Exists(
        rows, seq(List.of()), NamedExpression.newExprId(), seq(List.of()), Option.empty());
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

  /**
   * Lets the {@code ORDER BY} after {@code DISTINCT} or {@code HAVING} repeat a selected
   * expression.
   */
  private static LogicalPlan orderAfterDistinct(LogicalPlan node) {
    if (!(node instanceof Sort sort
        && (sort.child() instanceof Distinct || sort.child() instanceof UnresolvedHaving))) {
      return node;
    }
    LogicalPlan select = sort.child().children().head();
    while (select instanceof UnresolvedHint || select instanceof UnresolvedHaving) {
      select = select.children().head();
    }
    List<NamedExpression> items =
        select instanceof Project project
            ? list(project.projectList())
            : select instanceof Aggregate grouped
                ? list(grouped.aggregateExpressions())
                : List.of();
    List<Alias> aliases =
        items.stream().filter(Alias.class::isInstance).map(Alias.class::cast).toList();
    return sort.transformExpressionsDown(everywhere(part -> selected(part, aliases)));
  }

  private static Expression selected(Expression ordered, List<Alias> aliases) {
    if (ordered instanceof UnresolvedAttribute column
        && column.nameParts().size() == 1
        && aliases.stream().anyMatch(a -> a.name().equalsIgnoreCase(column.nameParts().head()))) {
      return ordered;
    }
    for (Alias alias : aliases) {
      if (!(ordered instanceof Literal) && isSame(alias.child(), ordered)) {
        return UnresolvedAttribute.quoted(alias.name());
      }
    }
    return ordered;
  }

  private static boolean isSame(Expression first, Expression second) {
    if (!(first instanceof UnresolvedAttribute a && second instanceof UnresolvedAttribute b)) {
      return first.equals(second);
    }
    int parts = Math.min(a.nameParts().size(), b.nameParts().size());
    return suffix(a, parts).equalsIgnoreCase(suffix(b, parts));
  }

  private static String suffix(UnresolvedAttribute column, int parts) {
    List<String> name = list(column.nameParts());
    return String.join(".", name.subList(name.size() - parts, name.size()));
  }
}
