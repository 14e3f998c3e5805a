package io.arrowraft.function.time;

/**
 * Calendar arithmetic on days since 1970, without allocation. A <em>month number</em> counts the
 * months since January of the year 0.
 *
 * <p>The conversions are from Howard Hinnant's "chrono-Compatible Low-Level Date Algorithms". Their
 * years start in March, so that a leap day is the last day, and repeat in eras of 400 years.
 */
final class EpochDays {
  private static final int DAYS_PER_ERA = 146_097;
  private static final int MONTHS_PER_ERA = 400 * 12;
  private static final int MONTHS_BEFORE_MARCH = 2;

  /** The date 0000-03-01. */
  private static final long FIRST_ERA_START = -719_468;

  private EpochDays() {}

  static long monthNumber(long date) {
    long era = Math.floorDiv(date - FIRST_ERA_START, DAYS_PER_ERA);
    int dayOfEra = (int) (date - FIRST_ERA_START - era * DAYS_PER_ERA);
    int yearOfEra = (dayOfEra - dayOfEra / 1_460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365;
    int monthOfYear = (5 * (dayOfEra - daysBefore(yearOfEra)) + 2) / 153;
    return era * MONTHS_PER_ERA + yearOfEra * 12L + monthOfYear + MONTHS_BEFORE_MARCH;
  }

  static long startOfMonth(long monthNumber) {
    long era = Math.floorDiv(monthNumber - MONTHS_BEFORE_MARCH, MONTHS_PER_ERA);
    int monthOfEra = (int) (monthNumber - MONTHS_BEFORE_MARCH - era * MONTHS_PER_ERA);
    int dayOfYear = (153 * (monthOfEra % 12) + 2) / 5;
    return FIRST_ERA_START + era * DAYS_PER_ERA + daysBefore(monthOfEra / 12) + dayOfYear;
  }

  private static int daysBefore(int yearOfEra) {
    return 365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100;
  }

  static long startOfYear(long year) {
    return startOfMonth(year * 12);
  }

  /** Returns the day of the week, from 0 for Monday. 1970-01-01 was a Thursday. */
  static int weekday(long date) {
    return Math.floorMod(date + 3, 7);
  }

  /** Adds months. January 31 plus one month is the last day of February. */
  static long plusMonths(int date, int months) {
    long month = monthNumber(date);
    long sameDay = startOfMonth(month + months) + date - startOfMonth(month);
    return Math.min(sameDay, startOfMonth(month + months + 1) - 1);
  }
}
