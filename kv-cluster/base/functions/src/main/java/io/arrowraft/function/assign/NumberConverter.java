package io.arrowraft.function.assign;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.function.number.NumberText;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlTypeLimits;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts numbers and strings to the numeric types, {@code YEAR} and {@code BIT}. */
final class NumberConverter implements ValueConverter {
  private static final Pattern NUMBER =
      Pattern.compile("\\s*+([+-]?(?:\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?)\\s*+");

  /** Longer numbers are read as doubles, because the cost of a BigDecimal is quadratic. */
  private static final int EXACT_LENGTH_MAX = 400;

  private static final int EXACT_EXPONENT_LENGTH_MAX = 4;
  private static final BigDecimal INFINITE = BigDecimal.TEN.pow(EXACT_LENGTH_MAX);
  private static final int YEAR_MIN = 1901;
  private static final int YEAR_MAX = 2155;

  private final Target target;
  private final MySqlTypeLimits declared;
  private final DataType type;
  private final boolean isInteger;
  private final long min;
  private final long max;

  NumberConverter(Target target) {
    this.target = target;
    this.declared = target.declared();
    this.type = target.type();
    this.isInteger = type.isInteger() || type.equals(DataType.BOOLEAN);
    int bits = type.equals(DataType.BOOLEAN) ? 1 : declared.bits();
    boolean signed = !declared.unsigned() && !target.is("bit") && bits > 1;
    int magnitude = Math.min(Long.SIZE - 1, signed ? bits - 1 : bits);
    this.max = target.is("year") ? YEAR_MAX : ~(-1L << magnitude);
    this.min = target.is("year") ? YEAR_MIN : signed ? ~max : 0;
  }

  @Override
  public Object implicitDefault() {
    return convert(0L, Adjustments.REJECT);
  }

  @Override
  public Object convert(Object value, Adjustments adjustments) {
    if (isInteger && (value instanceof Long || value instanceof Integer)) {
      long number = ((Number) value).longValue();
      if (number >= min && number <= max) {
        return boxed(number);
      }
    }
    if (target.is("bit")) {
      return bits(value, adjustments);
    } else if (value instanceof String text) {
      return parse(text, adjustments);
    } else if (value instanceof Double || value instanceof Float) {
      double real = ((Number) value).doubleValue();
      if (isFloating()) {
        return floating(real, adjustments);
      }
      return exact(decimalOf(isInteger ? Math.rint(real) : real), adjustments);
    }
    return exact(decimalOf(value), adjustments);
  }

  private boolean isFloating() {
    return !isInteger && !(type instanceof DataType.Decimal);
  }

  /** Converts a number or a boolean. */
  static BigDecimal decimalOf(Object value) {
    if (value instanceof BigDecimal decimal) {
      return decimal;
    } else if (value instanceof Boolean flag) {
      return flag ? BigDecimal.ONE : BigDecimal.ZERO;
    } else if (value instanceof Double || value instanceof Float) {
      double real = ((Number) value).doubleValue();
      return Double.isFinite(real)
          ? NumberText.shortest(real)
          : real < 0 ? INFINITE.negate() : INFINITE;
    }
    return BigDecimal.valueOf(((Number) value).longValue());
  }

  /** Reads the number with which a string starts. */
  private Object parse(String text, Adjustments adjustments) {
    if (type.equals(DataType.BOOLEAN)
        && (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false"))) {
      return Boolean.valueOf(text);
    }
    Matcher prefix = NUMBER.matcher(text);
    if (!prefix.lookingAt()) {
      EvaluationError error =
          isFloating() ? EvaluationError.DATA_TRUNCATED : EvaluationError.INVALID_VALUE;
      adjustments.invalid(
          error, error, target.incorrect(isInteger ? "integer" : declared.name(), text));
      return implicitDefault();
    }
    boolean small =
        prefix.group(1).length() <= EXACT_LENGTH_MAX
            && prefix.end(2) - prefix.start(2) <= EXACT_EXPONENT_LENGTH_MAX;
    BigDecimal number =
        small ? new BigDecimal(prefix.group(1)) : decimalOf(Double.valueOf(prefix.group(1)));
    if (target.is("year") && number.signum() == 0 && text.length() != declared.width()) {
      number = BigDecimal.valueOf(2000);
    }
    Object result =
        exact(isInteger ? number.setScale(0, RoundingMode.HALF_UP) : number, adjustments);
    if (prefix.end() < text.length()) {
      adjustments.invalid(
          type instanceof DataType.Decimal
              ? EvaluationError.INVALID_VALUE
              : EvaluationError.DATA_TRUNCATED,
          EvaluationError.DATA_TRUNCATED,
          target.truncated());
    }
    return result;
  }

  private Object exact(BigDecimal number, Adjustments adjustments) {
    if (isFloating()) {
      return floating(number.doubleValue(), adjustments);
    } else if (declared.unsigned() && number.signum() < 0) {
      target.reportOutOfRange(adjustments);
      return implicitDefault();
    } else if (type instanceof DataType.Decimal decimal) {
      return decimal(number, decimal, adjustments);
    }
    BigInteger integer = number.setScale(0, RoundingMode.HALF_UP).toBigInteger();
    long value = integer.longValue();
    boolean isLong = integer.bitLength() < Long.SIZE;
    if (target.is("year") && isLong && value >= 0 && value < 100) {
      return boxed(value == 0 ? 0 : value + (value < 70 ? 2000 : 1900));
    } else if (isLong && value >= min && value <= max) {
      return boxed(value);
    }
    requireSupported(integer);
    target.reportOutOfRange(adjustments);
    return boxed(target.is("year") ? 0 : integer.signum() < 0 ? min : max);
  }

  /** An unsigned type of 64 bits is stored as a signed one. */
  private void requireSupported(BigInteger tooLarge) {
    if (min == 0 && max == Long.MAX_VALUE && tooLarge.signum() > 0) {
      throw EvaluationError.OUT_OF_RANGE.exception(
          "Out of range value for column '%s': the type %s holds at most %d here. Use DECIMAL(20).",
          target.name(), declared.sql(), max);
    }
  }

  private Object bits(Object value, Adjustments adjustments) {
    Object given = value instanceof String text ? text.getBytes(StandardCharsets.UTF_8) : value;
    BigInteger bits =
        given instanceof byte[] bytes
            ? new BigInteger(1, bytes)
            : decimalOf(given).setScale(0, RoundingMode.HALF_UP).toBigInteger();
    if (bits.signum() >= 0 && bits.compareTo(BigInteger.valueOf(max)) <= 0) {
      return boxed(bits.longValue());
    }
    requireSupported(bits.abs());
    adjustments.invalid(
        EvaluationError.VALUE_TOO_LONG, EvaluationError.OUT_OF_RANGE, target.tooLong());
    return boxed(max);
  }

  private BigDecimal decimal(BigDecimal number, DataType.Decimal decimal, Adjustments adjustments) {
    BigDecimal rounded =
        declared.isWideDecimal()
            ? narrowed(number, decimal)
            : number.setScale(decimal.scale(), RoundingMode.HALF_UP);
    if (rounded.precision() > decimal.precision()) {
      target.reportOutOfRange(adjustments);
      BigInteger nines = BigInteger.TEN.pow(decimal.precision()).subtract(BigInteger.ONE);
      return new BigDecimal(rounded.signum() < 0 ? nines.negate() : nines, decimal.scale());
    } else if (rounded.compareTo(number) != 0) {
      adjustments.shortened(target.truncated());
    }
    return rounded;
  }

  /** Fails in every mode, because MySQL would keep the digits that the stored type lacks. */
  private BigDecimal narrowed(BigDecimal number, DataType.Decimal stored) {
    BigDecimal rounded = MySqlDecimals.round(number, declared.scale(), RoundingMode.HALF_UP);
    if (!MySqlDecimals.fits(rounded, stored.precision(), stored.scale())) {
      throw EvaluationError.OUT_OF_RANGE.exception(
          "Out of range value for column '%s': %s does not fit %s, which stores the type %s. Round the value, or declare a DECIMAL of 38 digits with another scale.",
          target.name(), rounded.toPlainString(), stored.sql(), declared.sql());
    }
    return rounded.setScale(stored.scale());
  }

  private Object floating(double number, Adjustments adjustments) {
    double value = number;
    if (declared.scale() != null && Double.isFinite(value)) {
      double factor = StrictMath.pow(10, declared.scale());
      value = Math.floor(value) + Math.rint((value - Math.floor(value)) * factor) / factor;
    }
    double limit = declared.floatingMax();
    double lowest = declared.unsigned() ? 0 : -limit;
    if (value < lowest || value > limit) {
      target.reportOutOfRange(adjustments);
      value = value < lowest ? lowest : limit;
    }
    return target.is("float") ? (Object) (float) value : (Object) value;
  }

  private Object boxed(long value) {
    if (type.equals(DataType.INTEGER)) {
      return (int) value;
    } else if (type.equals(DataType.SMALLINT)) {
      return (short) value;
    } else if (type.equals(DataType.TINYINT)) {
      return (byte) value;
    }
    return type.equals(DataType.BOOLEAN) ? (Object) (value != 0) : (Object) value;
  }
}
