package io.arrowraft.function.number;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Scalar;

/** The operator {@code DIV}. */
public final class IntegerDivision {
  private IntegerDivision() {}

  /** Divides two integers, and discards the remainder. */
  @Scalar(value = "div", sql = "($0 DIV $1)", canFail = true)
  public static long div(long dividend, long divisor) {
    if (divisor == 0) {
      throw new EvaluationException(EvaluationError.DIVIDE_BY_ZERO);
    } else if (divisor == -1 && dividend == Long.MIN_VALUE) {
      throw new EvaluationException(EvaluationError.ARITHMETIC_OVERFLOW);
    }
    return dividend / divisor;
  }
}
