package io.arrowraft.table;

import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.DecimalLayout;
import io.arrowraft.table.encoding.NestedLayout;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Appends values in their stored form to a growing buffer. A value has the same bytes as a column
 * of a row and as an entry of a nested value.
 */
public final class ValueWriter {
  private byte[] data = new byte[256];
  private int length;

  /** A stack of the {@link NestedLayout#entry entries} of the nested values being written. */
  private int[] entries = new int[16];

  private int entryCount;

  public void reset() {
    length = 0;
    entryCount = 0;
  }

  public int length() {
    return length;
  }

  public void copy(int from, int to, byte[] target, int at) {
    System.arraycopy(data, from, target, at, to - from);
  }

  byte[] toByteArray() {
    return Arrays.copyOf(data, length);
  }

  private void reserve(int bytes) {
    if (data.length - length < bytes) {
      data = Arrays.copyOf(data, Math.max(data.length * 2, Math.addExact(length, bytes)));
    }
  }

  public void signed(long value) {
    littleEndian(
        value,
        value == (byte) value ? 1 : value == (short) value ? 2 : value == (int) value ? 4 : 8);
  }

  public void unsigned(long value) {
    littleEndian(value, value >>> 8 == 0 ? 1 : value >>> 16 == 0 ? 2 : value >>> 32 == 0 ? 4 : 8);
  }

  public void floating(double value) {
    littleEndian(Long.reverseBytes(Datums.orderedBits(value)), 8);
  }

  private void littleEndian(long value, int width) {
    reserve(width);
    for (int i = 0; i < width; i++) {
      data[length++] = (byte) (value >>> (8 * i));
    }
  }

  public void decimal(long unscaled, DecimalLayout layout) {
    reserve(layout.size() + 2);
    length = layout.write(unscaled, data, length);
  }

  private void decimal(BigDecimal value, DecimalLayout layout) {
    reserve(layout.size() + 2);
    length = layout.write(value, data, length);
  }

  public void bytes(byte[] value) {
    reserve(value.length);
    System.arraycopy(value, 0, data, length, value.length);
    length += value.length;
  }

  /** Appends a canonical value of a declared type. */
  public void value(DataType declared, Object canonical) {
    if (declared instanceof DataType.Unsigned unsigned) {
      unsigned(unsigned.bitsOf(canonical));
      return;
    }
    if (declared instanceof DataType.Domain domain) {
      value(domain.storedType(), domain.toStored(canonical));
      return;
    }
    DataType type = declared.valueType();
    switch (type.kind()) {
      case BOOLEAN -> signed((Boolean) canonical ? 1 : 0);
      case TINYINT, SMALLINT, INTEGER, BIGINT -> signed(((Number) canonical).longValue());
      case FLOAT, DOUBLE -> floating(((Number) canonical).doubleValue());
      case DECIMAL -> {
        DataType.Decimal decimal = (DataType.Decimal) type;
        decimal((BigDecimal) canonical, DecimalLayout.of(decimal.precision(), decimal.scale()));
      }
      case STRING, JSON, BINARY -> bytes(RowValues.bytesOf(canonical));
      case DATE, TIMESTAMP, TIMESTAMP_NTZ -> unsigned(RowValues.packedTimeOf(type, canonical));
      case ARRAY, MAP, STRUCT, VARIANT -> nested(type, canonical);
    }
  }

  /** Appends the entries, and then inserts the header, whose size depends on them. */
  private void nested(DataType type, Object canonical) {
    int start = length;
    int first = entryCount;
    if (type instanceof DataType.ArrayType array) {
      for (Object element : (List<?>) canonical) {
        entry(start, array.element(), element);
      }
    } else if (type instanceof DataType.MapType map) {
      for (Map.Entry<?, ?> each : ((Map<?, ?>) canonical).entrySet()) {
        entry(start, map.key(), each.getKey());
        entry(start, map.value(), each.getValue());
      }
    } else if (type instanceof DataType.StructType struct) {
      fields(start, struct.fields(), (Struct) canonical);
    } else {
      entry(start, DataType.BINARY, ((Variant) canonical).metadata());
      entry(start, DataType.BINARY, ((Variant) canonical).value());
    }
    int count = entryCount - first;
    int header = NestedLayout.headerLength(count, length - start);
    reserve(header);
    System.arraycopy(data, start, data, start + header, length - start);
    NestedLayout.writeHeader(data, start, entries, first, count, length - start);
    length += header;
    entryCount = first;
  }

  /** Appends the fields in the order of their IDs, up to the last one that is not NULL. */
  private void fields(int start, List<DataType.Field> fields, Struct struct) {
    int lastId = 0;
    for (int i = 0; i < fields.size(); i++) {
      if (struct.get(i) != null) {
        lastId = Math.max(lastId, fields.get(i).id());
      }
    }
    int next = 0;
    for (int id = 1; id <= lastId; id++) {
      int at = position(fields, id, next);
      if (at < 0) {
        push(NestedLayout.entry(length - start, true));
      } else {
        entry(start, fields.get(at).type(), struct.get(at));
        next = at + 1;
      }
    }
  }

  /** Returns a field's position, or -1 if it was dropped. It is usually at {@code expected}. */
  private static int position(List<DataType.Field> fields, int id, int expected) {
    for (int i = 0; i < fields.size(); i++) {
      int at = (expected + i) % fields.size();
      if (fields.get(at).id() == id) {
        return at;
      }
    }
    return -1;
  }

  private void entry(int start, DataType declared, Object canonical) {
    if (canonical != null) {
      value(declared, canonical);
    }
    push(NestedLayout.entry(length - start, canonical == null));
  }

  private void push(int entry) {
    if (entryCount == entries.length) {
      entries = Arrays.copyOf(entries, entryCount * 2);
    }
    entries[entryCount++] = entry;
  }
}
