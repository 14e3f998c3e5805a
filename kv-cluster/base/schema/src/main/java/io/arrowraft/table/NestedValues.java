package io.arrowraft.table;

import io.arrowraft.table.encoding.NestedLayout;
import io.arrowraft.table.error.CorruptRowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Encodes, decodes and compares canonical ARRAY, MAP, STRUCT and VARIANT values. */
public final class NestedValues {
  private NestedValues() {}

  /** Returns the bytes that a row stores for a canonical value of any type. */
  public static byte[] encode(DataType type, Object canonical) {
    ValueWriter writer = new ValueWriter();
    writer.value(type, canonical);
    return writer.toByteArray();
  }

  /**
   * Returns the canonical value of the bytes from {@link #encode}.
   *
   * @throws CorruptRowException if the bytes are not a value of the type
   */
  public static Object decode(DataType type, byte[] bytes) {
    return RowValues.read(
        "value", type, ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN), 0, bytes.length);
  }

  static Object read(String column, DataType type, ByteBuffer buffer, int at, int end) {
    NestedLayout layout = new NestedLayout();
    if (type instanceof DataType.ArrayType array) {
      Object[] elements = new Object[layout.parse(buffer, at, end)];
      for (int i = 0; i < elements.length; i++) {
        elements[i] = slot(column, array.element(), buffer, layout, i);
      }
      return Collections.unmodifiableList(Arrays.asList(elements));
    }
    if (type instanceof DataType.MapType map) {
      int count = layout.parseMap(buffer, at, end);
      Map<Object, Object> entries = new LinkedHashMap<>();
      for (int i = 0; i < count; i++) {
        entries.put(
            slot(column, map.key(), buffer, layout, layout.keySlot(i)),
            slot(column, map.value(), buffer, layout, layout.valueSlot(i)));
      }
      if (entries.size() != count) {
        throw new CorruptRowException("A stored map of column " + column + " has duplicate keys");
      }
      return Collections.unmodifiableMap(entries);
    }
    if (type instanceof DataType.StructType struct) {
      layout.parse(buffer, at, end);
      Object[] values = new Object[struct.fields().size()];
      for (int i = 0; i < values.length; i++) {
        DataType.Field field = struct.fields().get(i);
        int slot = layout.findField(field.id());
        values[i] = slot < 0 ? null : slot(column, field.type(), buffer, layout, slot);
      }
      return new Struct(struct, values);
    }
    layout.parseVariant(buffer, at, end);
    return Variant.stored(
        (byte[]) slot(column, DataType.BINARY, buffer, layout, NestedLayout.VARIANT_METADATA),
        (byte[]) slot(column, DataType.BINARY, buffer, layout, NestedLayout.VARIANT_VALUE));
  }

  private static Object slot(
      String column, DataType type, ByteBuffer buffer, NestedLayout layout, int slot) {
    return layout.isNull(slot)
        ? null
        : RowValues.read(column, type, buffer, layout.valueStart(slot), layout.valueEnd(slot));
  }

  /**
   * Returns whether two canonical values of any type, or nulls, are the same. Unlike {@code
   * equals}, this compares binary values by content at every level. The order of a map's entries is
   * ignored.
   */
  public static boolean equal(Object one, Object other) {
    if (one instanceof List<?> left && other instanceof List<?> right) {
      return left.size() == right.size() && allEqual(left, right);
    }
    if (one instanceof Map<?, ?> left && other instanceof Map<?, ?> right) {
      return left.size() == right.size()
          && left.entrySet().stream().allMatch(entry -> hasEntry(right, entry));
    }
    if (one instanceof Struct left && other instanceof Struct right) {
      return left.names().equals(right.names()) && allEqual(left.values(), right.values());
    }
    return Objects.deepEquals(one, other);
  }

  private static boolean hasEntry(Map<?, ?> map, Map.Entry<?, ?> entry) {
    if (entry.getKey() != null && map.containsKey(entry.getKey())) {
      return equal(entry.getValue(), map.get(entry.getKey()));
    }
    // A key that contains binary values cannot be looked up.
    return map.entrySet().stream()
        .anyMatch(
            other ->
                equal(entry.getKey(), other.getKey()) && equal(entry.getValue(), other.getValue()));
  }

  /** Returns a hash code that is consistent with {@link #equal}. */
  public static int hash(Object value) {
    if (value instanceof List<?> list) {
      int hash = 1;
      for (Object each : list) {
        hash = 31 * hash + hash(each);
      }
      return hash;
    }
    if (value instanceof Map<?, ?> map) {
      return map.entrySet().stream()
          .mapToInt(entry -> hash(entry.getKey()) ^ hash(entry.getValue()))
          .sum();
    }
    return Arrays.deepHashCode(new Object[] {value});
  }

  private static boolean allEqual(Iterable<?> left, Iterable<?> right) {
    Iterator<?> others = right.iterator();
    for (Object each : left) {
      if (!equal(each, others.next())) {
        return false;
      }
    }
    return true;
  }
}
