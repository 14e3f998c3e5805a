package io.arrowraft.coprocessor.plan;

import java.util.List;

/**
 * A HAVING condition on an aggregation whose group keys include a prefix of the primary key.
 *
 * <p>Rows with the same prefix are adjacent. In any run of consecutive rows, only the first and the
 * last prefix can therefore have more rows elsewhere. A store returns the groups of these two
 * prefixes, and omits any other group for which the condition is false or NULL. The client must
 * still merge the groups and evaluate the condition.
 *
 * @param keyPrefix the indexes of the group keys that form the prefix
 * @param condition a predicate over the output columns of the aggregation
 */
public record GroupFilter(List<Integer> keyPrefix, Expression condition) {
  public GroupFilter {
    keyPrefix = List.copyOf(keyPrefix);
  }
}
