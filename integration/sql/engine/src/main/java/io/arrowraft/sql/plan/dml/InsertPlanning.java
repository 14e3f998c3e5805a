package io.arrowraft.sql.plan.dml;

import static io.arrowraft.spark.shared.catalyst.Trees.list;

import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.plan.Planning;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.plan.WritePlan.OnDuplicate;
import io.arrowraft.sql.plan.WritePlan.Values;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.text.Token;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;

/** Plans one {@code INSERT} or {@code REPLACE}. */
final class InsertPlanning {
  private final Planning planning;
  private final InsertSyntax syntax;
  private final TableSchema table;
  private final List<Integer> columns = new ArrayList<>();

  InsertPlanning(Planning planning, InsertSyntax syntax) {
    this.planning = planning;
    this.syntax = syntax;
    this.table = planning.table(syntax.table, Privilege.INSERT);
    if (syntax.onDuplicate == OnDuplicate.REPLACE) {
      planning.require(Privilege.DELETE, table.tableName());
    } else if (syntax.onDuplicate == OnDuplicate.UPDATE) {
      planning.require(Privilege.UPDATE, table.tableName());
    }
    for (String name : syntax.columns) {
      int position = SelectList.position(table, name);
      if (columns.contains(position)) {
        throw SqlError.DUPLICATE_COLUMN.exception("Column '%s' is specified twice.", name);
      }
      columns.add(position);
    }
    if (columns.isEmpty()) {
      IntStream.range(0, table.columns().size()).forEach(columns::add);
    }
  }

  WritePlan plan() {
    UpsertPlanning upsert = new UpsertPlanning(planning, syntax, table, columns);
    List<Values> sources =
        syntax.rows.isEmpty()
            ? List.of(query(upsert))
            : syntax.rows.stream().map(this::row).toList();
    // Replacing or updating rows can cascade to the tables that the source reads.
    boolean streaming =
        syntax.rows.isEmpty()
            && (syntax.onDuplicate == OnDuplicate.FAIL || syntax.onDuplicate == OnDuplicate.IGNORE)
            && !readsTarget(sources.get(0).query());
    return new WritePlan.Insert(
        table,
        sources,
        streaming,
        syntax.onDuplicate,
        syntax.updates.isEmpty() ? Optional.empty() : Optional.of(upsert.plan()));
  }

  private boolean readsTarget(QueryPlan query) {
    List<LogicalPlan> plans = new ArrayList<>(list(query.optimized().subqueriesAll()));
    plans.add(query.optimized());
    return plans.stream()
        .flatMap(plan -> Trees.nodes(plan, DataSourceV2Relation.class).stream())
        .anyMatch(leaf -> SqlTable.of(leaf).tableSchema().tableId() == table.tableId());
  }

  private Values row(List<List<Token>> values) {
    if (!values.isEmpty() || !syntax.columns.isEmpty()) {
      requireCount(values.size());
    }
    SelectList select = new SelectList(planning);
    List<ColumnInput> inputs = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      inputs.add(select.add(table, columns.get(i), values.get(i)));
    }
    return new Values(select.plan(new OneRowRelation()), List.copyOf(inputs));
  }

  private Values query(UpsertPlanning upsert) {
    LogicalPlan source = planning.analyze(planning.parseQuery(syntax.query));
    List<Attribute> output = list(source.output());
    requireCount(output.size());
    SelectList select = new SelectList(planning);
    List<ColumnInput> inputs = new ArrayList<>();
    for (int i = 0; i < output.size(); i++) {
      inputs.add(select.add(table, columns.get(i), output.get(i)));
    }
    if (!syntax.updates.isEmpty()) {
      output.forEach(column -> upsert.addSourceColumn(column, select.add(column)));
    }
    return new Values(select.planResolved(source), List.copyOf(inputs));
  }

  private void requireCount(int values) {
    if (values != columns.size()) {
      throw SqlError.COLUMN_COUNT_MISMATCH.exception(
          "Column count doesn't match value count: a row has %d values for %d columns.",
          values, columns.size());
    }
  }
}
