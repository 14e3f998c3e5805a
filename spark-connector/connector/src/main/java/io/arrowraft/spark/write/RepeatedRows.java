package io.arrowraft.spark.write;

import io.arrowraft.table.NestedValues;
import java.util.Arrays;
import java.util.List;

/** Detects the identical rows of a task whose input is sorted by key. Not thread-safe. */
final class RepeatedRows {
  private List<Object> previous = List.of();

  /** Returns whether a row equals the one of the previous call. */
  boolean isRepeated(Object[] values) {
    List<Object> before = previous;
    previous = Arrays.asList(values.clone());
    return NestedValues.equal(previous, before);
  }
}
