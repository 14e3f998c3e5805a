package io.arrowraft.function.stored;

import static io.arrowraft.table.RowExpression.function;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.time.DateCasts;
import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import java.util.concurrent.TimeUnit;

/** Selects the library function for a cast, other than from an exact number to a number. */
final class CastFunctions {
  static final RowExpression TIME_ZONE = RowExpression.call(RowOperator.TIME_ZONE);

  /** The range of timestamps, in days from 1970. */
  private static final long TIMESTAMP_DAYS = TimeUnit.MICROSECONDS.toDays(Long.MAX_VALUE) - 1;

  private CastFunctions() {}

  /** The types must satisfy {@link ExpressionTypes#canCast}. */
  static RowExpression of(RowExpression value, DataType to) {
    DataType from = ExpressionTypes.of(value);
    if (from.kind() == to.kind()) {
      return value;
    } else if (from.kind() == DataType.Kind.STRING) {
      return function("spark.cast_string", to, value);
    }
    return switch (to.kind()) {
      case STRING -> text(value, from);
      case DATE -> function("date", to, of(value, DataType.TIMESTAMP_NTZ));
      case TIMESTAMP -> function(DateCasts.AT_ZONE, to, value, TIME_ZONE);
      case TIMESTAMP_NTZ ->
          from.equals(DataType.DATE)
              ? function("midnight", to, value)
              : function(DateCasts.AT_ZONE, to, value, TIME_ZONE);
      default -> function("spark.cast", to, value);
    };
  }

  private static RowExpression text(RowExpression value, DataType from) {
    return switch (from.kind()) {
      case TIMESTAMP -> of(of(value, DataType.TIMESTAMP_NTZ), DataType.STRING);
      case DATE, TIMESTAMP_NTZ -> function("spark.date_text", DataType.STRING, value);
      case BOOLEAN -> function("spark.boolean_text", DataType.STRING, value);
      default -> function("text_of", DataType.STRING, value);
    };
  }

  /**
   * Returns whether a call expects its caller to apply {@link #requireTimestampRange}. A query's
   * planner proves that range instead.
   */
  static boolean isDateToTimestamp(RowExpression.FunctionCall call) {
    return (call.name().equals("midnight") || call.name().equals(DateCasts.AT_ZONE))
        && call.arguments().stream().map(ExpressionTypes::of).anyMatch(DataType.DATE::equals);
  }

  static Object requireTimestampRange(Object days) {
    if (Math.abs((Long) days) > TIMESTAMP_DAYS) {
      throw new EvaluationException(EvaluationError.DATETIME_OVERFLOW);
    }
    return days;
  }
}
