package io.arrowraft.sql.execute.local.aggregate;

import io.arrowraft.sql.execute.local.runtime.CatalystBinder;
import io.arrowraft.sql.execute.local.runtime.LocalRow;
import io.arrowraft.sql.execute.local.runtime.SortComparators;
import java.util.Comparator;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.Attribute;
import org.apache.spark.sql.catalyst.expressions.CurrentRow$;
import org.apache.spark.sql.catalyst.expressions.DateAdd;
import org.apache.spark.sql.catalyst.expressions.DateAddYMInterval;
import org.apache.spark.sql.catalyst.expressions.DecimalAddNoOverflowCheck;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.ExtractANSIIntervalDays;
import org.apache.spark.sql.catalyst.expressions.RowFrame$;
import org.apache.spark.sql.catalyst.expressions.SortOrder;
import org.apache.spark.sql.catalyst.expressions.SpecifiedWindowFrame;
import org.apache.spark.sql.catalyst.expressions.TimestampAddInterval;
import org.apache.spark.sql.catalyst.expressions.TimestampAddYMInterval;
import org.apache.spark.sql.catalyst.expressions.UnaryMinus;
import org.apache.spark.sql.catalyst.expressions.UnboundedFollowing$;
import org.apache.spark.sql.catalyst.expressions.UnboundedPreceding$;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DateType;
import org.apache.spark.sql.types.DatetimeType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.YearMonthIntervalType;
import scala.Option;

/** The start or the end of a window frame. It never moves backwards within a partition. */
@FunctionalInterface
interface FrameBound {
  /**
   * Returns the position of the first row in the frame or, for an end, after the frame.
   *
   * @param previous the result for the previous row, or 0
   */
  int position(List<LocalRow> partition, int current, int previous);

  static FrameBound of(
      SpecifiedWindowFrame frame,
      boolean isEnd,
      List<SortOrder> order,
      List<Attribute> input,
      CatalystBinder binder) {
    Expression bound = isEnd ? frame.upper() : frame.lower();
    if (bound instanceof UnboundedPreceding$) {
      return (partition, current, previous) -> 0;
    } else if (bound instanceof UnboundedFollowing$) {
      return (partition, current, previous) -> partition.size();
    } else if (frame.frameType() instanceof RowFrame$) {
      long offset =
          (bound instanceof CurrentRow$ ? 0L : (Integer) bound.eval(LocalRow.EMPTY))
              + (isEnd ? 1 : 0);
      return (partition, current, previous) ->
          (int) Math.max(0, Math.min(partition.size(), current + offset));
    }
    List<Expression> sortKeys = order.stream().map(SortOrder::child).toList();
    Expression[] keys = binder.bind(sortKeys, input);
    Expression[] limits =
        bound instanceof CurrentRow$
            ? keys
            : binder.bind(List.of(shifted(order.get(0), bound)), input);
    Comparator<Object[]> comparator = SortComparators.of(order);
    return (partition, current, previous) -> {
      Object[] limit = LocalRow.evaluate(limits, partition.get(current));
      int position = previous;
      while (position < partition.size()) {
        int result = comparator.compare(LocalRow.evaluate(keys, partition.get(position)), limit);
        if (result > 0 || (result == 0 && !isEnd)) {
          break;
        }
        position++;
      }
      return position;
    };
  }

  /** Returns the sort key of the current row, moved by the offset of a {@code RANGE} bound. */
  private static Expression shifted(SortOrder order, Expression bound) {
    Expression key = order.child();
    Expression offset = order.isAscending() ? bound : new UnaryMinus(bound);
    DataType type = offset.dataType();
    Option<String> zone = Option.apply(SQLConf.get().sessionLocalTimeZone());
    if (key.dataType() instanceof DateType) {
      return type instanceof YearMonthIntervalType
          ? new DateAddYMInterval(key, offset)
          : new DateAdd(
              key, type instanceof IntegerType ? offset : new ExtractANSIIntervalDays(offset));
    } else if (key.dataType() instanceof DatetimeType) {
      return type instanceof YearMonthIntervalType
          ? new TimestampAddYMInterval(key, offset, zone)
          : new TimestampAddInterval(key, offset, zone);
    }
    return key.dataType() instanceof DecimalType decimal
        ? new DecimalAddNoOverflowCheck(key, offset, decimal)
        : new Add(key, offset);
  }
}
