package io.arrowraft.sql.execute.route.analytical;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.options.ConnectorOption;
import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.plan.ParameterSlot;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.spi.ChangeQueries;
import io.arrowraft.table.TableSchema;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.expressions.BinaryArithmetic;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.execution.datasources.v2.ChangelogTable;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Prepares a shared plan for one analytical execution: parameters become literals, and tables
 * become scannable tables at the statement's timestamp.
 */
public final class PlanBinder {
  /** Creates the tables that a route scans. */
  public interface TableFactory {
    Table create(
        ConnectedReader cluster,
        TableSchema schema,
        CaseInsensitiveStringMap options,
        OptionalLong timestamp);
  }

  private final TableFactory tables;
  private final ChangeQueries changeQueries;
  private final ConnectedReader cluster;
  private final Function<TableSchema, ConnectedReader> current;
  private final CaseInsensitiveStringMap options;

  /**
   * @param current returns the cluster for a table that is read at the statement's timestamp, and
   *     therefore with its transaction's writes
   * @param options read options, by the keys of {@link ConnectorOption}
   */
  public PlanBinder(
      EngineContext engine,
      ConnectedReader cluster,
      Function<TableSchema, ConnectedReader> current,
      TableFactory tables,
      Map<String, String> options) {
    Map<String, String> all = new HashMap<>(options);
    all.put(
        ConnectorOption.AUTO_STATISTICS.key(),
        engine.settings().get(SqlSettings.AUTO_STATISTICS).toString());
    // The coprocessor route does the same work, and within the statement's memory limit.
    all.put(ConnectorOption.DRIVER_REGIONS_MAX.key(), "0");
    // A plan never runs twice, so its snapshot needs no protection after its end.
    all.put(ConnectorOption.HOLD_SECONDS_IDLE.key(), "0");
    this.tables = tables;
    this.changeQueries = engine.services().changeQueries();
    this.cluster = cluster;
    this.current = current;
    this.options = NativeTypes.ALL.fixedIn(new CaseInsensitiveStringMap(all));
  }

  public LogicalPlan bind(LogicalPlan plan, Object[] parameters, long timestamp) {
    return ParameterSlot.bind(plan, parameters)
        .transformUpWithSubqueries(
            Trees.everywhere(
                node ->
                    node instanceof DataSourceV2Relation relation
                        ? Trees.copy(node, Map.of("table", old -> at(relation.table(), timestamp)))
                        : node));
  }

  private Table at(Table table, long timestamp) {
    if (table instanceof ChangelogTable changes) {
      return new ChangelogTable(
          changeQueries.bind(changes.changelog(), cluster, options, timestamp),
          changes.changelogContext(),
          changes.resolved());
    }
    SqlTable stored = (SqlTable) table;
    return tables.create(
        stored.timestamp().isPresent() ? cluster : current.apply(stored.tableSchema()),
        stored.tableSchema(),
        options,
        OptionalLong.of(stored.timestamp().orElse(timestamp)));
  }

  /** Returns the value of Spark's setting with which the stores can compute a plan's decimals. */
  public static boolean allowsPrecisionLoss(LogicalPlan plan) {
    return PlanTrees.expressions(plan).stream()
        .noneMatch(
            node ->
                node instanceof BinaryArithmetic operator
                    && !operator.evalContext().allowDecimalPrecisionLoss());
  }
}
