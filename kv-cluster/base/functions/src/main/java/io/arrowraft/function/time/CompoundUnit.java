package io.arrowraft.function.time;

import java.util.List;

/** MySQL's units that consist of several fields, as in {@code INTERVAL '1 12:30' DAY_MINUTE}. */
public enum CompoundUnit {
  YEAR_MONTH(DateUnit.YEAR, DateUnit.MONTH),
  DAY_HOUR(DateUnit.DAY, DateUnit.HOUR),
  DAY_MINUTE(DateUnit.DAY, DateUnit.MINUTE),
  DAY_SECOND(DateUnit.DAY, DateUnit.SECOND),
  DAY_MICROSECOND(DateUnit.DAY, DateUnit.MICROSECOND),
  HOUR_MINUTE(DateUnit.HOUR, DateUnit.MINUTE),
  HOUR_SECOND(DateUnit.HOUR, DateUnit.SECOND),
  HOUR_MICROSECOND(DateUnit.HOUR, DateUnit.MICROSECOND),
  MINUTE_SECOND(DateUnit.MINUTE, DateUnit.SECOND),
  MINUTE_MICROSECOND(DateUnit.MINUTE, DateUnit.MICROSECOND),
  SECOND_MICROSECOND(DateUnit.SECOND, DateUnit.MICROSECOND);

  private static final List<DateUnit> FIELDS =
      List.of(
          DateUnit.YEAR,
          DateUnit.MONTH,
          DateUnit.DAY,
          DateUnit.HOUR,
          DateUnit.MINUTE,
          DateUnit.SECOND,
          DateUnit.MICROSECOND);

  private final DateUnit first;
  private final DateUnit last;

  CompoundUnit(DateUnit first, DateUnit last) {
    this.first = first;
    this.last = last;
  }

  /** Returns the fields, starting with the longest. */
  List<DateUnit> fields() {
    return FIELDS.subList(FIELDS.indexOf(first), FIELDS.indexOf(last) + 1);
  }
}
