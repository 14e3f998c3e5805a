package io.arrowraft.sql.optimize.dml;

import static io.arrowraft.spark.planner.catalyst.Trees.list;

import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.WritePlan;
import io.arrowraft.sql.optimize.WritePlan.ColumnInput;
import io.arrowraft.sql.optimize.WritePlan.Values;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;

/** Plans one {@code INSERT} or {@code REPLACE}. */
final class InsertPlanning {
  private final Planning planning;
  private final InsertSyntax syntax;
  private final TableSchema table;
  private final InsertTarget target;
  private final List<Integer> columns;

  InsertPlanning(Planning planning, InsertSyntax syntax) {
    this.planning = planning;
    this.syntax = syntax;
    this.target =
        new InsertTarget(
            planning, syntax.table, syntax.columns, syntax.onDuplicate, /* ignore= */ false);
    this.table = target.table();
    this.columns = target.columns();
  }

  WritePlan plan() {
    UpsertPlanning upsert = new UpsertPlanning(planning, syntax, table, columns);
    List<Values> sources =
        syntax.rows.isEmpty()
            ? List.of(query(upsert))
            : syntax.rows.stream().map(this::row).toList();
    return target.plan(
        sources, syntax.rows.isEmpty(), syntax.updates.isEmpty() ? null : upsert.plan());
  }

  private Values row(List<List<Token>> values) {
    if (!values.isEmpty() || !syntax.columns.isEmpty()) {
      target.requireCount(values.size());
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
    target.requireCount(output.size());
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
}
