package io.arrowraft.function.conversion;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.RowFunction;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.function.Types;
import io.arrowraft.function.time.SparkDateText;
import io.arrowraft.table.CastStrings;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Spark's ANSI casts from strings. */
public final class StringCast extends RowFunction {
  private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");

  private StringCast() {}

  /** Converts a string to a number, a BOOLEAN or a DATE. */
  @Scalar(value = "spark.cast_string", canFail = true)
  public static RowFunction cast() {
    return new StringCast();
  }

  /** Returns {@code true} or {@code false}. */
  @Scalar("spark.boolean_text")
  public static String booleanText(boolean value) {
    return Boolean.toString(value);
  }

  @Override
  public Optional<DataType> resultOf(List<DataType> arguments) {
    return Types.exactly(arguments, DataType.BIGINT, DataType.Kind.STRING);
  }

  @Override
  public boolean canReturn(List<DataType> arguments, DataType result) {
    return resultOf(arguments).isPresent() && isTarget(result);
  }

  static boolean isTarget(DataType type) {
    return type.isNumeric() || type.equals(DataType.BOOLEAN) || type.equals(DataType.DATE);
  }

  @Override
  public void apply(Arguments arguments, Result result) {
    set(parse(arguments, Text.wrap(arguments.bytes(0))), result);
  }

  /**
   * Sets a {@code Long}, a {@code Double}, or a {@code BigDecimal} that has the scale of the
   * result.
   */
  static void set(Object number, Result result) {
    if (number instanceof BigDecimal decimal) {
      result.set(decimal.unscaledValue());
    } else if (number instanceof Double real) {
      result.set(real.doubleValue());
    } else {
      result.set(((Long) number).longValue());
    }
  }

  /** Returns an argument of {@link #set} for the result type of a call. */
  static Object parse(CallContext context, Text text) {
    DataType type = context.resultType();
    try {
      return switch (type.kind()) {
        case DATE -> (long) SparkDateText.toDate(text);
        case DECIMAL -> decimal(context, text.toString().trim(), (DataType.Decimal) type);
        case FLOAT -> (double) Float.parseFloat(javaSpelling(text.toString().trim()));
        case DOUBLE -> Double.parseDouble(javaSpelling(text.toString().trim()));
        // Spark also ignores DEL around the values that it parses itself.
        case BOOLEAN -> truth(CastStrings.trimAll(text.toString()));
        default -> integer(CastStrings.trimAll(text.toString()), type);
      };
    } catch (NumberFormatException malformed) {
      throw EvaluationError.CAST_INVALID_INPUT.exception(
          "'%s' cannot be cast to %s", text.excerpt(), type.sql());
    }
  }

  private static BigDecimal decimal(CallContext context, String text, DataType.Decimal type) {
    // Parsing takes quadratic time.
    context.charge((long) text.length() * text.length() / Long.SIZE);
    BigDecimal number = new BigDecimal(text);
    // Rescaling a number such as 1E999999999 would exhaust the heap. Spark rejects even 0E50.
    long digits = (long) number.precision() - number.scale();
    if (digits > DataType.DECIMAL_PRECISION_MAX) {
      throw new EvaluationException(EvaluationError.NUMERIC_VALUE_OUT_OF_RANGE);
    }
    return SparkNumbers.decimal(
        digits < -DataType.DECIMAL_PRECISION_MAX - 1 ? BigDecimal.ZERO : number, type);
  }

  private static String javaSpelling(String number) {
    return switch (number.toLowerCase(Locale.ROOT)) {
      case "inf", "+inf", "infinity", "+infinity" -> "Infinity";
      case "-inf", "-infinity" -> "-Infinity";
      case "nan" -> "NaN";
      default -> number;
    };
  }

  private static long truth(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "t", "true", "y", "yes", "1" -> 1;
      case "f", "false", "n", "no", "0" -> 0;
      default -> throw new NumberFormatException();
    };
  }

  private static long integer(String text, DataType type) {
    if (!INTEGER.matcher(text).matches()) {
      throw new NumberFormatException();
    }
    return SparkNumbers.integer(Long.parseLong(text), type, EvaluationError.CAST_INVALID_INPUT);
  }
}
