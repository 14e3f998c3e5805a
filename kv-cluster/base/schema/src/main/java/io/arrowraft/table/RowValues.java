package io.arrowraft.table;

import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.DecimalLayout;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.encoding.PackedTime;
import io.arrowraft.table.encoding.RowLayout;
import io.arrowraft.table.error.CorruptRowException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/** Converts between canonical Java values and their stored form in rows and keys. */
public final class RowValues {
  private RowValues() {}

  public static byte[] bytesOf(Object canonical) {
    return canonical instanceof byte[] bytes
        ? bytes
        : ((String) canonical).getBytes(StandardCharsets.UTF_8);
  }

  public static long packedTimeOf(DataType type, Object canonical) {
    return switch (type.kind()) {
      case DATE -> PackedTime.ofEpochDay(((LocalDate) canonical).toEpochDay());
      case TIMESTAMP -> PackedTime.ofMicros(PackedTime.microsOf((Instant) canonical));
      default -> PackedTime.ofDateTime((LocalDateTime) canonical);
    };
  }

  public static void decimalDatum(KeyBuilder builder, DataType.Decimal type, Object canonical) {
    BigInteger unscaled = ((BigDecimal) canonical).setScale(type.scale()).unscaledValue();
    builder.decimalDatum(unscaled, DecimalLayout.of(type.precision(), type.scale()));
  }

  /** Converts a long to the canonical value of an integer type or BOOLEAN. */
  public static Object ofLong(DataType type, long value) {
    return switch (type.kind()) {
      case BOOLEAN -> value != 0;
      case TINYINT -> (byte) value;
      case SMALLINT -> (short) value;
      case INTEGER -> (int) value;
      default -> value;
    };
  }

  private static Object ofPackedTime(DataType type, long packed) {
    return switch (type.kind()) {
      case DATE -> LocalDate.ofEpochDay(PackedTime.toEpochDay(packed));
      case TIMESTAMP -> Instant.EPOCH.plus(PackedTime.toMicros(packed), ChronoUnit.MICROS);
      default ->
          LocalDateTime.ofInstant(
              Instant.EPOCH.plus(PackedTime.toMicros(packed), ChronoUnit.MICROS), ZoneOffset.UTC);
    };
  }

  /** Decodes a column's canonical value from the bytes of a row value. */
  public static Object read(Column column, ByteBuffer buffer, int at, int end) {
    return read(column.name(), column.declared(), buffer, at, end);
  }

  /** Decodes a value of a declared type, which is a column or a part of the named column. */
  static Object read(String column, DataType declared, ByteBuffer buffer, int at, int end) {
    if (declared instanceof DataType.Unsigned unsigned) {
      return unsigned.ofBits(RowLayout.readUnsigned(buffer, at, end));
    }
    if (declared instanceof DataType.Domain domain) {
      return domain.ofStored(read(column, domain.storedType(), buffer, at, end));
    }
    DataType type = declared.valueType();
    return switch (type.kind()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT ->
          ofLong(type, RowLayout.readInt(buffer, at, end));
      case FLOAT -> (float) RowLayout.readDouble(buffer, at, end);
      case DOUBLE -> RowLayout.readDouble(buffer, at, end);
      case DECIMAL -> scaled(column, type, readDecimal(buffer, at, end));
      case STRING, JSON -> new String(copy(buffer, at, end), StandardCharsets.UTF_8);
      case BINARY -> copy(buffer, at, end);
      case DATE, TIMESTAMP, TIMESTAMP_NTZ ->
          ofPackedTime(type, RowLayout.readUnsigned(buffer, at, end));
      case ARRAY, MAP, STRUCT, VARIANT -> NestedValues.read(column, type, buffer, at, end);
    };
  }

  private static BigDecimal readDecimal(ByteBuffer buffer, int at, int end) {
    if (end - at < 3) {
      throw new CorruptRowException("Invalid decimal length: " + (end - at) + " bytes");
    }
    DecimalLayout layout = DecimalLayout.of(buffer.get(at), buffer.get(at + 1));
    if (layout.size() != end - at - 2) {
      throw new CorruptRowException(
          "A decimal has "
              + (end - at - 2)
              + " bytes of digits, but its precision and scale require "
              + layout.size());
    }
    return layout.read(buffer, at + 2);
  }

  private static BigDecimal scaled(String column, DataType type, BigDecimal value) {
    try {
      return value.setScale(((DataType.Decimal) type).scale());
    } catch (ArithmeticException e) {
      throw new CorruptRowException(
          "Column " + column + " has type " + type.sql() + ", but the stored value is " + value);
    }
  }

  public static byte[] copy(ByteBuffer buffer, int at, int end) {
    byte[] bytes = new byte[end - at];
    buffer.get(at, bytes);
    return bytes;
  }

  /** Decodes a column's canonical value from a datum in a key. */
  public static Object readDatum(Column column, ByteBuffer key, int at, int end) {
    if (column.collation().isPresent()) {
      throw new IllegalArgumentException("A key has only the sort key of column " + column.name());
    }
    if (column.declared() instanceof DataType.Unsigned unsigned) {
      return unsigned.ofBits(Datums.unsignedDatum(key, at, end));
    }
    if (column.declared() instanceof IntervalType interval) {
      return interval.ofStored(Datums.intDatum(key, at, end));
    }
    DataType type = column.type();
    return switch (type.kind()) {
      case BOOLEAN, TINYINT, SMALLINT, INTEGER, BIGINT ->
          ofLong(type, Datums.intDatum(key, at, end));
      case FLOAT -> (float) Datums.doubleDatum(key, at, end);
      case DOUBLE -> Datums.doubleDatum(key, at, end);
      case DECIMAL -> scaled(column.name(), type, Datums.decimalDatum(key, at, end));
      case STRING, JSON -> new String(Datums.bytesDatum(key, at, end), StandardCharsets.UTF_8);
      case BINARY -> Datums.bytesDatum(key, at, end);
      case DATE, TIMESTAMP, TIMESTAMP_NTZ -> ofPackedTime(type, Datums.unsignedDatum(key, at, end));
      case ARRAY, MAP, STRUCT, VARIANT ->
          throw new CorruptRowException("A key cannot contain a value of type " + type.sql());
    };
  }
}
