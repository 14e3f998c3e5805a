package io.arrowraft.spark;

import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.KnownNotNull;
import org.apache.spark.sql.catalyst.expressions.KnownNullable;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Not;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.UnaryNode;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import scala.PartialFunction;

/**
 * Rule that keeps from Spark's push-down what would fail the query there. Its translation asserts
 * that the operands of AND, OR and NOT are predicates, and NULL and casts are none: {@code
 * count(flag OR NULL)} ends in an internal error. Such operands get a tag that changes no value.
 * Spark then offers nothing, and the connector's own rule, which sees through tags, pushes them.
 */
final class LogicalOperandsRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    return plan.transformUp(
        PartialFunction.fromFunction(node -> isAboveOurTable(node) ? tagged(node) : node));
  }

  private static boolean isAboveOurTable(LogicalPlan node) {
    return node instanceof UnaryNode unary && leadsToOurTable(unary.child());
  }

  private static boolean leadsToOurTable(LogicalPlan node) {
    return node instanceof DataSourceV2Relation relation
        ? relation.table() instanceof TikvTable
        : isAboveOurTable(node);
  }

  private static LogicalPlan tagged(LogicalPlan node) {
    return node.transformExpressionsUp(
        PartialFunction.fromFunction(
            part ->
                part instanceof And || part instanceof Or || part instanceof Not
                    ? part.mapChildren(LogicalOperandsRule::taggedOperand)
                    : part));
  }

  private static Expression taggedOperand(Expression operand) {
    if (operand instanceof Cast || (operand instanceof Literal && operand.nullable())) {
      return operand.nullable() ? new KnownNullable(operand) : new KnownNotNull(operand);
    }
    return operand;
  }
}
