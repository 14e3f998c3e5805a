package io.arrowraft.table.variant;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.IntStream;

/** Formats the values of a variant as Spark's {@code to_json} and casts to STRING do. */
public final class VariantPrinter {
  private static final DateTimeFormatter LOCAL =
      new DateTimeFormatterBuilder()
          .append(DateTimeFormatter.ISO_LOCAL_DATE)
          .appendLiteral(' ')
          .append(DateTimeFormatter.ISO_LOCAL_TIME)
          .toFormatter(Locale.ROOT);

  private static final DateTimeFormatter WITH_OFFSET =
      new DateTimeFormatterBuilder()
          .append(LOCAL)
          .appendOffset("+HH:MM", "+00:00")
          .toFormatter(Locale.ROOT);

  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  /** MySQL prints a double without an exponent if it has at most this many leading digits. */
  private static final int PLAIN_DIGITS_MAX = 15;

  private final VariantReader reader;
  private final ZoneId zone;
  private final FloatingDigits digits;
  private final int lengthMax;
  private final StringBuilder out = new StringBuilder();
  private boolean mysql;

  private VariantPrinter(VariantReader reader, ZoneId zone, FloatingDigits digits, int lengthMax) {
    this.reader = reader;
    this.zone = zone;
    this.digits = digits;
    this.lengthMax = lengthMax;
  }

  /**
   * Returns a value as JSON.
   *
   * @param zone the time zone in which to show timestamps
   * @param lengthMax printing stops early if the result is longer than this
   */
  public static String json(
      VariantReader reader, int at, ZoneId zone, FloatingDigits digits, int lengthMax) {
    VariantPrinter printer = new VariantPrinter(reader, zone, digits, lengthMax);
    printer.print(at, 1);
    return printer.out.toString();
  }

  /** Returns a document as MySQL prints it: with spaces, and with shorter names first. */
  public static String mysqlJson(VariantReader reader) {
    return mysqlJson(reader, 0, Integer.MAX_VALUE);
  }

  /**
   * Returns the value at a position as MySQL prints it.
   *
   * @param lengthMax printing stops early if the result is longer than this
   */
  public static String mysqlJson(VariantReader reader, int at, int lengthMax) {
    VariantPrinter printer =
        new VariantPrinter(reader, ZoneOffset.UTC, FloatingDigits.SHORTEST, lengthMax);
    printer.mysql = true;
    printer.print(at, 1);
    return printer.out.toString();
  }

  /** Returns the result of casting a scalar other than NULL and BINARY to STRING. */
  public static String scalar(VariantReader reader, int at, ZoneId zone, FloatingDigits digits) {
    return switch (reader.kind(at)) {
      case BOOLEAN -> Boolean.toString(reader.getBoolean(at));
      case LONG -> Long.toString(reader.getLong(at));
      case DOUBLE -> digits.format(reader.getDouble(at), /* single= */ false);
      case FLOAT -> digits.format(reader.getDouble(at), /* single= */ true);
      case DECIMAL -> reader.getDecimal(at).stripTrailingZeros().toPlainString();
      case STRING -> reader.getString(at);
      case DATE -> reader.getDate(at).toString();
      case TIMESTAMP -> LOCAL.format(reader.getInstant(at).atZone(zone));
      case TIMESTAMP_NTZ -> LOCAL.format(reader.getLocalDateTime(at));
      case UUID -> reader.getUuid(at).toString();
      case OBJECT, ARRAY, NULL, BINARY ->
          throw new IllegalArgumentException("Cannot format a value of kind " + reader.kind(at));
    };
  }

  private void print(int at, int depth) {
    switch (reader.kind(at)) {
      case OBJECT, ARRAY -> printChildren(at, depth);
      case NULL -> out.append("null");
      case BOOLEAN, LONG -> out.append(scalar(reader, at, zone, digits));
      case DECIMAL -> printNumber(at);
      case DOUBLE, FLOAT -> {
        if (Double.isFinite(reader.getDouble(at))) {
          printNumber(at);
        } else {
          quote(scalar(reader, at, zone, digits));
        }
      }
      case STRING, DATE, TIMESTAMP_NTZ, UUID -> quote(scalar(reader, at, zone, digits));
      case TIMESTAMP -> quote(WITH_OFFSET.format(reader.getInstant(at).atZone(zone)));
      case BINARY -> quote(Base64.getEncoder().encodeToString(reader.getBytes(at)));
    }
  }

  private void printNumber(int at) {
    boolean exact = reader.kind(at) == VariantKind.DECIMAL;
    if (!mysql || (exact && reader.getDecimal(at).scale() == 0)) {
      out.append(scalar(reader, at, zone, digits));
      return;
    }
    String number =
        exact
            ? scalar(reader, at, zone, digits)
            : mysqlNumber(digits.decimal(reader.getDouble(at)));
    out.append(number).append(number.contains(".") || number.contains("e") ? "" : ".0");
  }

  /** Formats the digits of a double or a float as MySQL does. */
  public static String mysqlNumber(BigDecimal value) {
    BigDecimal number = value.stripTrailingZeros();
    int exponent = number.precision() - number.scale() - 1;
    return exponent >= -PLAIN_DIGITS_MAX && (exponent < PLAIN_DIGITS_MAX || number.scale() > 0)
        ? number.toPlainString()
        : number.scaleByPowerOfTen(-exponent).toPlainString() + "e" + exponent;
  }

  private void printChildren(int at, int depth) {
    VariantReader.checkDepth(depth);
    boolean object = reader.kind(at) == VariantKind.OBJECT;
    out.append(object ? '{' : '[');
    int count = reader.count(at);
    int[] order =
        mysql && object
            ? IntStream.range(0, count)
                .boxed()
                .sorted(
                    Comparator.comparingInt(
                        i -> reader.name(at, i).getBytes(StandardCharsets.UTF_8).length))
                .mapToInt(i -> i)
                .toArray()
            : null;
    for (int i = 0; i < count && out.length() <= lengthMax; i++) {
      int child = order == null ? i : order[i];
      if (i > 0) {
        out.append(mysql ? ", " : ",");
      }
      if (object) {
        quote(reader.name(at, child));
        out.append(mysql ? ": " : ":");
      }
      print(reader.child(at, child), depth + 1);
    }
    out.append(object ? '}' : ']');
  }

  private void quote(String text) {
    out.append('"');
    for (int i = 0; i < text.length() && out.length() <= lengthMax; i++) {
      char next = text.charAt(i);
      int escape = "\"\\\b\f\n\r\t".indexOf(next);
      if (escape >= 0) {
        out.append('\\').append("\"\\bfnrt".charAt(escape));
      } else if (next < ' ') {
        out.append("\\u").append((mysql ? HexFormat.of() : HEX).toHexDigits(next));
      } else {
        out.append(next);
      }
    }
    out.append('"');
  }
}
