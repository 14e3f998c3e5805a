package io.arrowraft.spark.extensions.cache;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.spark.sql.catalyst.analysis.ResolvedTable;
import org.apache.spark.sql.catalyst.plans.logical.AlterTableCommand;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.RowLevelWrite;
import org.apache.spark.sql.catalyst.plans.logical.TruncateTable;
import org.apache.spark.sql.catalyst.plans.logical.V2WriteCommand;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.SparkStrategy;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Strategy;
import scala.Function0;
import scala.collection.immutable.Seq;
import scala.runtime.BoxedUnit;

/**
 * Plans statements that modify a table as Spark does, except that a failed cache refresh does not
 * fail the statement. Spark re-plans the table's caches after the commit. An error at that point
 * (dropped index, expired version, unreachable cluster) would lead the user to repeat a committed
 * statement.
 */
public final class RecacheStrategy extends SparkStrategy {
  private final Predicate<Table> connectorTables;

  /**
   * Creates the strategy.
   *
   * @param connectorTables tests whether a table belongs to the connector
   */
  public RecacheStrategy(Predicate<Table> connectorTables) {
    this.connectorTables = connectorTables;
  }

  @Override
  public Seq<SparkPlan> apply(LogicalPlan plan) {
    Object target = targetOf(plan);
    if (!isConnectorTable(target)) {
      return Trees.seq(List.of());
    }
    return Trees.seq(
        Trees.list(new DataSourceV2Strategy(SparkSession.active()).apply(plan)).stream()
            .map(
                command ->
                    Trees.copy(
                        command,
                        Map.of("refreshCache", refresh -> ignoringFailures(refresh, target))))
            .toList());
  }

  /** Returns the table that a statement modifies, or null if there is none. */
  private static Object targetOf(LogicalPlan plan) {
    if (plan instanceof V2WriteCommand write) {
      return write instanceof RowLevelWrite rows ? rows.originalTable() : write.table();
    }
    if (plan instanceof TruncateTable truncate) {
      return truncate.table();
    }
    return plan instanceof AlterTableCommand alter ? alter.table() : null;
  }

  private static void uncacheOtherNativeTypes(Object target) {
    if (target instanceof ResolvedTable table) {
      Uncache.withOtherNativeTypes(table.catalog().name(), table.identifier());
    } else if (target instanceof DataSourceV2Relation relation
        && relation.catalog().isDefined()
        && relation.identifier().isDefined()) {
      Uncache.withOtherNativeTypes(relation.catalog().get().name(), relation.identifier().get());
    }
  }

  private boolean isConnectorTable(Object target) {
    return (target instanceof DataSourceV2Relation relation
            && connectorTables.test(relation.table()))
        || (target instanceof ResolvedTable resolved && connectorTables.test(resolved.table()));
  }

  private static Function0<BoxedUnit> ignoringFailures(Object refreshCache, Object target) {
    return () -> {
      Recache.refreshOrDrop(() -> uncacheOtherNativeTypes(target));
      Recache.refreshOrDrop(((Function0<?>) refreshCache)::apply);
      return BoxedUnit.UNIT;
    };
  }
}
