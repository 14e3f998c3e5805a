package io.arrowraft.spark.planner.workarounds;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.BinaryComparison;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.InSet;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.StartsWith;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sample;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.types.DataTypes;

/**
 * Workaround for Spark's reordering of the filters on a DataSource V2 table. Spark moves the
 * conjuncts that have a subquery behind all others. In {@code n <> (SELECT 0) AND 10 / n > 1}, the
 * division would then run before its guard, whereas a file source keeps the order. {@code
 * OrderedPushDown} keeps the order of the other conjuncts.
 *
 * <p>The rule moves the first such conjunct, and all later ones that might fail, to a second filter
 * above a projection. Spark does not offer that filter to the source, and later merges it with the
 * remaining conjuncts of the first. {@code PushDownRule} still pushes down those that cannot fail.
 *
 * <p>Affects Spark 4.1 and 4.2. No Spark ticket is known.
 */
public final class FilterOrderRule extends Rule<LogicalPlan> {
  /** The nodes of the predicates from which key ranges are derived. Any other node might fail. */
  private static final List<Class<?>> INFALLIBLE =
      List.of(
          Attribute.class,
          GetStructField.class,
          Literal.class,
          And.class,
          Or.class,
          Not.class,
          IsNull.class,
          IsNotNull.class,
          BinaryComparison.class,
          In.class,
          InSet.class,
          StartsWith.class);

  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(
        Trees.everywhere(
            node ->
                node instanceof Filter filter && isScan(filter.child()) ? split(filter) : node));
  }

  /** Spark pushes down a sample first, so that a filter above it ends up on the table. */
  private static boolean isScan(LogicalPlan node) {
    return node instanceof Sample sample
        ? isScan(sample.child())
        : MistranslationRule.isTikvRelation(node);
  }

  private static LogicalPlan split(Filter filter) {
    List<Expression> offered = new ArrayList<>();
    List<Expression> ordered = new ArrayList<>();
    for (Expression conjunct : Trees.conjuncts(filter.condition())) {
      boolean offer =
          ordered.isEmpty() ? !SubqueryExpression.hasSubquery(conjunct) : cannotFail(conjunct);
      (offer ? offered : ordered).add(conjunct);
    }
    if (ordered.size() < 2) {
      return filter;
    }
    List<NamedExpression> columns = List.copyOf(Trees.list(filter.output()));
    return Trees.filter(
        ordered, new Project(Trees.seq(columns), Trees.filter(offered, filter.child())));
  }

  private static boolean cannotFail(Expression node) {
    boolean itself =
        node instanceof Cast cast
            ? cast.child().dataType().equals(DataTypes.BinaryType)
                && cast.dataType().equals(DataTypes.StringType)
            : INFALLIBLE.stream().anyMatch(kind -> kind.isInstance(node));
    return itself && Trees.list(node.children()).stream().allMatch(FilterOrderRule::cannotFail);
  }
}
