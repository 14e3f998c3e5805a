package io.arrowraft.sql.bind.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Grouping;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.OrderUtils;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.Unevaluable;
import org.apache.spark.sql.catalyst.expressions.aggregate.First;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import scala.Option;

/**
 * Builds the operator for {@code GROUP BY} or {@code DISTINCT}, and rewrites the expressions above
 * it to read its output. For {@code SELECT a + 1, SUM(b) * 2 FROM t GROUP BY a + 1}, the plan is:
 *
 * <pre>
 * Project    key, total * 2                  the results of {@link #rewrite}
 * Aggregate  a + 1 AS key, SUM(b) AS total   the result of {@link #plan}
 * Expand                                     only with a {@link Rollup}
 * Project                                    only for subqueries and random operands
 * t
 * </pre>
 *
 * <p>A rewrite can add an output column, so {@link #plan} must be called last.
 */
final class Aggregation {
  /** Decides about a column that can have several values within a group. */
  interface UngroupedColumnCheck {
    /** Fails, or else allows the use of any of the values. */
    void check(Attribute column);
  }

  private final LogicalPlan input;
  private final List<Expression> keys;
  private final Optional<Rollup> rollup;
  private final UngroupedColumnCheck ungroupedCheck;

  /** Computes the operands that Catalyst does not accept within an aggregation. */
  private final Projection operands;

  private final List<Expression> groupingExpressions = new ArrayList<>();
  private final List<NamedExpression> outputs = new ArrayList<>();

  /** The output column of each of the {@link #keys}. */
  private final List<Attribute> keyOutputs = new ArrayList<>();

  /** The output column of each input column that is read outside the keys and the aggregates. */
  private final Map<ExprId, Attribute> ungroupedOutputs = new HashMap<>();

  /** The input columns that have one value in each group. Computed on first use. */
  private Set<ExprId> dependentColumns;

  private Aggregation(
      LogicalPlan input,
      List<Expression> keys,
      Optional<Rollup> rollup,
      UngroupedColumnCheck ungroupedCheck) {
    this.input = input;
    this.keys = List.copyOf(keys);
    this.rollup = rollup;
    this.ungroupedCheck = ungroupedCheck;
    this.operands = new Projection(input);
  }

  /**
   * {@code GROUP BY keys}. A repeated key, as in {@code SELECT DISTINCT a, a}, is computed once.
   */
  static Aggregation groupBy(LogicalPlan input, List<Expression> keys, UngroupedColumnCheck check) {
    Aggregation groups = new Aggregation(input, keys, Optional.empty(), check);
    for (Expression key : keys) {
      int first = Projection.indexOf(key, keys);
      boolean isRepeated = first < groups.keyOutputs.size();
      groups.keyOutputs.add(
          isRepeated ? groups.keyOutputs.get(first) : groups.addGrouping(groups.operand(key)));
    }
    return groups;
  }

  /** {@code GROUP BY keys WITH ROLLUP}. */
  static Aggregation withRollup(
      LogicalPlan input, List<Expression> keys, UngroupedColumnCheck check) {
    Rollup rollup = new Rollup();
    Aggregation groups = new Aggregation(input, keys, Optional.of(rollup), check);
    for (Expression key : keys) {
      groups.keyOutputs.add(groups.addGrouping(rollup.addKey(key, groups.operand(key))));
    }
    groups.addGrouping(rollup.level());
    return groups;
  }

  /** {@code SELECT DISTINCT * FROM rows}. */
  static LogicalPlan distinct(LogicalPlan rows) {
    List<Attribute> columns = list(rows.output());
    Aggregation groups = groupBy(rows, List.copyOf(columns), column -> {});
    return QueryBinder.named(
        groups.plan(), groups.keyOutputs, columns.stream().map(Attribute::name).toList());
  }

  void addAggregate(Alias aggregate) {
    outputs.add(
        (Alias)
            aggregate.mapChildren(call -> operands.addOperands(call, Projection::needsOwnColumn)));
  }

  /** Rewrites an expression over the input rows to one over the groups. */
  Expression rewrite(Expression value) {
    Optional<Expression> key =
        value.foldable() ? Optional.empty() : asKey(value).or(() -> asUnroundedKey(value));
    if (key.isPresent()) {
      return key.get();
    } else if (value instanceof Grouping call && rollup.isPresent()) {
      return groupingFlag(call);
    } else if (value instanceof Attribute column && input.outputSet().contains(column)) {
      return ungroupedOutputs.computeIfAbsent(column.exprId(), id -> addUngrouped(column));
    } else if (value instanceof SubqueryExpression subquery && subquery.isCorrelated()) {
      return rewriteSubquery(subquery);
    }
    return value.mapChildren(this::rewrite);
  }

  /** Matches the {@code a + 1} of {@code SELECT (a + 1) * 2 ... GROUP BY a + 1}. */
  private Optional<Expression> asKey(Expression value) {
    int position = Projection.indexOf(value, keys);
    return position < 0 ? Optional.empty() : Optional.of(keyOutputs.get(position));
  }

  /**
   * Matches the {@code a / 3} of {@code SELECT a / 3 * 2 ... GROUP BY a / 3}. The product was bound
   * to all digits of the quotient, but the groups have only its rounded value. The digits of a wide
   * decimal are a binary string.
   */
  private Optional<Expression> asUnroundedKey(Expression value) {
    boolean hasType = value instanceof Attribute || !(value instanceof Unevaluable);
    if (!hasType
        || !(value.dataType() instanceof DecimalType || value.dataType() instanceof BinaryType)) {
      return Optional.empty();
    }
    int position = Projection.indexOf(value, keys.stream().map(MySqlFunctions::allDigits).toList());
    if (position < 0) {
      return Optional.empty();
    }
    Attribute rounded = keyOutputs.get(position);
    return Optional.of(
        WideDecimals.isWide(keys.get(position))
            ? WideDecimals.digits(rounded)
            : new Cast(rounded, value.dataType(), Option.empty()));
  }

  /** {@code GROUPING(month)} is 1 in a total over all months, and otherwise 0. */
  private Expression groupingFlag(Grouping call) {
    int position = Projection.indexOf(call.child(), keys);
    if (position < 0) {
      throw SqlError.NOT_GROUPED.exception(
          "An argument of GROUPING is not in the GROUP BY clause.");
    }
    return new Cast(rollup.orElseThrow().isRolledUp(position), call.dataType(), Option.empty());
  }

  /**
   * In {@code SELECT (SELECT b FROM u WHERE u.a = t.a) FROM t GROUP BY a}, the subquery runs for
   * each group, so {@code t.a} must refer to the key.
   */
  private Expression rewriteSubquery(SubqueryExpression subquery) {
    LogicalPlan plan =
        subquery.plan().transformAllExpressions(everywhere(this::rewriteOuterReference));
    return subquery.withNewPlan(plan).mapChildren(this::rewrite);
  }

  private Expression rewriteOuterReference(Expression node) {
    return node instanceof OuterReference outer
        ? new OuterReference((Attribute) rewrite(outer.toAttribute()))
        : node;
  }

  /**
   * Outputs a column that is not a key. {@code SELECT price FROM item GROUP BY id} is valid if the
   * keys determine the column, here because {@code id} is the primary key.
   */
  private Attribute addUngrouped(Attribute column) {
    if (!dependsOnKeys(column)) {
      ungroupedCheck.check(column);
      return addAnyValue(column);
    }
    return canBeFurtherKey(column) ? addGrouping(column) : addAnyValue(column);
  }

  /**
   * The totals of a rollup span several values of each key, so the keys determine nothing there.
   */
  private boolean dependsOnKeys(Attribute column) {
    if (dependentColumns == null) {
      dependentColumns = rollup.isPresent() ? Set.of() : FunctionalDependence.of(input, keys);
    }
    return dependentColumns.contains(column.exprId());
  }

  /**
   * {@code GROUP BY id, price} has the same groups as {@code GROUP BY id}. That does not hold if a
   * collation merges the strings of a key, or without keys, where even no rows form a group.
   */
  private boolean canBeFurtherKey(Attribute dependent) {
    return !keys.isEmpty()
        && dependent.dataType() instanceof NumericType
        && keys.stream().noneMatch(key -> key.dataType() instanceof StringType);
  }

  private Expression operand(Expression key) {
    return Projection.needsOwnColumn(key) ? operands.add(key) : key;
  }

  /** Catalyst cannot compare JSON, so {@code GROUP BY document} groups by a canonical string. */
  private Attribute addGrouping(Expression value) {
    if (OrderUtils.isOrderable(value.dataType())) {
      groupingExpressions.add(value);
      return addOutput(value);
    }
    groupingExpressions.add(MySqlFunctions.groupingKey(value));
    return addAnyValue(value);
  }

  private Attribute addAnyValue(Expression value) {
    return addOutput(new First(value).toAggregateExpression());
  }

  private Attribute addOutput(Expression value) {
    NamedExpression output = Projection.named(value);
    outputs.add(output);
    return output.toAttribute();
  }

  /**
   * Returns {@code GROUPING(a), a, GROUPING(b), b}, the order in which each total follows its rows.
   */
  List<SortOrder> rollupOrder() {
    List<Expression> order = new ArrayList<>();
    for (int position = 0; position < keys.size(); position++) {
      order.add(rollup.orElseThrow().isRolledUp(position));
      order.add(keyOutputs.get(position));
    }
    return order.stream()
        .filter(key -> OrderUtils.isOrderable(key.dataType()))
        .map(key -> ExpressionBinder.sortOrder(key, /* ascending= */ true))
        .toList();
  }

  LogicalPlan plan() {
    LogicalPlan rows = rollup.isPresent() ? rollup.get().expand(operands.plan()) : operands.plan();
    return new Aggregate(seq(groupingExpressions), seq(outputs), rows, Option.empty());
  }
}
