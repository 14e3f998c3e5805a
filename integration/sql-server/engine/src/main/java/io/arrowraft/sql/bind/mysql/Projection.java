package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.plan.PlanTrees;
import java.util.List;
import java.util.function.Predicate;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.WindowFrame;
import org.apache.spark.sql.catalyst.expressions.WindowFunction;
import org.apache.spark.sql.catalyst.expressions.WindowSpecDefinition;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateFunction;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.catalyst.plans.logical.SubqueryAlias;
import org.apache.spark.sql.catalyst.plans.logical.Window;
import scala.Option;

/** Adds computed columns to the rows of a plan, for an operator that needs them as attributes. */
final class Projection {
  private static final int NAME_LENGTH_MAX = 160;

  private final LogicalPlan input;
  private final ComputedColumns added = new ComputedColumns();

  Projection(LogicalPlan input) {
    this.input = input;
  }

  /** Returns whether Catalyst accepts a value only in a projection or a filter. */
  static boolean needsOwnColumn(Expression value) {
    return !value.deterministic() || SubqueryExpression.hasSubquery(value);
  }

  /** Returns the name under which {@code EXPLAIN} shows a computed column. */
  static String nameOf(Expression value) {
    String plain = Trees.sql(value);
    return plain.substring(0, Math.min(plain.length(), NAME_LENGTH_MAX));
  }

  /** Finds an equivalent expression, or the same one if it depends on chance. */
  @SuppressWarnings("ReferenceEquality")
  static int indexOf(Expression wanted, List<Expression> all) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i) == wanted
          || (all.get(i).getClass() == wanted.getClass() && all.get(i).semanticEquals(wanted))) {
        return i;
      }
    }
    return -1;
  }

  /** Returns a value as an entry of an operator's output. */
  static NamedExpression named(Expression value) {
    return value instanceof Attribute column ? column : PlanTrees.alias(value, nameOf(value));
  }

  /** Returns a column that holds a value. */
  Attribute add(Expression value) {
    return value instanceof Attribute column ? column : added.register(value);
  }

  /** Replaces some operands of a function with columns. Sort keys keep their direction. */
  Expression addOperands(Expression function, Predicate<Expression> which) {
    return function.mapChildren(
        operand ->
            operand instanceof SortOrder
                    || operand instanceof AggregateExpression
                    || operand instanceof AggregateFunction
                    || operand instanceof WindowFunction
                    || operand instanceof WindowSpecDefinition
                ? addOperands(operand, which)
                : !(operand instanceof WindowFrame) && which.test(operand)
                    ? add(operand)
                    : operand);
  }

  LogicalPlan plan() {
    return extend(input, added.definitions());
  }

  static LogicalPlan extend(LogicalPlan input, List<Alias> columns) {
    return columns.isEmpty()
        ? input
        : new Project(
            seq(FromColumns.<NamedExpression>concat(list(input.output()), columns)), input);
  }

  /** Returns whether MySQL merges a derived table into its query, instead of storing its rows. */
  static boolean isMerged(LogicalPlan rows) {
    LogicalPlan node = rows instanceof SubqueryAlias view ? view.child() : rows;
    while (node instanceof Project || node instanceof Filter) {
      node = node.children().head();
    }
    return !(node instanceof Aggregate || node instanceof Window);
  }

  /** Makes the select list of a query return its quotients with their hidden digits. */
  static LogicalPlan unrounded(LogicalPlan rows) {
    if (rows instanceof SubqueryAlias) {
      return rows.mapChildren(Projection::unrounded);
    }
    return rows instanceof Project
        ? rows.mapExpressions(
            item -> item instanceof Alias ? item.mapChildren(MySqlFunctions::allDigits) : item)
        : rows;
  }

  /** Gives a value the id of an attribute that already stands for it. */
  static Alias define(Attribute column, Expression value) {
    return new Alias(
        value, column.name(), column.exprId(), seq(List.of()), Option.empty(), seq(List.of()));
  }
}
