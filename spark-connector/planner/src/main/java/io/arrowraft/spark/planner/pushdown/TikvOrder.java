package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.SortKey;
import io.arrowraft.function.text.CollationFunctions;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.connector.expressions.NullOrdering;
import org.apache.spark.sql.connector.expressions.SortDirection;
import org.apache.spark.sql.connector.expressions.SortOrder;

/**
 * The sort order of a pushed-down top-N.
 *
 * @param keys sort keys over the table's columns; empty for a plain limit
 * @param text the order as EXPLAIN shows it
 */
public record TikvOrder(List<SortKey> keys, String text) {
  public static final TikvOrder NONE = new TikvOrder(List.of(), "");

  public TikvOrder {
    keys = List.copyOf(keys);
  }

  /**
   * Translates Spark's sort orders.
   *
   * @throws NotPushableException if Spark must sort
   */
  public static TikvOrder of(SortOrder[] orders, TikvExpressions expressions) {
    List<SortKey> keys = new ArrayList<>();
    for (SortOrder order : orders) {
      keys.add(
          new SortKey(
              key(expressions.translate(order.expression()), expressions.calls()),
              order.direction() == SortDirection.DESCENDING,
              order.nullOrdering() == NullOrdering.NULLS_FIRST));
    }
    return new TikvOrder(keys, Arrays.toString(orders));
  }

  /**
   * Checks that the stores can sort by an expression. Throws {@link NotPushableException}
   * otherwise.
   */
  public static Expression key(Expression key, FunctionCallTranslator calls) {
    NotPushableException.unless(
        isSortable(key.type())
            || (key instanceof Expression.Call call && call.calls(CollationFunctions.SORT_KEY)),
        "stores do not sort by " + key.type().sql());
    // Evaluating the sort key must never fail: Spark and the stores both evaluate it for rows that
    // the limit drops, but not for the same rows.
    return calls.requireTolerableErrors(key);
  }

  private static boolean isSortable(DataType type) {
    return switch (type.kind()) {
      case BOOLEAN, BINARY, JSON, FLOAT, DOUBLE, ARRAY, MAP, STRUCT, VARIANT -> false;
      default -> true;
    };
  }
}
