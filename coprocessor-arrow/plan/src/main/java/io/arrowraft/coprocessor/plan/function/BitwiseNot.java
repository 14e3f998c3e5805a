package io.arrowraft.coprocessor.plan.function;

import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/** The bitwise complement {@code ~} of an integer. */
public final class BitwiseNot extends RowFunction {
  public BitwiseNot() {
    super("~");
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() == 1 && arguments.get(0).isInteger()
        ? Optional.of(arguments.get(0))
        : Optional.empty();
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    result.set(~arguments.number(0));
  }
}
