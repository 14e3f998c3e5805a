package io.arrowraft.table.evaluation;

import io.arrowraft.table.DataType;
import io.arrowraft.table.ExpressionConstants;
import io.arrowraft.table.ExpressionTypes;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.RowOperator;
import io.arrowraft.table.Variant;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Period;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.time.temporal.IsoFields;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** The operators and functions that are called only with non-NULL arguments. */
final class StrictFunctions {
  private static final long DAY_MICROS = 86_400_000_000L;

  private StrictFunctions() {}

  static Function<Object[], Object> of(RowExpression.Call call, ZoneId zone) {
    RowOperator operator = call.operator();
    DataType type = ExpressionTypes.of(call);
    return switch (operator) {
      case NOT -> values -> !(Boolean) values[0];
      case EQUAL -> values -> compare(values[0], values[1]) == 0;
      case LESS -> values -> compare(values[0], values[1]) < 0;
      case LESS_OR_EQUAL -> values -> compare(values[0], values[1]) <= 0;
      case GREATER -> values -> compare(values[0], values[1]) > 0;
      case GREATER_OR_EQUAL -> values -> compare(values[0], values[1]) >= 0;
      case ADD, SUBTRACT, MULTIPLY, DIVIDE, INTEGER_DIVIDE, REMAINDER ->
          values -> NumberOperations.binary(operator, (Number) values[0], (Number) values[1], type);
      case NEGATE -> values -> NumberOperations.negate((Number) values[0], type);
      case ABS -> values -> NumberOperations.abs((Number) values[0], type);
      case ROUND -> values -> NumberOperations.round((Number) values[0], (Integer) values[1], type);
      case FLOOR, CEIL ->
          values -> NumberOperations.whole((Number) values[0], operator == RowOperator.CEIL, type);
      case SQRT -> values -> Math.sqrt((Double) values[0]);
      case POWER -> values -> StrictMath.pow((Double) values[0], (Double) values[1]);
      case SIZE ->
          values -> values[0] instanceof Map<?, ?> map ? map.size() : ((List<?>) values[0]).size();
      case VARIANT_GET -> {
        String path = ExpressionConstants.path(call);
        yield values ->
            ((Variant) values[0])
                .get(path)
                .map(found -> ValueCasts.ofVariant(found, type, zone))
                .orElse(null);
      }
      case YEAR -> values -> date(values[0]).getYear();
      case QUARTER -> values -> (date(values[0]).getMonthValue() + 2) / 3;
      case MONTH -> values -> date(values[0]).getMonthValue();
      case DAY -> values -> date(values[0]).getDayOfMonth();
      case DAY_OF_WEEK -> values -> date(values[0]).getDayOfWeek().getValue() % 7 + 1;
      case DAY_OF_YEAR -> values -> date(values[0]).getDayOfYear();
      case WEEK_OF_YEAR -> values -> date(values[0]).get(IsoFields.WEEK_OF_WEEK_BASED_YEAR);
      case HOUR -> values -> zoned(values[0], zone).getHour();
      case MINUTE -> values -> zoned(values[0], zone).getMinute();
      case SECOND -> values -> zoned(values[0], zone).getSecond();
      case DATE_ADD -> values -> date(values[0]).plusDays((Integer) values[1]);
      case DATE_SUB -> values -> date(values[0]).minusDays((Integer) values[1]);
      case DATE_DIFF ->
          values -> Math.toIntExact(ChronoUnit.DAYS.between(date(values[1]), date(values[0])));
      case ADD_MONTHS -> values -> as(type, zoned(values[0], zone).plusMonths((Integer) values[1]));
      case ADD_MICROSECONDS ->
          values -> {
            long micros = (Long) values[1];
            return as(
                type,
                zoned(values[0], zone)
                    .plusDays(micros / DAY_MICROS)
                    .plus(micros % DAY_MICROS, ChronoUnit.MICROS));
          };
      case UNIX_TIMESTAMP ->
          values -> {
            // Spark rounds toward zero.
            Instant time = (Instant) values[0];
            return time.getEpochSecond()
                + (time.getEpochSecond() < 0 && time.getNano() > 0 ? 1 : 0);
          };
      case DATE_TRUNC -> {
        ChronoUnit unit = ExpressionConstants.unit(call);
        yield values -> truncated(zoned(values[1], zone), unit).toInstant();
      }
      case DATE_FORMAT -> {
        DateTimeFormatter format = ExpressionConstants.format(call);
        yield values -> format.format(zoned(values[0], zone));
      }
      default -> MySqlOperations.of(call);
    };
  }

  /** Compares two values of one type: NaN is the greatest number, and -0.0 equals 0.0. */
  @SuppressWarnings("unchecked") // All other scalar values are comparable with their own class.
  static int compare(Object left, Object right) {
    if (left instanceof Double || left instanceof Float) {
      return Double.compare(
          ((Number) left).doubleValue() + 0.0, ((Number) right).doubleValue() + 0.0);
    }
    if (left instanceof Period period) {
      return Long.compare(period.toTotalMonths(), ((Period) right).toTotalMonths());
    }
    if (left instanceof String text) {
      return TextOperations.compare(text, (String) right);
    }
    return left instanceof byte[] bytes
        ? Arrays.compareUnsigned(bytes, (byte[]) right)
        : ((Comparable<Object>) left).compareTo(right);
  }

  private static LocalDate date(Object value) {
    return (LocalDate) value;
  }

  /** Places an instant in the time zone, and a local date or time in UTC, which has no gaps. */
  private static ZonedDateTime zoned(Object value, ZoneId zone) {
    if (value instanceof Instant instant) {
      return instant.atZone(zone);
    }
    return value instanceof LocalDateTime local
        ? local.atZone(ZoneOffset.UTC)
        : date(value).atStartOfDay(ZoneOffset.UTC);
  }

  private static Object as(DataType type, ZonedDateTime time) {
    return switch (type.kind()) {
      case DATE -> time.toLocalDate();
      case TIMESTAMP_NTZ -> time.toLocalDateTime();
      default -> time.toInstant();
    };
  }

  private static ZonedDateTime truncated(ZonedDateTime time, ChronoUnit unit) {
    LocalDate date = time.toLocalDate();
    return switch (unit) {
      case YEARS -> date.withDayOfYear(1).atStartOfDay(time.getZone());
      case MONTHS -> date.withDayOfMonth(1).atStartOfDay(time.getZone());
      case WEEKS ->
          date.minusDays(date.getDayOfWeek().getValue() - 1L).atStartOfDay(time.getZone());
      default -> time.truncatedTo(unit);
    };
  }
}
