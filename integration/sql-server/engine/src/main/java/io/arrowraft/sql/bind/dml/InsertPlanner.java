package io.arrowraft.sql.bind.dml;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.plan.WritePlan.OnDuplicate;
import io.arrowraft.sql.plan.WritePlan.Upsert;
import io.arrowraft.sql.plan.WritePlan.Values;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/**
 * Plans an {@code INSERT} or {@code REPLACE} of either dialect. For example, {@code INSERT INTO t
 * (b) VALUES (1 + 1)} becomes the query {@code SELECT 1 + 1}, whose first column is the input of
 * {@code b}.
 */
public final class InsertPlanner {
  private final TableSchema table;
  private final OnDuplicate onDuplicate;
  private final boolean ignore;
  private final List<Integer> columns = new ArrayList<>();

  /**
   * Looks up the table, and requires the privileges of the statement.
   *
   * @param names empty for all columns
   */
  public InsertPlanner(
      Planning planning,
      List<String> name,
      List<String> names,
      OnDuplicate onDuplicate,
      boolean ignore) {
    this.table = planning.table(name, Privilege.INSERT);
    this.onDuplicate = onDuplicate;
    this.ignore = ignore;
    if (onDuplicate == OnDuplicate.REPLACE) {
      planning.require(Privilege.DELETE, table.tableName());
    } else if (onDuplicate == OnDuplicate.UPDATE) {
      planning.require(Privilege.UPDATE, table.tableName());
    }
    for (String column : names) {
      int position = position(table, column);
      if (columns.contains(position)) {
        throw SqlError.DUPLICATE_COLUMN.exception("Column '%s' is specified twice.", column);
      }
      columns.add(position);
    }
    if (columns.isEmpty()) {
      IntStream.range(0, table.columns().size()).forEach(columns::add);
    }
  }

  /** Returns the position of a column, and fails if the table has none of this name. */
  public static int position(TableSchema table, String name) {
    return table
        .column(name)
        .map(column -> table.indexOf(column.id()))
        .orElseThrow(
            () ->
                SqlError.UNKNOWN_COLUMN.exception(
                    "Unknown column '%s' in table %s. Its columns are %s.",
                    name, table.tableName(), table.columns().stream().map(Column::name).toList()));
  }

  public TableSchema table() {
    return table;
  }

  /** Returns the position in the table of each inserted value. */
  public List<Integer> columns() {
    return columns;
  }

  /** Adds a value of type {@code V} to a select list, converted by the rules of a dialect. */
  @FunctionalInterface
  public interface ValueBinder<V> {
    ColumnInput bind(TableSchema table, int column, V value);
  }

  /** Binds the values of a row, or the columns of a query, to the inserted columns by position. */
  public <V> List<ColumnInput> bindValues(List<V> values, ValueBinder<V> binder) {
    requireCount(values.size());
    return IntStream.range(0, values.size())
        .mapToObj(i -> binder.bind(table, columns.get(i), values.get(i)))
        .toList();
  }

  private void requireCount(int values) {
    if (values != columns.size()) {
      throw SqlError.COLUMN_COUNT_MISMATCH.exception(
          "Column count doesn't match value count: a row has %d values for %d columns.",
          values, columns.size());
    }
  }

  /**
   * Returns the plan of the statement.
   *
   * @param fromQuery whether the only source is a query instead of a list of rows
   * @param upsert null without {@code ON DUPLICATE KEY UPDATE}
   */
  public WritePlan plan(List<Values> sources, boolean fromQuery, Upsert upsert) {
    // Replacing or updating rows can cascade to the tables that the source reads.
    boolean streaming =
        fromQuery
            && (onDuplicate == OnDuplicate.FAIL || onDuplicate == OnDuplicate.IGNORE)
            && !readsTarget(sources.get(0).query());
    return new WritePlan.Insert(
        table, sources, fromQuery, streaming, onDuplicate, ignore, Optional.ofNullable(upsert));
  }

  private boolean readsTarget(QueryPlan query) {
    List<LogicalPlan> plans = new ArrayList<>(list(query.optimized().subqueriesAll()));
    plans.add(query.optimized());
    return plans.stream()
        .flatMap(plan -> Trees.nodes(plan, DataSourceV2Relation.class).stream())
        .anyMatch(leaf -> SqlTable.of(leaf).tableSchema().tableId() == table.tableId());
  }
}
