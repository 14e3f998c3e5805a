package io.arrowraft.coprocessor.plan.function.time;

import io.arrowraft.coprocessor.plan.function.LambdaFunction;
import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;
import java.time.LocalDate;

/**
 * Functions on DATE and TIMESTAMP_NTZ values. A TIMESTAMP must first be converted with {@link
 * ZoneConversion}.
 */
public final class LocalTimes {
  static final long SECOND_MICROS = 1_000_000;
  static final long DAY_MICROS = 86_400 * SECOND_MICROS;

  private LocalTimes() {}

  /**
   * Creates a function that extracts a time-of-day field. The field advances every {@code seconds}
   * seconds and has {@code values} distinct values.
   */
  public static RowFunction field(String name, int seconds, int values) {
    return new LambdaFunction(
        name,
        DataType.INTEGER,
        (arguments, result) ->
            result.set(
                Math.floorMod(Math.floorDiv(arguments.number(0), seconds * SECOND_MICROS), values)),
        Kind.TIMESTAMP_NTZ);
  }

  /** Creates the function that adds a number of microseconds to 1970-01-01 00:00:00. */
  public static RowFunction afterEpoch() {
    return new LambdaFunction(
        "AFTER_EPOCH",
        DataType.TIMESTAMP_NTZ,
        (arguments, result) -> result.set(arguments.number(0)),
        Kind.BIGINT);
  }

  /** Creates the function that returns January 1 of a year. */
  public static RowFunction startOfYear() {
    return new LambdaFunction(
        "START_OF_YEAR",
        DataType.DATE,
        (arguments, result) ->
            result.set(LocalDate.ofYearDay((short) arguments.number(0), 1).toEpochDay()),
        Kind.SMALLINT);
  }

  public static RowFunction date() {
    return new LambdaFunction(
        "DATE_OF",
        DataType.DATE,
        (arguments, result) -> result.set(Math.floorDiv(arguments.number(0), DAY_MICROS)),
        Kind.TIMESTAMP_NTZ);
  }

  /**
   * Creates the function that converts a date to its midnight timestamp. The result wraps around
   * beyond the timestamp range of 292,000 years.
   */
  public static RowFunction midnight() {
    return new LambdaFunction(
        "MIDNIGHT",
        DataType.TIMESTAMP_NTZ,
        (arguments, result) -> result.set(arguments.number(0) * DAY_MICROS),
        Kind.DATE);
  }
}
