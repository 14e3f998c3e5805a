package io.arrowraft.sql.plan.dml;

import static io.arrowraft.spark.shared.catalyst.Trees.everywhere;
import static io.arrowraft.spark.shared.catalyst.Trees.list;
import static io.arrowraft.spark.shared.catalyst.Trees.seq;

import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.dialect.DialectRules;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.metadata.DeclaredType;
import io.arrowraft.sql.plan.PlanTrees;
import io.arrowraft.sql.plan.Planning;
import io.arrowraft.sql.plan.QueryPlan;
import io.arrowraft.sql.plan.WritePlan.ColumnInput;
import io.arrowraft.sql.text.Dialect;
import io.arrowraft.sql.text.Token;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.UnresolvedWindowExpression;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.DataType;

/**
 * Builds the select list of a DML statement's query.
 *
 * <p>MySQL evaluates the assignments of one table from left to right, so {@code SET a = a + 1, b =
 * a} gives {@code b} the new value of {@code a}. After analysis, such a list becomes a stack of
 * projections in which later assignments refer to the results of earlier ones.
 */
final class SelectList {
  private final Planning planning;
  private final List<NamedExpression> items = new ArrayList<>();
  private final List<Update> updates = new ArrayList<>();

  /** An assignment to a column of an existing row, which later assignments may read. */
  private record Update(UnresolvedAttribute column, int ordinal) {}

  SelectList(Planning planning) {
    this.planning = planning;
  }

  /** Returns the position of a column, and fails if the table has none of this name. */
  static int position(TableSchema table, String name) {
    return table
        .column(name)
        .map(column -> table.indexOf(column.id()))
        .orElseThrow(
            () ->
                SqlError.UNKNOWN_COLUMN.exception(
                    "Unknown column '%s' in table %s. Its columns are %s.",
                    name, table.tableName(), table.columns().stream().map(Column::name).toList()));
  }

  static UnresolvedAttribute attribute(List<String> qualifier, String column) {
    List<String> name = new ArrayList<>(qualifier);
    name.add(column);
    return new UnresolvedAttribute(seq(name));
  }

  int size() {
    return items.size();
  }

  /** Adds an item and returns its ordinal. */
  int add(Expression value) {
    items.add(PlanTrees.alias(value, "$" + items.size()));
    return items.size() - 1;
  }

  /** Adds the value of a column. */
  ColumnInput add(TableSchema table, int column, Expression value) {
    Column target = table.columns().get(column);
    DataType type = SqlTable.valueTypeOf(target).asNullable();
    Integer digits =
        planning.text().dialect() == Dialect.MYSQL ? DeclaredType.of(target).timePrecision() : null;
    return new ColumnInput(
        column,
        add(
            digits == null
                ? DialectRules.assign(value, type)
                : DialectRules.assignTime(value, type, digits)));
  }

  /** Adds the value of a column, which is an expression or {@code DEFAULT}. */
  ColumnInput add(TableSchema table, int column, List<Token> value) {
    if (Assignment.isDefault(value)) {
      return new ColumnInput(column, ColumnInput.DEFAULT);
    }
    Expression parsed = planning.parseExpression(value);
    if (parsed instanceof Alias) {
      throw planning.text().syntaxError(value.get(value.size() - 1), "this is not valid here");
    }
    if (parsed.exists(
        part -> part instanceof WindowExpression || part instanceof UnresolvedWindowExpression)) {
      throw notScalar();
    }
    return add(table, column, parsed);
  }

  /**
   * Adds an assignment to a column of an existing row.
   *
   * @param inputs the earlier assignments to that row, to which this one is added
   */
  void update(
      TableSchema table, List<String> qualifier, Assignment assignment, List<ColumnInput> inputs) {
    int column = position(table, assignment.column());
    if (inputs.removeIf(earlier -> earlier.column() == column) && !isSequential()) {
      throw SqlError.DUPLICATE_COLUMN.exception(
          "Column '%s' is assigned twice. Remove one assignment.", assignment.column());
    }
    ColumnInput input = add(table, column, assignment.value());
    inputs.add(input);
    updates.add(new Update(attribute(qualifier, assignment.column()), input.ordinal()));
  }

  private boolean isSequential() {
    return planning.text().dialect() == Dialect.MYSQL;
  }

  /** Plans the list over its input, which has at most one table. */
  QueryPlan plan(LogicalPlan input) {
    return plan(all -> new Project(seq(all), input), false);
  }

  /** Plans a list of resolved items. Analyzing the input again would rewrite it a second time. */
  QueryPlan planResolved(LogicalPlan input) {
    return planning.optimize(new Project(seq(items), input));
  }

  /** Places a select list in a query. */
  interface Query {
    LogicalPlan selecting(List<NamedExpression> items);
  }

  QueryPlan plan(Query query, boolean joined) {
    if (!isSequential() || updates.size() < 2) {
      return planning.query(query.selecting(items));
    }
    // Selecting the assigned columns as well resolves them.
    int size = items.size();
    updates.forEach(update -> add(update.column()));
    LogicalPlan analyzed = planning.analyze(query.selecting(items));
    List<NamedExpression> wanted = new ArrayList<>(list(analyzed.output()).subList(0, size));
    Project original =
        Trees.nodes(analyzed, Project.class).stream()
            .filter(this::definesItems)
            .findFirst()
            .orElseThrow(SelectList::notScalar);
    LogicalPlan stacked = sequential(original, size, joined);
    UnaryOperator<LogicalPlan> replace = node -> node.fastEquals(original) ? stacked : node;
    return planning.optimize(new Project(seq(wanted), analyzed.transformUp(everywhere(replace))));
  }

  private boolean definesItems(Project node) {
    List<NamedExpression> defined = list(node.projectList());
    return defined.size() >= items.size()
        && defined.get(0).exprId().equals(items.get(0).exprId())
        && defined.subList(0, items.size()).stream().allMatch(Alias.class::isInstance);
  }

  private LogicalPlan sequential(Project original, int firstColumn, boolean joined) {
    List<NamedExpression> result = new ArrayList<>(list(original.projectList()));
    LogicalPlan input = original.child();
    // By column, the ordinal of its latest assignment.
    Map<ExprId, Integer> assigned = new HashMap<>();
    for (int i = 0; i < updates.size(); i++) {
      int ordinal = updates.get(i).ordinal();
      if (ordinal != ColumnInput.DEFAULT) {
        Expression value = (Expression) result.get(ordinal);
        Map<ExprId, Expression> newValues = new HashMap<>();
        for (Attribute read : list(value.references().toSeq())) {
          Integer earlier = assigned.get(read.exprId());
          if (earlier != null) {
            requireReadable(read, earlier, value, joined);
            if (result.get(earlier) instanceof Alias pending) {
              List<NamedExpression> extended = new ArrayList<>(list(input.output()));
              extended.add(pending);
              input = new Project(seq(extended), input);
              result.set(earlier, pending.toAttribute());
            }
            newValues.put(read.exprId(), (Expression) result.get(earlier));
          }
        }
        UnaryOperator<Expression> substitute =
            part ->
                part instanceof Attribute read ? newValues.getOrDefault(read.exprId(), part) : part;
        result.set(ordinal, (NamedExpression) value.transformUp(everywhere(substitute)));
      }
      Expression column = (Expression) result.get(firstColumn + i);
      assigned.put(column.references().toSeq().head().exprId(), ordinal);
    }
    return new Project(seq(result), input);
  }

  private static void requireReadable(
      Attribute read, int earlier, Expression value, boolean joined) {
    boolean inSubquery =
        value.exists(
            part -> part instanceof SubqueryExpression && part.references().contains(read));
    if (joined || inSubquery || earlier == ColumnInput.DEFAULT) {
      throw SqlError.UNSUPPORTED.exception(
          "Column '%s' is assigned, and then read by a later assignment. That is not supported %s. Assign the column last, or repeat its expression.",
          read.name(),
          joined
              ? "with a join, where the order of assignments is undefined"
              : inSubquery ? "in a subquery" : "for DEFAULT");
    }
  }

  private static RuntimeException notScalar() {
    return SqlError.UNSUPPORTED.exception(
        "The value of a column cannot be an aggregate, window or generator function. Compute it in a subquery.");
  }
}
