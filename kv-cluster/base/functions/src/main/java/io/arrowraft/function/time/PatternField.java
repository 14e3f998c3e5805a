package io.arrowraft.function.time;

import io.arrowraft.table.ZeroDates;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The fields of date patterns, with their spellings in MySQL and in Spark. Names are English. */
enum PatternField {
  YEAR("Y", "", DateUnit.DAY),
  SIGNED_YEAR("", "yyyy", DateUnit.DAY),
  YEAR_OF_CENTURY("y", "yy", DateUnit.DAY),
  QUARTER("", "Q", DateUnit.DAY),
  MONTH("c", "M", DateUnit.DAY),
  PADDED_MONTH("m", "MM", DateUnit.DAY),
  SHORT_MONTH_NAME("b", "MMM", DateUnit.DAY),
  MONTH_NAME("M", "MMMM", DateUnit.DAY),
  SUNDAY_WEEK_FROM_ZERO("U", "", DateUnit.DAY),
  SUNDAY_WEEK("V", "", DateUnit.DAY),
  SUNDAY_WEEK_YEAR("X", "", DateUnit.DAY),
  ISO_WEEK_FROM_ZERO("u", "", DateUnit.DAY),
  ISO_WEEK("v", "", DateUnit.DAY),
  ISO_WEEK_YEAR("x", "", DateUnit.DAY),
  DAY("e", "d", DateUnit.DAY),
  PADDED_DAY("d", "dd", DateUnit.DAY),
  ORDINAL_DAY("D", "", DateUnit.DAY),
  DAY_OF_YEAR("j", "DDD", DateUnit.DAY),
  WEEKDAY("w", "", DateUnit.DAY),
  SHORT_WEEKDAY_NAME("a", "E EE EEE", DateUnit.DAY),
  WEEKDAY_NAME("W", "EEEE", DateUnit.DAY),
  AM_PM("p", "a", DateUnit.HOUR),
  HOUR("k", "H", DateUnit.HOUR),
  PADDED_HOUR("H", "HH", DateUnit.HOUR),
  CLOCK_HOUR("l", "h", DateUnit.HOUR),
  PADDED_CLOCK_HOUR("hI", "hh", DateUnit.HOUR),
  MINUTE("", "m", DateUnit.MINUTE),
  PADDED_MINUTE("i", "mm", DateUnit.MINUTE),
  SECOND("", "s", DateUnit.SECOND),
  PADDED_SECOND("sS", "ss", DateUnit.SECOND),
  TIME("T", "", DateUnit.SECOND),
  CLOCK_TIME("r", "", DateUnit.SECOND),
  MILLISECOND("", "SSS", DateUnit.MILLISECOND),
  MICROSECOND("f", "SSSSSS", DateUnit.MICROSECOND);

  /** The length of the longest field, which is a {@link #TIME} with ten digits for its hours. */
  static final int BYTES_MAX = 16;

  static final List<PatternField> ALL = List.of(values());
  static final List<String> MONTHS =
      words(
          "January February March April May June July August September October November December");
  static final List<String> SHORT_MONTHS = words("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec");
  static final List<String> WEEKDAYS =
      words("Monday Tuesday Wednesday Thursday Friday Saturday Sunday");
  static final List<String> SHORT_WEEKDAYS = words("Mon Tue Wed Thu Fri Sat Sun");
  static final List<String> ORDINAL_SUFFIXES = words("th st nd rd");

  /** The characters that select the field after a percent sign. */
  private final String mySqlSpecifiers;

  /** Alternatives, separated by spaces. */
  private final String sparkLetters;

  private final DateUnit resolution;

  PatternField(String mySqlSpecifiers, String sparkLetters, DateUnit resolution) {
    this.mySqlSpecifiers = mySqlSpecifiers;
    this.sparkLetters = sparkLetters;
    this.resolution = resolution;
  }

  static @Nullable PatternField ofMySql(byte specifier) {
    for (PatternField field : ALL) {
      if (field.mySqlSpecifiers.indexOf(specifier) >= 0) {
        return field;
      }
    }
    return null;
  }

  static Optional<PatternField> ofSpark(String letters) {
    return ALL.stream().filter(field -> words(field.sparkLetters).contains(letters)).findFirst();
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }

  /** Returns the longest unit, up to a day, during which the field does not change. */
  DateUnit resolution() {
    return resolution;
  }

  /** Writes the field. The time is not negative, but may exceed a day. */
  DateWriter write(DateWriter out, int date, long time) {
    return switch (this) {
      case YEAR -> out.number(DateFields.year(date), 4);
      case SIGNED_YEAR ->
          out.ascii(DateFields.year(date) > MySqlDates.YEAR_MAX ? "+" : "")
              .number(DateFields.year(date), 4);
      case YEAR_OF_CENTURY -> out.number(Math.abs(DateFields.year(date)) % 100, 2);
      case QUARTER -> out.number(DateFields.quarter(date), 1);
      case MONTH -> out.number(DateFields.month(date), 1);
      case PADDED_MONTH -> out.number(DateFields.month(date), 2);
      case SHORT_MONTH_NAME -> out.ascii(SHORT_MONTHS.get(DateFields.month(date) - 1));
      case MONTH_NAME -> out.ascii(MONTHS.get(DateFields.month(date) - 1));
      case SUNDAY_WEEK_FROM_ZERO ->
          out.number(WeekNumbering.FIRST_SUNDAY.weekOfCalendarYear(date), 2);
      case SUNDAY_WEEK -> out.number(WeekNumbering.FIRST_SUNDAY.week(date), 2);
      case SUNDAY_WEEK_YEAR -> out.number(WeekNumbering.FIRST_SUNDAY.year(date), 4);
      case ISO_WEEK_FROM_ZERO -> out.number(WeekNumbering.ISO.weekOfCalendarYear(date), 2);
      case ISO_WEEK -> out.number(WeekNumbering.ISO.week(date), 2);
      case ISO_WEEK_YEAR -> out.number(WeekNumbering.ISO.year(date), 4);
      case DAY -> out.number(DateFields.day(date), 1);
      case PADDED_DAY -> out.number(DateFields.day(date), 2);
      case ORDINAL_DAY -> ordinalDay(out, DateFields.day(date));
      case DAY_OF_YEAR -> out.number(DateFields.dayOfYear(date), 3);
      case WEEKDAY -> out.number(DateFields.dayOfWeek(date) - 1L, 1);
      case SHORT_WEEKDAY_NAME -> out.ascii(SHORT_WEEKDAYS.get(DateFields.weekday(date)));
      case WEEKDAY_NAME -> out.ascii(WEEKDAYS.get(DateFields.weekday(date)));
      case AM_PM -> out.ascii(halfOfDay(time));
      case HOUR -> out.number(time / Micros.HOUR, 1);
      case PADDED_HOUR -> out.number(time / Micros.HOUR, 2);
      case CLOCK_HOUR -> out.number(clockHour(time), 1);
      case PADDED_CLOCK_HOUR -> out.number(clockHour(time), 2);
      case MINUTE -> out.number(DateFields.minute(time), 1);
      case PADDED_MINUTE -> out.number(DateFields.minute(time), 2);
      case SECOND -> out.number(DateFields.second(time), 1);
      case PADDED_SECOND -> out.number(DateFields.second(time), 2);
      case TIME -> clock(out, time / Micros.HOUR, time);
      case CLOCK_TIME -> clock(out, clockHour(time), time).put(' ').ascii(halfOfDay(time));
      case MILLISECOND -> out.number(time % Micros.SECOND / Micros.MILLISECOND, 3);
      case MICROSECOND -> out.number(time % Micros.SECOND, Micros.FRACTION_DIGITS);
    };
  }

  /** Writes the field of MySQL's zero date. Returns false for a field that it does not have. */
  boolean writeZeroDate(DateWriter out, long time) {
    switch (this) {
      case MONTH_NAME, SHORT_MONTH_NAME, WEEKDAY, WEEKDAY_NAME, SHORT_WEEKDAY_NAME -> {
        return false;
      }
      case MONTH, DAY -> out.ascii("0");
      case PADDED_MONTH, PADDED_DAY -> out.ascii("00");
      case DAY_OF_YEAR -> out.ascii("000");
      case SUNDAY_WEEK_YEAR, ISO_WEEK_YEAR -> out.ascii("0000");
      case ORDINAL_DAY -> ordinalDay(out, 0);
      default -> write(out, ZeroDates.DAYS, time);
    }
    return true;
  }

  private static DateWriter ordinalDay(DateWriter out, int day) {
    return out.number(day, 1)
        .ascii(ORDINAL_SUFFIXES.get(day / 10 == 1 || day % 10 > 3 ? 0 : day % 10));
  }

  private static DateWriter clock(DateWriter out, long hours, long time) {
    return out.number(hours, 2)
        .put(':')
        .number(DateFields.minute(time), 2)
        .put(':')
        .number(DateFields.second(time), 2);
  }

  private static long clockHour(long time) {
    return (time / Micros.HOUR + 11) % 12 + 1;
  }

  private static String halfOfDay(long time) {
    return DateFields.hour(time) < 12 ? "AM" : "PM";
  }
}
