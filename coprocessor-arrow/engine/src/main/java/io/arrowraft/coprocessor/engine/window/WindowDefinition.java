package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.stream.Stream;

/**
 * The window functions that share {@code PARTITION BY} and {@code ORDER BY}. Each key refers to a
 * column of the input.
 */
public record WindowDefinition(
    List<Expression> partitionBy, List<SortKey> orderBy, List<AnalyticCall> calls) {
  public WindowDefinition {
    partitionBy = List.copyOf(partitionBy);
    orderBy = List.copyOf(orderBy);
    calls = List.copyOf(calls);
  }

  /** Returns the types of the output: the input columns, followed by the result of each call. */
  public List<DataType> columns(List<DataType> input) {
    return Stream.concat(input.stream(), calls.stream().map(AnalyticCall::type)).toList();
  }

  List<SortKey> sortKeys() {
    return Stream.concat(partitionBy.stream().map(SortKey::ascending), orderBy.stream()).toList();
  }
}
