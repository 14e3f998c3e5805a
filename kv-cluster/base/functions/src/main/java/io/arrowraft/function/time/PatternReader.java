package io.arrowraft.function.time;

import static io.arrowraft.function.time.DateScanner.require;
import static io.arrowraft.function.time.Micros.FRACTION_DIGITS;
import static io.arrowraft.function.time.Micros.SECOND;

import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Text;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.List;

/**
 * Reads the fields of a string for {@code STR_TO_DATE}. It throws {@link DateTimeException} on a
 * mismatch.
 */
final class PatternReader {
  private static final Text CLOCK_TIME = Text.of("%h:%i:%s %p");
  private static final Text TIME = Text.of("%H:%i:%s");

  private final DateScanner in;
  private int year = -1;
  private int month;
  private int day;
  private int dayOfYear;
  private int hour;
  private int minute;
  private int second;
  private long fraction;
  private boolean twelveHours;
  private boolean afternoon;

  PatternReader(Text text, Text pattern) {
    in = new DateScanner(text);
    read(pattern);
    if (!in.atEnd()) {
      throw EvaluationError.INVALID_DATETIME.exception(
          "'%s' continues after the end of the pattern '%s'. Extend the pattern.",
          text.excerpt(), pattern.excerpt());
    }
  }

  private void read(Text pattern) {
    for (int i = 0; i < pattern.length() && !in.atEnd(); i++) {
      in.skipSpaces();
      if (pattern.at(i) == '%' && i + 1 < pattern.length()) {
        read((char) Byte.toUnsignedInt(pattern.at(++i)));
      } else if (pattern.at(i) != ' ') {
        in.expect(pattern.at(i));
      }
    }
  }

  private void read(char specifier) {
    switch (specifier) {
      case 'Y' -> year = in.digits() <= 2 ? MySqlDates.fullYear(in.number(2)) : in.number(4);
      case 'y' -> year = MySqlDates.fullYear(in.number(2));
      case 'm', 'c' -> month = in.number(2);
      case 'M' -> month = name(PatternField.MONTHS) + 1;
      case 'b' -> month = name(PatternField.SHORT_MONTHS) + 1;
      case 'W' -> name(PatternField.WEEKDAYS);
      case 'a' -> name(PatternField.SHORT_WEEKDAYS);
      case 'd', 'e' -> day = in.number(2);
      case 'D' -> {
        day = in.number(2);
        name(PatternField.ORDINAL_SUFFIXES);
      }
      case 'j' -> dayOfYear = in.number(3);
      case 'H', 'k', 'h', 'I', 'l' -> {
        hour = in.number(2);
        twelveHours = specifier != 'H' && specifier != 'k';
      }
      case 'i' -> minute = in.number(2);
      case 'S', 's' -> second = in.number(2);
      case 'f' -> {
        int digits = Math.min(in.digits(), FRACTION_DIGITS);
        fraction = in.number(digits) * Micros.ofLastDigit(digits);
      }
      case 'p' -> {
        require(twelveHours);
        afternoon = name(List.of("AM", "PM")) == 1;
      }
      case 'r' -> read(CLOCK_TIME);
      case 'T' -> read(TIME);
      default ->
          throw EvaluationError.UNSUPPORTED.exception(
              "STR_TO_DATE does not support the specifier %%%s.", specifier);
    }
  }

  private int name(List<String> names) {
    for (int i = 0; i < names.size(); i++) {
      if (in.acceptIgnoringCase(names.get(i))) {
        return i;
      }
    }
    throw new DateTimeException("The text has none of the names " + names);
  }

  LocalDate date() {
    require(year >= 0);
    return dayOfYear > 0
        ? LocalDate.of(year, 1, 1).plusDays(dayOfYear - 1L)
        : LocalDate.of(year, month, day);
  }

  long time() {
    require(!twelveHours || (hour >= 1 && hour <= 12));
    int hourOfDay = twelveHours ? hour % 12 + (afternoon ? 12 : 0) : hour;
    return LocalTime.of(hourOfDay, minute, second).toSecondOfDay() * SECOND + fraction;
  }
}
