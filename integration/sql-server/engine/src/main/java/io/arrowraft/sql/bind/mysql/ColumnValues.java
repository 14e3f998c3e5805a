package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.bind.Planning;
import io.arrowraft.sql.bind.dml.InsertPlanner;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.assign.ColumnConversion;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.parser.tree.query.ColumnAssignment;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.Metadata;

/**
 * The select list of a DML statement's query. The assignments to one table apply from left to
 * right, so {@code SET a = a + 1, b = a} gives {@code b} the new value of {@code a}.
 */
final class ColumnValues {
  private final Planning planning;
  private final QueryBlock block;
  private final ExpressionBinder binder;
  private final List<Alias> values = new ArrayList<>();

  /** The assigned columns whose new value a later assignment cannot read, with the reason. */
  private final Map<ExprId, String> unreadable = new HashMap<>();

  /** The converted value of each assigned column, by the id of its operand. */
  private final Map<ExprId, Alias> stored = new HashMap<>();

  ColumnValues(QueryBinder queries, QueryBlock block) {
    this.planning = queries.planning();
    this.block = block;
    this.binder = new ExpressionBinder(queries, block);
  }

  /** Adds a value and returns its ordinal. */
  int add(Expression value) {
    values.add(PlanTrees.alias(value, "$" + values.size()));
    return values.size() - 1;
  }

  int size() {
    return values.size();
  }

  /** Adds the value of a column. */
  ColumnInput add(TableSchema table, int column, Expression value) {
    ColumnConversion conversion = planning.conversion(table.columns().get(column));
    return new ColumnInput(
        column, add(conversion.operand(MySqlFunctions.forStorage(value))), conversion);
  }

  /** Creates an attribute for the values of a column. */
  static Attribute attribute(String name, Column column) {
    return Trees.attribute(name, SqlTable.valueTypeOf(column).asNullable(), true)
        .withMetadata(DeclaredType.of(column).metadata().orElse(Metadata.empty()));
  }

  /** Returns the attribute by which later values read an assigned column. */
  private Attribute stored(TableSchema table, ColumnInput input) {
    Column column = table.columns().get(input.column());
    Alias operand = values.get(input.ordinal());
    Attribute result = attribute(column.name(), column);
    stored.put(
        operand.exprId(),
        Projection.define(result, input.conversion().stored(operand.toAttribute())));
    return result;
  }

  /** Adds a value of a new row, which later values can read by the name of its column. */
  ColumnInput insert(TableSchema table, int column, Expr written) {
    ColumnInput input = add(table, column, written);
    if (input.ordinal() != ColumnInput.DEFAULT) {
      Attribute value = stored(table, input);
      block.setColumns(
          block.columns().and(FromColumns.of(table.namespace(), table.name(), List.of(value))));
    }
    return input;
  }

  private ColumnInput add(TableSchema table, int column, Expr written) {
    if (written instanceof Expr.Default) {
      return new ColumnInput(column, ColumnInput.DEFAULT);
    }
    block.enter(Clause.VALUES);
    block.setWrittenTable(table);
    Expression value = binder.value(written);
    for (Attribute read : list(value.references().toSeq())) {
      if (unreadable.containsKey(read.exprId())) {
        throw SqlError.UNSUPPORTED.exception(
            "Column '%s' is assigned, and then read by a later assignment. That is not supported %s. Assign the column last, or repeat its expression.",
            read.name(), unreadable.get(read.exprId()));
      }
    }
    return add(table, column, value);
  }

  /**
   * Adds an assignment to a column of an existing row.
   *
   * @param joined whether the statement has several tables
   */
  ColumnInput update(TableSchema table, ColumnAssignment assignment, boolean joined) {
    FromColumns.Entry target = target(block.columns(), assignment.column());
    int column = InsertPlanner.position(table, target.name());
    ColumnInput input = add(table, column, assignment.value());

    ExprId old = target.value().exprId();
    if (joined || input.ordinal() == ColumnInput.DEFAULT) {
      unreadable.put(
          old, joined ? "with a join, where the order of assignments is undefined" : "for DEFAULT");
    } else {
      Attribute assigned = stored(table, input);
      block.setColumns(block.columns().map(each -> each.exprId().equals(old) ? assigned : each));
    }
    return input;
  }

  static FromColumns.Entry target(FromColumns columns, Expr.Name name) {
    FromColumns.Entry column = columns.find(name.parts(), Clause.VALUES);
    if (column == null) {
      throw FromColumns.unknown(name, Clause.VALUES);
    }
    return column;
  }

  /** Returns whether the values from an ordinal on read a column. */
  boolean read(int first, Attribute column) {
    return values.subList(first, values.size()).stream()
        .anyMatch(value -> value.references().contains(column));
  }

  LogicalPlan plan(LogicalPlan input) {
    Set<ExprId> readLater = new HashSet<>();
    values.forEach(
        value ->
            list(value.references().toSeq()).forEach(column -> readLater.add(column.exprId())));
    LogicalPlan rows = input;
    List<NamedExpression> result = new ArrayList<>();
    for (Alias value : values) {
      Alias converted = stored.get(value.exprId());
      boolean shared = converted != null && readLater.contains(converted.exprId());
      rows =
          shared
              ? Projection.extend(Projection.extend(rows, List.of(value)), List.of(converted))
              : rows;
      result.add(shared ? value.toAttribute() : value);
    }
    return new Project(seq(result), rows);
  }
}
