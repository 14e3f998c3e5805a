package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.bind.dml.ChangedTable;
import io.arrowraft.sql.catalog.metadata.SystemRelation;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.LimitClause;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.SortItem;
import io.arrowraft.sql.plan.SessionCall;
import io.arrowraft.sql.session.SqlMode;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.UnaryOperator;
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
  private final QueryBlock block;
  private final ExpressionBinder binder;
  private final List<SortOrder> order = new ArrayList<>();
  private Expression having;

  SelectBinder(QueryBinder queries, Query.Select select, Scope scope) {
    this.queries = queries;
    this.select = select;
    this.block = new QueryBlock(scope, select);
    this.binder = new ExpressionBinder(queries, block);
  }

  QueryBlock block() {
    return block;
  }

  LogicalPlan bind() {
    return bind(from(Map.of()), List.of());
  }

  /** Binds the tables; see {@link FromBinder}. */
  Relation from(Map<From.Table, ChangedTable> targets) {
    return new FromBinder(queries, block, select.trailing().locks(), targets).bind(select.from());
  }

  /**
   * Returns the tables' rows that pass {@code WHERE}, sorted and limited, without a select list.
   */
  LogicalPlan selection(Relation from) {
    LogicalPlan rows = where(from);
    bindOrder();
    if (!block.aggregates().isEmpty() || !block.windows().isEmpty()) {
      throw AggregateBinder.misplaced();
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
    LogicalPlan filtered = where(from);
    ImplicitOrder input = ImplicitOrder.of(filtered);
    block.setInputOrder(input.keys());
    bindSelectList();
    bindGroupBy();
    bindHaving();
    boolean grouped = block.hasGroupBy() || !block.aggregates().isEmpty();
    bindOrder();
    if (!grouped && !block.aggregates().isEmpty()) {
      // ORDER BY SUM(a) alone does not group the rows.
      throw AggregateBinder.misplaced();
    }
    LogicalPlan rows = having(grouped ? group(input.rows()) : filtered);
    rows = WindowBinder.plan(block.windows().definitions(), rows);
    requireRollupForGrouping();
    return result(rows, grouped || select.distinct() ? List.of() : carried);
  }

  private void requireRollupForGrouping() {
    if (!select.groupBy().rollup()
        && block.selectList().stream()
            .anyMatch(entry -> entry.value().exists(Grouping.class::isInstance))) {
      throw SqlError.MISPLACED_AGGREGATE.exception("GROUPING requires GROUP BY ... WITH ROLLUP.");
    }
  }

  /** Adds the operators for {@code DISTINCT}, the select list, the order and the limit. */
  private LogicalPlan result(LogicalPlan input, List<Attribute> carried) {
    List<Expression> values =
        FromColumns.concat(
            block.selectList().stream().map(SelectedColumn::result).toList(), carried);
    List<String> labels =
        FromColumns.concat(
            block.selectList().stream().map(SelectedColumn::label).toList(),
            carried.stream().map(Attribute::name).toList());
    LogicalPlan rows = input;
    if (select.distinct()) {
      Aggregation distinct = Aggregation.groupBy(input, values, this::rejectUnselected);
      values.replaceAll(distinct::rewrite);
      order.replaceAll(key -> (SortOrder) key.mapChildren(distinct::rewrite));
      rows = distinct.plan();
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
    for (int i = 0; i < block.selectList().size(); i++) {
      Expression value = values.get(i);
      // An item that is also a sort key must remain the same expression to be evaluated only once.
      if (value.deterministic() || Projection.indexOf(value, keys) < 0) {
        values.set(i, destination.convert(i, value));
      }
    }
  }

  private LogicalPlan where(Relation from) {
    block.setColumns(from.columns());
    block.enter(Clause.WHERE);
    return select.where() == null
        ? from.plan()
        : new Filter(binder.condition(select.where()), from.plan());
  }

  private void bindSelectList() {
    block.enter(Clause.SELECT);
    if (select.groupBy().rollup()) {
      // A total has NULL for its rolled-up keys.
      block.setColumns(block.columns().nullable());
    }
    for (Query.Item item : select.items()) {
      if (item instanceof Query.SingleColumn column) {
        bindColumn(column);
      } else {
        expandStar((Query.Star) item);
      }
    }
  }

  /** {@code SELECT table_name FROM information_schema.tables} has the label {@code TABLE_NAME}. */
  private void bindColumn(Query.SingleColumn written) {
    Expression value = binder.value(written.value());
    String label =
        !written.hasAlias()
                && value instanceof Attribute column
                && SystemRelation.hasFixedLabel(column)
            ? column.name()
            : written.label();
    block.select(new SelectedColumn(written.value(), label, value));
  }

  private void expandStar(Query.Star star) {
    List<FromColumns.Entry> columns = block.columns().star(star.qualifier());
    if (block.outer() == null) {
      queries.recordStar(star, columns);
    }
    for (FromColumns.Entry column : columns) {
      block.select(
          new SelectedColumn(new Expr.Name(List.of(column.name())), column.name(), column.read()));
    }
  }

  /** A column hides an alias: {@code SELECT a % 2 AS a FROM t GROUP BY a} groups by {@code t.a}. */
  private void bindGroupBy() {
    block.enter(Clause.GROUP);
    for (Expr key : select.groupBy().keys()) {
      Optional<SelectedColumn> entry = entryFor(key);
      Expression value =
          entry.isEmpty() || namesOneColumn(key) ? binder.value(key) : entry.get().value();
      if (block.readsAggregateOrWindow(value)) {
        throw SqlError.MISPLACED_AGGREGATE.exception(
            "Can't group on '%s'",
            entry.map(SelectedColumn::label).orElseGet(() -> Projection.nameOf(value)));
      }
      block.groupBy(value);
    }
  }

  private boolean namesOneColumn(Expr key) {
    return key instanceof Expr.Name name
        && block.columns().visible().stream().filter(column -> column.isNamed(name.parts())).count()
            == 1;
  }

  /**
   * Returns the entry of the select list that a key denotes. For {@code SELECT a + 1 AS x}, the key
   * can be its position {@code 1}, its label {@code x} or its text {@code a + 1}.
   */
  private Optional<SelectedColumn> entryFor(Expr key) {
    OptionalInt position = ExpressionBinder.position(key);
    if (position.isPresent()) {
      return Optional.of(
          ExpressionBinder.atPosition(position.getAsInt(), block.selectList(), block.clause()));
    }
    return key instanceof Expr.Name name
        ? new ColumnResolver(block).labeled(name.parts())
        : block.selectList().stream().filter(entry -> entry.written().equals(key)).findFirst();
  }

  /**
   * Windows are computed after {@code HAVING}, so {@code SELECT RANK() OVER () AS r ... HAVING r =
   * 1} fails.
   */
  private void bindHaving() {
    if (select.having() == null) {
      return;
    }
    block.enter(Clause.HAVING);
    having = binder.condition(select.having());
    if (block.windows().areReadBy(having)) {
      throw AggregateBinder.misplaced();
    }
  }

  /**
   * An alias that is a whole key hides a column: {@code SELECT -a AS a FROM t ORDER BY a} sorts by
   * {@code -a}.
   */
  private void bindOrder() {
    block.enter(Clause.ORDER);
    List<SortItem> items = select.trailing().orderBy();
    // All keys are bound first, because a later one can change the result of an entry.
    List<SelectedColumn> keys = new ArrayList<>();
    for (SortItem item : items) {
      keys.add(entryFor(item.key()).orElseGet(() -> unselected(item.key())));
    }
    for (int i = 0; i < items.size(); i++) {
      order.add(ExpressionBinder.sortOrder(keys.get(i).result(), items.get(i).ascending()));
    }
    order.removeIf(key -> key.child().foldable());
  }

  private SelectedColumn unselected(Expr key) {
    return new SelectedColumn(key, /* label= */ "", binder.value(key));
  }

  /** Groups the rows, and rewrites all later clauses to read the groups. */
  private LogicalPlan group(LogicalPlan rows) {
    boolean rollup = select.groupBy().rollup();
    Aggregation groups =
        rollup
            ? Aggregation.withRollup(rows, block.groupingKeys(), this::rejectUngrouped)
            : Aggregation.groupBy(rows, block.groupingKeys(), this::rejectUngrouped);
    block.aggregates().definitions().forEach(groups::addAggregate);
    // A sort key that is an entry of the select list must remain the same object.
    Map<Expression, Expression> rewritten = new IdentityHashMap<>();
    UnaryOperator<Expression> rewriteOnce =
        value -> rewritten.computeIfAbsent(value, groups::rewrite);
    block.selectList().forEach(entry -> entry.rewrite(rewriteOnce));
    having = having == null ? null : groups.rewrite(having);
    block.windows().rewrite(groups::rewrite);
    if (!block.hasGroupBy()) {
      // SELECT COUNT(*) FROM t ORDER BY a has one row, and MySQL accepts its key.
      order.clear();
    }
    order.replaceAll(key -> (SortOrder) key.mapChildren(rewriteOnce::apply));
    if (rollup && select.trailing().orderBy().isEmpty() && !select.distinct()) {
      order.addAll(groups.rollupOrder());
    }
    return groups.plan();
  }

  private boolean needsGrouping(Attribute column) {
    return queries.planning().hasMode(SqlMode.ONLY_FULL_GROUP_BY) && !block.allowsAnyValue(column);
  }

  private void rejectUngrouped(Attribute column) {
    if (needsGrouping(column)) {
      throw (block.hasGroupBy() ? SqlError.NOT_GROUPED : SqlError.GROUP_BY_REQUIRED)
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
            block.selectList().stream().flatMap(entry -> entry.definition().stream()).toList());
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
      int position = Projection.indexOf(key.child(), values);
      if (position < 0) {
        position = columns.size();
        columns.add(Projection.named(key.child()));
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
    LimitClause limit = select.trailing().limit();
    return limit.keepsAllRows() ? rows : QueryBinder.limit(ImplicitOrder.enforce(rows), limit);
  }
}
