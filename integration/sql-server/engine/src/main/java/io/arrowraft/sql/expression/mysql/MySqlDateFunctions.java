package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.invoke;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.invokeWithSeverity;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.nullOf;
import static io.arrowraft.sql.expression.mysql.Conversions.convert;
import static io.arrowraft.sql.expression.mysql.Conversions.date;
import static io.arrowraft.sql.expression.mysql.Conversions.datetime;
import static io.arrowraft.sql.expression.mysql.Conversions.decimal;
import static io.arrowraft.sql.expression.mysql.Conversions.integer;
import static io.arrowraft.sql.expression.mysql.Conversions.parsedDatetime;
import static io.arrowraft.sql.expression.mysql.Conversions.real;
import static io.arrowraft.sql.expression.mysql.Conversions.text;
import static io.arrowraft.sql.expression.mysql.Conversions.time;
import static io.arrowraft.sql.expression.mysql.DeclaredColumns.ifZero;
import static io.arrowraft.sql.expression.mysql.DeclaredColumns.nonZero;
import static io.arrowraft.sql.expression.mysql.EvaluationModes.sessionZone;
import static io.arrowraft.sql.expression.mysql.FunctionTable.spark;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BIGINT;
import static io.arrowraft.sql.expression.mysql.OperandTypes.DATE;
import static io.arrowraft.sql.expression.mysql.OperandTypes.DATETIME;
import static io.arrowraft.sql.expression.mysql.OperandTypes.INT;
import static io.arrowraft.sql.expression.mysql.OperandTypes.STRING;
import static io.arrowraft.sql.expression.mysql.OperandTypes.TIME;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isDate;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isDateOrTimestamp;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isInterval;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isTime;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isTimestamp;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isUntyped;

import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.expression.limit.ExpressionLimits;
import io.arrowraft.sql.expression.mysql.FunctionTable.CallArguments;
import io.arrowraft.sql.expression.runtime.MySqlConversions;
import io.arrowraft.sql.expression.runtime.MySqlDatePatterns;
import io.arrowraft.sql.expression.runtime.MySqlDateText;
import io.arrowraft.sql.expression.runtime.MySqlDates;
import io.arrowraft.sql.expression.runtime.MySqlSleep;
import io.arrowraft.sql.parser.tree.query.IntervalUnit;
import io.arrowraft.table.ZeroDates;
import java.time.LocalDate;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Add;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.CurrentTimestamp;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GreaterThanOrEqual;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.LessThan;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Multiply;
import org.apache.spark.sql.catalyst.expressions.MultiplyDTInterval;
import org.apache.spark.sql.catalyst.expressions.Or;
import org.apache.spark.sql.catalyst.expressions.TruncTimestamp;
import org.apache.spark.sql.catalyst.expressions.UnaryMinus;
import org.apache.spark.sql.catalyst.expressions.UnixSeconds;
import org.apache.spark.sql.types.CalendarIntervalType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.DayTimeIntervalType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.YearMonthIntervalType;
import scala.Option;

/** Date and time functions, and arithmetic with intervals. */
final class MySqlDateFunctions {
  private static final DataType MONTHS =
      new YearMonthIntervalType(YearMonthIntervalType.MONTH(), YearMonthIntervalType.MONTH());
  private static final DataType DAYS =
      new DayTimeIntervalType(DayTimeIntervalType.DAY(), DayTimeIntervalType.DAY());
  private static final DataType SECONDS =
      new DayTimeIntervalType(DayTimeIntervalType.SECOND(), DayTimeIntervalType.SECOND());
  private static final DecimalType DECIMAL_SECONDS = new DecimalType(20, 6);

  private static final LocalDate YEAR_AFTER_LAST = LocalDate.of(10_000, 1, 1);

  private MySqlDateFunctions() {}

  static void define(FunctionTable table) {
    defineClock(table);
    defineFields(table);
    defineArithmetic(table);
    defineConversions(table);
    defineTimes(table);
  }

  private static Expression call(String method, DataType type, Expression... arguments) {
    return invoke(MySqlDates.class, method, type, arguments);
  }

  private static void defineClock(FunctionTable table) {
    table.define(
        "now current_timestamp localtime localtimestamp", 0, 1, args -> clock(sessionZone(), args));
    table.define(
        "sysdate",
        0,
        1,
        args -> {
          Expression now =
              invoke(MySqlDates.class, "systemTime", DataTypes.TimestampType, false, List.of());
          return call("truncateFraction", DATETIME, cast(now, DATETIME), integer(args.get(0, 0)));
        });
    table.define("utc_timestamp", 0, 1, args -> clock("UTC", args));
    table.define("utc_date", 0, 0, args -> date(clock("UTC", args)));
    table.define("curtime current_time", 0, 1, args -> time(clock(sessionZone(), args)));
    table.define(
        "sleep", seconds -> invoke(MySqlSleep.class, "sleep", INT, false, List.of(real(seconds))));
    table.define("utc_time", 0, 1, args -> time(clock("UTC", args)));
  }

  /** Returns the start of the statement, with the requested number of fractional digits. */
  private static Expression clock(String zone, CallArguments call) {
    if (call.size() == 0) {
      // Spark SQL can express this form, so a view can store it.
      Expression second =
          new TruncTimestamp(literal("second"), new CurrentTimestamp(), Option.apply(zone));
      return new Cast(second, DATETIME, Option.apply(zone));
    }
    Expression now = new Cast(new CurrentTimestamp(), DATETIME, Option.apply(zone));
    return call("truncateFraction", DATETIME, now, integer(call.get(0, 0)));
  }

  private static void defineFields(FunctionTable table) {
    table.convertArguments("year", 1, Conversions::date);
    table.define(
        "quarter month day dayofmonth", 1, 1, args -> dateField(args.function(), args.get(0)));
    table.convertArguments(
        "dayofweek dayofyear weekday weekofyear last_day", 1, value -> nonZero(date(value)));
    table.define(
        "hour minute second microsecond",
        1,
        1,
        args -> timeField(args.upperCaseName(), args.get(0)));
    table.define("dayname", value -> format(datetime(value), literal("%W")));
    table.define("monthname", value -> format(datetime(value), literal("%M")));
    table.define("week", 1, 2, args -> week("week", args.get(0), args.get(1, 0)));
    table.define("yearweek", 1, 2, args -> week("yearWeek", args.get(0), args.get(1, 0)));
    table.keepUnderSparkName("extract");
  }

  private static Expression dateField(String unit, Expression value) {
    Expression date = date(value);
    return ifZero(date, literal(0), spark(unit, date));
  }

  private static Expression week(String method, Expression value, Expression mode) {
    return call(
        method, INT, nonZero(date(value)), new Coalesce(seq(List.of(integer(mode), literal(0L)))));
  }

  private static Expression timeField(String unit, Expression value) {
    return isTimestamp(value) && !unit.equals("MICROSECOND")
        ? spark(unit, datetime(value))
        : call("timeField", INT, time(value), literal(unit));
  }

  static Expression extract(IntervalUnit unit, Expression value) {
    if (isInterval(value) && !isTime(value)) {
      return spark("extract", literal(unit.name()), value);
    }
    return switch (unit) {
      case YEAR -> spark(unit.name(), date(value));
      case QUARTER, MONTH, DAY -> dateField(unit.name(), value);
      case WEEK -> week("week", value, literal(0));
      case YEAR_MONTH -> cast(format(datetime(value), literal("%Y%m")), INT);
      case HOUR, MINUTE, SECOND, MICROSECOND ->
          isTimestamp(value)
              ? timeField(unit.name(), value)
              : call("signedTimeField", INT, time(value), literal(unit.name()));
      default ->
          call(
              "timeFields",
              BIGINT,
              unit.name().startsWith("DAY_") && !isTime(value) ? dayOf(value) : literal(0),
              time(value),
              literal(unit.name()));
    };
  }

  /** Returns the day of the month, or 0 for a string that is only a time. */
  private static Expression dayOf(Expression value) {
    return invoke(MySqlDateText.class, "dayOfMonth", INT, text(value));
  }

  private static void defineArithmetic(FunctionTable table) {
    table.define(
        "date_add adddate", (start, amount) -> shift(start, intervalOrDays(amount), false));
    table.define("date_sub subdate", (start, amount) -> shift(start, intervalOrDays(amount), true));
    table.convertArguments("datediff", 2, value -> nonZero(date(value)));
  }

  static Expression unitsBetween(IntervalUnit unit, Expression start, Expression end) {
    return call(
        "between", BIGINT, literal(unit.name()), nonZero(datetime(start)), nonZero(datetime(end)));
  }

  private static Expression intervalOrDays(Expression value) {
    return isInterval(value) ? value : interval(value, IntervalUnit.DAY);
  }

  static Expression interval(Expression value, IntervalUnit unit) {
    return switch (unit) {
      case YEAR -> cast(times(value, 12), MONTHS);
      case QUARTER -> cast(times(value, 3), MONTHS);
      case MONTH -> cast(integer(value), MONTHS);
      case WEEK -> cast(times(value, 7), DAYS);
      case DAY -> cast(integer(value), DAYS);
      case HOUR -> cast(times(value, 3600), SECONDS);
      case MINUTE -> cast(times(value, 60), SECONDS);
      case SECOND -> cast(decimal(value, DECIMAL_SECONDS), SECONDS);
      case MICROSECOND -> new MultiplyDTInterval(new Literal(1L, SECONDS), integer(value));
      case YEAR_MONTH -> invoke(MySqlDateText.class, "parseMonths", MONTHS, text(value));
      default ->
          invoke(MySqlDateText.class, "parseInterval", SECONDS, text(value), literal(unit.name()));
    };
  }

  private static Expression times(Expression value, long factor) {
    return new Multiply(integer(value), literal(factor));
  }

  /** Adds or subtracts an interval. A date remains a date if the unit is a day or longer. */
  static Expression shift(Expression value, Expression interval, boolean subtract) {
    Expression signed = subtract ? new UnaryMinus(interval) : interval;
    boolean months = interval.dataType() instanceof YearMonthIntervalType;
    boolean wholeDays = months || interval.dataType().equals(DAYS);
    if (isTime(value) && !months) {
      return clamped(new Add(value, cast(signed, TIME)));
    } else if (isInterval(value) || interval.dataType() instanceof CalendarIntervalType) {
      return new Add(value, signed);
    } else if (isDate(value) && wholeDays) {
      return new Add(shiftable(value, signed), signed);
    } else if (isDateOrTimestamp(value) || isUntyped(value)) {
      return new Add(shiftable(datetime(value), signed), signed);
    }
    // MySQL returns a string here, with a time only if the operands have one.
    return invokeWithSeverity(
        MySqlConversions.class,
        "shiftText",
        STRING,
        text(value),
        months ? signed : new Literal(0, MONTHS),
        months ? new Literal(0L, SECONDS) : signed,
        literal(wholeDays),
        literal(sessionZone()));
  }

  /**
   * Returns NULL for a date that is zero, or that an interval would move out of the years 0 to
   * 9999. In strict mode the latter fails when it is stored. Spark SQL can express the result.
   */
  private static Expression shiftable(Expression date, Expression interval) {
    if (EvaluationModes.invalidValueSeverity() == Warnings.FAIL
        || !date.deterministic()
        || !interval.deterministic()) {
      return nonZero(date);
    }
    Expression late =
        new GreaterThanOrEqual(date, before(YEAR_AFTER_LAST, interval, date.dataType()));
    Expression early = new LessThan(date, before(ZeroDates.DATE, interval, date.dataType()));
    long sign =
        interval.foldable()
                && ExpressionLimits.applyEverywhere(MySqlFunctions.resolve("INTERVAL", interval))
                        .eval(null)
                    instanceof Number length
            ? length.longValue()
            : 0;
    Expression outside = sign > 0 ? late : sign < 0 ? early : new Or(early, late);
    return new If(outside, nullOf(date.dataType()), sign < 0 ? date : nonZero(date));
  }

  private static Expression before(LocalDate day, Expression interval, DataType type) {
    return new Add(cast(literal(day), type), new UnaryMinus(interval));
  }

  private static void defineConversions(FunctionTable table) {
    table.define("date", Conversions::date);
    table.define(
        "timestamp",
        1,
        2,
        args ->
            args.size() == 1
                ? datetime(args.get(0))
                : shift(datetime(args.get(0)), time(args.get(1)), false));
    table.define("date_format", (value, pattern) -> format(datetime(value), pattern));
    table.define("str_to_date", 2, 2, MySqlDateFunctions::parse);
    table.define("unix_timestamp", 0, 1, MySqlDateFunctions::unixTimestamp);
    table.define(
        "from_unixtime",
        1,
        2,
        args -> {
          Expression seconds = decimal(args.get(0), DECIMAL_SECONDS);
          Expression result = call("fromUnixTime", DATETIME, seconds, literal(sessionZone()));
          return args.size() == 1 ? result : format(result, args.get(1));
        });
    table.define(
        "convert_tz",
        (value, fromZone, toZone) ->
            call("convertZone", DATETIME, nonZero(datetime(value)), text(fromZone), text(toZone)));
    table.define("to_days", value -> call("toDays", BIGINT, nonZero(date(value))));
    table.define(
        "to_seconds", value -> call("secondsSinceYearZero", BIGINT, nonZero(datetime(value))));
    table.define(
        "period_add",
        (period, months) -> call("periodAdd", BIGINT, integer(period), integer(months)));
    table.define(
        "period_diff", (end, start) -> call("periodDiff", BIGINT, integer(end), integer(start)));
    table.define(
        "get_format",
        (type, standard) -> invoke(MySqlDatePatterns.class, "named", STRING, type, text(standard)));
    table.define("from_days", days -> call("fromDays", DATE, integer(days)));
    table.define(
        "makedate", (year, dayOfYear) -> call("makeDate", DATE, integer(year), integer(dayOfYear)));
  }

  private static Expression format(Expression datetime, Expression pattern) {
    return invoke(MySqlDatePatterns.class, "format", STRING, datetime, text(pattern));
  }

  /** The pattern determines the type of the result. If it is not a literal, that is DATETIME. */
  private static Expression parse(CallArguments call) {
    Expression pattern = text(call.get(1));
    Object known = pattern.foldable() ? pattern.eval(null) : null;
    if (known != null && !MySqlDatePatterns.hasDate(known.toString())) {
      return invoke(MySqlDatePatterns.class, "parseTime", TIME, text(call.get(0)), pattern);
    }
    Expression result =
        invoke(MySqlDatePatterns.class, "parse", DATETIME, text(call.get(0)), pattern);
    return known == null || MySqlDatePatterns.hasTime(known.toString()) ? result : date(result);
  }

  private static Expression unixTimestamp(CallArguments call) {
    if (call.size() == 0) {
      return new UnixSeconds(new CurrentTimestamp());
    }
    Expression instant =
        isDateOrTimestamp(call.get(0))
            ? convert(call.get(0), DataTypes.TimestampType)
            : parsedDatetime("toDatetime", call.get(0), DataTypes.TimestampType);
    Expression seconds = call("toUnixTime", DECIMAL_SECONDS, instant);
    int scale =
        FractionDigits.of(call.get(0))
            .orElseGet(
                () ->
                    instant.foldable()
                            && instant.eval(null) instanceof Long micros
                            && micros % 1_000_000 == 0
                        ? 0
                        : FractionDigits.MAX);
    return cast(seconds, scale == 0 ? BIGINT : new DecimalType(DECIMAL_SECONDS.precision(), scale));
  }

  private static Expression clamped(Expression time) {
    return invokeWithSeverity(MySqlConversions.class, "clampTime", TIME, cast(time, TIME));
  }

  private static void defineTimes(FunctionTable table) {
    table.define(
        "maketime",
        (hour, minute, second) ->
            clamped(
                call(
                    "makeTime",
                    TIME,
                    integer(hour),
                    integer(minute),
                    decimal(second, DECIMAL_SECONDS))));
    table.define("time", Conversions::time);
    table.define("time_to_sec", value -> call("toSeconds", BIGINT, time(value)));
    table.define("sec_to_time", seconds -> clamped(decimal(seconds, DECIMAL_SECONDS)));
    table.define(
        "time_format",
        (value, pattern) ->
            invoke(MySqlDatePatterns.class, "formatTime", STRING, time(value), text(pattern)));
    table.define(
        "timediff",
        (end, start) ->
            invokeWithSeverity(MySqlConversions.class, "difference", TIME, text(end), text(start)));
    table.define(
        "addtime subtime",
        2,
        2,
        args -> {
          boolean subtract = args.function().equals("subtime");
          Expression time = time(args.get(1));
          return isDateOrTimestamp(args.get(0)) || isTime(args.get(0))
              ? shift(args.get(0), time, subtract)
              : invokeWithSeverity(
                  MySqlConversions.class,
                  "addTime",
                  STRING,
                  text(args.get(0)),
                  subtract ? new UnaryMinus(time) : time,
                  literal(sessionZone()));
        });
  }
}
