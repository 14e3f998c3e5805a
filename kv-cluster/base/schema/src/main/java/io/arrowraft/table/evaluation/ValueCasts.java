package io.arrowraft.table.evaluation;

import io.arrowraft.table.CastStrings;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import io.arrowraft.table.error.ValueException;
import io.arrowraft.table.variant.FloatingDigits;
import io.arrowraft.table.variant.VariantKind;
import io.arrowraft.table.variant.VariantPrinter;
import io.arrowraft.table.variant.VariantReader;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts non-NULL canonical values between types. */
final class ValueCasts {
  private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]+");
  private static final Pattern BOOLEAN = Pattern.compile("(?i)t|true|y|yes|1|f|false|n|no|0");
  private static final Pattern DATE =
      Pattern.compile("(?s)([+-]?[0-9]{4,7})(?:-([0-9]{1,2})(?:-([0-9]{1,2})(?:[ T].*)?)?)?");
  private static final DateTimeFormatter SECONDS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private ValueCasts() {}

  static Object cast(Object value, DataType type, ZoneId zone) {
    if (type.kind() == DataType.Kind.STRING) {
      return toText(value, zone);
    }
    if (value instanceof String text) {
      return parse(text, type);
    }
    if (value instanceof Number || value instanceof Boolean) {
      Number number =
          value instanceof Boolean flag ? Integer.valueOf(flag ? 1 : 0) : (Number) value;
      return type.isNumeric() ? toNumber(number, type) : Boolean.valueOf(number.doubleValue() != 0);
    }
    return switch (type.kind()) {
      case DATE -> local(value, zone).toLocalDate();
      case TIMESTAMP_NTZ -> local(value, zone);
      case TIMESTAMP ->
          value instanceof Instant ? value : local(value, zone).atZone(zone).toInstant();
      default -> value;
    };
  }

  /** Converts a variant to a scalar type. Returns null for a JSON null. */
  static Object ofVariant(Variant variant, DataType type, ZoneId zone) {
    VariantReader reader = VariantReader.of(variant.metadata(), variant.value());
    if (reader.kind(0) == VariantKind.NULL) {
      return null;
    }
    if (type.kind() == DataType.Kind.STRING) {
      if (reader.kind(0) == VariantKind.BINARY) {
        return utf8(reader.getBytes(0), variant);
      }
      return reader.isContainer(0)
          ? VariantPrinter.json(reader, 0, zone, FloatingDigits.SHORTEST, Integer.MAX_VALUE)
          : VariantPrinter.scalar(reader, 0, zone, FloatingDigits.SHORTEST);
    }
    Object value = variant.get("$", Object.class).orElseThrow();
    if (value instanceof Instant && type.isNumeric()) {
      value = seconds(reader.getLong(0), type);
    } else if (value instanceof BigDecimal decimal
        && type.isInteger()
        && type.kind() != DataType.Kind.BIGINT) {
      value = decimal.doubleValue(); // Spark converts by way of a double, which may round up
    }
    boolean converts =
        value instanceof String
            || (type.kind() == DataType.Kind.DATE
                ? value instanceof LocalDate
                    || value instanceof LocalDateTime
                    || value instanceof Instant
                : value instanceof Number || value instanceof Boolean);
    Object result = converts ? cast(value, type, zone) : null;
    if (result == null) {
      throw new ValueException(cannotCast(variant.toJson(), type));
    }
    return result;
  }

  /** A string in a row must be valid UTF-8, although Spark would keep any bytes. */
  private static String utf8(byte[] bytes, Variant variant) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException malformed) {
      throw new ValueException(
          cannotCast(variant.toJson(), DataType.STRING) + ", because its bytes are not UTF-8",
          malformed);
    }
  }

  /** Returns the seconds of a timestamp, rounded as Spark does for a cast to a numeric type. */
  private static Number seconds(long micros, DataType type) {
    if (type.isInteger()) {
      return Math.floorDiv(micros, 1_000_000L);
    }
    return type.isFloating() ? (Number) (micros / 1e6) : BigDecimal.valueOf(micros, 6);
  }

  static Object toNumber(Number value, DataType type) {
    if (type.isFloating()) {
      // A long or a decimal must be rounded to a float directly, not by way of a double.
      return NumberOperations.floating(
          type.kind() == DataType.Kind.FLOAT ? value.floatValue() : value.doubleValue(), type);
    }
    if (type instanceof DataType.Decimal decimal) {
      return Double.isFinite(value.doubleValue())
          ? NumberOperations.decimal(NumberOperations.exact(value), decimal)
          : null;
    }
    boolean fits =
        value instanceof BigDecimal decimal
            ? decimal.toBigInteger().bitLength() < Long.SIZE
            : Math.abs(value.doubleValue()) <= 0x1p63;
    if (!fits) {
      throw NumberOperations.overflow(value, type);
    }
    return NumberOperations.integer(value.longValue(), type);
  }

  private static LocalDateTime local(Object value, ZoneId zone) {
    if (value instanceof Instant instant) {
      return LocalDateTime.ofInstant(instant, zone);
    }
    return value instanceof LocalDate date ? date.atStartOfDay() : (LocalDateTime) value;
  }

  private static String toText(Object value, ZoneId zone) {
    if (value instanceof Instant || value instanceof LocalDateTime) {
      LocalDateTime time = local(value, zone);
      String fraction = BigDecimal.valueOf(time.getNano(), 9).stripTrailingZeros().toPlainString();
      return SECONDS.format(time) + fraction.substring(1);
    }
    return value instanceof BigDecimal decimal ? decimal.toPlainString() : value.toString();
  }

  private static Object parse(String given, DataType type) {
    // Spark also ignores DEL around the values that it parses itself.
    String text =
        type.isFloating() || type instanceof DataType.Decimal
            ? given.trim()
            : CastStrings.trimAll(given);
    try {
      if (type instanceof DataType.Decimal decimal) {
        BigDecimal number = new BigDecimal(text);
        if ((long) number.precision() - number.scale() > DataType.DECIMAL_PRECISION_MAX) {
          throw NumberOperations.overflow(text, type); // even for 0e50, as in Spark
        }
        return NumberOperations.decimal(number, decimal);
      }
      if (type.isFloating()) {
        return floating(text, type);
      }
      if (type.isInteger() && INTEGER.matcher(text).matches()) {
        return NumberOperations.integer(Long.parseLong(text), type);
      }
    } catch (NumberFormatException malformed) {
      throw new ValueException(cannotCast(given, type), malformed);
    }
    if (type.kind() == DataType.Kind.BOOLEAN && BOOLEAN.matcher(text).matches()) {
      return "tTyY1".indexOf(text.charAt(0)) >= 0;
    }
    Matcher date = DATE.matcher(text);
    if (type.kind() != DataType.Kind.DATE || !date.matches()) {
      throw new ValueException(cannotCast(given, type));
    }
    LocalDate parsed = LocalDate.of(part(date, 1), part(date, 2), part(date, 3));
    if (parsed.toEpochDay() != (int) parsed.toEpochDay()) {
      throw NumberOperations.overflow(text, type);
    }
    return parsed;
  }

  private static Object floating(String text, DataType type) {
    String number =
        switch (text.toLowerCase(Locale.ROOT)) {
          case "inf", "+inf", "infinity", "+infinity" -> "Infinity";
          case "-inf", "-infinity" -> "-Infinity";
          case "nan" -> "NaN";
          default -> text;
        };
    return NumberOperations.floating(
        type.kind() == DataType.Kind.FLOAT ? Float.parseFloat(number) : Double.parseDouble(number),
        type);
  }

  private static int part(Matcher date, int group) {
    return date.group(group) == null ? 1 : Integer.parseInt(date.group(group));
  }

  private static String cannotCast(String text, DataType type) {
    return RowRules.abbreviated(text) + " cannot be cast to " + type.sql();
  }
}
