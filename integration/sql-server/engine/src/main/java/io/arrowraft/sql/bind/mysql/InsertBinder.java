package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.bind.dml.InsertPlanner;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.parser.tree.query.ColumnAssignment;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.InsertStatement;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.plan.ParameterSlot;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.plan.WritePlan.OnDuplicate;
import io.arrowraft.sql.plan.WritePlan.Upsert;
import io.arrowraft.sql.plan.WritePlan.UpsertArgument;
import io.arrowraft.sql.plan.WritePlan.UpsertArgument.Origin;
import io.arrowraft.sql.plan.WritePlan.Values;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.OneRowRelation;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.DecimalType;

/** Plans an {@code INSERT} or {@code REPLACE}. */
final class InsertBinder {
  private final QueryBinder queries;
  private final InsertStatement insert;
  private final InsertPlanner planner;
  private final TableSchema table;

  /** The values that {@code ON DUPLICATE KEY UPDATE} can read, with their places. */
  private final Map<Attribute, UpsertArgument> arguments = new LinkedHashMap<>();

  InsertBinder(QueryBinder queries, InsertStatement insert) {
    this.queries = queries;
    this.insert = insert;
    FromBinder.rejectPartitions(insert.partitions());
    this.planner =
        new InsertPlanner(
            queries.planning(),
            insert.table().parts(),
            insert.columns(),
            onDuplicate(insert),
            insert.ignore());
    this.table = planner.table();
  }

  private static OnDuplicate onDuplicate(InsertStatement insert) {
    if (!insert.updates().isEmpty()) {
      return OnDuplicate.UPDATE;
    }
    return switch (insert.verb()) {
      case INSERT -> OnDuplicate.FAIL;
      case INSERT_IGNORE -> OnDuplicate.IGNORE;
      case REPLACE -> OnDuplicate.REPLACE;
    };
  }

  WritePlan plan() {
    if (insert.source() instanceof InsertStatement.SelectedRows selected) {
      return fromQuery(selected.query());
    }
    InsertStatement.ListedRows listed = (InsertStatement.ListedRows) insert.source();
    List<Values> rows = listed.rows().stream().map(row -> row(row.values())).toList();
    return planner.plan(
        rows,
        false,
        insert.updates().isEmpty()
            ? null
            : upsert(listed.alias().map(this::rowAlias).orElse(FromColumns.NONE), column -> null));
  }

  private Values row(List<Expr> row) {
    // INSERT INTO t VALUES () gives all columns their defaults.
    boolean onlyDefaults = row.isEmpty() && insert.columns().isEmpty();
    ColumnValues values = new ColumnValues(queries, new QueryBlock(Scope.EMPTY));
    List<ColumnInput> inputs = onlyDefaults ? List.of() : planner.bindValues(row, values::insert);
    return new Values(queries.optimize(values.plan(new OneRowRelation())), inputs);
  }

  /** The updates can read the tables of a query block without groups. */
  private WritePlan fromQuery(Query source) {
    Scope scope =
        source instanceof Query.With with
            ? queries.scopeOf(with.clause(), Scope.EMPTY)
            : Scope.EMPTY;
    Query query = source instanceof Query.With with ? with.body() : source;
    queries.setDestination(query, this::unroundedForColumn);
    FromColumns sourceColumns = FromColumns.NONE;
    LogicalPlan rows;
    int count;
    if (query instanceof Query.Select select && !insert.updates().isEmpty()) {
      SelectBinder binder = new SelectBinder(queries, select, scope);
      Relation from = binder.from(Map.of());
      List<Attribute> carried =
          from.columns().all().stream().map(FromColumns.Entry::value).toList();
      rows = ImplicitOrder.enforce(binder.bind(from, carried));
      count = binder.block().selectList().size();
      List<Attribute> further = list(rows.output()).subList(count, rows.output().size());
      sourceColumns =
          further.isEmpty()
              ? sourceColumns
              : from.columns().map(column -> further.get(carried.indexOf(column)));
    } else {
      rows = ImplicitOrder.enforce(queries.bind(query, scope));
      count = rows.output().size();
    }
    ColumnValues values = new ColumnValues(queries, new QueryBlock(Scope.EMPTY));
    List<Attribute> output = list(rows.output());
    List<ColumnInput> inputs = planner.bindValues(output.subList(0, count), values::add);
    Upsert upsert =
        insert.updates().isEmpty()
            ? null
            : upsert(
                sourceColumns, column -> new UpsertArgument(Origin.SOURCE, values.add(column)));
    return planner.plan(
        List.of(new Values(queries.optimize(values.plan(rows)), inputs)), true, upsert);
  }

  /** A numeric column rounds a quotient to its own scale, and a string keeps its hidden digits. */
  private Expression unroundedForColumn(int position, Expression value) {
    if (!(value.dataType() instanceof DecimalType) || position >= planner.columns().size()) {
      return value;
    }
    Column column = table.columns().get(planner.columns().get(position));
    DeclaredType declared = DeclaredType.of(column);
    if (declared.isNumber()) {
      return MySqlFunctions.unrounded(value);
    }
    boolean isString = declared.isText() || column.type().equals(DataType.BINARY);
    return isString ? MySqlFunctions.precise(value) : value;
  }

  private Attribute argument(Origin origin, int position, String name) {
    Attribute column = ColumnValues.attribute(name, table.columns().get(position));
    arguments.put(column, new UpsertArgument(origin, position));
    return column;
  }

  private FromColumns rowOf(Origin origin, String name) {
    return FromColumns.of(
        table.namespace(),
        name,
        IntStream.range(0, table.columns().size())
            .mapToObj(i -> argument(origin, i, table.columns().get(i).name()))
            .toList());
  }

  private FromColumns rowAlias(InsertStatement.RowAlias alias) {
    List<String> names = alias.columns();
    if (alias.name().equalsIgnoreCase(table.name())) {
      throw FromBinder.duplicateAlias(alias.name());
    } else if (names.isEmpty()) {
      return rowOf(Origin.PROPOSED, alias.name());
    } else if (names.size() != planner.columns().size()) {
      throw SqlError.COLUMN_LIST_MISMATCH.exception(
          "The row alias names %d columns, but %d are inserted.",
          names.size(), planner.columns().size());
    }
    return FromColumns.of(
        null,
        alias.name(),
        IntStream.range(0, names.size())
            .mapToObj(i -> argument(Origin.PROPOSED, planner.columns().get(i), names.get(i)))
            .toList());
  }

  /**
   * Plans the updates as a query over one row of parameters.
   *
   * @param others further columns; the existing row's columns hide any with the same name
   * @param fromSource adds a column of the source's tables to the source's result
   */
  private Upsert upsert(FromColumns others, Function<Attribute, UpsertArgument> fromSource) {
    QueryBlock block = new QueryBlock(Scope.EMPTY);
    FromColumns existing = rowOf(Origin.EXISTING, table.name());
    block.setColumns(existing.and(notHiddenByTable(others)));
    block.setProposedRow(rowOf(Origin.PROPOSED, table.name()));
    ColumnValues values = new ColumnValues(queries, block);
    List<ColumnInput> inputs = new ArrayList<>();
    for (ColumnAssignment assignment : insert.updates()) {
      ColumnValues.target(existing, assignment.column());
      ColumnInput input = values.update(table, assignment, /* joined= */ false);
      inputs.removeIf(earlier -> earlier.column() == input.column());
      inputs.add(input);
    }
    others.all().stream()
        .map(FromColumns.Entry::value)
        .filter(column -> values.read(0, column))
        .forEach(column -> arguments.computeIfAbsent(column, fromSource));
    arguments.keySet().removeIf(column -> !values.read(0, column));
    if (arguments.values().stream().anyMatch(argument -> argument.origin() == Origin.EXISTING)) {
      queries.planning().require(Privilege.SELECT, table.tableName());
    }
    int firstSlot = queries.planning().slotCount();
    QueryPlan plan = queries.optimize(values.plan(rowOfArguments(firstSlot)));
    return new Upsert(new Values(plan, inputs), firstSlot, List.copyOf(arguments.values()));
  }

  /**
   * In {@code INSERT t SELECT a FROM u ON DUPLICATE KEY UPDATE b = a}, the last name means {@code
   * t.a}.
   */
  private FromColumns notHiddenByTable(FromColumns others) {
    Predicate<FromColumns.Entry> hasOtherName = column -> table.column(column.name()).isEmpty();
    Predicate<FromColumns.Entry> hasOtherTable =
        column -> !table.name().equalsIgnoreCase(column.table());
    return new FromColumns(
        others.all().stream().filter(hasOtherName.or(hasOtherTable)).toList(),
        others.visible().stream().filter(hasOtherName).toList());
  }

  private LogicalPlan rowOfArguments(int firstSlot) {
    List<NamedExpression> row = new ArrayList<>();
    for (Attribute column : arguments.keySet()) {
      Expression slot =
          new ParameterSlot(firstSlot + row.size(), column.dataType(), column.nullable());
      row.add(Projection.define(column, slot));
    }
    return new Project(seq(row), new OneRowRelation());
  }
}
