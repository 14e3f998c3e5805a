package io.arrowraft.function.time;

/** The definitions of the first week of a year. */
enum WeekNumbering {
  /** Weeks start on Monday, and week 1 has at least four days in the year. */
  ISO(0, 4),
  FIRST_MONDAY(0, 7),
  FIRST_SUNDAY(6, 7),
  FOUR_DAYS_FROM_SUNDAY(6, 4);

  private final int firstWeekday;
  private final int firstWeekDaysMin;

  WeekNumbering(int firstWeekday, int firstWeekDaysMin) {
    this.firstWeekday = firstWeekday;
    this.firstWeekDaysMin = firstWeekDaysMin;
  }

  /** Returns the numbering that bits 0 and 2 of the mode of MySQL's {@code WEEK} select. */
  static WeekNumbering ofMode(long mode) {
    return switch ((int) (mode & 0b101)) {
      case 0b000 -> FIRST_SUNDAY;
      case 0b001 -> ISO;
      case 0b100 -> FOUR_DAYS_FROM_SUNDAY;
      default -> FIRST_MONDAY;
    };
  }

  /** Returns the week within the calendar year, which is 0 for the days before week 1. */
  int weekOfCalendarYear(int date) {
    return weekIn(DateFields.year(date), date);
  }

  /** Returns the week within {@link #year}, from 1 to 53. */
  int week(int date) {
    return weekIn(year(date), date);
  }

  /** Returns the year to which the whole week of a date belongs. */
  int year(int date) {
    int year = DateFields.year(date);
    if (date < firstWeekStart(year)) {
      return year - 1;
    }
    return date < firstWeekStart(year + 1) ? year : year + 1;
  }

  private int weekIn(int year, int date) {
    return (int) Math.floorDiv(date - firstWeekStart(year), 7) + 1;
  }

  private long firstWeekStart(int year) {
    long dayInWeek = EpochDays.startOfYear(year) + firstWeekDaysMin - 1;
    return dayInWeek - Math.floorMod(EpochDays.weekday(dayInWeek) - firstWeekday, 7);
  }
}
