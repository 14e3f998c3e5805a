package io.arrowraft.sql.parser.text;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.evaluation.MySqlDecimals;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * A typed value: the argument of a placeholder, or the value of a variable.
 *
 * @param value in Catalyst's representation, such as {@code UTF8String}; null for NULL
 * @param collation the collation of a string in a variable, unless it is that of the connection
 */
public record SqlValue(Object value, DataType type, Optional<String> collation) {
  public static final SqlValue NULL = new SqlValue(null, DataTypes.NullType);

  private static final int DIGITS_MAX = 38;

  public SqlValue(Object value, DataType type) {
    this(value, type, Optional.empty());
  }

  /** Returns a string, or NULL of type string. */
  public static SqlValue of(String text) {
    return new SqlValue(UTF8String.fromString(text), DataTypes.StringType);
  }

  public static SqlValue of(long number) {
    return new SqlValue(number, DataTypes.LongType);
  }

  /**
   * Returns the value of a string, binary string or number, with the type that Spark gives the same
   * literal. Empty for other tokens, and for a number that has a suffix or too many digits.
   */
  public static Optional<SqlValue> ofLiteral(Token token, boolean negative) {
    return switch (token.kind()) {
      case STRING -> Optional.of(of(token.text()));
      case BINARY -> Optional.of(new SqlValue(token.bytes(), DataTypes.BinaryType));
      case NUMBER -> number(negative ? "-" + token.text() : token.text());
      default -> Optional.empty();
    };
  }

  /**
   * Returns a decimal with the smallest type. To fit 38 digits, it can lose trailing zeros, and the
   * digits after the 30th fractional one, which MySQL does not show.
   */
  public static SqlValue ofDecimal(BigDecimal exact) {
    int scale =
        Math.max(0, Math.min(exact.scale(), DIGITS_MAX - MySqlDecimals.integerDigits(exact)));
    BigDecimal value =
        MySqlDecimals.round(exact, Math.max(scale, MySqlDecimals.SCALE_MAX), RoundingMode.HALF_UP);
    if (!MySqlDecimals.fits(value, DIGITS_MAX, scale)) {
      throw SqlError.NUMERIC_OVERFLOW.exception(
          "A variable cannot hold %s, which has more than 38 digits. Apply ROUND to the value.",
          value.toPlainString());
    }
    int precision = Math.max(1, MySqlDecimals.integerDigits(value) + scale);
    return new SqlValue(
        Decimal.apply(value.setScale(scale), precision, scale), new DecimalType(precision, scale));
  }

  /** Returns a copy of a computed value, as a user variable stores it. */
  public static SqlValue forVariable(Object value, DataType type) {
    return value instanceof Boolean truth
        ? of(truth ? 1 : 0)
        : new SqlValue(InternalRow.copyValue(value), type);
  }

  /** Returns the type in which a statement reads a variable with this value while it assigns it. */
  public DataType variableType() {
    if (value instanceof Decimal) {
      return DecimalType.SYSTEM_DEFAULT();
    } else if (value instanceof Double || value instanceof Float) {
      return DataTypes.DoubleType;
    } else if (type instanceof IntegralType || value instanceof Boolean) {
      return DataTypes.LongType;
    }
    return value instanceof byte[] ? DataTypes.BinaryType : DataTypes.StringType;
  }

  private static Optional<SqlValue> number(String text) {
    boolean fraction = false;
    boolean exponent = false;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '.') {
        fraction = true;
      } else if ((c == 'e' || c == 'E') && !exponent && i + 1 < text.length()) {
        exponent = true;
      } else if (c > '9' || c == '$') {
        return Optional.empty();
      }
    }
    if (exponent) {
      double value = Double.parseDouble(text);
      if (Double.isInfinite(value)) {
        throw SqlError.OUT_OF_RANGE.exception("The number %s is too large for a DOUBLE.", text);
      }
      return Optional.of(new SqlValue(value, DataTypes.DoubleType));
    }
    if (!fraction && text.length() < 19) {
      return Optional.of(integer(Long.parseLong(text)));
    }
    if (text.length() > 2 * DIGITS_MAX) {
      return Optional.empty();
    }
    BigDecimal value = new BigDecimal(text);
    if (!fraction && value.unscaledValue().bitLength() < Long.SIZE) {
      return Optional.of(integer(value.longValue()));
    }
    int precision = Math.max(value.precision(), value.scale());
    return precision > DIGITS_MAX
        ? Optional.empty()
        : Optional.of(
            new SqlValue(
                Decimal.apply(value, precision, value.scale()),
                new DecimalType(precision, value.scale())));
  }

  private static SqlValue integer(long value) {
    return value == (int) value ? new SqlValue((int) value, DataTypes.IntegerType) : of(value);
  }
}
