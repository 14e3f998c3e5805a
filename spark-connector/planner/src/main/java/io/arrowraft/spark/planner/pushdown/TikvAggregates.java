package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.PlanPrinter;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.connector.expressions.aggregate.AggregateFunc;
import org.apache.spark.sql.connector.expressions.aggregate.Aggregation;
import org.apache.spark.sql.connector.expressions.aggregate.Count;
import org.apache.spark.sql.connector.expressions.aggregate.CountStar;
import org.apache.spark.sql.connector.expressions.aggregate.Max;
import org.apache.spark.sql.connector.expressions.aggregate.Min;
import org.apache.spark.sql.connector.expressions.aggregate.Sum;
import org.apache.spark.sql.types.StructType;

/**
 * A partial aggregation that is pushed down to the stores.
 *
 * <p>A partial sum has exactly the type of its argument (BIGINT for integers). Spark casts it to
 * that type before the final sum, so a larger value would be an error in ANSI mode and would
 * otherwise be lost. Stores split a group into as many rows as necessary for each sum to fit.
 *
 * @param groupBy grouping expressions over the table's columns
 * @param aggregates aggregate calls over the table's columns
 * @param text the aggregation as EXPLAIN shows it
 */
public record TikvAggregates(
    List<Expression> groupBy, List<AggregateCall> aggregates, String text) {
  /** Number of digits by which Spark widens a decimal when it sums it. */
  private static final int DIGITS_OF_ROW_COUNTS = 10;

  public TikvAggregates {
    groupBy = List.copyOf(groupBy);
    aggregates = List.copyOf(aggregates);
  }

  /**
   * Translates an aggregation from Spark's pushdown API.
   *
   * @throws NotPushableException if Spark must aggregate
   */
  public static TikvAggregates of(Aggregation aggregation, TikvExpressions expressions) {
    List<Expression> groupBy =
        Arrays.stream(aggregation.groupByExpressions())
            .map(key -> groupKey(expressions.translate(key)))
            .toList();
    List<AggregateCall> calls =
        Arrays.stream(aggregation.aggregateExpressions())
            .map(function -> call(function, expressions))
            .toList();
    NotPushableException.unless(
        calls.stream().noneMatch(call -> mayBeAnAverageThatOverflows(call, calls)),
        "it may be an average whose sum overflows");
    return new TikvAggregates(
        groupBy,
        calls,
        describe(
            List.of(aggregation.aggregateExpressions()),
            List.of(aggregation.groupByExpressions())));
  }

  /**
   * Creates an aggregation that Spark's pushdown API cannot express. It is described using the
   * table's column names.
   */
  public static TikvAggregates of(
      List<Expression> groupBy, List<AggregateCall> calls, TableSchema schema) {
    List<String> names = schema.columns().stream().map(Column::name).toList();
    return new TikvAggregates(
        groupBy,
        calls,
        describe(
            calls.stream().map(call -> PlanPrinter.print(call, names)).toList(),
            groupBy.stream().map(key -> PlanPrinter.print(key, names)).toList()));
  }

  /**
   * Returns whether the call is a SUM that may overflow and may be part of an AVG. Spark pushes AVG
   * down as SUM and COUNT of the same argument, which changes its overflow behavior. Spark's
   * average of longs sums doubles, which round but never overflow, whereas a sum of longs can
   * overflow. Similarly, {@code try_avg} returns NULL when a decimal sum overflows, whereas the
   * pushed SUM fails.
   */
  private static boolean mayBeAnAverageThatOverflows(AggregateCall call, List<AggregateCall> all) {
    if (call.function() != AggregateFunction.SUM) {
      return false;
    }
    Expression argument = call.argument().orElseThrow();
    return sumMayOverflow(argument.type()) && all.contains(AggregateCall.count(argument));
  }

  /** Returns whether Spark's result type for a sum may overflow on a large table. */
  public static boolean sumMayOverflow(DataType summand) {
    return summand instanceof DataType.Decimal decimal
        ? decimal.precision() + DIGITS_OF_ROW_COUNTS > DataType.DECIMAL_PRECISION_MAX
        : summand.kind() == DataType.Kind.BIGINT;
  }

  private static String describe(List<?> calls, List<?> groupBy) {
    return groupBy.isEmpty() ? calls.toString() : calls + " group by " + groupBy;
  }

  /**
   * Checks a grouping key. Nested keys are rejected, because equal values can have different stored
   * forms. Like Spark, the stores return -0.0 as 0.0.
   */
  public static Expression groupKey(Expression key) {
    NotPushableException.unless(
        key.type().isScalar(), "stores do not group by " + key.type().sql());
    return key;
  }

  /** Checks that the stores may sum an expression. */
  public static Expression summand(Expression value) {
    NotPushableException.unless(
        value.type().isNumeric(), "stores do not sum " + value.type().sql());
    return value;
  }

  /** Checks that the stores can compute the minimum and maximum of an expression. */
  public static Expression ordered(Expression value) {
    NotPushableException.unless(
        value.type().isScalar() && value.type().kind() != DataType.Kind.BINARY,
        "stores do not support min and max of " + value.type().sql());
    return value;
  }

  private static AggregateCall call(AggregateFunc function, TikvExpressions expressions) {
    if (function instanceof CountStar) {
      return AggregateCall.countAll();
    }
    if (function instanceof Count count && !count.isDistinct()) {
      return AggregateCall.count(expressions.translate(count.column()));
    }
    if (function instanceof Sum sum && !sum.isDistinct()) {
      Expression value = summand(expressions.translate(sum.column()));
      NotPushableException.unless(
          !value.type().equals(DataType.FLOAT), "Spark would round each partial sum to a FLOAT");
      return AggregateCall.sum(value);
    }
    if (function instanceof Min min) {
      return AggregateCall.min(ordered(expressions.translate(min.column())));
    }
    if (function instanceof Max max) {
      return AggregateCall.max(ordered(expressions.translate(max.column())));
    }
    // The message omits the arguments, because Spark fails to print a NULL binary literal.
    throw new NotPushableException(
        "Spark cannot merge partial results of " + function.getClass().getSimpleName());
  }

  /** Returns the schema that Spark reads: the grouping keys followed by the partial aggregates. */
  public StructType readSchema() {
    StructType result = new StructType();
    for (int i = 0; i < groupBy.size(); i++) {
      result = result.add("group_col_" + i, SparkTypes.toSpark(groupBy.get(i).type()), true);
    }
    for (int i = 0; i < aggregates.size(); i++) {
      result = result.add("agg_func_" + i, SparkTypes.toSpark(aggregates.get(i).type()), true);
    }
    return result;
  }
}
