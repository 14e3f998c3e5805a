package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.encoding.PackedTime;
import io.arrowraft.table.row.TableKeys;
import java.math.BigDecimal;
import java.nio.ByteBuffer;

/**
 * Converts between values and memcomparable datums, whose byte order matches the SQL order of the
 * values for every type. Values use the physical representation of {@code Expression.Literal}.
 */
public final class KeyDatums {
  private KeyDatums() {}

  /** Encodes a value of the column. A string may be passed as bytes. */
  public static Bytes of(Column column, Object physical) {
    KeyBuilder datum = new KeyBuilder();
    switch (column.type().kind()) {
      case DATE -> datum.unsignedDatum(PackedTime.ofEpochDay(((Number) physical).longValue()));
      case TIMESTAMP, TIMESTAMP_NTZ -> datum.unsignedDatum(PackedTime.ofMicros((Long) physical));
      default ->
          TableKeys.appendDatum(
              datum,
              column.declared() instanceof DataType.Domain domain
                  ? domain.storedType()
                  : column.declared(),
              physical instanceof Bytes bytes ? bytes.unsafeArray() : physical);
    }
    return datum.toBytes();
  }

  /** Decodes the datum at the start of the bytes. A string is returned as bytes. */
  public static Object value(DataType declared, Bytes datum) {
    ByteBuffer buffer = ByteBuffer.wrap(datum.unsafeArray());
    int end = datum.length();
    if (declared instanceof DataType.Unsigned) {
      long bits = Datums.unsignedDatum(buffer, 0, end);
      return declared.valueType().isInteger()
          ? Long.valueOf(bits)
          : new BigDecimal(Long.toUnsignedString(bits));
    }
    return switch (declared.kind()) {
      case BOOLEAN -> Datums.intDatum(buffer, 0, end) != 0;
      case TINYINT, SMALLINT, INTEGER, BIGINT -> Datums.intDatum(buffer, 0, end);
      case FLOAT -> (float) Datums.doubleDatum(buffer, 0, end);
      case DOUBLE -> Datums.doubleDatum(buffer, 0, end);
      case DECIMAL -> Datums.decimalDatum(buffer, 0, end);
      case STRING, JSON, BINARY -> Bytes.wrap(Datums.bytesDatum(buffer, 0, end));
      case DATE -> (long) PackedTime.toEpochDay(Datums.unsignedDatum(buffer, 0, end));
      case TIMESTAMP, TIMESTAMP_NTZ -> PackedTime.toMicros(Datums.unsignedDatum(buffer, 0, end));
      case ARRAY, MAP, STRUCT, VARIANT ->
          throw new IllegalArgumentException("Unsupported type: " + declared.kind());
    };
  }
}
