package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.changelog.ChangeFeed;
import io.arrowraft.spark.changelog.reader.ChangeRows;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.version.SparkInternals;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.AttributeSet;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.optimizer.InlineCTE;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Deduplicate;
import org.apache.spark.sql.catalyst.plans.logical.DeduplicateWithinWatermark;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.streaming.StreamingRelationV2;
import scala.collection.immutable.Seq;

/**
 * Removes the columns that a streaming query does not use from its table streams and change
 * streams, so that schema changes to those columns do not fail it. Spark prunes only batch scans.
 */
final class StreamPruning {
  /**
   * The attributes that any part of the query uses. One set for the whole query keeps the
   * occurrences of a source equal, which Spark requires to treat them as one source.
   */
  private final Set<ExprId> used = new HashSet<>();

  private StreamPruning() {}

  static LogicalPlan pruned(LogicalPlan analyzed) {
    if (!isPrunable(analyzed)) {
      return analyzed;
    }
    // The references to a WITH query hide which of its columns are used.
    LogicalPlan query = SparkInternals.create(InlineCTE.class).apply(analyzed);
    StreamPruning pruning = new StreamPruning();
    pruning.use(query.outputSet());
    // Parents precede their children.
    Trees.nodes(query, LogicalPlan.class).forEach(pruning::useInputsOf);
    return query.transformUp(Trees.everywhere(pruning::prune));
  }

  private void useInputsOf(LogicalPlan node) {
    if (node instanceof Project project && isPrunable(project)) {
      Trees.list(project.projectList()).stream()
          .filter(this::isUsed)
          .forEach(column -> use(((Expression) column).references()));
      return;
    }
    if (node instanceof Expand expand && isPrunable(expand)) {
      usedProjections(expand).forEach(row -> use(AttributeSet.apply(row)));
      return;
    }
    use(node.references());
    boolean usesOnlyReferences =
        node instanceof Aggregate
            || node instanceof Deduplicate
            || node instanceof DeduplicateWithinWatermark
            || ChangeSequenceRule.isTransparent(node);
    if (!usesOnlyReferences) {
      node.children().foreach(child -> use(child.outputSet()));
    }
  }

  private boolean use(AttributeSet columns) {
    return used.addAll(Trees.list(columns.toSeq()).stream().map(NamedExpression::exprId).toList());
  }

  private boolean isUsed(NamedExpression column) {
    return used.contains(column.exprId());
  }

  private LogicalPlan prune(LogicalPlan node) {
    if (node instanceof Project project && isPrunable(project)) {
      return retain(node, "projectList", project.projectList(), this::isUsed);
    }
    if (node instanceof Expand expand && isPrunable(expand)) {
      return Trees.copy(
          retain(node, "output", expand.output(), this::isUsed),
          Map.of("projections", old -> Trees.seq(usedProjections(expand))));
    }
    // The change metadata stays for ChangeSequenceRule.
    return isConnectorSource(node)
        ? retain(
            node,
            "output",
            node.output(),
            column -> isUsed(column) || ChangeRows.METADATA_COLUMNS.contains(column.name()))
        : node;
  }

  /** Returns the projections of a sliding window or of grouping sets, without unused columns. */
  private List<Seq<Expression>> usedProjections(Expand expand) {
    List<Integer> kept =
        IntStream.range(0, expand.output().size())
            .filter(index -> isUsed(expand.output().apply(index)))
            .boxed()
            .toList();
    return Trees.list(expand.projections()).stream()
        .map(row -> Trees.seq(kept.stream().map(Trees.list(row)::get).toList()))
        .toList();
  }

  private static <T> LogicalPlan retain(
      LogicalPlan node, String field, Seq<T> columns, Predicate<T> keep) {
    List<T> kept = Trees.list(columns).stream().filter(keep).toList();
    return Trees.copy(node, Map.of(field, old -> Trees.seq(kept)));
  }

  private static boolean isPrunable(LogicalPlan node) {
    return node.exists(StreamPruning::isConnectorSource);
  }

  private static boolean isConnectorSource(LogicalPlan node) {
    return node instanceof StreamingRelationV2 source
        && (source.table() instanceof TikvTable || ChangeFeed.of(source.table()).isPresent());
  }
}
