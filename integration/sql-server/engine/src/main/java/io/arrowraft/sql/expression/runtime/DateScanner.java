package io.arrowraft.sql.expression.runtime;

import java.time.DateTimeException;
import org.apache.spark.unsafe.types.UTF8String;

/** A cursor over the text of a date or time. It throws {@link DateTimeException} on a mismatch. */
final class DateScanner {
  private final String text;
  private int position;

  DateScanner(UTF8String text) {
    this.text = text.toString().strip();
  }

  boolean atEnd() {
    return position == text.length();
  }

  void expectEnd() {
    require(atEnd());
  }

  static void require(boolean condition) {
    if (!condition) {
      throw new DateTimeException("The text does not match");
    }
  }

  /** Consumes one character if it is among the given ones. */
  boolean accept(String characters) {
    boolean found = !atEnd() && characters.indexOf(text.charAt(position)) >= 0;
    position += found ? 1 : 0;
    return found;
  }

  boolean acceptIgnoringCase(String word) {
    boolean found = text.regionMatches(true, position, word, 0, word.length());
    position += found ? word.length() : 0;
    return found;
  }

  void skipSpaces() {
    while (!atEnd() && text.charAt(position) == ' ') {
      position++;
    }
  }

  /** Returns the number of consecutive digits at the cursor. */
  int digits() {
    int end = position;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return end - position;
  }

  /** Reads at least one digit, and at most {@code digitsMax}, which is at most 9. */
  int number(int digitsMax) {
    int length = Math.min(digits(), digitsMax);
    require(length > 0);
    position += length;
    return Integer.parseInt(text, position - length, position, 10);
  }

  /** Reads the digits after a decimal point, and rounds them to microseconds. */
  long fraction() {
    int length = digits();
    long tenths = 0;
    for (int i = 0; i <= MySqlDates.FRACTION_DIGITS; i++) {
      tenths = tenths * 10 + (i < length ? text.charAt(position + i) - '0' : 0);
    }
    position += length;
    return (tenths + 5) / 10;
  }

  /** Consumes and returns the remaining text. */
  String rest() {
    String rest = text.substring(position);
    position = text.length();
    return rest;
  }
}
