package io.arrowraft.sql.mysql.value;

import io.arrowraft.function.number.MySqlDecimals;
import io.arrowraft.function.number.NumberText;
import io.arrowraft.sql.catalog.type.NumberDisplay;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.encoding.FieldType;
import io.arrowraft.sql.encoding.SparkValueText;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.table.ZeroDates;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.ByteType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DecimalType;
import org.apache.spark.sql.types.IntegerType;
import org.apache.spark.sql.types.LongType;
import org.apache.spark.sql.types.ShortType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.TimeType;
import org.apache.spark.sql.types.VariantType;
import org.apache.spark.unsafe.types.UTF8String;

/** Encodes the rows of one result, in the text or the binary protocol. */
public final class RowEncoder {
  private static final int TEXT_NULL = 0xFB;

  /** In a binary row, a header byte and two unused bits precede the bits for NULL. */
  private static final int FIRST_NULL_BIT = 10;

  private static final int YEAR_MAX = 9_999;

  /** Writes a value that is not NULL. */
  @FunctionalInterface
  private interface ValueEncoder {
    void write(InternalRow row, int column, PacketWriter out);
  }

  private final ValueEncoder[] encoders;
  private final boolean binary;
  private final ClientCharset charset;
  private final ZoneId zone;

  /**
   * @param zone the zone in which TIMESTAMP values are shown
   */
  public RowEncoder(
      List<ResultColumn> columns, boolean binary, ClientCharset charset, ZoneId zone) {
    this.binary = binary;
    this.charset = charset;
    this.zone = zone;
    this.encoders = new ValueEncoder[columns.size()];
    for (int i = 0; i < encoders.length; i++) {
      encoders[i] = encoder(columns.get(i));
    }
  }

  /** Starts a packet with a row. */
  public PacketWriter write(InternalRow row, PacketWriter out) {
    out.begin();
    if (binary) {
      out.zeros((FIRST_NULL_BIT + encoders.length + 7) / 8);
    }
    for (int i = 0; i < encoders.length; i++) {
      if (!row.isNullAt(i)) {
        encoders[i].write(row, i, out);
      } else if (binary) {
        out.setBit(FIRST_NULL_BIT + i);
      } else {
        out.int1(TEXT_NULL);
      }
    }
    return out;
  }

  private ValueEncoder encoder(ResultColumn column) {
    DataType type = column.type();
    ColumnDefinition definition = ColumnDefinition.of(column);

    int digits = column.source().isPresent() ? definition.decimals() : column.fractionDigits();
    if (!binary && definition.display().isPresent()) {
      return displayed(type, definition.display().get());
    } else if (type instanceof StringType) {
      return (row, i, out) -> string(row.getUTF8String(i), out);
    } else if (type instanceof BinaryType) {
      return (row, i, out) -> out.lengthEncoded(row.getBinary(i));
    }
    return switch (definition.type()) {
      case FieldType.TINY -> integer(type, 1, definition.isUnsigned());
      case FieldType.SHORT, FieldType.YEAR -> integer(type, 2, definition.isUnsigned());
      case FieldType.LONG, FieldType.INT24 -> integer(type, 4, definition.isUnsigned());
      case FieldType.LONGLONG -> integer(type, 8, definition.isUnsigned());
      case FieldType.FLOAT ->
          binary
              ? (row, i, out) -> out.int4(Float.floatToIntBits(row.getFloat(i)))
              : (row, i, out) -> ascii(NumberText.ofFloat(row.getFloat(i)), out);
      case FieldType.DOUBLE ->
          binary
              ? (row, i, out) -> out.integer(Double.doubleToLongBits(row.getDouble(i)), 8)
              : (row, i, out) -> ascii(TextFormats.floatingPoint(row.getDouble(i)), out);
      case FieldType.BIT -> bits(type, (int) definition.length());
      case FieldType.NEWDECIMAL ->
          decimal((DecimalType) type, column.wide() ? 0 : definition.decimals());
      case FieldType.DATE -> (row, i, out) -> date(LocalDate.ofEpochDay(row.getInt(i)), out);
      case FieldType.DATETIME -> dateTime(ZoneOffset.UTC, digits);
      case FieldType.TIMESTAMP -> dateTime(zone, digits);
      case FieldType.TIME -> time(type instanceof TimeType ? 1_000 : 1, digits);
      case FieldType.JSON -> json(type);
      default -> text(type, SparkValueText.castToString(type, zone));
    };
  }

  private void string(UTF8String value, PacketWriter out) {
    if (charset == ClientCharset.UTF8) {
      out.lengthEncoded(value);
    } else {
      out.lengthEncoded(charset.encode(value.toString()));
    }
  }

  private static void ascii(String value, PacketWriter out) {
    out.lengthEncoded(value.length()).ascii(value);
  }

  private ValueEncoder integer(DataType type, int width, boolean unsigned) {
    if (type instanceof DecimalType wide) {
      return binary
          ? (row, i, out) -> out.integer(decimalAt(row, i, wide).longValue(), width)
          : decimal(wide, 0);
    } else if (type instanceof IntegerType) {
      return (row, i, out) -> integer(row.getInt(i), width, unsigned, out);
    } else if (type instanceof LongType) {
      return (row, i, out) -> integer(row.getLong(i), width, unsigned, out);
    } else if (type instanceof ShortType) {
      return (row, i, out) -> integer(row.getShort(i), width, unsigned, out);
    } else if (type instanceof ByteType) {
      return (row, i, out) -> integer(row.getByte(i), width, unsigned, out);
    }
    return (row, i, out) -> integer(row.getBoolean(i) ? 1 : 0, width, unsigned, out);
  }

  private void integer(long value, int width, boolean unsigned, PacketWriter out) {
    // Only a constraint, which can be dropped, keeps the value within its declared type.
    if (unsigned && (value < 0 || (width < Long.BYTES && value >> (8 * width) != 0))) {
      throw SqlError.OUT_OF_RANGE.exception(
          "The value %d does not fit its unsigned column. Cast the column to SIGNED.", value);
    }
    if (binary) {
      out.integer(value, width);
    } else {
      ascii(Long.toString(value), out);
    }
  }

  private static ValueEncoder displayed(DataType type, NumberDisplay display) {
    return (row, i, out) -> ascii(display.format(row.get(i, type)), out);
  }

  private static ValueEncoder bits(DataType type, int count) {
    return (row, i, out) -> {
      long bits = type instanceof LongType ? row.getLong(i) : row.getBoolean(i) ? 1 : 0;
      byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(bits).array();
      out.lengthEncoded(Arrays.copyOfRange(bytes, (Long.SIZE - count) / Byte.SIZE, Long.BYTES));
    };
  }

  private static ValueEncoder decimal(DecimalType type, int scaleMin) {
    return (row, i, out) ->
        ascii(MySqlDecimals.padded(decimalAt(row, i, type), scaleMin).toPlainString(), out);
  }

  private static BigDecimal decimalAt(InternalRow row, int column, DecimalType type) {
    return row.getDecimal(column, type.precision(), type.scale()).toJavaBigDecimal();
  }

  private void date(LocalDate value, PacketWriter out) {
    requireMySqlYear(value);
    if (binary && value.equals(ZeroDates.DATE)) {
      out.int1(0);
    } else if (binary) {
      binaryDate(value, out.int1(4));
    } else {
      ascii(ZeroDates.text(value), out);
    }
  }

  private ValueEncoder dateTime(ZoneId shownIn, int digits) {
    return (row, i, out) -> {
      LocalDateTime value =
          row.getLong(i) == ZeroDates.MICROS
              ? ZeroDates.DATETIME
              : LocalDateTime.ofInstant(DateTimeUtils.microsToInstant(row.getLong(i)), shownIn);
      requireMySqlYear(value.toLocalDate());
      if (!binary) {
        ascii(TextFormats.dateTime(value, digits), out);
        return;
      } else if (value.equals(ZeroDates.DATETIME)) {
        out.int1(0);
        return;
      }
      int micros = value.getNano() / 1_000;
      binaryDate(value.toLocalDate(), out.int1(micros == 0 ? 7 : 11));
      out.int1(value.getHour()).int1(value.getMinute()).int1(value.getSecond());
      if (micros != 0) {
        out.int4(micros);
      }
    };
  }

  private static void binaryDate(LocalDate value, PacketWriter out) {
    if (value.equals(ZeroDates.DATE)) {
      out.zeros(4);
    } else {
      out.int2(value.getYear()).int1(value.getMonthValue()).int1(value.getDayOfMonth());
    }
  }

  private static void requireMySqlYear(LocalDate value) {
    if (value.getYear() < 0 || value.getYear() > YEAR_MAX) {
      throw SqlError.OUT_OF_RANGE.exception(
          "The date %s is outside the years 0 to 9999 that MySQL drivers accept."
              + " Cast it to a string.",
          value);
    }
  }

  private ValueEncoder time(int unitsPerMicro, int digits) {
    return (row, i, out) -> {
      Duration signed = Duration.of(row.getLong(i) / unitsPerMicro, ChronoUnit.MICROS);
      Duration value = signed.abs();
      int minutes = value.toMinutesPart();
      int seconds = value.toSecondsPart();
      int micros = value.getNano() / 1_000;
      if (binary) {
        out.int1(12).int1(signed.isNegative() ? 1 : 0).int4((int) value.toDays());
        out.int1(value.toHoursPart()).int1(minutes).int1(seconds).int4(micros);
      } else {
        ascii(
            TextFormats.time(
                signed.isNegative(), value.toHours(), minutes, seconds, micros, digits),
            out);
      }
    };
  }

  private ValueEncoder json(DataType type) {
    if (type instanceof VariantType) {
      return (row, i, out) -> string(TextFormats.json(row.getVariant(i)), out);
    }
    return text(type, SparkValueText.nestedJson(type, zone));
  }

  private ValueEncoder text(DataType type, Function<Object, UTF8String> format) {
    return (row, i, out) -> string(format.apply(row.get(i, type)), out);
  }
}
