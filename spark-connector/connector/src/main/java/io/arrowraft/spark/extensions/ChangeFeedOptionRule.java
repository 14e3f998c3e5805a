package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.ConnectorTable;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.catalyst.streaming.StreamingRelationV2;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Rejects Delta Lake's option {@code readChangeFeed} as soon as a table is resolved. A scan
 * validates its options only after analysis, which would first fail on {@code _change_type}.
 */
public final class ChangeFeedOptionRule extends Rule<LogicalPlan> {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    for (LogicalPlan leaf : Trees.list(plan.collectLeaves())) {
      if (leaf instanceof DataSourceV2Relation batch && batch.table() instanceof ConnectorTable) {
        TikvReadOptions.rejectReadChangeFeed(batch.options());
      } else if (leaf instanceof StreamingRelationV2 stream
          && stream.table() instanceof ConnectorTable) {
        TikvReadOptions.rejectReadChangeFeed(stream.extraOptions());
      }
    }
    return plan;
  }
}
