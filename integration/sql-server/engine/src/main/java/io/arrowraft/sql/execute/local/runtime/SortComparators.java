package io.arrowraft.sql.execute.local.runtime;

import io.arrowraft.spark.planner.catalyst.Trees;
import java.util.Comparator;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Ascending$;
import org.apache.spark.sql.catalyst.expressions.Descending$;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.NullsFirst$;
import org.apache.spark.sql.catalyst.expressions.SortDirection;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.util.TypeUtils;

/** Compares values as an {@code ORDER BY} clause does. */
public final class SortComparators {
  private SortComparators() {}

  /** Returns the order of the values of one sort key, including NULL. */
  public static Comparator<Object> of(SortOrder key) {
    Comparator<Object> ascending = TypeUtils.getInterpretedOrdering(key.dataType());
    Comparator<Object> directed = key.isAscending() ? ascending : ascending.reversed();
    return nullsFirst(key) ? Comparator.nullsFirst(directed) : Comparator.nullsLast(directed);
  }

  /** Returns the order of tuples that have one value for each sort key. */
  public static Comparator<Object[]> of(List<SortOrder> keys) {
    List<Comparator<Object>> orders = keys.stream().map(SortComparators::of).toList();
    return (first, second) -> {
      int result = 0;
      for (int i = 0; i < first.length && result == 0; i++) {
        result = orders.get(i).compare(first[i], second[i]);
      }
      return result;
    };
  }

  public static boolean nullsFirst(SortOrder key) {
    return key.nullOrdering().equals(NullsFirst$.MODULE$);
  }

  /** Returns a sort key in which NULL is the smallest value, as it is in an index. */
  public static SortOrder key(Expression expression, boolean ascending) {
    SortDirection direction = ascending ? Ascending$.MODULE$ : Descending$.MODULE$;
    return new SortOrder(
        expression, direction, direction.defaultNullOrdering(), Trees.seq(List.of()));
  }
}
