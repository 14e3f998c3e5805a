package io.arrowraft.function.time;

import static io.arrowraft.function.time.DateScanner.require;
import static io.arrowraft.function.time.Micros.SECOND;
import static io.arrowraft.table.DataType.Kind.DATE;
import static io.arrowraft.table.DataType.Kind.TIMESTAMP_NTZ;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Scalar;
import io.arrowraft.function.SqlType;
import io.arrowraft.function.Text;
import io.arrowraft.table.CastStrings;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints and parses dates in Spark's formats. */
public final class SparkDateText {
  private static final SparkDatePattern ISO_DATE = SparkDatePattern.of(Text.of("yyyy-MM-dd"));
  private static final SparkDatePattern ISO_DATETIME =
      SparkDatePattern.of(Text.of("yyyy-MM-dd HH:mm:ss.SSSSSS"));
  private static final Pattern CAST_DATE =
      Pattern.compile(
          "(?s)(?<year>[+-]?\\d{4,7})(?:-(?<month>\\d\\d?)(?:-(?<day>\\d\\d?)(?:[ T].*)?)?)?");

  private SparkDateText() {}

  /** Formats a local time with a pattern such as {@code yyyy-MM-dd HH:mm}. */
  @Scalar("spark.date_format")
  public static Text format(
      CallContext context, @SqlType(TIMESTAMP_NTZ) long datetime, SparkDatePattern pattern) {
    return pattern.format(
        pattern.newWriter(context), DateCasts.date(datetime), DateCasts.timeOfDay(datetime));
  }

  /** Formats the start of a date. */
  @Scalar("spark.date_format")
  public static Text formatDate(
      CallContext context, @SqlType(DATE) int date, SparkDatePattern pattern) {
    return pattern.format(pattern.newWriter(context), date, 0);
  }

  /** Formats the local time of a number of seconds since 1970. */
  @Scalar("spark.from_unixtime")
  public static Text fromUnixTime(
      CallContext context, long seconds, SparkDatePattern pattern, Zone zone) {
    // The product wraps around, as in Spark, but adding the offset must not.
    long instant = seconds * SECOND;
    long time = DateCasts.timeOfDay(instant) + zone.offsetAt(instant);
    int date = DateCasts.date(instant) + DateCasts.date(time);
    return pattern.format(pattern.newWriter(context), date, DateCasts.timeOfDay(time));
  }

  /** Casts a date to a string. */
  @Scalar(value = "spark.date_text", sql = Scalar.IMPLICIT)
  public static Text dateText(CallContext context, @SqlType(DATE) int date) {
    return formatDate(context, date, ISO_DATE);
  }

  /** Casts a local time to a string, without the trailing zeros of its fraction. */
  @Scalar(value = "spark.date_text", sql = Scalar.IMPLICIT)
  public static Text datetimeText(CallContext context, @SqlType(TIMESTAMP_NTZ) long datetime) {
    Text text = format(context, datetime, ISO_DATETIME);
    int end = text.length();
    while (text.at(end - 1) == '0') {
      end--;
    }
    return text.slice(0, text.at(end - 1) == '.' ? end - 1 : end);
  }

  /** Casts a string to a date, as ANSI mode does. A missing month or day is 1. */
  @Scalar(value = "spark.to_date", canFail = true)
  @SqlType(DATE)
  public static int toDate(Text text) {
    Matcher date = CAST_DATE.matcher(CastStrings.trimAll(text.toString()));
    try {
      require(date.matches());
      return Math.toIntExact(
          LocalDate.of(field(date, "year"), field(date, "month"), field(date, "day")).toEpochDay());
    } catch (DateTimeException | ArithmeticException invalid) {
      throw EvaluationError.CAST_INVALID_INPUT.exception(
          "'%s' cannot be cast to DATE", text.excerpt());
    }
  }

  private static int field(Matcher date, String name) {
    return date.group(name) == null ? 1 : Integer.parseInt(date.group(name));
  }
}
