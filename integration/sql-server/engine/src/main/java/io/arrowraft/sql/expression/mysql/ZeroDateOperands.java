package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.sql.expression.mysql.CatalystNodes.call;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.EvaluationModes.zoneArgument;
import static io.arrowraft.sql.expression.mysql.OperandTypes.DATETIME;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isDateOrTimestamp;

import io.arrowraft.function.time.DateCasts;
import java.time.ZoneOffset;
import org.apache.spark.sql.catalyst.expressions.Cast;
import org.apache.spark.sql.catalyst.expressions.CurrentDate;
import org.apache.spark.sql.catalyst.expressions.CurrentTimestampLike;
import org.apache.spark.sql.catalyst.expressions.DateAdd;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.TruncTimestamp;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.TimestampType;

/** Builds the conversions that treat {@code '0000-00-00'} differently from other dates. */
final class ZeroDateOperands {
  private ZeroDateOperands() {}

  /** Casts between dates and timestamps. A zero date remains one in every time zone. */
  static Expression castDate(Expression value, DataType type) {
    boolean fromInstant = value.dataType() instanceof TimestampType;
    if (fromInstant == (type instanceof TimestampType)
        || !mayBeZero(value)
        || DateTimeUtils.getZoneId(EvaluationModes.sessionZone())
            .normalized()
            .equals(ZoneOffset.UTC)) {
      return cast(value, type);
    }
    return fromInstant
        ? cast(call("mysql.at_zone", DATETIME, value, zoneArgument()), type)
        : call("mysql.at_zone", type, cast(value, DATETIME), zoneArgument());
  }

  /** Returns NULL for a zero date, which is not a day of the calendar. */
  static Expression nonZero(Expression date) {
    return mayBeZero(date) ? call(DateCasts.NULL_IF_ZERO, date.dataType(), date) : date;
  }

  /** Returns false for the clock and for the results of arithmetic. */
  static boolean mayBeZero(Expression value) {
    if (!isDateOrTimestamp(value) || !value.deterministic()) {
      return false;
    } else if (value instanceof Cast cast) {
      return mayBeZero(cast.child());
    }
    return !(value instanceof CurrentTimestampLike
        || value instanceof CurrentDate
        || value instanceof TruncTimestamp
        || value instanceof DateAdd
        || value.children().exists(OperandTypes::isInterval));
  }
}
