package io.arrowraft.sql.plan;

import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * The plan of a query. Its leaves are {@code DataSourceV2Relation}s, and its parameters are {@code
 * ParameterSlot} expressions.
 *
 * @param resolved the query as it was written, without the effects of collations
 * @param analyzed the plan before optimization, for the routes that optimize it differently
 * @param tables the schemas that the plan depends on
 * @param offset the {@code OFFSET} of the outermost query, which {@code FOUND_ROWS()} includes
 */
public record QueryPlan(
    LogicalPlan resolved,
    LogicalPlan analyzed,
    LogicalPlan optimized,
    List<ResultColumn> columns,
    List<TableSchema> tables,
    int offset)
    implements PlannedStatement {
  /** Returns the same plan with another value of {@link #offset}. */
  public QueryPlan skipping(int rows) {
    return new QueryPlan(resolved, analyzed, optimized, columns, tables, rows);
  }

  /** Returns the optimized plan without its locks, or empty if its result depends on chance. */
  public Optional<LogicalPlan> withoutLocks() {
    return optimized.deterministic() ? removeLocks(optimized) : Optional.empty();
  }

  /** Returns a plan that locks nothing, or empty if the plan skips locked rows. */
  private static Optional<LogicalPlan> removeLocks(LogicalPlan plan) {
    List<LockWaitPolicy> removed = new ArrayList<>();
    LogicalPlan unlocked =
        PlanTrees.transform(
            plan,
            node -> {
              if (node instanceof DataSourceV2Relation relation
                  && relation.table() instanceof SqlTable table
                  && table.lock().isPresent()) {
                removed.add(table.lock().get());
                return Trees.copy(node, Map.of("table", old -> SqlTable.of(table.tableSchema())));
              }
              return node;
            });
    return removed.stream().anyMatch(LockWaitPolicy::skipLocked)
        ? Optional.empty()
        : Optional.of(unlocked);
  }
}
