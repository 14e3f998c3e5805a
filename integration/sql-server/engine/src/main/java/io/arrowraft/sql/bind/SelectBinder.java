package io.arrowraft.sql.bind;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.catalog.metadata.SystemRelation;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.optimize.PlanTrees;
import io.arrowraft.sql.optimize.SessionCall;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.session.SqlMode;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Grouping;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import scala.Option;

/**
 * Binds one query block. Its operators are, from the bottom: the tables, {@code WHERE}, the groups,
 * {@code HAVING}, the windows, {@code DISTINCT}, the select list, the order and the limit.
 */
final class SelectBinder {
  private final QueryBinder queries;
  private final Query.Select select;
  private final Block block;
  private final ExpressionBinder binder;
  private final List<SortOrder> order = new ArrayList<>();
  private Expression having;

  SelectBinder(QueryBinder queries, Query.Select select, Scope scope) {
    this.queries = queries;
    this.select = select;
    this.block = new Block(scope);
    this.binder = new ExpressionBinder(queries, block);
    block.namedWindows = select.windows();
    block.hasGroupBy = !select.groups().isEmpty();
  }

  Block block() {
    return block;
  }

  LogicalPlan bind() {
    return bind(from(Map.of()), List.of());
  }

  /** Binds the tables; see {@link FromBinder}. */
  Relation from(Map<From.Table, LogicalPlan> targets) {
    return new FromBinder(queries, block, select.tail().locks(), targets).bind(select.from());
  }

  /**
   * Returns the tables' rows that pass {@code WHERE}, sorted and limited, without a select list.
   */
  LogicalPlan selection(Relation from) {
    LogicalPlan rows = where(from);
    bindOrder();
    if (!block.aggregates.isEmpty() || !block.windows.isEmpty()) {
      throw SqlError.MISPLACED_AGGREGATE.exception("Invalid use of group function");
    }
    return limited(sorted(rows));
  }

  /**
   * Binds all clauses after {@code FROM}.
   *
   * @param carried further columns of the tables, which follow the select list unless the rows are
   *     grouped
   */
  LogicalPlan bind(Relation from, List<Attribute> carried) {

    LogicalPlan rows = where(from);
    ImplicitOrder input = ImplicitOrder.of(rows);
    block.inputOrder = input.keys();
    block.columns = select.rollup() ? block.columns.nullable() : block.columns;
    bindItems();
    block.clause = Block.Clause.GROUP;
    select.groups().forEach(key -> block.groups.add(groupingKey(key)));
    block.clause = Block.Clause.HAVING;
    having = select.having() == null ? null : binder.condition(select.having());
    boolean grouped = !block.groups.isEmpty() || !block.aggregates.isEmpty();
    bindOrder();
    if ((!grouped && !block.aggregates.isEmpty())
        || (having != null && Block.dependsOn(having, block.windows))) {
      throw SqlError.MISPLACED_AGGREGATE.exception("Invalid use of group function");
    }
    rows = Windows.plan(block.windows, having(grouped ? group(input.rows()) : rows));
    if (!select.rollup()
        && block.items.stream().anyMatch(item -> item.value.exists(Grouping.class::isInstance))) {
      throw SqlError.MISPLACED_AGGREGATE.exception("GROUPING requires GROUP BY ... WITH ROLLUP.");
    }
    List<Expression> values =
        new ArrayList<>(block.items.stream().map(Block.Item::result).toList());
    List<String> labels = new ArrayList<>(block.items.stream().map(item -> item.label).toList());
    if (select.distinct()) {
      GroupedRows distinct =
          new GroupedRows(rows, values, List.of(), false, this::rejectUnselected);
      values.replaceAll(distinct::over);
      order.replaceAll(key -> (SortOrder) key.mapChildren(distinct::over));
      rows = distinct.plan();
    } else if (!grouped) {
      values.addAll(carried);
      carried.forEach(column -> labels.add(column.name()));
    }
    order.replaceAll(SelectBinder::withAllDigits);
    convertForDestination(values);
    // As in MySQL, @n := @n + 1 numbers the returned rows in their order.
    return values.stream().anyMatch(SessionCall::occursIn)
            && order.stream().noneMatch(SessionCall::occursIn)
        ? QueryBinder.named(limited(sorted(rows)), values, labels)
        : limited(project(rows, values, labels));
  }

  private static SortOrder withAllDigits(SortOrder key) {
    return WideDecimals.isWide(key.child()) && key.deterministic()
        ? ExpressionBinder.sortOrder(WideDecimals.sortKey(key.child()), key.isAscending())
        : key;
  }

  private void convertForDestination(List<Expression> values) {
    Destination destination = queries.destinationOf(select);
    List<Expression> keys = order.stream().map(SortOrder::child).toList();
    for (int i = 0; i < block.items.size(); i++) {
      Expression value = values.get(i);
      // An item that is also a sort key must remain the same expression to be evaluated only once.
      if (value.deterministic() || GroupedRows.indexOf(value, keys) < 0) {
        values.set(i, destination.convert(i, value));
      }
    }
  }

  private LogicalPlan where(Relation from) {
    block.columns = from.columns();
    block.clause = Block.Clause.WHERE;
    return select.where() == null
        ? from.plan()
        : new Filter(binder.condition(select.where()), from.plan());
  }

  private void bindItems() {
    block.clause = Block.Clause.SELECT;
    for (Query.Item item : select.items()) {
      if (item instanceof Query.Value value) {
        Expression bound = binder.value(value.value());
        String label =
            !value.hasAlias()
                    && bound instanceof Attribute column
                    && SystemRelation.hasFixedLabel(column)
                ? column.name()
                : value.label();
        block.items.add(new Block.Item(value.value(), label, bound));
      } else {
        Query.Star star = (Query.Star) item;
        List<FromColumns.Entry> columns = block.columns.star(star.qualifier());
        if (block.scope.outer() == null) {
          queries.recordStar(star, columns);
        }
        for (FromColumns.Entry column : columns) {
          block.items.add(
              new Block.Item(new Expr.Name(List.of(column.name())), column.name(), column.read()));
        }
      }
    }
  }

  /** In {@code GROUP BY}, a column hides an alias of the same name. */
  private Expression groupingKey(Expr key) {
    Block.Item item = itemFor(key);
    boolean isColumn =
        key instanceof Expr.Name name
            && block.columns.visible().stream()
                    .filter(column -> column.isNamed(name.parts()))
                    .count()
                == 1;
    Expression value = item == null || isColumn ? binder.value(key) : item.value;
    if (Block.dependsOn(value, block.aggregates) || Block.dependsOn(value, block.windows)) {
      throw SqlError.MISPLACED_AGGREGATE.exception(
          "Can't group on '%s'", item == null ? key : item.label);
    }
    return value;
  }

  /** Returns the item that a key denotes by its position, its label or its text, or null. */
  private Block.Item itemFor(Expr key) {
    if (key instanceof Expr.Constant constant
        && SqlValue.ofLiteral(constant.value()).value() instanceof Integer position
        && position >= 0) {
      if (position < 1 || position > block.items.size()) {
        throw FromColumns.unknown(position, block.clause.label);
      }
      return block.items.get(position - 1);
    }
    return key instanceof Expr.Name name
        ? block.item(name.parts())
        : block.items.stream().filter(item -> item.written.equals(key)).findFirst().orElse(null);
  }

  /** In {@code ORDER BY}, an alias hides a column only if it is the whole key. */
  private void bindOrder() {
    block.clause = Block.Clause.ORDER;
    List<Object> keys = new ArrayList<>();
    for (Query.Order key : select.tail().order()) {
      Block.Item item = itemFor(key.key());
      keys.add(item == null ? binder.value(key.key()) : item);
    }
    // A later key can make an item a computed column.
    for (Object key : keys) {
      Expression value = key instanceof Block.Item item ? item.result() : (Expression) key;
      order.add(
          ExpressionBinder.sortOrder(value, select.tail().order().get(order.size()).ascending()));
    }
    order.removeIf(key -> key.child().foldable());
  }

  private LogicalPlan group(LogicalPlan rows) {
    GroupedRows groups =
        new GroupedRows(
            rows, block.groups, block.aggregates, select.rollup(), this::rejectUngrouped);
    Map<Expression, Expression> rewritten = new IdentityHashMap<>();
    UnaryOperator<Expression> over = value -> rewritten.computeIfAbsent(value, groups::over);
    block.items.forEach(item -> item.value = over.apply(item.value));
    having = having == null ? null : groups.over(having);
    block.windows.replaceAll(window -> (Alias) window.mapChildren(groups::over));
    if (block.groups.isEmpty()) {
      order.clear();
    }
    order.replaceAll(key -> (SortOrder) key.mapChildren(over::apply));
    if (select.rollup() && select.tail().order().isEmpty() && !select.distinct()) {
      order.addAll(groups.rollupOrder());
    }
    return groups.plan();
  }

  private boolean needsGrouping(Attribute column) {
    return queries.planning().hasMode(SqlMode.ONLY_FULL_GROUP_BY)
        && !block.anyValues.contains(column.exprId());
  }

  private void rejectUngrouped(Attribute column) {
    if (needsGrouping(column)) {
      throw (block.groups.isEmpty() ? SqlError.GROUP_BY_REQUIRED : SqlError.NOT_GROUPED)
          .exception(
              "Column '%s' is not in the GROUP BY clause and does not depend on its columns; this is incompatible with sql_mode=only_full_group_by. Group by it, or use ANY_VALUE or an aggregate.",
              column.qualifiedName());
    }
  }

  private void rejectUnselected(Attribute column) {
    if (needsGrouping(column)) {
      throw SqlError.ORDER_NOT_SELECTED.exception(
          "ORDER BY refers to column '%s', which is not in the SELECT list; this is incompatible with DISTINCT. Select it.",
          column.qualifiedName());
    }
  }

  private LogicalPlan having(LogicalPlan groups) {
    LogicalPlan rows =
        Projection.extend(
            groups,
            block.items.stream()
                .filter(item -> item.computed != null)
                .map(item -> Projection.define(item.computed, item.value))
                .toList());
    return having == null ? rows : new Filter(having, rows);
  }

  /** Computes the select list below the sort, because a subquery in it can become a join. */
  private LogicalPlan project(LogicalPlan rows, List<Expression> values, List<String> labels) {
    Project items = (Project) QueryBinder.named(rows, values, labels);
    if (order.isEmpty()) {
      return items;
    }
    List<NamedExpression> columns = new ArrayList<>(list(items.projectList()));
    List<SortOrder> keys = new ArrayList<>();
    for (SortOrder key : order) {
      int position = GroupedRows.indexOf(key.child(), values);
      if (position < 0) {
        position = columns.size();
        columns.add(
            key.child() instanceof Attribute column
                ? column
                : PlanTrees.alias(key.child(), Projection.nameOf(key.child())));
      }
      keys.add(ExpressionBinder.sortOrder(columns.get(position).toAttribute(), key.isAscending()));
    }
    LogicalPlan sorted = new Sort(seq(keys), true, new Project(seq(columns), rows), Option.empty());
    return columns.size() == values.size()
        ? sorted
        : new Project(seq(new ArrayList<>(list(items.output()))), sorted);
  }

  private LogicalPlan sorted(LogicalPlan rows) {
    Projection keys = new Projection(rows);
    order.replaceAll(key -> (SortOrder) keys.addOperands(key, Projection::needsOwnColumn));
    return order.isEmpty() ? rows : new Sort(seq(order), true, keys.plan(), Option.empty());
  }

  private LogicalPlan limited(LogicalPlan rows) {
    Query.Tail tail = select.tail();
    boolean keepsAllRows = tail.offset() == 0 && tail.limit() == Query.Tail.UNLIMITED;
    return keepsAllRows
        ? rows
        : QueryBinder.limit(ImplicitOrder.enforce(rows), tail.offset(), tail.limit());
  }
}
