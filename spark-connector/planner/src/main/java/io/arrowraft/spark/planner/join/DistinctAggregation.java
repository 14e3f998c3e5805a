package io.arrowraft.spark.planner.join;

import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.spark.planner.pipeline.Pipeline;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.TikvAggregates;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans an aggregation with {@code DISTINCT} as two aggregations, of which the first also groups by
 * the distinct value.
 *
 * <pre>{@code
 * SELECT city, COUNT(DISTINCT customer), MAX(total) FROM orders GROUP BY city
 *
 * SELECT city, COUNT(customer), MAX(largest)
 * FROM (SELECT city, customer, MAX(total) AS largest FROM orders GROUP BY city, customer)
 * GROUP BY city
 * }</pre>
 *
 * <p>Catalyst turns {@code DISTINCT} aggregates of different values into grouping sets beforehand.
 */
final class DistinctAggregation {
  private final List<Expression> keys;
  private final List<Aggregations.Call> calls;
  private final List<Expression> innerKeys;
  private final List<AggregateCall> innerCalls = new ArrayList<>();

  DistinctAggregation(List<Expression> keys, List<Aggregations.Call> calls) {
    this.keys = keys;
    this.calls = calls;
    List<Aggregations.Call> distinct = calls.stream().filter(Aggregations.Call::distinct).toList();
    NotPushableException.unless(
        distinct.stream().map(each -> Set.copyOf(each.distinctValues())).distinct().count() == 1,
        "it has DISTINCT aggregates of several values");
    innerKeys =
        Stream.of(
                keys.stream(),
                distinct.get(0).distinctValues().stream(),
                distinct.stream().flatMap(each -> each.call().inputs().stream()))
            .flatMap(values -> values)
            .distinct()
            .map(TikvAggregates::groupKey)
            .toList();
  }

  /**
   * Returns the replacement for an aggregation of the same calls that would not remove duplicates.
   */
  Pipeline.Aggregated replace(Pipeline.Aggregated plain) {
    var outer =
        new PlanStep.PartialAggregation(
            keys.stream().map(this::innerKey).toList(),
            calls.stream()
                .map(
                    each ->
                        each.distinct()
                            ? each.call().mapInputs(this::innerKey)
                            : merge(each.call()))
                .toList());
    var inner = new PlanStep.PartialAggregation(innerKeys, innerCalls);
    Pipeline input = plain.input();
    Pipeline deduplicated =
        Pipeline.of(
            new Pipeline.Aggregated(input, plain.groupingSets(), inner, "distinct", input.rows()));
    return new Pipeline.Aggregated(deduplicated, List.of(), outer, plain.text(), plain.rows());
  }

  /**
   * Adds a call without {@code DISTINCT} to the first aggregation, and returns its counterpart in
   * the second.
   */
  private AggregateCall merge(AggregateCall call) {
    AggregateFunction function = call.function();
    NotPushableException.unless(
        function != AggregateFunction.COUNT, "a count cannot merge its own results");
    AggregateCall partial =
        function == AggregateFunction.SQUARED_DEVIATIONS
            ? new AggregateCall(AggregateFunction.MOMENTS, call.argument(), DataType.BINARY)
            : call;
    Optional<AggregateCall> bestOrdering =
        call.ordering()
            .map(function == AggregateFunction.MAX_BY ? AggregateCall::max : AggregateCall::min);
    return new AggregateCall(
        function, Optional.of(addInner(partial)), bestOrdering.map(this::addInner), call.type());
  }

  private Expression innerKey(Expression value) {
    return Expression.column(innerKeys.indexOf(value), value.type());
  }

  private Expression addInner(AggregateCall call) {
    innerCalls.add(call);
    return Expression.column(innerKeys.size() + innerCalls.size() - 1, call.type());
  }
}
