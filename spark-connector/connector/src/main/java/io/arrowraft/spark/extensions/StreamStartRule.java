package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.changelog.ChangeFeed;
import io.arrowraft.spark.changelog.StreamedTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.plans.logical.AnalysisHelper$;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.streaming.StreamingRelationV2;
import org.apache.spark.sql.catalyst.streaming.WriteToStreamStatement;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Records in each change stream the timestamp at which its query is started. Spark requests the
 * first offset on another thread after {@code start()} has returned, so a stream that read the
 * clock then could miss the application's next commit.
 *
 * <p>The rule also replaces each streamed table with a {@link StreamedTable}, because Spark does
 * not tell a scan builder that its scan is for a stream, and applies {@link StreamPruning}.
 */
public final class StreamStartRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    if (!(plan instanceof WriteToStreamStatement start) || !start.child().analyzed()) {
      return plan;
    }
    Map<String, Long> timestamps = new HashMap<>();
    LogicalPlan query =
        AnalysisHelper$.MODULE$.allowInvokingTransformsInAnalyzer(
            () ->
                StreamPruning.pruned(start.child())
                    .transformDown(Trees.everywhere(node -> stamp(streamed(node), timestamps))));
    query.setAnalyzed();
    return plan.withNewChildren(Trees.seq(List.of(query)));
  }

  private static LogicalPlan streamed(LogicalPlan node) {
    return node instanceof StreamingRelationV2 source && source.table() instanceof TikvTable table
        ? Trees.copy(node, Map.of("table", old -> new StreamedTable(table, node.schema())))
        : node;
  }

  private static LogicalPlan stamp(LogicalPlan node, Map<String, Long> timestamps) {
    if (!(node instanceof StreamingRelationV2 source)
        || ConnectorOption.CHANGES_STARTED_AT.isSet(source.extraOptions())) {
      return node;
    }
    return ChangeFeed.of(source.table())
        .map(ChangeFeed::cluster)
        .or(
            () ->
                source.table() instanceof StreamedTable rows
                    ? Optional.of(rows.table().cluster())
                    : Optional.empty())
        .map(cluster -> timestamps.computeIfAbsent(cluster.address(), key -> cluster.timestamp()))
        .map(
            now ->
                new CaseInsensitiveStringMap(
                    Map.of(ConnectorOption.CHANGES_STARTED_AT.key(), "" + now)))
        .map(stamp -> TikvReadOptions.merged(source.extraOptions(), stamp))
        .map(options -> Trees.copy(node, Map.of("extraOptions", old -> options)))
        .orElse(node);
  }
}
