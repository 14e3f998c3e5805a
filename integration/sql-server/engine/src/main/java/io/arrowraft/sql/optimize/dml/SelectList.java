package io.arrowraft.sql.optimize.dml;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.catalog.SqlTable;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.DialectRules;
import io.arrowraft.sql.optimize.PlanTrees;
import io.arrowraft.sql.optimize.Planning;
import io.arrowraft.sql.optimize.QueryPlan;
import io.arrowraft.sql.optimize.WritePlan.ColumnInput;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.catalyst.analysis.UnresolvedAttribute;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.UnresolvedWindowExpression;
import org.apache.spark.sql.catalyst.expressions.WindowExpression;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.DataType;

/** Builds the select list of a DML statement's query. */
final class SelectList {
  private final Planning planning;
  private final List<NamedExpression> items = new ArrayList<>();

  SelectList(Planning planning) {
    this.planning = planning;
  }

  static UnresolvedAttribute attribute(List<String> qualifier, String column) {
    List<String> name = new ArrayList<>(qualifier);
    name.add(column);
    return new UnresolvedAttribute(seq(name));
  }

  List<NamedExpression> items() {
    return items;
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
    return new ColumnInput(column, add(DialectRules.assign(value, type)));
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
  void update(TableSchema table, Assignment assignment, List<ColumnInput> inputs) {
    int column = InsertTarget.position(table, assignment.column());
    if (inputs.removeIf(earlier -> earlier.column() == column)) {
      throw SqlError.DUPLICATE_COLUMN.exception(
          "Column '%s' is assigned twice. Remove one assignment.", assignment.column());
    }
    inputs.add(add(table, column, assignment.value()));
  }

  /** Plans the list over its input, which has at most one table. */
  QueryPlan plan(LogicalPlan input) {
    return planning.query(new Project(seq(items), input));
  }

  /** Plans a list of resolved items. Analyzing the input again would rewrite it a second time. */
  QueryPlan planResolved(LogicalPlan input) {
    return planning.optimize(new Project(seq(items), input));
  }

  private static RuntimeException notScalar() {
    return SqlError.UNSUPPORTED.exception(
        "The value of a column cannot be an aggregate, window or generator function. Compute it in a subquery.");
  }
}
