package io.arrowraft.spark.optimizer;

import java.util.List;
import org.apache.spark.sql.catalyst.expressions.DynamicPruningSubquery;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.trees.TreePattern;

/**
 * Rule that takes from our scans the dynamic prunings that hold others. Each has a copy of its
 * join's build side. Spark makes them for any column that a scan offers, and ours offer all, so the
 * plan would double with each join of a chain: TPC-DS q64 has eighteen tables. Comes before all
 * rules that look into subqueries.
 */
public final class NestedPruningRule extends OptionalRule {
  static boolean holdsPruning(LogicalPlan plan) {
    return plan.containsPattern(TreePattern.DYNAMIC_PRUNING_SUBQUERY());
  }

  @Override
  LogicalPlan rewrite(LogicalPlan plan) {
    return holdsPruning(plan)
        ? plan.transformUp(
            Trees.everywhere(node -> node instanceof Filter filter ? flat(filter) : node))
        : plan;
  }

  private static LogicalPlan flat(Filter filter) {
    List<Expression> all = Trees.conjuncts(filter.condition());
    List<Expression> kept =
        all.stream()
            .filter(
                each ->
                    !(each instanceof DynamicPruningSubquery pruning
                        && holdsPruning(pruning.plan())))
            .toList();
    return kept.size() < all.size() && isOurs(filter) ? Trees.filter(kept, filter.child()) : filter;
  }

  private static boolean isOurs(LogicalPlan plan) {
    return Trees.list(plan.collectLeaves()).stream()
        .allMatch(leaf -> Trees.scanOf(leaf).isPresent());
  }
}
