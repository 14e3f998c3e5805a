package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.CreateNamedStruct;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.DeclarativeAggregate;
import org.apache.spark.sql.catalyst.expressions.aggregate.HyperLogLogPlusPlus;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Project;
import org.apache.spark.sql.types.IntegralType;

/**
 * The input of an aggregation for which Catalyst copies each row once for each grouping set. It
 * does so for {@code ROLLUP}, {@code CUBE} and {@code GROUPING SETS}, and for {@code DISTINCT}
 * aggregates of different values:
 *
 * <pre>
 * SUM(x) ... GROUP BY ROLLUP (a, b)      COUNT(DISTINCT a), COUNT(DISTINCT b), SUM(x)
 *
 * a     b     id  x                      a     b     id  x
 * ------------------                     ---------------------
 * a     b     0   x                      NULL  NULL  0   x
 * a     NULL  1   x                      a     NULL  1   NULL
 * NULL  NULL  3   x                      NULL  b     2   NULL
 * </pre>
 *
 * <p>The id is a grouping key, so no group has rows of two sets. A sliding {@code window} also
 * copies each row, once for each window that contains it. It has no id, and its sets share their
 * groups.
 *
 * @param input the rows before they are copied
 * @param sets for each set, the values of the columns that the aggregation reads, as expressions
 *     over {@code input}
 */
public record GroupingSets(LogicalPlan input, List<Map<ExprId, Expression>> sets) {
  /** Limits the planning time. A cube of eight keys has this many sets. */
  private static final int SETS_MAX = 256;

  /** Returns the grouping sets of an aggregation, or empty if its input has another form. */
  public static Optional<GroupingSets> of(Aggregate aggregate) {
    return ofRows(aggregate.child())
        .filter(
            found ->
                aggregate.deterministic()
                    && (found.haveDisjointGroups(aggregate) || found.areSlidingWindows(aggregate)));
  }

  /** Returns the rows that an aggregation reads, before any copies are made of them. */
  public static LogicalPlan inputOf(Aggregate aggregate) {
    return of(aggregate).map(GroupingSets::input).orElse(aggregate.child());
  }

  private static Optional<GroupingSets> ofRows(LogicalPlan node) {
    if (node instanceof Project project) {
      List<Expression> values =
          Trees.list(project.output()).stream()
              .map(column -> Trees.inlined(column, project))
              .toList();
      return ofRows(project.child()).map(below -> below.then(project, List.of(values)));
    }
    if (node instanceof Expand expand) {
      GroupingSets below =
          ofRows(expand.child())
              .orElseGet(() -> new GroupingSets(expand.child(), List.of(Map.of())));
      List<List<Expression>> copies =
          Trees.list(expand.projections()).stream().map(Trees::list).toList();
      return below.sets.size() * copies.size() <= SETS_MAX
          ? Optional.of(below.then(expand, copies))
          : Optional.empty();
    }
    return Optional.empty();
  }

  /**
   * Returns the sets after an operator that computes the given rows from each of its input rows.
   */
  private GroupingSets then(LogicalPlan operator, List<List<Expression>> rows) {
    List<Map<ExprId, Expression>> combined = new ArrayList<>();
    for (Map<ExprId, Expression> set : sets) {
      for (List<Expression> row : rows) {
        Map<ExprId, Expression> columns = new HashMap<>();
        Iterator<Expression> values = row.iterator();
        for (Attribute column : Trees.list(operator.output())) {
          columns.put(column.exprId(), Trees.replaced(values.next(), set));
        }
        combined.add(columns);
      }
    }
    return new GroupingSets(input, combined);
  }

  /** Returns whether a key is a struct in each set, and all sets aggregate the same values. */
  private boolean areSlidingWindows(Aggregate aggregate) {
    return aggregate
            .groupingExpressions()
            .exists(key -> valuesOf(key).stream().allMatch(CreateNamedStruct.class::isInstance))
        && rowsOf(Trees.expressions(aggregate, AggregateExpression.class)).stream()
                .distinct()
                .count()
            == 1;
  }

  boolean haveDisjointGroups(Aggregate aggregate) {
    List<Expression> ids =
        Trees.list(aggregate.groupingExpressions()).stream()
            .filter(
                key ->
                    key.dataType() instanceof IntegralType
                        && valuesOf(key).stream().allMatch(Literal.class::isInstance))
            .toList();
    return !ids.isEmpty() && rowsOf(ids).stream().distinct().count() == sets.size();
  }

  /** Returns the value of one of the aggregation's expressions in each set. */
  List<Expression> valuesOf(Expression expression) {
    return sets.stream().map(set -> Trees.replaced(expression, set)).toList();
  }

  /** Returns, for each set, the values of some of the aggregation's expressions. */
  public List<List<Expression>> rowsOf(List<? extends Expression> expressions) {
    return sets.stream()
        .map(set -> expressions.stream().map(each -> Trees.replaced(each, set)).toList())
        .toList();
  }

  /** Returns, for each set, the grouping keys that are not constant in it. */
  public List<List<Expression>> keysOf(Aggregate aggregate) {
    return rowsOf(Trees.list(aggregate.groupingExpressions())).stream()
        .map(keys -> keys.stream().filter(key -> !isConstant(key)).toList())
        .toList();
  }

  static boolean isConstant(Expression value) {
    return value.collectLeaves().forall(Literal.class::isInstance)
        && !SubqueryExpression.hasSubquery(value);
  }

  /**
   * Returns whether a call receives no values in a set, like {@code SUM(NULL)}, given its form in
   * that set.
   */
  static boolean receivesNothing(AggregateExpression call) {
    Expression function = call.aggregateFunction();
    return (function instanceof DeclarativeAggregate || function instanceof HyperLogLogPlusPlus)
        && (function.children().headOption().exists(GroupingSets::isNull)
            || call.filter().exists(GroupingSets::isNull));
  }

  private static boolean isNull(Expression value) {
    return value instanceof Literal literal
        ? literal.value() == null
        : value.nullIntolerant() && value.children().exists(GroupingSets::isNull);
  }
}
