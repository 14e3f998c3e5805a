package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.error.Warnings;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import org.apache.spark.sql.types.Decimal;

/** Division, and the results of unsigned operators. A severity is one of {@link Warnings}. */
public final class MySqlOperators {
  private static final int UNSIGNED_DIGITS = 20;

  private MySqlOperators() {}

  static <T> T unlessZero(T value, boolean zero, int severity) {
    if (zero) {
      Warnings.report(severity, SqlError.DIVISION_BY_ZERO, "Division by 0");
    }
    return zero ? null : value;
  }

  /** Returns NULL for zero. */
  public static Long divisor(long value, int severity) {
    return unlessZero(value, value == 0, severity);
  }

  public static Double divisor(double value, int severity) {
    return unlessZero(value, value == 0, severity);
  }

  public static Decimal divisor(Decimal value, int severity) {
    return unlessZero(value, value.isZero(), severity);
  }

  /** Divides, and truncates the result to a scale. */
  public static Decimal quotient(
      Decimal dividend, Decimal divisor, int precision, int scale, int severity) {
    if (divisor(divisor, severity) == null) {
      return null;
    }
    BigDecimal result =
        dividend.toJavaBigDecimal().divide(divisor.toJavaBigDecimal(), scale, RoundingMode.DOWN);
    if (result.precision() > precision) {
      throw overflow(result, "DECIMAL");
    }
    return Decimal.apply(result, precision, scale);
  }

  /** Reads 64 bits as a BIGINT UNSIGNED. */
  public static Decimal unsigned(long bits) {
    return bits >= 0
        ? Decimal.apply(bits, UNSIGNED_DIGITS, 0)
        : Decimal.apply(new BigDecimal(Long.toUnsignedString(bits)), UNSIGNED_DIGITS, 0);
  }

  public static long nonNegative(long value) {
    if (value < 0) {
      throw overflow(value, "BIGINT UNSIGNED");
    }
    return value;
  }

  /** Returns the 64 bits of an integer, which must be in the range of its type. */
  public static long checkedBits(Decimal value, boolean unsigned) {
    BigInteger integer = value.toJavaBigInteger();
    if (unsigned
        ? integer.signum() < 0 || integer.bitLength() > Long.SIZE
        : integer.bitLength() >= Long.SIZE) {
      throw overflow(integer, unsigned ? "BIGINT UNSIGNED" : "BIGINT");
    }
    return integer.longValue();
  }

  static SqlException overflow(Object value, String type) {
    return SqlError.NUMERIC_OVERFLOW.exception("%s value is out of range: %s", type, value);
  }
}
