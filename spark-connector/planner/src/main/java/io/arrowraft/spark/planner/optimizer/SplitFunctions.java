package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.UnscaledValue;
import org.apache.spark.sql.catalyst.expressions.aggregate.AggregateExpression;
import org.apache.spark.sql.catalyst.expressions.aggregate.Average;
import org.apache.spark.sql.catalyst.expressions.aggregate.BitAndAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.BitOrAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.BitXorAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.CentralMomentAgg;
import org.apache.spark.sql.catalyst.expressions.aggregate.Count;
import org.apache.spark.sql.catalyst.expressions.aggregate.DeclarativeAggregate;
import org.apache.spark.sql.catalyst.expressions.aggregate.First;
import org.apache.spark.sql.catalyst.expressions.aggregate.HyperLogLogPlusPlus;
import org.apache.spark.sql.catalyst.expressions.aggregate.Max;
import org.apache.spark.sql.catalyst.expressions.aggregate.MaxBy;
import org.apache.spark.sql.catalyst.expressions.aggregate.MaxMinBy;
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.expressions.aggregate.V2Aggregator;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import scala.Option;
import scala.Tuple2;

/**
 * Splits aggregate functions into partial aggregates, which the stores compute, and their merge.
 *
 * <pre>
 * query                     stores                       merge
 * count(x)                  COUNT(x)                     coalesce(sum(part), 0)
 * avg(x)                    SUM(x), COUNT(x)             divides the merged sums
 * f(x) FILTER (WHERE c)     f(CASE WHEN c THEN x END)    as for f
 * max_by(x, y)              MAX_BY(x, y), MAX(y)         max_by(x part, y part)
 * variance(x), stddev(x)    MOMENTS(x), COUNT(x)         {@link MergedMoments}
 * approx_count_distinct(x)  HLL_SKETCH(x)                {@link MergedSketches}
 * sum, min, max, first, bit_and, bit_or, bit_xor: the same on both sides
 * </pre>
 *
 * <p>Every merge ignores a row whose partial results are all NULL.
 */
record SplitFunctions(StoreAggregateBuilder parts) {
  private static final Map<Class<?>, AggregateFunction> SELF_MERGING =
      Map.of(
          Min.class, AggregateFunction.MIN,
          Max.class, AggregateFunction.MAX,
          BitAndAgg.class, AggregateFunction.BIT_AND,
          BitOrAgg.class, AggregateFunction.BIT_OR,
          BitXorAgg.class, AggregateFunction.BIT_XOR);

  /** Adds the partial aggregates of a call, ignoring {@code DISTINCT}, and returns their merge. */
  Expression split(AggregateExpression call) {
    Expression function = call.aggregateFunction();
    Option<Expression> filter = call.filter();
    if (function instanceof Count count) {
      return count(Trees.list(count.children()), filter);
    }
    if ((function instanceof Min || function instanceof Max)
        && filter.isEmpty()
        && parts.groupsByString(function.children().head())) {
      return over(function, parts.key(function.children().head()));
    }
    if (function instanceof MaxMinBy extreme) {
      return extremeBy(extreme, filter);
    }
    if (function instanceof Sum sum) {
      return over(sum, partialSum(sum.child(), filter));
    }
    if (function instanceof Average average) {
      return average(average, filter);
    }
    if (function instanceof First first) {
      return first(first, filter);
    }
    if (function instanceof CentralMomentAgg variance
        && variance.aggBufferAttributes().size() == 3) {
      return variance(variance, nullUnless(filter, variance.children().head()));
    }
    if (function instanceof HyperLogLogPlusPlus distinct) {
      MergedSketches merger = new MergedSketches(distinct.relativeSD());
      return by(merger, parts.sketch(nullUnless(filter, distinct.child()), merger.bits()));
    }
    AggregateFunction own = SELF_MERGING.get(function.getClass());
    if (own == null) {
      throw new NotPushableException("stores do not support " + function.prettyName());
    }
    return over(function, parts.ofOwnType(own, nullUnless(filter, function.children().head())));
  }

  /**
   * The stores skip NULL, so a function that respects it also needs to know whether the first value
   * is NULL.
   */
  private Expression first(First first, Option<Expression> filter) {
    Expression value = firstNonNull(nullUnless(filter, first.child()));
    if (first.ignoreNulls() || !first.child().nullable()) {
      return value;
    }
    return nullUnless(
        Option.apply(firstNonNull(nullUnless(filter, new IsNotNull(first.child())))), value);
  }

  private Expression firstNonNull(Expression value) {
    return new First(parts.ofOwnType(AggregateFunction.FIRST, value), /* ignoreNulls= */ true)
        .toAggregateExpression();
  }

  private Expression extremeBy(MaxMinBy function, Option<Expression> filter) {
    var value = parts.lazyArgument(function.valueExpr());
    var ordering = parts.scalar(nullUnless(filter, function.orderingExpr()));
    boolean isMax = function instanceof MaxBy;
    AggregateFunction choice = isMax ? AggregateFunction.MAX_BY : AggregateFunction.MIN_BY;
    return over(
        function,
        parts.add(
            new AggregateCall(choice, Optional.of(value), Optional.of(ordering), value.type())),
        parts.add(isMax ? AggregateCall.max(ordering) : AggregateCall.min(ordering)));
  }

  private Expression count(List<Expression> values, Option<Expression> filter) {
    Optional<Expression> present =
        values.stream()
            .filter(value -> value.nullable() || !(value instanceof Literal))
            .<Expression>map(IsNotNull::new)
            .reduce(And::new);
    Attribute part;
    if (present.isEmpty() && filter.isEmpty()) {
      part = parts.add(AggregateCall.countAll());
    } else {
      Expression counted =
          values.size() == 1
              ? values.get(0)
              : nullUnless(Option.apply(present.orElse(null)), Literal.TrueLiteral());
      part = parts.add(AggregateCall.count(parts.bytesOf(nullUnless(filter, counted))));
    }
    return new Coalesce(
        Trees.seq(
            List.of(new Sum(part).toAggregateExpression(), new Literal(0L, DataTypes.LongType))));
  }

  /**
   * Adds a partial sum to the scan and returns the expression that reads it. Spark sums
   * low-precision decimals as unscaled longs. Stores do that internally, so they receive the
   * original decimal, and return a partial sum with as many digits as a long has.
   */
  private Expression partialSum(Expression value, Option<Expression> filter) {
    if (!(value instanceof UnscaledValue unscaled)) {
      return parts.add(AggregateCall.sum(parts.summand(nullUnless(filter, value))));
    }
    DataType wide =
        DataType.decimal(
            Decimal.MAX_LONG_DIGITS(), ((DecimalType) unscaled.child().dataType()).scale());
    return new UnscaledValue(
        parts.add(
            new AggregateCall(
                AggregateFunction.SUM,
                Optional.of(parts.summand(nullUnless(filter, unscaled.child()))),
                wide)));
  }

  private Expression average(Average average, Option<Expression> filter) {
    Expression value = average.child();
    Expression stored = value instanceof UnscaledValue unscaled ? unscaled.child() : value;
    DataType type = parts.translate(stored).type();
    Expression sum;
    if (average.sumDataType() instanceof DecimalType) {
      NotPushableException.unless(
          !TikvAggregates.sumMayOverflow(type), "the sum in an average may overflow");
      sum = partialSum(value, filter);
    } else {
      // A long has more digits than a double, so Spark's sum rounds at every step. Sum doubles to
      // match.
      sum = asDouble(partialSum(type.equals(DataType.BIGINT) ? asDouble(value) : value, filter));
    }
    return evaluated(
        average, List.of(new Sum(sum).toAggregateExpression(), count(List.of(stored), filter)));
  }

  private Expression variance(CentralMomentAgg function, Expression value) {
    Attribute part =
        parts.add(
            new AggregateCall(
                AggregateFunction.MOMENTS, Optional.of(parts.summand(value)), DataType.BINARY));
    Expression count = asDouble(count(List.of(value), Option.empty()));
    Expression unusedMean = new Literal(null, DataTypes.DoubleType);
    return evaluated(function, List.of(count, unusedMean, by(new MergedMoments(), part)));
  }

  /** Returns Spark's final expression for a function, evaluated on the given buffer values. */
  private static Expression evaluated(DeclarativeAggregate function, List<Expression> buffer) {
    List<? extends Attribute> fields = Trees.list(function.aggBufferAttributes());
    return function
        .evaluateExpression()
        .transformUp(
            Trees.everywhere(
                node ->
                    node instanceof Attribute ? buffer.get(Trees.indexOf(node, fields)) : node));
  }

  /** Returns the value where the filter is true and otherwise NULL, which aggregates ignore. */
  private static Expression nullUnless(Option<Expression> filter, Expression value) {
    return filter.isEmpty()
        ? value
        : new CaseWhen(Trees.seq(List.of(new Tuple2<>(filter.get(), value))), Option.empty());
  }

  private static Expression asDouble(Expression number) {
    return new Cast(number, DataTypes.DoubleType, Option.empty());
  }

  private static Expression over(Expression function, Expression... partials) {
    return ((DeclarativeAggregate) function.withNewChildren(Trees.seq(List.of(partials))))
        .toAggregateExpression();
  }

  private static Expression by(
      org.apache.spark.sql.connector.catalog.functions.AggregateFunction<?, ?> merger,
      Expression part) {
    return new V2Aggregator<>(merger, Trees.seq(List.of(part)), 0, 0).toAggregateExpression();
  }
}
