package io.arrowraft.function.number;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.table.DataType;

/** Transfers integers and decimals between the calling convention and {@link Int128}. */
final class ExactNumbers {
  private ExactNumbers() {}

  static boolean isExact(DataType type) {
    return type.isInteger() || type instanceof DataType.Decimal;
  }

  static int scaleOf(DataType exact) {
    return exact instanceof DataType.Decimal decimal ? decimal.scale() : 0;
  }

  /** Reads the unscaled value of an argument into {@code target}, and returns that. */
  static Int128 read(RowFunction.Arguments arguments, int position, Int128 target) {
    return arguments.type(position) instanceof DataType.Decimal
        ? target.set(arguments.unscaledLow(position), arguments.unscaledHigh(position))
        : target.set(arguments.number(position));
  }

  /** Sets the result to an unscaled value, or fails as Spark does if it exceeds the type. */
  static void write(Int128 value, DataType type, RowFunction.Result result) {
    if (type instanceof DataType.Decimal decimal && value.fitsPrecision(decimal.precision())) {
      result.setUnscaled(value.high(), value.low());
    } else if (type.isInteger() && value.fitsLong()) {
      result.set(value.low());
    } else {
      throw overflow(type);
    }
  }

  static EvaluationException overflow(DataType type) {
    return new EvaluationException(
        type.isInteger()
            ? EvaluationError.ARITHMETIC_OVERFLOW
            : EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
  }
}
