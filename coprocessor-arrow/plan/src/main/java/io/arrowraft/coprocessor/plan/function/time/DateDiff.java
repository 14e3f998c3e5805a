package io.arrowraft.coprocessor.plan.function.time;

import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.Types;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/** DATE_DIFF(end, start): the difference in days. Wraps around at 32 bits, like {@link DateAdd}. */
public final class DateDiff extends RowFunction {
  public DateDiff() {
    super("DATE_DIFF");
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, DataType.INTEGER, DataType.Kind.DATE, DataType.Kind.DATE);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    result.set((int) (arguments.number(0) - arguments.number(1)));
  }
}
