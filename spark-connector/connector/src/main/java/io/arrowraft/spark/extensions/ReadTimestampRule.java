package io.arrowraft.spark.extensions;

import io.arrowraft.spark.catalog.ConnectorCatalog;
import io.arrowraft.spark.catalog.ConnectorTable;
import io.arrowraft.spark.catalog.TikvTable;
import io.arrowraft.spark.changelog.ChangeFeed;
import io.arrowraft.spark.cluster.ExtensionsMarker;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.cluster.QueryTimestamp;
import io.arrowraft.spark.planner.scan.StampedOptions;
import io.arrowraft.spark.planner.table.SparkIdentifiers;
import io.arrowraft.spark.write.TikvRowLevelOperation;
import io.arrowraft.spark.write.WriteStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.catalyst.rules.Rule;
import org.apache.spark.sql.connector.catalog.Identifier;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.write.RowLevelOperationTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import scala.Option;
import scala.runtime.AbstractPartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Assigns one read timestamp per cluster to all relations of a plan, including those in subqueries
 * and the target of a write. A plan that was stamped for an earlier query, such as a cached plan
 * that Spark refreshes, gets a new timestamp.
 *
 * <p>The reads of a table that the plan writes bypass Spark's cache, which has an older timestamp.
 */
public final class ReadTimestampRule extends Rule<LogicalPlan> implements ExtensionsMarker {
  @Override
  public LogicalPlan apply(LogicalPlan plan) {
    Stamp stamp = new Stamp(new WrittenTables(plan));
    plan.foreach(
        node -> {
          writeTimestampOf(node).ifPresent(stamp.timestamps::add);
          return BoxedUnit.UNIT;
        });
    // Remove old timestamps first: Spark does not replace a node with an equal one, and
    // StampedOptions with different timestamps compare equal.
    return plan.transformDownWithSubqueries(Trees.everywhere(ReadTimestampRule::unstamped))
        .transformDownWithSubqueries(stamp);
  }

  private static LogicalPlan unstamped(LogicalPlan node) {
    return node instanceof DataSourceV2Relation relation
            && relation.options() instanceof StampedOptions stamped
        ? relation.copy(
            relation.table(),
            relation.output(),
            relation.catalog(),
            relation.identifier(),
            new CaseInsensitiveStringMap(stamped.asCaseSensitiveMap()),
            relation.timeTravelSpec())
        : node;
  }

  /**
   * Returns the timestamp that a write command was assigned during analysis, or empty if there is
   * none.
   */
  private static Optional<QueryTimestamp> writeTimestampOf(LogicalPlan plan) {
    if (plan instanceof V2WriteCommand write
        && write.table() instanceof DataSourceV2Relation relation) {
      if (relation.table() instanceof TikvTable table) {
        return table.transaction().map(WriteStatement::timestamp);
      }
      if (relation.table() instanceof RowLevelOperationTable rows
          && rows.operation() instanceof TikvRowLevelOperation operation) {
        return Optional.of(operation.timestamp());
      }
    }
    return Optional.empty();
  }

  private static final class Stamp extends AbstractPartialFunction<LogicalPlan, LogicalPlan> {
    /** One timestamp per cluster; usually there is only one. */
    private final List<QueryTimestamp> timestamps = new ArrayList<>();

    private final WrittenTables written;

    Stamp(WrittenTables written) {
      this.written = written;
    }

    @Override
    public boolean isDefinedAt(LogicalPlan plan) {
      return isOf(ConnectorTable.class, plan)
          || (plan instanceof DataSourceV2Relation read && ChangeFeed.of(read.table()).isPresent())
          || (plan instanceof V2WriteCommand write && isOf(TikvTable.class, write.table()));
    }

    private static boolean isOf(Class<? extends ConnectorTable> kind, Object relation) {
      return relation instanceof DataSourceV2Relation known && kind.isInstance(known.table());
    }

    @Override
    public <A1 extends LogicalPlan, B1> B1 applyOrElse(A1 plan, scala.Function1<A1, B1> otherwise) {
      if (!isDefinedAt(plan)) {
        return otherwise.apply(plan);
      }
      LogicalPlan stamped =
          (LogicalPlan) plan instanceof V2WriteCommand write
              ? (LogicalPlan) write.withNewTable(written((DataSourceV2Relation) write.table()))
              : read((DataSourceV2Relation) (LogicalPlan) plan);
      @SuppressWarnings("unchecked") // B1 is a supertype of LogicalPlan by PartialFunction's bounds
      B1 result = (B1) stamped;
      return result;
    }

    private DataSourceV2Relation read(DataSourceV2Relation relation) {
      Optional<ChangeFeed> feed = ChangeFeed.of(relation.table());
      Table table =
          feed.isPresent() ? relation.table() : ((ConnectorTable) relation.table()).forRead();
      TikvCluster cluster =
          feed.isPresent() ? feed.get().cluster() : ((ConnectorTable) table).cluster();
      return relation.copy(
          table,
          relation.output(),
          relation.catalog(),
          storedIdentifier(relation),
          new StampedOptions(relation.options(), timestampOf(cluster), written.areReadBy(relation)),
          relation.timeTravelSpec());
    }

    /** Returns the name in its stored case, so that all spellings share Spark's cached data. */
    private static Option<Identifier> storedIdentifier(DataSourceV2Relation relation) {
      return relation.catalog().exists(ConnectorCatalog.class::isInstance)
              && relation.table() instanceof TikvTable table
          ? Option.apply(SparkIdentifiers.of(table.tableSchema().tableName()))
          : relation.identifier();
    }

    /**
     * Stores the timestamp in the target table. The options cannot carry it, because Spark copies
     * them for a write.
     */
    private DataSourceV2Relation written(DataSourceV2Relation relation) {
      TikvTable table = (TikvTable) relation.table();
      return relation.copy(
          table.transaction().isPresent()
              ? table
              : table.within(WriteStatement.autoCommit(timestampOf(table.cluster()))),
          relation.output(),
          relation.catalog(),
          relation.identifier(),
          relation.options(),
          relation.timeTravelSpec());
    }

    private QueryTimestamp timestampOf(TikvCluster cluster) {
      for (QueryTimestamp known : timestamps) {
        if (known.cluster().address().equals(cluster.address())) {
          return known;
        }
      }
      QueryTimestamp timestamp = QueryTimestamp.fresh(cluster);
      // Another address may lead to the same cluster.
      timestamps.stream()
          .filter(known -> known.cluster().isSameAs(cluster))
          .findFirst()
          .ifPresent(timestamp::share);
      timestamps.add(timestamp);
      return timestamp;
    }
  }
}
