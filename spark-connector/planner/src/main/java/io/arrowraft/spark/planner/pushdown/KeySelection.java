package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.keys.KeyRange;
import java.util.List;

/**
 * The row keys or index keys that can satisfy a set of conditions.
 *
 * @param ranges sorted and disjoint
 * @param expressed the conditions that are true for all keys in the ranges, except for other
 *     spellings of a collated string. The plan over the rows still evaluates them
 * @param remaining the other conditions
 * @param points whether each range contains at most one key
 */
public record KeySelection(
    List<KeyRange> ranges, List<Expression> expressed, List<Expression> remaining, boolean points) {
  public KeySelection {
    ranges = List.copyOf(ranges);
    expressed = List.copyOf(expressed);
    remaining = List.copyOf(remaining);
  }
}
