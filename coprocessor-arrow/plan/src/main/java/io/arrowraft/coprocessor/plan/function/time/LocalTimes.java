package io.arrowraft.coprocessor.plan.function.time;

import io.arrowraft.coprocessor.plan.function.Formula;
import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.table.DataType;
import io.arrowraft.table.DataType.Kind;

/** Functions of TIMESTAMP_NTZ. A TIMESTAMP comes to them through {@link ZoneConversion}. */
public final class LocalTimes {
  static final long SECOND_MICROS = 1_000_000;
  static final long DAY_MICROS = 86_400 * SECOND_MICROS;

  private LocalTimes() {}

  /** A field of the clock that steps every so many seconds, and has so many values. */
  public static RowFunction field(String name, int seconds, int values) {
    return new Formula(
        name,
        DataType.INTEGER,
        (arguments, result) ->
            result.set(
                Math.floorMod(Math.floorDiv(arguments.number(0), seconds * SECOND_MICROS), values)),
        Kind.TIMESTAMP_NTZ);
  }

  public static RowFunction date() {
    return new Formula(
        "DATE_OF",
        DataType.DATE,
        (arguments, result) -> result.set(Math.floorDiv(arguments.number(0), DAY_MICROS)),
        Kind.TIMESTAMP_NTZ);
  }

  /** The start of a day. It wraps around beyond the 292,000 years that timestamps have. */
  public static RowFunction midnight() {
    return new Formula(
        "MIDNIGHT",
        DataType.TIMESTAMP_NTZ,
        (arguments, result) -> result.set(arguments.number(0) * DAY_MICROS),
        Kind.DATE);
  }
}
