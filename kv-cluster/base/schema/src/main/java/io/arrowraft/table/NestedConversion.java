package io.arrowraft.table;

import io.arrowraft.table.DataType.Field;
import io.arrowraft.table.error.ValueException;
import java.lang.reflect.Array;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Validates nested Java values and converts them to their canonical form, for {@link ColumnValue}.
 * An ARRAY accepts a collection or a Java array, a MAP a map, and a STRUCT a {@link Struct} or a
 * map from field names to values.
 */
final class NestedConversion {
  /** The path of every part during the first pass, which builds no strings. */
  private static final String NO_PATH = "";

  private NestedConversion() {}

  static Object canonical(String column, DataType type, Object value) {
    try {
      return convert(NO_PATH, type, value);
    } catch (ValueException e) {
      // The second pass fails at the same part, and names it.
      convert(column, type, value);
      throw e;
    }
  }

  /** Returns a struct with the zero value in each field that must not be NULL. */
  static Struct zero(DataType.StructType type) {
    return new Struct(
        type,
        type.fields().stream()
            .map(field -> field.nullable() ? null : ColumnValue.zero(field.type()))
            .toArray());
  }

  private static Object convert(String path, DataType type, Object value) {
    if (type instanceof DataType.ArrayType array) {
      return array(path, array, value);
    }
    if (type instanceof DataType.MapType map) {
      return map(path, map, value);
    }
    if (type instanceof DataType.StructType struct) {
      return struct(path, struct, value);
    }
    return ColumnValue.canonical(path, type, value);
  }

  private static Object part(
      String parent, String name, DataType type, boolean nullable, Object value) {
    String path = parent.isEmpty() ? parent : parent + "." + name;
    if (value == null && !nullable) {
      throw new ValueException("Column " + path + " must not be NULL.");
    }
    return value == null ? null : convert(path, type, value);
  }

  private static List<Object> array(String path, DataType.ArrayType type, Object value) {
    Object[] elements;
    if (value instanceof Collection<?> collection) {
      elements = collection.toArray(new Object[0]);
    } else if (value.getClass().isArray()) {
      elements = new Object[Array.getLength(value)];
      Arrays.setAll(elements, i -> Array.get(value, i));
    } else {
      return ColumnValue.reject(path, type, value);
    }
    for (int i = 0; i < elements.length; i++) {
      elements[i] = part(path, "element", type.element(), type.containsNull(), elements[i]);
    }
    return Collections.unmodifiableList(Arrays.asList(elements));
  }

  private static Map<Object, Object> map(String path, DataType.MapType type, Object value) {
    if (!(value instanceof Map<?, ?> given)) {
      return ColumnValue.reject(path, type, value);
    }
    Map<Object, Object> entries = new LinkedHashMap<>();
    // Java compares arrays of bytes by identity.
    boolean byBytes = NestedTypes.contains(type.key(), part -> part.kind() == DataType.Kind.BINARY);
    Set<ByteBuffer> stored = new HashSet<>();
    for (Map.Entry<?, ?> each : given.entrySet()) {
      Object key = part(path, "key", type.key(), false, each.getKey());
      if (entries.containsKey(key)
          || (byBytes && !stored.add(ByteBuffer.wrap(NestedValues.encode(type.key(), key))))) {
        throw new ValueException(
            "Column %s has a map with the duplicate key %s. The keys of a map must be distinct."
                .formatted(
                    path,
                    key instanceof byte[] bytes
                        ? "X'" + HexFormat.of().formatHex(bytes) + "'"
                        : key));
      }
      entries.put(
          key, part(path, "value", type.value(), type.valueContainsNull(), each.getValue()));
    }
    return Collections.unmodifiableMap(entries);
  }

  private static Struct struct(String path, DataType.StructType type, Object value) {
    Struct given;
    if (value instanceof Struct struct) {
      given = struct;
    } else if (value instanceof Map<?, ?> map
        && map.keySet().stream().allMatch(String.class::isInstance)) {
      given =
          Struct.of(
              map.keySet().stream().map(String.class::cast).toList(),
              new ArrayList<>(map.values()));
    } else {
      return ColumnValue.reject(path, type, value);
    }
    List<DataType.Field> fields = type.fields();
    Object[] values = new Object[fields.size()];
    for (int i = 0; i < given.size(); i++) {
      String name = given.names().get(i);
      int at = position(fields, name, i);
      if (at < 0) {
        throw new ValueException(
            "Column %s has type %s, which has no field %s. Add the field with ALTER TABLE first."
                .formatted(path, type.sql(), name));
      }
      if (values[at] != null) {
        throw new ValueException("Column " + path + " has two values for field " + name + ".");
      }
      values[at] = given.get(i);
    }
    for (int i = 0; i < values.length; i++) {
      DataType.Field field = fields.get(i);
      values[i] = part(path, field.name(), field.type(), field.nullable(), values[i]);
    }
    return new Struct(type, values);
  }

  /** Returns a field's position, or -1 if there is none. It is usually at {@code expected}. */
  private static int position(List<DataType.Field> fields, String name, int expected) {
    for (int i = 0; i < fields.size(); i++) {
      int at = (expected + i) % fields.size();
      if (fields.get(at).name().equalsIgnoreCase(name)) {
        return at;
      }
    }
    return -1;
  }

  /**
   * Checks that a canonical value of {@code current} also fits {@code former}, the type before its
   * fields were added, widened or made nullable.
   *
   * @throws ValueException if it does not
   */
  static void requireFits(String path, DataType former, DataType current, Object value) {
    if (former.equals(current)) {
      return;
    }
    if (!former.isNested()) {
      ColumnValue.canonical(path, former, value);
      return;
    }
    List<Field> parts = NestedTypes.parts(current);
    for (int i = 0; i < parts.size(); i++) {
      Field part = parts.get(i);
      String name = path + "." + part.name();
      Optional<Field> before = NestedTypes.part(former, part.id());
      for (Object each : valuesOf(value, i)) {
        if (each == null && before.filter(field -> !field.nullable()).isPresent()) {
          throw new ValueException("Column " + name + " must not be NULL.");
        }
        if (each != null && before.isEmpty()) {
          throw new ValueException(
              "Field "
                  + name
                  + " is still being added. Retry when the schema change has completed.");
        }
        if (each != null) {
          requireFits(name, before.get().type(), part.type(), each);
        }
      }
    }
  }

  /** Returns the values that a nested value has for the part at a position. */
  private static Iterable<?> valuesOf(Object value, int part) {
    if (value instanceof Map<?, ?> map) {
      return part == 0 ? map.keySet() : map.values();
    }
    return value instanceof Struct struct
        ? struct.values().subList(part, part + 1)
        : (List<?>) value;
  }
}
