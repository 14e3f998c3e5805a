package io.arrowraft.spark.extensions;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.scan.ScanRelations;
import io.arrowraft.spark.write.TargetReads;
import java.util.List;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.execution.columnar.InMemoryRelation;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.execution.datasources.v2.WriteToDataSourceV2;
import org.apache.spark.sql.execution.streaming.sources.MicroBatchWrite;
import scala.Option;

/**
 * Passes all scans of a write statement, including those in subqueries, to its {@link TargetReads}.
 * Leaves the plan unchanged. Must run before any rule that replaces a scan by its result.
 *
 * <p>It also rejects a statement that reads its target from Spark's cache. That is possible only in
 * a session without {@link ReadTimestampRule}.
 */
final class TargetReadsRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    WrittenTables written = new WrittenTables(plan);
    if (written.isEmpty()) {
      return plan;
    }
    // Search the whole plan, because the definitions of a WITH clause may be outside the command.
    List<LogicalPlan> nodes = Trees.nodesWithSubqueries(plan, LogicalPlan.class);
    for (LogicalPlan node : nodes) {
      if (node instanceof InMemoryRelation cache) {
        requireOtherTables(cache, written);
      } else if (writeOf(node) instanceof TargetReads.Holder holder) {
        nodes.forEach(each -> ScanRelations.scanOf(each).ifPresent(holder.targetReads()::add));
      }
    }
    return plan;
  }

  /** Returns the data source's write that a node runs, or null if there is none. */
  @SuppressWarnings("deprecation") // Spark still plans micro-batches as WriteToDataSourceV2
  static Object writeOf(LogicalPlan node) {
    if (node instanceof WriteToDataSourceV2 stream
        && stream.batchWrite() instanceof MicroBatchWrite batch) {
      return batch.writeSupport();
    }
    return node instanceof V2WriteCommand
            && Trees.field(node, "write").orElse(null) instanceof Option<?> write
            && write.isDefined()
        ? write.get()
        : null;
  }

  private static void requireOtherTables(InMemoryRelation cache, WrittenTables written) {
    for (DataSourceV2Relation relation :
        Trees.nodesWithSubqueries(cache.cacheBuilder().logicalPlan(), DataSourceV2Relation.class)) {
      if (written.areReadBy(relation)) {
        throw TikvException.of(
            TikvException.Code.CONFLICT,
            "The statement would read its own target from a cache of %s, which may be stale. Nothing was changed. Uncache that data, or pass the connector's jar with --jars, so that writes bypass such caches."
                .formatted(relation.table().name()));
      }
    }
  }
}
