package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.function.time.DateUnit;
import io.arrowraft.table.DataType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The part of {@link OverflowAnalysis} for dates and timestamps. Stored values are in the years 0
 * to 9999, so {@code created + INTERVAL 1 MONTH} cannot overflow, but {@code add_months(created,
 * n)} can. The bounds are doubles, with margins that exceed their rounding errors.
 */
final class TimeMagnitudes {
  private static final double DAY_MICROS = (double) DateUnit.DAY.micros();
  private static final double DAY_SECONDS = 86_400;
  private static final double MONTH_DAYS = 31;

  /** The days from 1970 to the year 10001. */
  private static final double STORED_DAYS = 2_933_263;

  /** More than any function moves a date, apart from an amount that it adds. */
  private static final double MARGIN_DAYS = 400;

  /** Less than half the range of timestamps, so that differences cannot overflow either. */
  private static final double ORDINARY_DAYS = 50_000_000;

  /** Upper bound on the year of any date stored as a 32-bit day count. */
  private static final double YEARS = 6_000_000;

  /** The functions whose only error is an overflow of their result. */
  private static final Set<String> ADDITIONS =
      Set.of("add_months", "add_micros", "spark.timestampadd");

  private TimeMagnitudes() {}

  /** Returns whether a date or timestamp is always far from the ends of a timestamp's range. */
  static boolean isOrdinary(Expression time) {
    return days(time) <= ORDINARY_DAYS;
  }

  /** Returns whether a call adds an interval and cannot overflow. */
  static boolean isSafeAddition(Expression.Call call) {
    return ADDITIONS.contains(nameOf(call)) && isOrdinary(call);
  }

  /**
   * Bounds the absolute value of an integer that a date function returns. Empty for other calls.
   */
  static Optional<BigInteger> ofInteger(Expression.Call call) {
    List<Expression> arguments = call.arguments();
    double bound =
        switch (nameOf(call)) {
          case "year", "spark.year_of_week" -> YEARS;
          case "quarter",
              "month",
              "day",
              "dayofyear",
              "weekofyear",
              "dayofweek",
              "weekday",
              "spark.day_of_week",
              "hour",
              "minute",
              "second",
              "mysql.quarter",
              "mysql.month",
              "mysql.day",
              "mysql.week" ->
              MARGIN_DAYS;
          case "datediff" -> days(arguments.get(0)) + days(arguments.get(1));
          case "mysql.to_days" -> days(arguments.get(0)) + STORED_DAYS;
          case "spark.unix_seconds", "spark.unix_timestamp", "mysql.unix_timestamp" ->
              days(arguments.get(0)) * DAY_SECONDS;
          case "spark.unix_millis", "spark.unix_micros" -> days(arguments.get(0)) * DAY_MICROS;
          default -> Double.POSITIVE_INFINITY;
        };
    return Double.isFinite(bound)
        ? Optional.of(BigDecimal.valueOf(bound).toBigInteger())
        : Optional.empty();
  }

  /** Returns an upper bound on the days between 1970 and a date or timestamp. */
  private static double days(Expression time) {
    if (time instanceof Expression.Literal) {
      return amount(time) / (time.type().equals(DataType.DATE) ? 1 : DAY_MICROS) + 1;
    }
    if (!(time instanceof Expression.Call call)) {
      return STORED_DAYS;
    }
    double start =
        call.arguments().stream()
            .filter(argument -> Casts.isTime(argument.type()))
            .mapToDouble(TimeMagnitudes::days)
            .reduce(STORED_DAYS, Math::max);
    return start + addedDays(call) + MARGIN_DAYS;
  }

  /** MySQL's functions add nothing, because their results are in the range of stored values. */
  private static double addedDays(Expression.Call call) {
    List<Expression> arguments = call.arguments();
    return switch (nameOf(call)) {
      case "spark.date_add", "spark.date_sub" -> amount(arguments.get(1));
      case "add_months" -> amount(arguments.get(1)) * MONTH_DAYS;
      case "add_micros" -> amount(arguments.get(1)) / DAY_MICROS;
      case "spark.timestamp_micros" -> amount(arguments.get(0)) / DAY_MICROS;
      case "spark.timestampadd" -> amount(arguments.get(1)) * unitDays(arguments.get(0));
      case "spark.to_date" -> Integer.MAX_VALUE;
      default -> 0;
    };
  }

  private static double unitDays(Expression unit) {
    return TimeCalls.constantString(unit).flatMap(DateUnit::named).orElse(DateUnit.YEAR).micros()
        / DAY_MICROS;
  }

  private static double amount(Expression number) {
    return OverflowAnalysis.magnitude(number).doubleValue();
  }

  private static String nameOf(Expression.Call call) {
    return call.function() instanceof LibraryCallee callee ? callee.name() : "";
  }
}
