package io.arrowraft.sql.binlog.capture;

import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.types.CatalystValues;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.sql.binlog.event.EventBuffer;
import io.arrowraft.sql.binlog.json.BinaryJsonEncoder;
import io.arrowraft.sql.catalog.metadata.ColumnDescription;
import io.arrowraft.sql.catalog.metadata.PortableTable;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.encoding.FieldType;
import io.arrowraft.sql.encoding.SparkValueText;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.Column;
import io.arrowraft.table.Variant;
import io.arrowraft.table.ZeroDates;
import io.arrowraft.table.encoding.DecimalLayout;
import io.arrowraft.table.encoding.PackedTime;
import io.arrowraft.table.error.ValueException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.spark.unsafe.types.UTF8String;

/**
 * The form of a column in the events of rows, which is how MySQL stores its type.
 *
 * @param type the type code of the table map
 * @param metadata the parameters of the type in the table map
 * @param encoder writes a canonical value, or throws {@link ValueException} if the type cannot hold
 *     it
 */
record ColumnFormat(int type, Bytes metadata, BiConsumer<Object, EventBuffer> encoder) {
  private static final int MICROS_DIGITS = 6;
  private static final int FRACTION_BITS = 24;
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final long TIME_MICROS_MAX = (839 * 3_600 - 1) * MICROS_PER_SECOND;
  private static final long DATETIME_MICROS_MAX =
      PackedTime.microsOf(LocalDate.of(10_000, 1, 1).atStartOfDay()) - 1;
  private static final int YEAR_ORIGIN = 1900;

  private static ColumnFormat of(
      int type, BiConsumer<Object, EventBuffer> encoder, int... metadata) {
    byte[] bytes = new byte[metadata.length];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) metadata[i];
    }
    return new ColumnFormat(type, Bytes.wrap(bytes), encoder);
  }

  /** Returns the format of a column, given the definition that the consumers have. */
  static ColumnFormat of(Column column, ColumnDescription shown, BinaryJsonEncoder json) {
    DeclaredType type = shown.type();
    return switch (type.name()) {
      case "tinyint" -> integer(FieldType.TINY, type);
      case "smallint" -> integer(FieldType.SHORT, type);
      case "mediumint" -> integer(FieldType.INT24, type);
      case "int" -> integer(FieldType.LONG, type);
      case "bigint" -> integer(FieldType.LONGLONG, type);
      case "bit" ->
          of(
              FieldType.BIT,
              (value, out) ->
                  out.bigEndian(number(value, type.bits(), true), (type.bits() + 7) / 8),
              type.bits() % 8,
              type.bits() / 8);
      case "year" ->
          of(FieldType.YEAR, (value, out) -> out.int1(year(((Number) value).intValue())));
      case "float" ->
          of(
              FieldType.FLOAT,
              (value, out) -> out.int4(Float.floatToIntBits((float) finite(value))),
              Float.BYTES);
      case "double" ->
          of(
              FieldType.DOUBLE,
              (value, out) -> out.integer(Double.doubleToLongBits(finite(value)), 8),
              Double.BYTES);
      case "decimal" -> decimal(DecimalLayout.of(type.precision(), type.scale()));
      case "date" -> of(FieldType.DATE, (value, out) -> out.integer(date((LocalDate) value), 3));
      case "datetime" ->
          temporal(
              FieldType.DATETIME2,
              type,
              value -> PackedTime.microsOf((LocalDateTime) value),
              ColumnFormat::datetime);
      case "timestamp" ->
          temporal(
              FieldType.TIMESTAMP2,
              type,
              value -> PackedTime.microsOf((Instant) value),
              ColumnFormat::timestamp);
      case "time" ->
          temporal(
              FieldType.TIME2,
              type,
              value -> TimeUnit.MICROSECONDS.convert((Duration) value),
              ColumnFormat::time);
      case "enum", "set" -> members(type);
      case "json" -> json(column, json);
      default -> string(column, shown);
    };
  }

  private static void require(boolean fits) {
    if (!fits) {
      throw outOfRange();
    }
  }

  private static ValueException outOfRange() {
    return new ValueException("a value is outside the range of MySQL's type");
  }

  private static ColumnFormat integer(int code, DeclaredType type) {
    int bits = type.bits();
    return of(code, (value, out) -> out.integer(number(value, bits, type.unsigned()), bits / 8));
  }

  private static long number(Object value, int bits, boolean unsigned) {
    long number = value instanceof Boolean flag ? (flag ? 1 : 0) : ((Number) value).longValue();
    long high = number >> Math.min(Long.SIZE - 1, unsigned ? bits : bits - 1);
    require(high == 0 || (high == -1 && !unsigned));
    return number;
  }

  private static int year(int year) {
    require(year == 0 || (year > YEAR_ORIGIN && year <= YEAR_ORIGIN + 255));
    return year == 0 ? 0 : year - YEAR_ORIGIN;
  }

  private static double finite(Object value) {
    double number = ((Number) value).doubleValue();
    require(Double.isFinite(number));
    return number;
  }

  private static ColumnFormat decimal(DecimalLayout layout) {
    return of(
        FieldType.NEWDECIMAL,
        (value, out) -> {
          byte[] stored = new byte[2 + layout.size()];
          layout.write((BigDecimal) value, stored, 0);
          out.bytes(Arrays.copyOfRange(stored, 2, stored.length));
        },
        layout.precision(),
        layout.scale());
  }

  private static int date(LocalDate date) {
    return date.equals(ZeroDates.DATE)
        ? 0
        : date.getYear() << 9 | date.getMonthValue() << 5 | date.getDayOfMonth();
  }

  /** Writes the integer part of a time, and returns the microseconds that remain. */
  @FunctionalInterface
  private interface Seconds {
    long write(long micros, EventBuffer out);
  }

  /** Spark and Java can store more fractional digits than the type has. MySQL would round them. */
  private static ColumnFormat temporal(
      int code, DeclaredType type, ToLongFunction<Object> micros, Seconds seconds) {
    int digits = type.timePrecision();
    int width = (digits + 1) / 2;
    long precision = (long) Math.pow(10, MICROS_DIGITS - digits);
    long unit = (long) Math.pow(10, MICROS_DIGITS - 2 * width);
    return of(
        code,
        (value, out) -> {
          long exact = micros.applyAsLong(value);
          // A negative duration is rounded away from zero, but an early date towards the future.
          long half = exact < 0 && code == FieldType.TIME2 ? (precision - 1) / 2 : precision / 2;
          long rounded = Math.floorDiv(exact + half, precision) * precision;
          out.bigEndian(seconds.write(rounded, out) / unit, width);
        },
        digits);
  }

  private static long datetime(long micros, EventBuffer out) {
    require(micros <= DATETIME_MICROS_MAX);
    long packed = PackedTime.ofMicros(micros);
    if (micros - ZeroDates.MICROS < TimeUnit.DAYS.toMicros(1)) {
      packed -= PackedTime.ofMicros(ZeroDates.MICROS);
    }
    out.bigEndian((1L << 39) + (packed >> FRACTION_BITS), 5);
    return Math.floorMod(micros, MICROS_PER_SECOND);
  }

  private static long timestamp(long micros, EventBuffer out) {
    long seconds = micros == ZeroDates.MICROS ? 0 : micros / MICROS_PER_SECOND;
    require(micros == ZeroDates.MICROS || (seconds > 0 && seconds <= Integer.MAX_VALUE));
    out.bigEndian(seconds, 4);
    return micros % MICROS_PER_SECOND;
  }

  /** The fraction of a negative time is negative, and borrows from the integer part. */
  private static long time(long micros, EventBuffer out) {
    require(micros >= -TIME_MICROS_MAX && micros <= TIME_MICROS_MAX);
    long seconds = Math.abs(micros) / MICROS_PER_SECOND;
    long clock = (seconds / 3_600) << 12 | (seconds / 60 % 60) << 6 | (seconds % 60);
    long fraction = micros % MICROS_PER_SECOND;
    out.bigEndian((1L << 23) + Long.signum(micros) * clock - (fraction < 0 ? 1 : 0), 3);
    return fraction;
  }

  private static ColumnFormat members(DeclaredType type) {
    Map<String, Integer> positions = new HashMap<>();
    type.members().forEach(member -> positions.put(member, positions.size()));
    ToIntFunction<String> position =
        member -> {
          Integer found = positions.get(member);
          if (found == null) {
            throw outOfRange();
          }
          return found;
        };
    if (type.name().equals("enum")) {
      int width = positions.size() < 256 ? 1 : 2;
      positions.putIfAbsent("", -1);
      return of(
          FieldType.STRING,
          (value, out) -> out.integer(position.applyAsInt((String) value) + 1L, width),
          FieldType.ENUM,
          width);
    }
    int width = positions.size() > Integer.SIZE ? Long.BYTES : (positions.size() + 7) / 8;
    return of(
        FieldType.STRING,
        (value, out) ->
            out.integer(
                Stream.of(((String) value).split(",", -1))
                    .filter(member -> !member.isEmpty())
                    .mapToLong(member -> 1L << position.applyAsInt(member))
                    .reduce(0, (bits, bit) -> bits | bit),
                width),
        FieldType.SET,
        width);
  }

  /** A nested value has the document that a query in UTC returns. */
  private static ColumnFormat json(Column column, BinaryJsonEncoder json) {
    Function<Object, Variant> document =
        column.type().isNested()
            ? asText(column, SparkValueText::nestedJson).andThen(Variant::parseJson)
            : Variant.class::cast;
    return of(
        FieldType.JSON,
        (value, out) -> {
          byte[] bytes = json.encode(document.apply(value));
          out.int4(bytes.length).bytes(bytes);
        },
        Integer.BYTES);
  }

  private static Function<Object, String> asText(
      Column column,
      BiFunction<org.apache.spark.sql.types.DataType, ZoneId, Function<Object, UTF8String>>
          format) {
    var type = SparkTypes.toSpark(column.type());
    return CatalystValues.converter(type)
        .andThen(format.apply(type, ZoneOffset.UTC))
        .andThen(UTF8String::toString);
  }

  private static ColumnFormat string(Column column, ColumnDescription shown) {
    DeclaredType type = shown.type();
    boolean latin1 = PortableTable.isLatin1(column);
    boolean large = type.name().endsWith("text") || type.name().endsWith("blob");
    long bytesMax =
        type.length() * (type.isText() && !large && !latin1 ? DeclaredType.CHARACTER_BYTES_MAX : 1);
    int width = large ? Long.bitCount(bytesMax) / 8 : bytesMax < 256 ? 1 : 2;
    Function<Object, String> text =
        PortableTable.hasMySqlType(column)
            ? String.class::cast
            : asText(column, SparkValueText::castToString);
    BiConsumer<Object, EventBuffer> encoder =
        (value, out) -> {
          byte[] bytes =
              value instanceof byte[] binary ? binary : encode(text.apply(value), type, latin1);
          require(bytes.length <= bytesMax);
          out.integer(bytes.length, width).bytes(bytes);
        };
    int length = (int) bytesMax;
    if (large) {
      return of(FieldType.BLOB, encoder, width);
    }
    // The two high bits of a fixed length are folded into the type code.
    return type.name().startsWith("var")
        ? of(FieldType.VARCHAR, encoder, length, length >> 8)
        : of(FieldType.STRING, encoder, FieldType.STRING ^ (length & 0x300) >> 4, length);
  }

  private static byte[] encode(String text, DeclaredType type, boolean latin1) {
    int end = text.length();
    while (type.name().equals("char") && end > 0 && text.charAt(end - 1) == ' ') {
      end--;
    }
    try {
      return (latin1 ? ClientCharset.LATIN1 : ClientCharset.UTF8).encode(text.substring(0, end));
    } catch (SqlException missing) {
      throw new ValueException("a value has a character that latin1 lacks", missing);
    }
  }
}
