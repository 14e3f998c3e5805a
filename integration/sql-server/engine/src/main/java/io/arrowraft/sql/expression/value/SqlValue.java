package io.arrowraft.sql.expression.value;

import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.LiteralValue;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.DoubleType;
import org.apache.spark.sql.types.FloatType;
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

  /** Returns the value of a literal, with the type that Spark gives the same literal. */
  public static SqlValue ofLiteral(LiteralValue literal) {
    if (literal instanceof LiteralValue.Int number) {
      return integer(number.value());
    } else if (literal instanceof LiteralValue.Text text) {
      return of(text.value());
    } else if (literal instanceof LiteralValue.Decimal number) {
      DecimalType type = new DecimalType(number.precision(), number.value().scale());
      return new SqlValue(Decimal.apply(number.value(), type.precision(), type.scale()), type);
    } else if (literal instanceof LiteralValue.Real number) {
      return new SqlValue(number.value(), DataTypes.DoubleType);
    } else if (literal instanceof LiteralValue.Binary binary) {
      return new SqlValue(binary.bytes(), DataTypes.BinaryType);
    } else if (literal instanceof LiteralValue.Bool truth) {
      return new SqlValue(truth.value(), DataTypes.BooleanType);
    } else if (literal instanceof LiteralValue.WideDecimal number) {
      throw SqlError.NUMERIC_OVERFLOW.exception(
          "The number %.80s has more than %d digits.", number.digits(), DIGITS_MAX);
    }
    return NULL;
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

  /** Returns NULL with the same type and collation. */
  public SqlValue withoutValue() {
    return new SqlValue(null, type, collation);
  }

  /** Returns the type in which a statement reads a variable with this value while it assigns it. */
  public DataType variableType() {
    if (type instanceof DecimalType) {
      return DecimalType.SYSTEM_DEFAULT();
    } else if (type instanceof DoubleType || type instanceof FloatType) {
      return DataTypes.DoubleType;
    } else if (type instanceof IntegralType || type instanceof BooleanType) {
      return DataTypes.LongType;
    }
    return type instanceof BinaryType ? DataTypes.BinaryType : DataTypes.StringType;
  }

  private static SqlValue integer(long value) {
    return value == (int) value ? new SqlValue((int) value, DataTypes.IntegerType) : of(value);
  }
}
