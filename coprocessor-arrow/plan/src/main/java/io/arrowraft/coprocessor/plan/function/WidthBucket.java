package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.util.List;
import java.util.Optional;

/**
 * WIDTH_BUCKET(value, start, end, buckets): returns the 1-based bucket number, 0 for a value before
 * the start, or {@code buckets + 1} for a value at or past the end.
 */
public final class WidthBucket extends RowFunction {
  public WidthBucket() {
    super("WIDTH_BUCKET");
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(
        arguments, DataType.BIGINT, Kind.DOUBLE, Kind.DOUBLE, Kind.DOUBLE, Kind.BIGINT);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    double direction = arguments.floating(1) < arguments.floating(2) ? 1 : -1;
    double value = direction * arguments.floating(0);
    double start = direction * arguments.floating(1);
    double end = direction * arguments.floating(2);
    long buckets = arguments.number(3);
    if (buckets <= 0
        || buckets == Long.MAX_VALUE
        || Double.isNaN(value)
        || start == end
        || !Double.isFinite(start)
        || !Double.isFinite(end)) {
      result.setNull();
    } else if (value < start) {
      result.set(0L);
    } else if (value >= end) {
      result.set(buckets + 1);
    } else {
      result.set((long) ((double) buckets * (value - start) / (end - start)) + 1);
    }
  }
}
