package io.arrowraft.backup.format;

import io.arrowraft.table.DataType;
import io.arrowraft.table.encoding.PackedTime;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.LogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.apache.parquet.schema.Types;

/**
 * Maps a table column to Parquet. Values use the canonical Java types of {@link DataType}, or are
 * null.
 *
 * @param field the column's position in the Parquet schema
 * @param nested null for a scalar type
 */
record ParquetColumn(String name, DataType type, int field, NestedParquetColumn nested) {
  private static final int INT32_DIGITS = 9;

  ParquetColumn(String name, DataType type, int field) {
    this(name, type, field, type.isScalar() ? null : NestedParquetColumn.of(type));
  }

  Type parquetType(Type.Repetition repetition) {
    return switch (type.kind()) {
      case BOOLEAN -> primitive(repetition, PrimitiveTypeName.BOOLEAN, null);
      case TINYINT ->
          primitive(
              repetition, PrimitiveTypeName.INT32, LogicalTypeAnnotation.intType(Byte.SIZE, true));
      case SMALLINT ->
          primitive(
              repetition, PrimitiveTypeName.INT32, LogicalTypeAnnotation.intType(Short.SIZE, true));
      case INTEGER -> primitive(repetition, PrimitiveTypeName.INT32, null);
      case BIGINT -> primitive(repetition, PrimitiveTypeName.INT64, null);
      case FLOAT -> primitive(repetition, PrimitiveTypeName.FLOAT, null);
      case DOUBLE -> primitive(repetition, PrimitiveTypeName.DOUBLE, null);
      case DECIMAL ->
          primitive(
              repetition,
              decimalStorage(),
              LogicalTypeAnnotation.decimalType(decimal().scale(), decimal().precision()));
      case STRING, JSON ->
          primitive(repetition, PrimitiveTypeName.BINARY, LogicalTypeAnnotation.stringType());
      case BINARY -> primitive(repetition, PrimitiveTypeName.BINARY, null);
      case DATE -> primitive(repetition, PrimitiveTypeName.INT32, LogicalTypeAnnotation.dateType());
      case TIMESTAMP, TIMESTAMP_NTZ ->
          primitive(
              repetition,
              PrimitiveTypeName.INT64,
              LogicalTypeAnnotation.timestampType(
                  type.kind() == DataType.Kind.TIMESTAMP, LogicalTypeAnnotation.TimeUnit.MICROS));
      case ARRAY, MAP, STRUCT, VARIANT -> nested.parquetType(name, repetition);
    };
  }

  void write(Group row, Object canonical) {
    if (canonical == null) {
      return;
    }
    Object value = type instanceof DataType.Domain domain ? domain.toStored(canonical) : canonical;
    switch (type.kind()) {
      case BOOLEAN -> row.add(field, (boolean) value);
      case TINYINT, SMALLINT, INTEGER -> row.add(field, ((Number) value).intValue());
      case BIGINT -> row.add(field, (long) value);
      case FLOAT -> row.add(field, (float) value);
      case DOUBLE -> row.add(field, (double) value);
      case DECIMAL -> writeDecimal(row, ((BigDecimal) value).unscaledValue());
      case STRING, JSON -> row.add(field, (String) value);
      case BINARY -> row.add(field, Binary.fromConstantByteArray((byte[]) value));
      case DATE -> row.add(field, Math.toIntExact(((LocalDate) value).toEpochDay()));
      case TIMESTAMP -> row.add(field, PackedTime.microsOf((Instant) value));
      case TIMESTAMP_NTZ -> row.add(field, PackedTime.microsOf((LocalDateTime) value));
      case ARRAY, MAP, STRUCT, VARIANT -> nested.write(row.addGroup(field), value);
    }
  }

  Object read(Group row) {
    if (row.getFieldRepetitionCount(field) == 0) {
      return null;
    }
    Object stored = readStored(row);
    return type instanceof DataType.Domain domain ? domain.ofStored(stored) : stored;
  }

  private Object readStored(Group row) {
    return switch (type.kind()) {
      case BOOLEAN -> row.getBoolean(field, 0);
      case TINYINT -> (byte) row.getInteger(field, 0);
      case SMALLINT -> (short) row.getInteger(field, 0);
      case INTEGER -> row.getInteger(field, 0);
      case BIGINT -> row.getLong(field, 0);
      case FLOAT -> row.getFloat(field, 0);
      case DOUBLE -> row.getDouble(field, 0);
      case DECIMAL -> new BigDecimal(readDecimal(row), decimal().scale());
      case STRING, JSON -> row.getString(field, 0);
      case BINARY -> row.getBinary(field, 0).getBytes();
      case DATE -> LocalDate.ofEpochDay(row.getInteger(field, 0));
      case TIMESTAMP -> instant(row);
      case TIMESTAMP_NTZ -> LocalDateTime.ofInstant(instant(row), ZoneOffset.UTC);
      case ARRAY, MAP, STRUCT, VARIANT -> nested.read(row.getGroup(field, 0));
    };
  }

  /**
   * Spark's vectorized reader fails on a small decimal that is stored as BINARY in a dictionary.
   */
  private PrimitiveTypeName decimalStorage() {
    if (decimal().precision() <= INT32_DIGITS) {
      return PrimitiveTypeName.INT32;
    }
    return decimal().fitsLong() ? PrimitiveTypeName.INT64 : PrimitiveTypeName.BINARY;
  }

  private void writeDecimal(Group row, BigInteger unscaled) {
    switch (decimalStorage()) {
      case INT32 -> row.add(field, unscaled.intValueExact());
      case INT64 -> row.add(field, unscaled.longValueExact());
      default -> row.add(field, Binary.fromConstantByteArray(unscaled.toByteArray()));
    }
  }

  /** Uses the file's type, because older backups store every decimal as BINARY. */
  private BigInteger readDecimal(Group row) {
    return switch (row.getType().getType(field).asPrimitiveType().getPrimitiveTypeName()) {
      case INT32 -> BigInteger.valueOf(row.getInteger(field, 0));
      case INT64 -> BigInteger.valueOf(row.getLong(field, 0));
      default -> new BigInteger(row.getBinary(field, 0).getBytes());
    };
  }

  private Instant instant(Group row) {
    return Instant.EPOCH.plus(row.getLong(field, 0), ChronoUnit.MICROS);
  }

  private DataType.Decimal decimal() {
    return (DataType.Decimal) type;
  }

  private PrimitiveType primitive(
      Type.Repetition repetition, PrimitiveTypeName stored, LogicalTypeAnnotation meaning) {
    return Types.primitive(stored, repetition).as(meaning).named(name);
  }
}
