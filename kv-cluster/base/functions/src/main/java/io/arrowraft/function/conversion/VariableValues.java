package io.arrowraft.function.conversion;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.Text;
import io.arrowraft.function.number.WideNumbers;
import java.math.BigDecimal;
import java.util.regex.Pattern;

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

  /** Reads the text of a user variable as a BIGINT. */
  @Scalar(value = "mysql.variable_integer", canFail = true)
  public static long asInteger(Text text, Text variable) {
    try {
      return number(text, variable).longValueExact();
    } catch (ArithmeticException inexact) {
      throw changedType(text, variable, "an integer");
    }
  }

  /** Reads the text of a user variable as a DOUBLE. */
  @Scalar(value = "mysql.variable_double", canFail = true)
  public static double asDouble(Text text, Text variable) {
    return number(text, variable).doubleValue();
  }

  /** Reads the text of a user variable as a wide decimal. */
  @Scalar(value = "mysql.variable_decimal", canFail = true)
  public static byte[] asDecimal(Text text, Text variable) {
    return WideNumbers.encode(number(text, variable));
  }

  /** Reads an integer variable as a string, for which MySQL would round a fraction. */
  @Scalar(value = "mysql.variable_text", canFail = true)
  public static Text integerText(Text text, Text variable) {
    if (FRACTION.matcher(text.toString()).matches()) {
      throw changedType(text, variable, "an integer");
    }
    return text;
  }

  private static BigDecimal number(Text text, Text variable) {
    if (!NUMBER.matcher(text.toString()).matches()) {
      throw changedType(text, variable, "a number");
    }
    return new BigDecimal(text.toString());
  }

  private static EvaluationException changedType(Text text, Text variable, String type) {
    return EvaluationError.INVALID_VALUE.exception(
        "The variable %s was %s when the statement started, but now has the value '%s'. Before the statement, set it to a value of the new type, such as 0.0 or ''.",
        variable, type, text.excerpt());
  }
}
