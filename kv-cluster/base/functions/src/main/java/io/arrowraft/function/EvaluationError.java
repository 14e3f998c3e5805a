package io.arrowraft.function;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The conditions that an expression can raise for a row, as an error or as a warning. The connector
 * maps them to Spark's error conditions, and the SQL server to MySQL's error numbers. The numbers
 * are sent in the coprocessor's responses and are never reused.
 */
public enum EvaluationError {
  // Spark's conditions.

  /** Overflow of INTEGER or BIGINT arithmetic, or of the negation of any integer type. */
  ARITHMETIC_OVERFLOW(1, "an integer result is out of its type's range"),
  /** Overflow of {@code + - *} on TINYINT or SMALLINT. */
  BINARY_ARITHMETIC_OVERFLOW(2, "a TINYINT or SMALLINT result is out of its type's range"),
  DIVIDE_BY_ZERO(3, "division by zero"),
  REMAINDER_BY_ZERO(4, "remainder by zero"),
  NUMERIC_VALUE_OUT_OF_RANGE(5, "a decimal result has more digits than its type"),
  CAST_OVERFLOW(6, "a cast value is out of the target type's range"),
  /** Raised by {@code variant_get}, even outside ANSI mode. */
  INVALID_VARIANT_CAST(7, "a variant value cannot be cast to the target type"),
  CAST_INVALID_INPUT(8, "a string cannot be cast to the target type"),
  DATETIME_OVERFLOW(9, "a date or timestamp is out of range"),

  // MySQL's conditions, which have the names of the SQL server's errors.

  DIVISION_BY_ZERO(32, "division by zero"),
  GROUP_CONCAT_CUT(33, "the result of GROUP_CONCAT was truncated"),
  INVALID_ARGUMENT(34, "an argument is invalid"),
  INVALID_CHARACTER_STRING(35, "a string is not valid UTF-8"),
  INVALID_COMPARED_DATE(36, "a string that is compared with a date is not a date"),
  INVALID_DATETIME(37, "a date or time is invalid"),
  INVALID_FUNCTION_VALUE(38, "a value is invalid for the function"),
  INVALID_JSON(39, "a JSON document is invalid"),
  INVALID_JSON_PATH(40, "a JSON path is invalid"),
  INVALID_VALUE(41, "a value is invalid for its type"),
  MALFORMED_GTID_SET(60, "a GTID set is malformed"),
  NUMERIC_OVERFLOW(42, "a result is out of its type's range"),
  OUT_OF_RANGE(43, "a value is out of range"),
  SYNTAX(44, "an argument has a syntax error"),
  TRUNCATED_VALUE(45, "a value was truncated"),
  UNSUPPORTED(46, "an argument is not supported"),
  VALUE_TOO_LONG(47, "a value is too long"),
  DATA_TRUNCATED(61, "a value does not fit its column"),
  REGEXP_INDEX_OUT_OF_BOUNDS(62, "a search starts outside its string"),
  WRONG_PARAMETERS(63, "an argument is outside the function's range");

  private static final int FIRST_MYSQL_NUMBER = 32;

  private final int number;
  private final String text;

  EvaluationError(int number, String text) {
    this.number = number;
    this.text = text;
  }

  /** Returns the wire number. It is never 0, which means no error. */
  public int number() {
    return number;
  }

  public boolean isOfSpark() {
    return number < FIRST_MYSQL_NUMBER;
  }

  /** Returns the message of an error that has no more specific one. */
  public String text() {
    return text;
  }

  /** Creates an exception. The message says what failed, with the value, and what to do. */
  public EvaluationException exception(String format, @Nullable Object... arguments) {
    return new EvaluationException(this, String.format(Locale.ROOT, format, arguments));
  }

  /**
   * Returns the error with this wire number, or empty for 0 and for numbers added by newer
   * versions.
   */
  public static Optional<EvaluationError> of(int number) {
    return Arrays.stream(values()).filter(error -> error.number == number).findFirst();
  }
}
