package io.arrowraft.sql.mysql.value;

import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.encoding.FieldType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.table.ZeroDates;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.Decimal;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.unsafe.types.UTF8String;

/** Decodes the arguments of prepared statements from the binary protocol. */
public final class ArgumentDecoder {
  private static final int UNSIGNED = 0x8000;
  private static final int DECIMAL_BYTES_MAX = 256;

  private ArgumentDecoder() {}

  /**
   * Reads one value.
   *
   * @param type the type code in the low byte, and flags in the high byte
   */
  public static SqlValue read(int type, Payload in, ClientCharset charset) {
    boolean unsigned = (type & UNSIGNED) != 0;
    return switch (type & 0xFF) {
      case FieldType.NULL -> SqlValue.NULL;
      case FieldType.TINY -> integer(in, 1, unsigned);
      case FieldType.SHORT, FieldType.YEAR -> integer(in, 2, unsigned);
      case FieldType.LONG, FieldType.INT24 -> integer(in, 4, unsigned);
      case FieldType.LONGLONG -> integer(in, 8, unsigned);
      case FieldType.FLOAT -> new SqlValue(Float.intBitsToFloat(in.int4()), DataTypes.FloatType);
      case FieldType.DOUBLE ->
          new SqlValue(Double.longBitsToDouble(in.integer(8)), DataTypes.DoubleType);
      case FieldType.DATE, FieldType.DATETIME, FieldType.TIMESTAMP ->
          dateTime(in, (type & 0xFF) == FieldType.DATE);
      case FieldType.TIME -> time(in);
      default -> ofBytes(type, in.lengthEncodedBytes(), charset);
    };
  }

  /** Converts a value of variable length, such as one that was sent as long data. */
  public static SqlValue ofBytes(int type, byte[] bytes, ClientCharset charset) {
    return switch (type & 0xFF) {
      case FieldType.DECIMAL, FieldType.NEWDECIMAL -> decimal(bytes);
      case FieldType.TINY_BLOB,
          FieldType.MEDIUM_BLOB,
          FieldType.LONG_BLOB,
          FieldType.BLOB,
          FieldType.BIT ->
          new SqlValue(bytes, DataTypes.BinaryType);
      case FieldType.VARCHAR,
          FieldType.VAR_STRING,
          FieldType.STRING,
          FieldType.JSON,
          FieldType.ENUM,
          FieldType.SET ->
          string(bytes, charset);
      default ->
          throw SqlError.INVALID_ARGUMENT.exception(
              "An argument has the unsupported protocol type %d. Send it as a string.",
              type & 0xFF);
    };
  }

  /** Several drivers also send byte arrays with a string type. */
  private static SqlValue string(byte[] bytes, ClientCharset charset) {
    UTF8String text =
        charset == ClientCharset.UTF8
            ? UTF8String.fromBytes(bytes)
            : charset.tryDecode(bytes).map(UTF8String::fromString).orElse(null);
    return text != null && text.isValid()
        ? new SqlValue(text, DataTypes.StringType)
        : new SqlValue(bytes, DataTypes.BinaryType);
  }

  private static SqlValue integer(Payload in, int width, boolean unsigned) {
    long bits = in.integer(width);
    int unusedBits = 64 - 8 * width;
    long value = unsigned ? bits : (bits << unusedBits) >> unusedBits;
    if (unsigned && value < 0) {
      return decimal(new BigDecimal(Long.toUnsignedString(value)));
    }
    if (width < 4 || (width == 4 && !unsigned)) {
      return new SqlValue((int) value, DataTypes.IntegerType);
    }
    return new SqlValue(value, DataTypes.LongType);
  }

  private static SqlValue decimal(byte[] bytes) {
    // Parsing takes quadratic time.
    String text =
        new String(bytes, 0, Math.min(bytes.length, DECIMAL_BYTES_MAX), StandardCharsets.US_ASCII);
    if (bytes.length > DECIMAL_BYTES_MAX) {
      throw tooManyDigits(text + "...");
    }
    try {
      return decimal(new BigDecimal(text));
    } catch (NumberFormatException invalid) {
      throw SqlError.INVALID_VALUE.exception("The argument '%s' is not a decimal number.", text);
    }
  }

  private static SqlValue decimal(BigDecimal given) {
    // A value that was read from a DECIMAL(65,30) has 30 fractional digits, mostly zeros.
    BigDecimal value =
        given.precision() > DecimalType.MAX_PRECISION() ? given.stripTrailingZeros() : given;
    int scale = Math.max(0, value.scale());
    long precision = Math.max(0, (long) value.precision() - value.scale()) + scale;
    if (precision > DecimalType.MAX_PRECISION()) {
      throw tooManyDigits(value.toString());
    }
    return new SqlValue(
        Decimal.apply(value.setScale(scale), (int) precision, scale),
        DataTypes.createDecimalType((int) precision, scale));
  }

  private static SqlException tooManyDigits(String value) {
    return SqlError.OUT_OF_RANGE.exception(
        "The argument %s has more than 38 digits. Round it, or send it as a string.", value);
  }

  /** Reads a date and an optional time, fraction and offset, depending on the length. */
  private static SqlValue dateTime(Payload packet, boolean dateOnly) {
    int length = packet.int1();
    if (length != 0 && length != 4 && length != 7 && length != 11 && length != 13) {
      throw Payload.malformed("a date has " + length + " bytes");
    }
    // Omitted fields are zero.
    Payload in = new Payload(Arrays.copyOf(packet.bytes(length), 13), 13);
    try {
      int year = in.int2();
      int month = in.int1();
      int day = in.int1();
      LocalDate date = year + month + day == 0 ? ZeroDates.DATE : LocalDate.of(year, month, day);
      if (dateOnly) {
        return new SqlValue((int) date.toEpochDay(), DataTypes.DateType);
      }
      LocalDateTime time = date.atTime(in.int1(), in.int1(), in.int1());
      long micros = DateTimeUtils.localDateTimeToMicros(time) + fraction(in);
      return length < 13
          ? new SqlValue(micros, DataTypes.TimestampNTZType)
          : new SqlValue(
              micros - TimeUnit.MINUTES.toMicros((short) in.int2()), DataTypes.TimestampType);
    } catch (DateTimeException invalid) {
      throw SqlError.INVALID_VALUE.exception(
          "An argument is not a valid date: %s.", invalid.getMessage());
    }
  }

  /** Returns a time as a string, as in the text protocol, which the target column then converts. */
  private static SqlValue time(Payload packet) {
    int length = packet.int1();
    if (length != 0 && length != 8 && length != 12) {
      throw Payload.malformed("a time has " + length + " bytes");
    }
    Payload in = new Payload(Arrays.copyOf(packet.bytes(length), 12), 12);
    boolean negative = in.int1() != 0;
    long hours = in.integer(4) * 24 + in.int1();
    int minutes = in.int1();
    int seconds = in.int1();
    String text = TextFormats.time(negative, hours, minutes, seconds, fraction(in), 0);
    return new SqlValue(UTF8String.fromString(text), DataTypes.StringType);
  }

  private static int fraction(Payload in) {
    long micros = in.integer(4);
    if (micros >= 1_000_000) {
      throw Payload.malformed("a time has " + micros + " microseconds");
    }
    return (int) micros;
  }
}
