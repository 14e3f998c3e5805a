package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.function.Text;
import io.arrowraft.function.time.DateCasts;
import io.arrowraft.function.time.DatePattern;
import io.arrowraft.function.time.DateUnit;
import io.arrowraft.function.time.MySqlDatePattern;
import io.arrowraft.function.time.SparkDatePattern;
import io.arrowraft.table.DataType;
import java.time.ZoneId;
import java.util.Optional;

/**
 * Creates the calls that convert and format dates and timestamps. The methods throw {@link
 * NotPushableException} if the result could differ from Spark's.
 */
public final class TimeCalls {
  private TimeCalls() {}

  /** Returns the argument for a time zone. Encoding the plan adds the zone's rules. */
  public static Expression zoneArgument(Optional<ZoneId> zone) {
    return Expression.Literal.of(
        zone.orElseThrow(() -> new NotPushableException("its time zone is not known")).getId());
  }

  public static Optional<String> constantString(Expression argument) {
    return argument instanceof Expression.Literal literal
        ? literal.value().map(Object::toString)
        : Optional.empty();
  }

  /** Requires that the functions that wrap around, where Spark fails, cannot do so for a value. */
  public static Expression requireOrdinary(Expression time) {
    NotPushableException.unless(
        TimeMagnitudes.isOrdinary(time), "the date may be outside the range of timestamps");
    return time;
  }

  /** Converts a date or a timestamp to a TIMESTAMP_NTZ. */
  public static Expression local(Expression time, Optional<ZoneId> zone) {
    return cast(time, DataType.TIMESTAMP_NTZ, zone);
  }

  /** Casts between DATE, TIMESTAMP and TIMESTAMP_NTZ. */
  public static Expression cast(Expression time, DataType to, Optional<ZoneId> zone) {
    if (time.type().equals(to)) {
      return time;
    } else if (to.equals(DataType.DATE)) {
      Expression local = local(time, zone);
      return operandOf("midnight", local).orElseGet(() -> Expression.call("date", to, local));
    }
    requireOrdinary(time);
    if (time.type().equals(DataType.DATE) && to.equals(DataType.TIMESTAMP_NTZ)) {
      return Expression.call("midnight", to, time);
    }
    Expression name = zoneArgument(zone);
    // With a fixed offset, converting a value to the zone and back restores it.
    if (zone.orElseThrow().getRules().isFixedOffset()
        && time instanceof Expression.Call inverse
        && inverse.calls(DateCasts.AT_ZONE)
        && inverse.arguments().get(1).equals(name)) {
      return cast(inverse.arguments().get(0), to, zone);
    }
    return Expression.call(DateCasts.AT_ZONE, to, time, name);
  }

  private static Optional<Expression> operandOf(String function, Expression value) {
    return value instanceof Expression.Call call && call.calls(function)
        ? Optional.of(call.arguments().get(0))
        : Optional.empty();
  }

  /**
   * Drops the part of a formatted time that a constant pattern does not show, because the engine
   * evaluates a function once for equal arguments. {@code DATE_FORMAT(t, '%Y-%m')} becomes {@code
   * DATE_FORMAT(DATE(t), '%Y-%m')}. Returns any other call unchanged.
   */
  public static Expression coarsened(Expression.Call call) {
    Optional<DateUnit> resolution =
        patternOf(call).map(DatePattern::resolution).filter(DateUnit.SECOND::isShorterThan);
    if (resolution.isEmpty() || call.arguments().get(0).type().equals(DataType.DATE)) {
      return call;
    }
    Expression time = call.arguments().get(0);
    Expression coarse =
        resolution.get() == DateUnit.DAY
            ? cast(time, DataType.DATE, Optional.empty())
            : LibraryCalls.of(
                "start_of", requireOrdinary(time), Expression.Literal.of(resolution.get().name()));
    return Expression.call(call.function(), call.type(), coarse, call.arguments().get(1));
  }

  private static Optional<DatePattern> patternOf(Expression.Call call) {
    boolean isMySql = call.calls("mysql.date_format");
    if (!isMySql && !call.calls("spark.date_format")) {
      return Optional.empty();
    }
    Optional<Text> source = constantString(call.arguments().get(1)).map(Text::of);
    return isMySql ? source.map(MySqlDatePattern::parse) : source.flatMap(SparkDatePattern::parse);
  }
}
