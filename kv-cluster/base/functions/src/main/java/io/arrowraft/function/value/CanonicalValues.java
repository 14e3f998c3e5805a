package io.arrowraft.function.value;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.Text;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IntervalType;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the values of a {@link ValueCall} and the canonical values of a table's rows,
 * such as {@code Integer}, {@code String} and {@code LocalDate}.
 */
public final class CanonicalValues {
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final int NANOS_PER_MICRO = 1_000;
  private static final int SHOWN_CHARACTERS_MAX = 100;

  private CanonicalValues() {}

  /** Converts a canonical value to an argument. Arrays, maps and structs are returned unchanged. */
  public static Object toArgument(Object value, DataType type) {
    if (type instanceof IntervalType interval) {
      return interval.toStored(value).longValue();
    }
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INTEGER -> ((Number) value).longValue();
      case FLOAT -> ((Number) value).doubleValue();
      case STRING, JSON -> Text.of((String) value);
      case DATE -> ((LocalDate) value).toEpochDay();
      case TIMESTAMP -> micros((Instant) value);
      case TIMESTAMP_NTZ -> micros((LocalDateTime) value);
      default -> value;
    };
  }

  /**
   * Reverses {@link #toArgument}.
   *
   * @throws EvaluationException if a string is not valid UTF-8
   */
  public static Object ofResult(Object value, DataType type) {
    if (type instanceof IntervalType interval) {
      return interval.ofStored(value);
    }
    if (value instanceof Text text && !text.isValid()) {
      throw EvaluationError.INVALID_VALUE.exception(
          "The bytes of the string '%s' are not UTF-8", text.excerpt());
    }
    return switch (type.kind()) {
      case TINYINT -> ((Number) value).byteValue();
      case SMALLINT -> ((Number) value).shortValue();
      case INTEGER -> ((Number) value).intValue();
      case FLOAT -> ((Number) value).floatValue();
      case STRING, JSON -> value.toString();
      case DATE -> LocalDate.ofEpochDay((Long) value);
      case TIMESTAMP -> instant((Long) value);
      case TIMESTAMP_NTZ -> localDateTime((Long) value);
      default -> value;
    };
  }

  /** Returns the microseconds since 1970. */
  public static long micros(Instant time) {
    return time.getEpochSecond() * MICROS_PER_SECOND + time.getNano() / NANOS_PER_MICRO;
  }

  /** Returns the microseconds since 1970-01-01 00:00:00. */
  public static long micros(LocalDateTime time) {
    return micros(time.toInstant(ZoneOffset.UTC));
  }

  public static Instant instant(long micros) {
    return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
  }

  public static LocalDateTime localDateTime(long micros) {
    return LocalDateTime.ofInstant(instant(micros), ZoneOffset.UTC);
  }

  /** Formats a value for an error message. */
  public static String abbreviated(@Nullable Object value) {
    if (value == null) {
      return "NULL";
    }
    String text = value instanceof byte[] bytes ? bytes.length + " bytes" : value.toString();
    String shown =
        text.length() > SHOWN_CHARACTERS_MAX
            ? text.substring(0, SHOWN_CHARACTERS_MAX) + "..."
            : text;
    return value instanceof String ? "'" + shown + "'" : shown;
  }
}
