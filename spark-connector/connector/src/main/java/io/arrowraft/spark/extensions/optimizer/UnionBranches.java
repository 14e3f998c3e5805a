package io.arrowraft.spark.extensions.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.InnerLike;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.Join;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.catalyst.trees.TreePattern;

/**
 * Distributes joins over a {@code UNION ALL} of large tables, because a pipeline has one source.
 */
final class UnionBranches {
  private UnionBranches() {}

  /**
   * Splits a deterministic plan into plans that have the same rows together: one for each branch of
   * the union above its largest scan, or the plan itself if there is no such union.
   */
  static List<LogicalPlan> of(LogicalPlan plan) {
    List<LogicalPlan> inputs = Trees.list(plan.children());
    if (plan instanceof Union) {
      return inputs.stream().flatMap(input -> of(renamed(input, plan)).stream()).toList();
    } else if (!plan.containsPattern(TreePattern.UNION())
        || !(plan instanceof Project
            || plan instanceof Filter
            || (plan instanceof Join join && join.joinType() instanceof InnerLike))) {
      return List.of(plan);
    }
    LogicalPlan largest = Collections.max(inputs, Comparator.comparingLong(UnionBranches::rows));
    List<LogicalPlan> branches = of(largest);
    return branches.size() == 1
        ? List.of(plan)
        : branches.stream()
            .map(branch -> plan.mapChildren(input -> input == largest ? branch : input))
            .toList();
  }

  private static long rows(LogicalPlan plan) {
    return ScanRelations.scansOf(plan).stream().mapToLong(TikvScan::estimateRowsRead).sum();
  }

  private static LogicalPlan renamed(LogicalPlan branch, LogicalPlan union) {
    List<NamedExpression> columns = new ArrayList<>();
    for (Attribute own : Trees.list(branch.output())) {
      Attribute shared = union.output().apply(columns.size());
      columns.add(own.exprId().equals(shared.exprId()) ? own : Trees.alias(own, shared));
    }
    return new Project(Trees.seq(columns), branch);
  }
}
