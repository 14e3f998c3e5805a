package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UserDefinedExpression;
import org.apache.spark.sql.catalyst.optimizer.ConvertToLocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.jspecify.annotations.Nullable;

/**
 * Runs the projections, filters and limits above pipelines on the Spark driver, in the way in which
 * Catalyst evaluates them over constant rows.
 */
final class DriverOperators {
  private DriverOperators() {}

  /** User-defined functions are excluded, because they may expect to run in a task. */
  static boolean canRun(LogicalPlan plan) {
    return !plan.exists(node -> !Trees.expressions(node, UserDefinedExpression.class).isEmpty())
        && evaluated(plan, scan -> List.of()) instanceof LocalRelation;
  }

  /** Returns the rows of a plan for which {@link #canRun} holds. */
  static PipelineHost.Rows open(
      LogicalPlan plan, Function<PipelineScan, List<InternalRow>> pipelines) {
    Iterator<InternalRow> rows =
        Trees.list(((LocalRelation) evaluated(plan, pipelines)).data()).iterator();
    return new PipelineHost.Rows() {
      @Override
      public @Nullable InternalRow next() {
        return rows.hasNext() ? rows.next() : null;
      }

      @Override
      public void close() {}
    };
  }

  private static LogicalPlan evaluated(
      LogicalPlan plan, Function<PipelineScan, List<InternalRow>> pipelines) {
    LogicalPlan result = withRows(plan, pipelines);
    LogicalPlan before;
    do { // Each pass evaluates only the lowest operator.
      before = result;
      result = ConvertToLocalRelation.apply(before);
    } while (!result.fastEquals(before));
    return result;
  }

  private static LogicalPlan withRows(
      LogicalPlan node, Function<PipelineScan, List<InternalRow>> pipelines) {
    return PipelineScan.of(node)
        .<LogicalPlan>map(
            scan -> Trees.localRelation(Trees.list(node.output()), pipelines.apply(scan)))
        .orElseGet(() -> node.mapChildren(child -> withRows(child, pipelines)));
  }

  /** Returns the lines of a plan for {@code EXPLAIN}. */
  static List<String> describe(LogicalPlan node) {
    Optional<PipelineScan> scan = PipelineScan.of(node);
    if (scan.isPresent()) {
      return scan.get().lines();
    }
    List<String> expressions = Trees.list(node.expressions()).stream().map(Trees::sql).toList();
    return PipelinePrinter.tree(
        node.nodeName() + " " + expressions, describe(node.children().head()));
  }
}
