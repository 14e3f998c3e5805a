package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/** The ABS function. It overflows for the minimum value of an integer type. */
public final class Absolute extends RowFunction {
  public Absolute() {
    super("ABS");
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() == 1 && arguments.get(0).isNumeric()
        ? Optional.of(arguments.get(0))
        : Optional.empty();
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    DataType type = arguments.type(0);
    if (type.isFloating()) {
      result.set(Math.abs(arguments.floating(0)));
    } else if (type.kind() == DataType.Kind.DECIMAL) {
      result.set(arguments.unscaled(0).abs());
    } else if (arguments.number(0) == Long.MIN_VALUE) {
      result.overflow();
    } else {
      result.set(Math.abs(arguments.number(0)));
    }
  }
}
