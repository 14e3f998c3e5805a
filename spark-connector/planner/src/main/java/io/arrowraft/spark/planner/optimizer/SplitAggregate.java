package io.arrowraft.spark.planner.optimizer;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.catalyst.expressions.Alias;
import org.apache.spark.sql.catalyst.expressions.And;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.CaseWhen;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetStructField;
import org.apache.spark.sql.catalyst.expressions.IsNotNull;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NamedExpression;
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
import org.apache.spark.sql.catalyst.expressions.aggregate.Min;
import org.apache.spark.sql.catalyst.expressions.aggregate.Sum;
import org.apache.spark.sql.catalyst.expressions.aggregate.V2Aggregator;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import scala.Option;
import scala.Tuple2;

/**
 * Splits an aggregation into partial aggregates, which the stores compute, and a final merge in
 * Spark.
 *
 * <pre>
 * query                     stores                       Spark
 * count(x)                  COUNT(x)                     coalesce(sum(part), 0)
 * avg(x)                    SUM(x), COUNT(x)             divides the merged sums
 * f(x) FILTER (WHERE c)     f(CASE WHEN c THEN x END)    as for f
 * f(DISTINCT x)             GROUP BY x as well           f(DISTINCT x)
 * variance(x), stddev(x)    MOMENTS(x)                   {@link MergedMoments}
 * approx_count_distinct(x)  HLL_SKETCH(x)                {@link MergedSketches}
 * sum, min, max, first, bit_and, bit_or, bit_xor: the same on both sides
 * </pre>
 *
 * <p>A group is never assumed to be within one region, because regions can split while a query
 * runs. Values that include the primary key are already distinct, so DISTINCT is ignored for them.
 */
public final class SplitAggregate {
  private static final Map<Class<?>, AggregateFunction> SELF_MERGING =
      Map.of(
          Min.class, AggregateFunction.MIN,
          Max.class, AggregateFunction.MAX,
          BitAndAgg.class, AggregateFunction.BIT_AND,
          BitOrAgg.class, AggregateFunction.BIT_OR,
          BitXorAgg.class, AggregateFunction.BIT_XOR);

  private final List<Expression> groupBy;
  private final StoreAggregateBuilder parts;

  private SplitAggregate(Aggregate aggregate, StoreAggregateBuilder parts) {
    this.groupBy = Trees.list(aggregate.groupingExpressions());
    this.parts = parts;
  }

  /**
   * Returns an equivalent plan whose scan computes the partial aggregates.
   *
   * @throws NotPushableException if Spark must aggregate the rows
   */
  public static LogicalPlan of(Aggregate aggregate, ScanInput input) {
    StoreAggregateBuilder parts = StoreAggregateBuilder.of(input);
    return of(aggregate, parts).withNewChildren(Trees.seq(List.of(parts.relation(input))));
  }

  /**
   * Adds the partial aggregates to a builder, and returns their merge. Its child must be replaced.
   */
  static LogicalPlan of(Aggregate aggregate, StoreAggregateBuilder parts) {
    SplitAggregate split = new SplitAggregate(aggregate, parts);
    List<Expression> keys = split.groupBy.stream().map(split.parts::key).toList();
    List<NamedExpression> results =
        Trees.list(aggregate.aggregateExpressions()).stream().map(split::result).toList();

    return Trees.copy(
        aggregate,
        Map.of(
            "groupingExpressions", old -> Trees.seq(keys),
            "aggregateExpressions", old -> Trees.seq(results)));
  }

  private NamedExpression result(NamedExpression result) {
    if (result instanceof Alias alias) {
      return (NamedExpression) withArguments(alias, List.of(merged(alias.child())));
    }
    return new Alias(
        merged((Expression) result),
        result.name(),
        result.exprId(),
        result.qualifier(),
        Option.apply(result.metadata()),
        Trees.seq(List.of()));
  }

  private Expression merged(Expression node) {
    if (node instanceof AggregateExpression call) {
      return call.isDistinct() && !isUnique(call) ? ofDistinct(call) : ofAll(call);
    }
    if (Trees.indexOf(node, groupBy) >= 0) {
      return parts.key(node);
    }
    NotPushableException.unless(
        !(node instanceof Attribute), "it uses a column that is not a grouping key");
    return withArguments(node, Trees.list(node.children()).stream().map(this::merged).toList());
  }

  private boolean isUnique(AggregateExpression call) {
    List<Expression> values = new ArrayList<>(groupBy);
    values.addAll(Trees.list(call.aggregateFunction().children()));
    return parts.includePrimaryKey(values);
  }

  private Expression ofDistinct(AggregateExpression call) {
    NotPushableException.unless(
        call.filter().isEmpty(), "a DISTINCT aggregate has a FILTER clause");
    Expression function = call.aggregateFunction();
    // Without a grouping key, a region returns a partial result even if it has no rows.
    NotPushableException.unless(
        !groupBy.isEmpty() || function.children().exists(value -> !value.foldable()),
        "a DISTINCT aggregate has only constants");
    List<Expression> keys =
        Trees.list(function.children()).stream()
            .map(value -> value.foldable() ? value : parts.key(value))
            .toList();
    return withArguments(call, List.of(withArguments(function, keys)));
  }

  private Expression ofAll(AggregateExpression call) {
    Expression function = call.aggregateFunction();
    Option<Expression> filter = call.filter();
    if (function instanceof Count count) {
      return count(Trees.list(count.children()), filter);
    }
    if (function instanceof Min min
        && filter.isEmpty()
        && groupBy.stream()
            .anyMatch(
                key ->
                    CollationCalls.methodOf(key).equals(CollationCalls.SORT_KEY)
                        && key.children().head().semanticEquals(min.child()))) {
      return over(min, parts.key(min.child()));
    }
    if (function instanceof Sum sum) {
      return over(sum, partialSum(sum.child(), filter));
    }
    if (function instanceof Average average) {
      return average(average, filter);
    }
    if (function instanceof First first) {
      NotPushableException.unless(
          first.ignoreNulls() || !first.child().nullable(),
          "stores support first() only if it ignores NULLs");
      Attribute part = parts.ofOwnType(AggregateFunction.FIRST, nullUnless(filter, first.child()));
      return new First(part, /* ignoreNulls= */ true).toAggregateExpression();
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
    Expression moments = by(new MergedMoments(), part);
    List<Expression> buffer = new ArrayList<>();
    for (int field = 0; field < function.aggBufferAttributes().size(); field++) {
      buffer.add(new GetStructField(moments, field, Option.empty()));
    }
    return evaluated(function, buffer);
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

  private static Expression over(Expression function, Expression part) {
    return ((DeclarativeAggregate) withArguments(function, List.of(part))).toAggregateExpression();
  }

  private static Expression by(
      org.apache.spark.sql.connector.catalog.functions.AggregateFunction<?, ?> merger,
      Expression part) {
    return new V2Aggregator<>(merger, Trees.seq(List.of(part)), 0, 0).toAggregateExpression();
  }

  private static Expression withArguments(Expression node, List<Expression> arguments) {
    return node.withNewChildren(Trees.seq(arguments));
  }
}
