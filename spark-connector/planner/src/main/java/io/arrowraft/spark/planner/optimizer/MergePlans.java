package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.planner.scan.TikvScan;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.MonotonicallyIncreasingID;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.UserDefinedExpression;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.MergeRows;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Range;
import org.apache.spark.sql.catalyst.plans.logical.Union;
import org.apache.spark.sql.execution.datasources.HadoopFsRelation;
import org.apache.spark.sql.execution.datasources.LogicalRelation;
import org.apache.spark.sql.execution.datasources.PartitioningAwareFileIndex;

/** Recognizes the parts of a {@code MERGE} that decide whether its target can be read by key. */
public final class MergePlans {
  private MergePlans() {}

  /**
   * Returns whether an expression of a plan numbers the target rows, by which Spark detects a row
   * with several matches. The numbers only have to be distinct, so rows may be filtered before.
   */
  static boolean numbersTargetRows(Expression expression, LogicalPlan plan) {
    return expression instanceof Alias alias
        && alias.child() instanceof MonotonicallyIncreasingID
        && alias.name().equals(MergeRows.ROW_ID())
        && Trees.list(plan.collectLeaves()).stream()
            .allMatch(leaf -> ScanRelations.scanOf(leaf).filter(TikvScan::isRowLevel).isPresent());
  }

  /**
   * Returns whether a source returns the same rows each time that it runs. Otherwise, a key that
   * only the second run returns would not find its target row. A limit, a JDBC table and an RDD,
   * for example, do not qualify.
   */
  public static boolean isRepeatable(LogicalPlan source) {
    return source.deterministic()
        && Trees.nodes(source, LogicalPlan.class).stream().allMatch(MergePlans::isRepeatableNode);
  }

  private static boolean isRepeatableNode(LogicalPlan node) {
    // Spark assumes that a UDF is deterministic unless its author declares otherwise.
    return !node.expressions().exists(SubqueryExpression::hasSubquery)
        && !node.expressions().exists(each -> each.exists(UserDefinedExpression.class::isInstance))
        && (node instanceof Project
            || node instanceof Filter
            || node instanceof Union
            || node instanceof LocalRelation
            || node instanceof OneRowRelation
            || node instanceof Range
            || (node instanceof LogicalRelation files
                && files.relation() instanceof HadoopFsRelation listed
                // Other indexes query the catalog for their partitions on each run.
                && listed.location() instanceof PartitioningAwareFileIndex));
  }
}
