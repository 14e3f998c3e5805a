package io.arrowraft.sql.mysql.value;

import io.arrowraft.function.number.NumberText;
import io.arrowraft.table.ZeroDates;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.time.LocalDateTime;
import org.apache.spark.unsafe.types.UTF8String;
import org.apache.spark.unsafe.types.VariantVal;

/** Formats values as MySQL's text protocol does. */
final class TextFormats {
  private static final int PLAIN_LENGTH_MAX = 15;

  private TextFormats() {}

  /** Java's form of a short number without an exponent differs only in its ending. */
  static String floatingPoint(double value) {
    String java = Double.toString(value);
    if (java.length() > PLAIN_LENGTH_MAX || java.indexOf('E') >= 0) {
      return NumberText.ofDouble(value);
    }
    return java.endsWith(".0") ? java.substring(0, java.length() - 2) : java;
  }

  static UTF8String json(VariantVal value) {
    return UTF8String.fromString(
        VariantPrinter.mysqlJson(VariantReader.of(value.getMetadata(), value.getValue())));
  }

  static String dateTime(LocalDateTime value, int digits) {
    return ZeroDates.text(value.toLocalDate())
        + " "
        + time(
            false,
            value.getHour(),
            value.getMinute(),
            value.getSecond(),
            value.getNano() / 1_000,
            digits);
  }

  /** Prints {@code digits} fractional digits, or all six if that would hide some. */
  static String time(
      boolean negative, long hours, int minutes, int seconds, int micros, int digits) {
    StringBuilder text = new StringBuilder(negative ? "-" : "");
    pad(text, hours, 2).append(':');
    pad(text, minutes, 2).append(':');
    pad(text, seconds, 2);
    if (micros != 0 || digits != 0) {
      pad(text.append('.'), micros, 6);
      boolean fits = micros % (int) Math.pow(10, 6 - digits) == 0;
      text.setLength(text.length() - (fits ? 6 - digits : 0));
    }
    return text.toString();
  }

  private static StringBuilder pad(StringBuilder text, long value, int width) {
    String digits = Long.toString(value);
    return text.append("0".repeat(Math.max(0, width - digits.length()))).append(digits);
  }
}
