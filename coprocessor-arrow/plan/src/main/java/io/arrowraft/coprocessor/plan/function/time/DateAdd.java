package io.arrowraft.coprocessor.plan.function.time;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/** DATE_ADD(date, days). The day count is a 32-bit integer that wraps around on overflow. */
public final class DateAdd extends RowFunction {
  public DateAdd() {
    super("DATE_ADD");
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() == 2
            && arguments.get(0).kind() == DataType.Kind.DATE
            && arguments.get(1).isInteger()
            && arguments.get(1).kind() != DataType.Kind.BIGINT
        ? Optional.of(DataType.DATE)
        : Optional.empty();
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    result.set((int) (arguments.number(0) + arguments.number(1)));
  }
}
