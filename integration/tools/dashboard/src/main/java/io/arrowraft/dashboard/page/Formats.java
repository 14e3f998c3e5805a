package io.arrowraft.dashboard.page;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats values for people. A null or NaN value is shown as a dash. */
public final class Formats {
  private static final String NONE = "–";
  private static final ObjectMapper JSON =
      new ObjectMapper().setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE);
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

  private Formats() {}

  /** Returns the JSON form of a view or of a part of it, with names in snake case. */
  public static String json(Object view) {
    try {
      return JSON.writeValueAsString(view);
    } catch (JsonProcessingException unsupported) {
      throw new IllegalStateException(unsupported);
    }
  }

  /** Formats a size, such as {@code 1.5 GiB}. */
  public static String bytes(Number bytes) {
    return scaled(bytes, 1024, " B", " KiB", " MiB", " GiB", " TiB", " PiB");
  }

  /** Formats an approximate count or rate, such as {@code 12.3k}. */
  public static String count(Number count) {
    return scaled(count, 1000, "", "k", "M", "G", "T");
  }

  /** Formats an exact count with its noun, such as {@code 1,200 regions}. */
  public static String plural(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
  }

  /** Formats a duration in milliseconds, such as {@code 0.25 ms} or {@code 3 h 20 min}. */
  public static String millis(Number millis) {
    if (isAbsent(millis)) {
      return NONE;
    }
    if (millis.doubleValue() < 60_000) {
      return scaled(millis, 1000, " ms", " s");
    }
    Duration span = Duration.ofMillis(millis.longValue());
    if (span.toHours() == 0) {
      return span.toMinutes() + " min";
    }
    return span.toDays() == 0
        ? span.toHours() + " h " + span.toMinutesPart() + " min"
        : span.toDays() + " d " + span.toHoursPart() + " h";
  }

  /** Formats a wall-clock time in milliseconds since the epoch. */
  public static String time(Number millis) {
    return millis == null ? NONE : TIME.format(Instant.ofEpochMilli(millis.longValue()));
  }

  /** Formats a share of a total, such as {@code 42%}. */
  public static String percent(double part, double total) {
    return total > 0 ? Math.round(100 * part / total) + "%" : NONE;
  }

  private static String scaled(Number number, int base, String... units) {
    if (isAbsent(number)) {
      return NONE;
    }
    double value = number.doubleValue();
    int unit = 0;
    for (; value >= base && unit < units.length - 1; unit++) {
      value /= base;
    }
    String format =
        value >= 100 || value == Math.rint(value) ? "%.0f" : value >= 1 ? "%.1f" : "%.2f";
    return String.format(Locale.ROOT, format, value) + units[unit];
  }

  private static boolean isAbsent(Number number) {
    return number == null || Double.isNaN(number.doubleValue());
  }
}
