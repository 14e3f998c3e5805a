package io.arrowraft.coprocessor.plan.function.time;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import io.arrowraft.table.ZeroDates;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * NULL_IF_ZERO(value): returns NULL for MySQL's zero date, and any other date or timestamp
 * unchanged.
 */
public final class NullIfZero extends RowFunction {
  private static final Set<Kind> KINDS = Set.of(Kind.DATE, Kind.TIMESTAMP, Kind.TIMESTAMP_NTZ);

  public NullIfZero() {
    super("NULL_IF_ZERO");
  }

  /** Returns the physical value of the zero date in a date or timestamp type. */
  public static long zeroOf(DataType type) {
    return type.kind() == Kind.DATE ? ZeroDates.DAYS : ZeroDates.MICROS;
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() == 1 && KINDS.contains(arguments.get(0).kind())
        ? Optional.of(arguments.get(0))
        : Optional.empty();
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    long value = arguments.number(0);
    if (value == zeroOf(arguments.type(0))) {
      result.setNull();
    } else {
      result.set(value);
    }
  }
}
