package io.arrowraft.spark.planner.workarounds;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.table.ClusterTable;
import io.arrowraft.spark.planner.table.ClusterTableCatalog;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.ConditionalExpression;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.In;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.KnownNotNull;
import org.apache.spark.sql.catalyst.expressions.KnownNullable;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.Predicate;
import org.apache.spark.sql.catalyst.expressions.ScalarSubquery;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Count;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.UnaryNode;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DecimalType;

/**
 * Workaround for bugs in Spark's translation of Catalyst expressions to connector expressions. The
 * rule wraps each affected expression in a tag that does not change its value. Spark then skips
 * pushdown, and the connector's pushdown rule, which ignores tags, pushes down what it supports.
 * The bugs are:
 *
 * <ul>
 *   <li>Spark asserts that the operands of AND, OR and NOT are predicates, which NULL and casts are
 *       not: {@code count(flag OR NULL)} fails with an internal error.
 *   <li>Spark translates the count of any constant to COUNT(*), even {@code count(DISTINCT 1)}.
 *   <li>Spark does not pass on the decimal precision settings with which a view or Dataset was
 *       created.
 *   <li>Spark never stops trying to fold a constant that fails, such as the last argument of {@code
 *       if(n > 0, n, 1 / 0)}.
 *   <li>Since 4.2, Spark folds the results of scalar subqueries into a filter when the scan starts,
 *       regardless of guards, and so fails on {@code (SELECT z) = 0 OR n > 1 / (SELECT z)}.
 * </ul>
 *
 * <p>Affects Spark 4.1 to 4.3. No Spark ticket is known for these bugs.
 */
public final class MistranslationRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(Trees.everywhere(node -> isAboveTikvTable(node) ? tagged(node) : node));
  }

  public static boolean isAboveTikvTable(LogicalPlan node) {
    return node instanceof UnaryNode unary && leadsToTikvTable(unary.child());
  }

  private static boolean leadsToTikvTable(LogicalPlan node) {
    return isTikvRelation(node) || isAboveTikvTable(node);
  }

  /** Spark wraps the table of a row-level operation or a change query, but keeps its catalog. */
  static boolean isTikvRelation(LogicalPlan node) {
    return node instanceof DataSourceV2Relation relation
        && (relation.table() instanceof ClusterTable
            || relation.catalog().exists(ClusterTableCatalog.class::isInstance));
  }

  private static LogicalPlan tagged(LogicalPlan node) {
    LogicalPlan tagged = node.transformExpressionsUp(Trees.everywhere(MistranslationRule::guarded));
    if (node.expressions().exists(each -> each.exists(MistranslationRule::isConnective))) {
      tagged = tagged.mapChildren(MistranslationRule::withTaggedOperands);
    }
    return tagged instanceof Filter filter && SubqueryExpression.hasSubquery(filter.condition())
        ? withoutEarlyFolding(filter)
        : tagged;
  }

  /**
   * Tags what can fail on the result of a subquery. The first condition on a table has no guard and
   * is exempt, so that {@code id > (SELECT ...) - 10} still narrows the key range.
   */
  private static LogicalPlan withoutEarlyFolding(Filter filter) {
    List<Expression> conjuncts = new ArrayList<>();
    boolean isFirst = isTikvRelation(filter.child());
    for (Expression conjunct : Trees.conjuncts(filter.condition())) {
      conjuncts.add(
          isFirst && !conjunct.exists(MistranslationRule::isConditional)
              ? conjunct
              : conjunct.transformUp(
                  Trees.everywhere(part -> mayFailOnSubquery(part) ? tag(part) : part)));
      isFirst &= conjunct instanceof IsNotNull;
    }
    return Trees.filter(conjuncts, filter.child());
  }

  private static boolean isConditional(Expression part) {
    return part instanceof ConditionalExpression
        || part instanceof And
        || part instanceof Or
        || part instanceof In;
  }

  private static boolean isConnective(Expression part) {
    return part instanceof And || part instanceof Or || part instanceof Not;
  }

  /** Spark inlines a projection first, after which {@code n = 1} can be the constant NULL. */
  private static LogicalPlan withTaggedOperands(LogicalPlan input) {
    return input instanceof Project
        ? input.mapExpressions(
            column ->
                column instanceof Alias alias
                        && isNotPredicate(alias.child())
                        && (alias.child() instanceof Literal
                            || alias.dataType() instanceof BooleanType)
                    ? alias.mapChildren(MistranslationRule::tag)
                    : column)
        : input;
  }

  private static Expression guarded(Expression part) {
    if (isConnective(part)) {
      return part.mapChildren(operand -> isNotPredicate(operand) ? tag(operand) : operand);
    }
    if (part instanceof AggregateExpression call && call.isDistinct()) {
      return call.mapChildren(
          function ->
              function instanceof Count
                  ? function.mapChildren(value -> value instanceof Literal ? tag(value) : value)
                  : function);
    }
    return hasOtherDecimalRules(part) || isFailingConstant(part) ? tag(part) : part;
  }

  /** The optimizer has already replaced every other constant with a literal. */
  private static boolean isFailingConstant(Expression part) {
    return part.contextIndependentFoldable() && !(part instanceof Literal);
  }

  private static boolean mayFailOnSubquery(Expression part) {
    boolean cannotFail =
        part instanceof SubqueryExpression
            || part instanceof Predicate
            || (part instanceof Cast cast
                && Cast.canUpCast(cast.child().dataType(), cast.dataType()));
    return !cannotFail
        && part.references().isEmpty()
        && part.exists(ScalarSubquery.class::isInstance);
  }

  private static boolean isNotPredicate(Expression operand) {
    return operand instanceof Cast || (operand instanceof Literal && operand.nullable());
  }

  /** The two sets of rules agree on all results below the maximum precision. */
  private static boolean hasOtherDecimalRules(Expression part) {
    return part instanceof BinaryArithmetic arithmetic
        && arithmetic.dataType() instanceof DecimalType result
        && result.precision() == DecimalType.MAX_PRECISION()
        && arithmetic.evalContext().allowDecimalPrecisionLoss()
            != SQLConf.get().decimalOperationsAllowPrecisionLoss();
  }

  public static Expression tag(Expression part) {
    return part.nullable() ? new KnownNullable(part) : new KnownNotNull(part);
  }
}
