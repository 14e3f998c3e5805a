package io.arrowraft.sql.optimize;

import io.arrowraft.sql.plan.PlanTrees;
import org.apache.spark.sql.catalyst.expressions.Exists;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.plans.logical.GlobalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LocalLimit;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;

/**
 * Removes the limit from {@code EXISTS (SELECT 1 FROM t WHERE ... LIMIT 1)}. It does not affect the
 * result, but Catalyst would number all rows of the table to decorrelate it.
 */
public final class ExistsLimits {
  private ExistsLimits() {}

  public static LogicalPlan remove(LogicalPlan plan) {
    return PlanTrees.transformExpressions(
        plan,
        node ->
            node instanceof Exists exists ? exists.withNewPlan(withoutLimit(exists.plan())) : node);
  }

  private static LogicalPlan withoutLimit(LogicalPlan query) {
    return query instanceof GlobalLimit global
            && global.child() instanceof LocalLimit local
            && local.limitExpr() instanceof Literal literal
            && literal.value() instanceof Integer count
            && count > 0
        ? local.child()
        : query;
  }
}
