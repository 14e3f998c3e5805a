package io.arrowraft.client.internal.mapping;

import io.arrowraft.client.layout.ExactNumbers;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Struct;
import io.arrowraft.table.error.ValueException;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Chooses the converter between a Java type and a column type. */
final class Converters {
  private static final Converter UNCHANGED = Converter.of(stored -> stored, value -> value);
  private static final int UUID_BYTES = 16;
  private static final Pattern UUID_TEXT =
      Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12} *");

  /** Each type holds all values of the types before it. */
  private static final List<Class<?>> EXACT_NUMBERS =
      List.of(
          Byte.class, Short.class, Integer.class, Long.class, BigInteger.class, BigDecimal.class);

  private Converters() {}

  /**
   * Returns a converter, which is usable only if this call adds no problems.
   *
   * @param path names the record component in messages
   */
  static Converter of(Type java, DataType column, String path, List<String> problems) {
    Converter converter = null;
    if (java instanceof WildcardType wildcard) {
      converter = of(wildcard.getUpperBounds()[0], column, path, problems);
    } else if (java instanceof ParameterizedType generic) {
      converter = generic(generic, column, path, problems);
    } else if (java instanceof Class<?> type) {
      converter =
          type.isRecord() && column instanceof DataType.StructType struct
              ? new StructConverter(type, struct, path, problems)
              : simple(type, column, path);
    }
    if (converter == null) {
      problems.add(
          "%s: the Java type %s cannot hold the values of %s. Use %s."
              .formatted(
                  path,
                  java.getTypeName().replaceAll("(\\w+[.$])+\\d*", ""),
                  column.sql(),
                  column instanceof DataType.StructType
                      ? "a record"
                      : canonicalClass(column).getSimpleName()));
      return UNCHANGED;
    }
    return converter;
  }

  private static Converter generic(
      ParameterizedType java, DataType column, String path, List<String> problems) {
    Type raw = java.getRawType();
    Type[] arguments = java.getActualTypeArguments();
    if (raw == Optional.class) {
      return new OptionalValue(of(arguments[0], column, path, problems));
    }
    if ((raw == List.class || raw == Collection.class)
        && column instanceof DataType.ArrayType array) {
      return new CollectionConverter(
          path, null, of(arguments[0], array.element(), path + "[]", problems));
    }
    if (raw == Map.class && column instanceof DataType.MapType map) {
      return new CollectionConverter(
          path,
          of(arguments[0], map.key(), path + ".key", problems),
          of(arguments[1], map.value(), path + ".value", problems));
    }
    return null;
  }

  private static Converter simple(Class<?> type, DataType column, String path) {
    if (column.equals(DataType.VOID)) {
      return type.isPrimitive() ? null : UNCHANGED;
    }
    Class<?> canonical = canonicalClass(column);
    if (type.isPrimitive()) {
      Converter boxed = simple(MethodType.methodType(type).wrap().returnType(), column, path);
      return boxed == null ? null : new Primitive(path, boxed);
    }
    if (holdsNumbers(type, canonical, column)) {
      return Converter.of(
          stored -> exactly((Number) stored, type, path),
          value -> exactly((Number) value, canonical, path));
    }
    if (type.isAssignableFrom(canonical)) {
      return UNCHANGED;
    }
    if (type.isEnum() && canonical == String.class) {
      return enumeration(type, path);
    }
    if (type == UUID.class && (canonical == String.class || canonical == byte[].class)) {
      return Converter.of(stored -> uuid(stored, path), value -> plain(value, column));
    }
    return type == Bytes.class && canonical == byte[].class
        ? Converter.of(stored -> Bytes.copyOf((byte[]) stored), value -> plain(value, column))
        : null;
  }

  /** Returns the column value for an enum, a UUID or a byte string, and others as they are. */
  static Object plain(Object value, DataType column) {
    if (value instanceof UUID id) {
      return column.kind() == DataType.Kind.BINARY
          ? ByteBuffer.allocate(UUID_BYTES)
              .putLong(id.getMostSignificantBits())
              .putLong(id.getLeastSignificantBits())
              .array()
          : id.toString();
    }
    if (value instanceof Enum<?> constant) {
      return constant.name();
    }
    return value instanceof Bytes bytes ? bytes.toByteArray() : value;
  }

  private static Class<?> canonicalClass(DataType column) {
    if (column.equals(DataType.VOID)) {
      return Object.class;
    }
    if (column instanceof DataType.ArrayType) {
      return List.class;
    }
    if (column instanceof DataType.MapType) {
      return Map.class;
    }
    if (column.equals(DataType.VOID)) {
      return Void.class;
    }
    return column instanceof DataType.StructType
        ? Struct.class
        : ColumnValue.zero(column).getClass();
  }

  private static boolean holdsNumbers(Class<?> type, Class<?> canonical, DataType column) {
    if (canonical == Float.class) {
      return type == Double.class;
    }
    Class<?> narrowest = canonical;
    if (column.valueType() instanceof DataType.Decimal decimal && decimal.scale() == 0) {
      narrowest =
          decimal.precision() <= 9
              ? Integer.class
              : decimal.fitsLong() ? Long.class : BigInteger.class;
    }
    int needed = EXACT_NUMBERS.indexOf(narrowest);
    return needed >= 0 && EXACT_NUMBERS.indexOf(type) >= needed;
  }

  private static Object exactly(Number number, Class<?> type, String path) {
    Object converted = ExactNumbers.convert(number, type);
    if (converted == null) {
      throw new ValueException(
          "The value %s of %s does not fit a %s. Use the same type for the component and the column."
              .formatted(number, path, type.getSimpleName()));
    }
    return converted;
  }

  private static Converter enumeration(Class<?> type, String path) {
    Map<String, Object> constants = new LinkedHashMap<>();
    for (Object constant : type.getEnumConstants()) {
      constants.put(((Enum<?>) constant).name(), constant);
    }
    return Converter.of(
        stored -> {
          // CHAR(n) pads its values with spaces.
          Object constant = constants.get(((String) stored).stripTrailing());
          if (constant == null) {
            throw new ValueException(
                "The value \"%s\" of %s is not one of %s. Add it to %s, or use String."
                    .formatted(stored, path, constants.keySet(), type.getSimpleName()));
          }
          return constant;
        },
        value -> ((Enum<?>) value).name());
  }

  /** Accepts only the form that is written, so that a key that was read finds its row again. */
  private static UUID uuid(Object stored, String path) {
    if (stored instanceof byte[] bytes && bytes.length == UUID_BYTES) {
      ByteBuffer buffer = ByteBuffer.wrap(bytes);
      return new UUID(buffer.getLong(), buffer.getLong());
    }
    if (stored instanceof String text && UUID_TEXT.matcher(text).matches()) {
      return UUID.fromString(text.stripTrailing());
    }
    throw new ValueException(
        "The value %s of %s is not a UUID in lower case or of 16 bytes. Use String or byte[]."
            .formatted(
                stored instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : stored, path));
  }

  private record Primitive(String path, Converter boxed) implements Converter {
    @Override
    public Object read(Object stored) {
      if (stored == null) {
        throw new ValueException(
            "The value of "
                + path
                + " is NULL, but its type is primitive. Use a wrapper type or an Optional.");
      }
      return boxed.read(stored);
    }

    @Override
    public Object write(Object value) {
      return boxed.write(value);
    }
  }

  private record OptionalValue(Converter present) implements Converter {
    @Override
    public Object read(Object stored) {
      return Optional.ofNullable(stored).map(present::read);
    }

    @Override
    public Object write(Object value) {
      return value == null ? null : ((Optional<?>) value).map(present::write).orElse(null);
    }

    @Override
    public boolean omitsFields() {
      return present.omitsFields();
    }

    @Override
    public Object merge(Object stored, Object written) {
      return present.merge(stored, written);
    }
  }
}
