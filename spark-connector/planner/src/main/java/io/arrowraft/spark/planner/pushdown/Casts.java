package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.ScalarFunction;
import io.arrowraft.coprocessor.plan.function.time.ZoneRulesCodec;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IntervalType;
import java.math.BigInteger;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * Translates the casts that can be pushed down. Stores never parse strings or format floating-point
 * numbers.
 */
final class Casts {
  /** Above this scale, Spark formats small decimals in scientific notation if ANSI mode is off. */
  private static final int PLAIN_SCALE_MAX = 6;

  /** Range of timestamps, in days from 1970. Spark fails for dates beyond it. */
  private static final BigInteger TIMESTAMP_DAYS = BigInteger.valueOf(100_000_000);

  private Casts() {}

  /**
   * Casts a value to another type. Overflow follows the plan's evaluation mode.
   *
   * @param zone the time zone of the cast; empty if Spark did not provide it
   */
  static Expression of(Expression value, DataType to, Optional<ZoneId> zone) {
    DataType from = value.type();
    if (from.equals(to)) {
      return value;
    }
    NotPushableException.unless(
        !(from instanceof IntervalType || to instanceof IntervalType),
        "stores do not cast intervals");
    if (ScalarFunction.CAST.accepts(List.of(value), to)) {
      return Expression.call(ScalarFunction.CAST, to, value);
    }
    if (to.equals(DataType.STRING) && isPrintedPlainly(from)) {
      return Expression.call(ScalarFunction.TEXT_OF, to, value);
    }
    if (from.equals(DataType.STRING) && to.equals(DataType.BINARY)) {
      return Expression.call(ScalarFunction.BYTES_OF, to, value);
    }
    NotPushableException.unless(
        isTime(from) && isTime(to), "stores do not cast " + from.sql() + " to " + to.sql());
    return ofTime(value, to, zone);
  }

  private static boolean isPrintedPlainly(DataType type) {
    return type.isInteger()
        || (type instanceof DataType.Decimal decimal && decimal.scale() <= PLAIN_SCALE_MAX);
  }

  static boolean isTime(DataType type) {
    return List.of(DataType.DATE, DataType.TIMESTAMP, DataType.TIMESTAMP_NTZ).contains(type);
  }

  private static Expression ofTime(Expression value, DataType to, Optional<ZoneId> zone) {
    if (to.equals(DataType.DATE)) {
      return Expression.call(ScalarFunction.DATE_OF, to, of(value, DataType.TIMESTAMP_NTZ, zone));
    }
    if (value.type().equals(DataType.DATE)) {
      NotPushableException.unless(
          OverflowAnalysis.magnitude(value).compareTo(TIMESTAMP_DAYS) <= 0,
          "the date may be outside the range of timestamps");
      if (to.equals(DataType.TIMESTAMP_NTZ)) {
        return Expression.call(ScalarFunction.MIDNIGHT, to, value);
      }
    }
    ZoneId known = zone.orElseThrow(() -> new NotPushableException("its time zone is not known"));
    Expression rules =
        Expression.Literal.of(DataType.BINARY, ZoneRulesCodec.encode(known.getRules()));
    // With a fixed offset, converting a value to the zone and back restores it.
    if (known.getRules().isFixedOffset()
        && value instanceof Expression.Call inverse
        && inverse.function() == ScalarFunction.AT_ZONE
        && inverse.arguments().get(0).type().equals(to)
        && inverse.arguments().get(1).equals(rules)) {
      return inverse.arguments().get(0);
    }
    return Expression.call(ScalarFunction.AT_ZONE, to, value, rules);
  }
}
