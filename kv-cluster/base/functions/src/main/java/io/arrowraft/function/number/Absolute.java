package io.arrowraft.function.number;

import io.arrowraft.function.CallSignature;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.Optional;

/** The ABS function, for every numeric type. */
public final class Absolute extends RowFunction {
  private final Int128 value = new Int128();

  private Absolute() {}

  /** Returns the absolute value, which overflows for the minimum of an integer type. */
  @Scalar(value = "abs", canFail = true)
  public static RowFunction abs() {
    return new Absolute();
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return arguments.size() == 1 && arguments.get(0).isNumeric()
        ? Optional.of(arguments.get(0))
        : Optional.empty();
  }

  @Override
  public Optional<RowFunction> prepare(CallSignature call) {
    return Optional.of(new Absolute());
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    if (arguments.type(0).isFloating()) {
      result.set(Math.abs(arguments.floating(0)));
      return;
    }
    if (ExactNumbers.read(arguments, 0, value).isNegative()) {
      value.negate();
    }
    ExactNumbers.write(value, arguments.type(0), result);
  }
}
