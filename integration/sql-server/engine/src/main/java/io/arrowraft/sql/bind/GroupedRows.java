package io.arrowraft.sql.bind;

import static io.arrowraft.spark.planner.catalyst.Trees.everywhere;
import static io.arrowraft.spark.planner.catalyst.Trees.list;
import static io.arrowraft.spark.planner.catalyst.Trees.seq;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.MySqlFunctions;
import io.arrowraft.sql.expression.mysql.WideDecimals;
import io.arrowraft.sql.optimize.PlanTrees;
import io.arrowraft.sql.optimize.Planning;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.ExprId;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.Grouping;
import org.apache.spark.sql.catalyst.expressions.LessThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
import org.apache.spark.sql.catalyst.expressions.OrderUtils;
import org.apache.spark.sql.catalyst.expressions.OuterReference;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SubqueryExpression;
import org.apache.spark.sql.catalyst.expressions.Unevaluable;
import org.apache.spark.sql.catalyst.expressions.aggregate.First;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Expand;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;
import scala.Option;
import scala.collection.immutable.Seq;

/** Builds the operator for {@code GROUP BY} or {@code DISTINCT}, and the expressions above it. */
final class GroupedRows {
  private static final int ROLLUP_KEYS_MAX = 64;

  private final LogicalPlan input;
  private final Projection computed;
  private final List<Expression> keys;
  private final Consumer<Attribute> onUngrouped;

  /** For each key, the expression that holds its value in the operator's input. */
  private final List<Expression> keyInputs = new ArrayList<>();

  private final List<Attribute> keyOutputs = new ArrayList<>();
  private final List<Expression> groups = new ArrayList<>();
  private final List<NamedExpression> results = new ArrayList<>();
  private final Map<ExprId, Attribute> ungrouped = new HashMap<>();

  /** With {@code ROLLUP}, the number of keys by which a row is grouped; otherwise null. */
  private final Attribute level;

  private final List<Attribute> rolledUp = new ArrayList<>();
  private Set<ExprId> determined;

  /**
   * @param onUngrouped called for a column that can have several values in a group. If it returns,
   *     any of them is used
   */
  GroupedRows(
      LogicalPlan input,
      List<Expression> keys,
      List<Alias> aggregates,
      boolean rollup,
      Consumer<Attribute> onUngrouped) {
    if (rollup && keys.size() > ROLLUP_KEYS_MAX) {
      throw Planning.tooComplex("ROLLUP has more than " + ROLLUP_KEYS_MAX + " keys");
    }
    this.input = input;
    this.computed = new Projection(input);
    this.keys = List.copyOf(keys);
    this.onUngrouped = onUngrouped;
    this.level = rollup ? Trees.attribute("level", DataTypes.IntegerType, false) : null;
    for (Expression key : keys) {
      int first = indexOf(key, keys);
      if (first < keyOutputs.size() && !rollup) {
        keyOutputs.add(keyOutputs.get(first));
        continue;
      }
      Expression value = Projection.needsOwnColumn(key) ? computed.add(key) : key;
      if (rollup) {
        keyInputs.add(value);
        rolledUp.add(
            PlanTrees.alias(key, Projection.nameOf(key)).toAttribute().withNullability(true));
        value = rolledUp.get(rolledUp.size() - 1);
      }
      keyOutputs.add(groupBy(value));
    }
    if (rollup) {
      groupBy(level);
    }
    aggregates.forEach(
        each ->
            results.add(
                (Alias)
                    each.mapChildren(
                        call -> computed.addOperands(call, Projection::needsOwnColumn))));
  }

  /** Returns the distinct rows of a plan. */
  static LogicalPlan distinct(LogicalPlan rows) {
    List<Attribute> columns = list(rows.output());
    GroupedRows groups =
        new GroupedRows(rows, new ArrayList<>(columns), List.of(), false, none -> {});
    return QueryBinder.named(
        groups.plan(), groups.keyOutputs, columns.stream().map(Attribute::name).toList());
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

  private Attribute groupBy(Expression value) {
    if (OrderUtils.isOrderable(value.dataType())) {
      groups.add(value);
      return output(value);
    }
    groups.add(MySqlFunctions.groupingKey(value));
    return anyValue(value);
  }

  private Attribute anyValue(Expression value) {
    return output(new First(value).toAggregateExpression());
  }

  private Attribute output(Expression value) {
    results.add(
        value instanceof Attribute column
            ? column
            : PlanTrees.alias(value, Projection.nameOf(value)));
    return results.get(results.size() - 1).toAttribute();
  }

  /** Rewrites an expression over the input to one over the groups. */
  Expression over(Expression value) {
    int key = value.foldable() ? -1 : indexOf(value, keys);
    int rounded =
        key < 0
                && (value instanceof Attribute || !(value instanceof Unevaluable))
                && (value.dataType() instanceof DecimalType
                    || value.dataType() instanceof BinaryType)
                && !value.foldable()
            ? indexOf(value, keys.stream().map(MySqlFunctions::allDigits).toList())
            : -1;
    if (key >= 0) {
      return keyOutputs.get(key);

    } else if (rounded >= 0) {
      // An operator has removed the rounding of a quotient, but the groups have only the rounded
      // one.
      return WideDecimals.isWide(keys.get(rounded))
          ? WideDecimals.digits(keyOutputs.get(rounded))
          : new Cast(keyOutputs.get(rounded), value.dataType(), Option.empty());
    } else if (value instanceof Grouping flag && level != null) {
      return new Cast(isRolledUp(indexOf(flag.child(), keys)), flag.dataType(), Option.empty());
    } else if (value instanceof Attribute column && input.outputSet().contains(column)) {
      return ungrouped.computeIfAbsent(column.exprId(), id -> ungroupedValue(column));
    } else if (value instanceof SubqueryExpression subquery && subquery.isCorrelated()) {
      LogicalPlan plan =
          subquery
              .plan()
              .transformAllExpressions(
                  everywhere(
                      part ->
                          part instanceof OuterReference outer
                              ? new OuterReference((Attribute) over(outer.toAttribute()))
                              : part));
      return subquery.withNewPlan(plan).mapChildren(this::over);
    }
    return value.mapChildren(this::over);
  }

  private Expression isRolledUp(int key) {
    if (key < 0) {
      throw SqlError.NOT_GROUPED.exception(
          "An argument of GROUPING is not in the GROUP BY clause.");
    }
    return new LessThanOrEqual(level, PlanTrees.literal(key));
  }

  /** A column that the keys determine can be one more key, unless a collation merges strings. */
  private Attribute ungroupedValue(Attribute column) {
    if (determined == null) {
      determined = level == null ? FunctionalDependence.of(input, keys) : Set.of();
    }
    if (!determined.contains(column.exprId())) {
      onUngrouped.accept(column);
    } else if (!keys.isEmpty()
        && column.dataType() instanceof NumericType
        && keys.stream().noneMatch(key -> key.dataType() instanceof StringType)) {
      return groupBy(column);
    }
    return anyValue(column);
  }

  /** Returns the order in which each subtotal follows its rows. */
  List<SortOrder> rollupOrder() {
    return IntStream.range(0, keys.size())
        .boxed()
        .flatMap(key -> Stream.of(isRolledUp(key), keyOutputs.get(key)))
        .filter(key -> OrderUtils.isOrderable(key.dataType()))
        .map(key -> ExpressionBinder.sortOrder(key, true))
        .toList();
  }

  LogicalPlan plan() {
    return new Aggregate(
        seq(groups),
        seq(results),
        level == null ? computed.plan() : expand(computed.plan()),
        Option.empty());
  }

  /** Repeats each row for each level of the rollup. */
  private LogicalPlan expand(LogicalPlan rows) {
    List<Seq<Expression>> levels = new ArrayList<>();
    for (int count = keys.size(); count >= 0; count--) {
      List<Expression> row = new ArrayList<>(list(rows.output()));
      for (int key = 0; key < keys.size(); key++) {
        row.add(
            key < count ? keyInputs.get(key) : new Literal(null, keyInputs.get(key).dataType()));
      }
      row.add(PlanTrees.literal(count));
      levels.add(seq(row));
    }
    List<Attribute> output = FromColumns.concat(list(rows.output()), rolledUp);
    output.add(level);
    return new Expand(seq(levels), seq(output), rows);
  }
}
