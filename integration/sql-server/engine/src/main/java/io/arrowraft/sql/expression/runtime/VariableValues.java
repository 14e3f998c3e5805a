package io.arrowraft.sql.expression.runtime;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * Converts the text of a user variable's current value to the type that the variable had when the
 * statement started. MySQL's result for a value outside that type depends on details of its
 * evaluation, so each function fails instead.
 */
public final class VariableValues {
  private static final Pattern FRACTION = Pattern.compile("-?\\d++\\.\\d++");
  private static final Pattern NUMBER =
      Pattern.compile("-?\\d{1,400}+(\\.\\d{1,400}+)?+(e-?\\d{1,3}+)?+");

  private VariableValues() {}

  public static long asInteger(UTF8String text, UTF8String variable) {
    try {
      return number(text, variable).longValueExact();
    } catch (ArithmeticException inexact) {
      throw changedType(text, variable, "an integer");
    }
  }

  public static double asDouble(UTF8String text, UTF8String variable) {
    return number(text, variable).doubleValue();
  }

  /** Returns a number of {@link WideNumbers}. */
  public static byte[] asDecimal(UTF8String text, UTF8String variable) {
    return WideNumbers.encode(number(text, variable));
  }

  /** Reads an integer variable as a string, for which MySQL would round a fraction. */
  public static UTF8String integerText(UTF8String text, UTF8String variable) {
    if (FRACTION.matcher(text.toString()).matches()) {
      throw changedType(text, variable, "an integer");
    }
    return text;
  }

  private static BigDecimal number(UTF8String text, UTF8String variable) {
    if (!NUMBER.matcher(text.toString()).matches()) {
      throw changedType(text, variable, "a number");
    }
    return new BigDecimal(text.toString());
  }

  private static SqlException changedType(UTF8String text, UTF8String variable, String type) {
    return SqlError.INVALID_VALUE.exception(
        "The variable %s was %s when the statement started, but now has the value '%s'. Before the statement, set it to a value of the new type, such as 0.0 or ''.",
        variable, type, MySqlStrings.excerpt(text));
  }
}
