package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.KeyValueView;
import io.arrowraft.spark.catalog.StagedTikvTable;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.changelog.ChangeFeed;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.write.RowLevelOperationTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.execution.datasources.v2.WriteToDataSourceV2;
import org.apache.spark.sql.execution.streaming.sources.WriteToMicroBatchDataSource;
import scala.Option;

/**
 * The connector's tables that a statement or micro-batch writes. They are identified in the
 * cluster, so that a read through another catalog, alias or address is recognized.
 */
final class WrittenTables {
  /**
   * A written table.
   *
   * @param id empty if the statement creates or replaces the table
   */
  private record Target(TikvCluster cluster, TableName name, OptionalLong id) {}

  private final List<Target> targets = new ArrayList<>();

  @SuppressWarnings("deprecation") // Spark still plans micro-batches as WriteToDataSourceV2
  WrittenTables(LogicalPlan plan) {
    for (LogicalPlan node : Trees.nodes(plan, LogicalPlan.class)) {
      if (node instanceof V2WriteCommand
          || node instanceof WriteToMicroBatchDataSource
          || node instanceof WriteToDataSourceV2) {
        // The target is the first field. Whether it is optional depends on Spark's version.
        Object first = node.productElement(0);
        Object target = first instanceof Option<?> known && known.isDefined() ? known.get() : first;
        if (target instanceof DataSourceV2Relation relation) {
          add(relation.table());
        }
      }
    }
  }

  private void add(Table written) {
    if (written instanceof RowLevelOperationTable rows) {
      add(rows.table());
    } else if (written instanceof TikvTable table) {
      TableSchema schema = table.tableSchema();
      targets.add(
          new Target(table.cluster(), schema.tableName(), OptionalLong.of(schema.tableId())));
    } else if (written instanceof StagedTikvTable staged) {
      targets.add(new Target(staged.cluster(), staged.tableName(), OptionalLong.empty()));
    }
  }

  boolean isEmpty() {
    return targets.isEmpty();
  }

  /**
   * Returns whether a relation reads the rows, changes or key-value pairs of a written table. Time
   * travel does not count, because its result cannot become stale.
   */
  boolean areReadBy(DataSourceV2Relation relation) {
    if (targets.isEmpty()) {
      return false;
    }
    if (relation.table() instanceof TikvTable table) {
      return !table.usesTimeTravel()
          && !ConnectorOption.TIMESTAMP.isSet(table.options(relation.options()))
          && contain(table.cluster(), table.tableSchema());
    }
    if (relation.table() instanceof KeyValueView pairs) {
      return targets.stream().anyMatch(target -> target.cluster().isSameAs(pairs.cluster()));
    }
    return ChangeFeed.of(relation.table())
        .filter(feed -> contain(feed.cluster(), feed.schema()))
        .isPresent();
  }

  private boolean contain(TikvCluster cluster, TableSchema table) {
    return targets.stream()
        .anyMatch(
            target ->
                (target.name().equals(table.tableName())
                        || target.id().equals(OptionalLong.of(table.tableId())))
                    && target.cluster().isSameAs(cluster));
  }
}
