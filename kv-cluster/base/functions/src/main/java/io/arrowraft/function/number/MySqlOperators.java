package io.arrowraft.function.number;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Types;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * The range checks of MySQL's operators. A BIGINT UNSIGNED that may need all 64 bits is a {@code
 * DECIMAL(20)}, and the bit operators take those bits as a BIGINT.
 */
public final class MySqlOperators {
  private static final DataType UNSIGNED = DataType.decimal(20, 0);

  private MySqlOperators() {}

  /** Reads 64 bits as a BIGINT UNSIGNED. */
  @Scalar(value = "mysql.unsigned", sql = Scalar.IMPLICIT)
  public static RowFunction unsigned() {
    return new RowFunction() {
      @Override
      public Optional<DataType> resultOf(List<DataType> arguments) {
        return Types.exactly(arguments, UNSIGNED, DataType.Kind.BIGINT);
      }

      @Override
      public void apply(Arguments arguments, Result result) {
        result.setUnscaled(/* high= */ 0, arguments.number(0));
      }
    };
  }

  /** Returns the result of an operator on unsigned integers, and fails if it is negative. */
  @Scalar(value = "mysql.non_negative", sql = Scalar.IMPLICIT, canFail = true)
  public static long nonNegative(long value) {
    if (value < 0) {
      throw overflow(value, "BIGINT UNSIGNED");
    }
    return value;
  }

  /** Returns the 64 bits of an integer, and fails unless it is a signed or an unsigned BIGINT. */
  @Scalar(value = "mysql.checked_bits", sql = Scalar.IMPLICIT, canFail = true)
  public static long checkedBits(BigDecimal value, boolean unsigned) {
    if (value.compareTo(unsigned ? BigDecimal.ZERO : NumberParsing.LONG_MIN) < 0
        || value.compareTo(unsigned ? NumberParsing.UNSIGNED_MAX : NumberParsing.LONG_MAX) > 0) {
      throw overflow(value, unsigned ? "BIGINT UNSIGNED" : "BIGINT");
    }
    return value.longValue();
  }

  /** Returns a DOUBLE, and fails if it has overflowed. */
  @Scalar(value = "mysql.finite", sql = Scalar.IMPLICIT, canFail = true)
  public static double finite(double value) {
    if (!Double.isFinite(value)) {
      throw overflow(value, "DOUBLE");
    }
    return value;
  }

  static EvaluationException overflow(Object value, String type) {
    return EvaluationError.NUMERIC_OVERFLOW.exception("%s value is out of range: %s", type, value);
  }
}
