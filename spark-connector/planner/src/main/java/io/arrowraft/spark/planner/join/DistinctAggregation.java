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
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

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
 */
record DistinctAggregation(List<Expression> keys, List<Aggregations.Call> calls) {
  Pipeline.Aggregated plan(Pipeline input, String text, double rows) {
    Pipeline deduplicated =
        Pipeline.of(new Pipeline.Aggregated(input, inner(), "distinct", input.rows()));
    return new Pipeline.Aggregated(deduplicated, outer(deduplicated.types()), text, rows);
  }

  /** Returns the step whose columns are the keys, the distinct value, and the other aggregates. */
  private PlanStep.PartialAggregation inner() {
    List<Expression> distinctValues =
        calls.stream()
            .filter(Aggregations.Call::distinct)
            .map(each -> each.call().argument().orElseThrow())
            .distinct()
            .toList();
    NotPushableException.unless(
        distinctValues.size() == 1, "it has DISTINCT aggregates of several values");
    List<Expression> groupBy = new ArrayList<>(keys);
    groupBy.add(TikvAggregates.groupKey(distinctValues.get(0)));
    return new PlanStep.PartialAggregation(
        groupBy,
        calls.stream().filter(each -> !each.distinct()).map(Aggregations.Call::call).toList());
  }

  private PlanStep.PartialAggregation outer(List<DataType> innerTypes) {
    List<Expression> columns =
        IntStream.range(0, innerTypes.size())
            .<Expression>mapToObj(i -> Expression.column(i, innerTypes.get(i)))
            .toList();
    Expression distinctValue = columns.get(keys.size());
    Iterator<Expression> partialResults = columns.listIterator(keys.size() + 1);
    List<AggregateCall> merges = new ArrayList<>();
    for (Aggregations.Call each : calls) {
      AggregateCall call = each.call();
      NotPushableException.unless(
          each.distinct() || call.function() != AggregateFunction.COUNT,
          "a count cannot merge its own results");
      Expression argument = each.distinct() ? distinctValue : partialResults.next();
      merges.add(new AggregateCall(call.function(), Optional.of(argument), call.type()));
    }
    return new PlanStep.PartialAggregation(columns.subList(0, keys.size()), merges);
  }
}
