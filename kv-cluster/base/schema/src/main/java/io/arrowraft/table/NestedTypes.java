package io.arrowraft.table;

import io.arrowraft.table.DataType.ArrayType;
import io.arrowraft.table.DataType.Field;
import io.arrowraft.table.DataType.MapType;
import io.arrowraft.table.DataType.StructType;
import io.arrowraft.table.error.SchemaException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Validates, searches and compares nested types. */
public final class NestedTypes {
  /** The maximum ID of a field, which also limits the number of fields in one struct. */
  static final int FIELD_ID_MAX = 65_535;

  private NestedTypes() {}

  /** Returns a struct of the given fields, numbered from 1. */
  public static StructType numbered(List<Field> fields) {
    List<Field> result = new ArrayList<>();
    for (Field field : fields) {
      result.add(
          new Field(
              result.size() + 1, field.name(), field.type(), field.nullable(), field.comment()));
    }
    return new StructType(result, result.size());
  }

  /**
   * Returns the parts of a type: a struct's fields, an array's {@code element}, or a map's {@code
   * key} and {@code value}. Empty for other types.
   */
  public static List<Field> parts(DataType type) {
    if (type instanceof ArrayType array) {
      return List.of(
          new Field(1, "element", array.element(), array.containsNull(), Optional.empty()));
    }
    if (type instanceof MapType map) {
      return List.of(
          new Field(1, "key", map.key(), false, Optional.empty()),
          new Field(2, "value", map.value(), map.valueContainsNull(), Optional.empty()));
    }
    return type instanceof StructType struct ? struct.fields() : List.of();
  }

  public static Optional<Field> part(DataType type, int id) {
    return parts(type).stream().filter(part -> part.id() == id).findFirst();
  }

  /**
   * Returns whether a field's name in {@code known} belongs to another field in {@code later}, a
   * later type of the same column.
   */
  public static boolean reusesName(DataType known, DataType later) {
    for (Field part : parts(known)) {
      for (Field other : parts(later)) {
        if (other.id() == part.id()
            ? reusesName(part.type(), other.type())
            : other.name().equalsIgnoreCase(part.name())) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Returns whether {@code known} still describes the values of {@code later}, a later type of the
   * same column. This holds if fields were only added, renamed, moved or commented.
   */
  public static boolean describes(DataType known, DataType later) {
    if (!known.isNested() || known.kind() != later.kind()) {
      return known.equals(later);
    }
    return parts(known).stream()
        .allMatch(
            part ->
                part(later, part.id())
                    .filter(other -> other.nullable() == part.nullable())
                    .filter(other -> describes(part.type(), other.type()))
                    .isPresent());
  }

  /** Returns the types of a type's elements, keys and values, or fields. Empty for other types. */
  public static List<DataType> children(DataType type) {
    if (type instanceof ArrayType array) {
      return List.of(array.element());
    }
    if (type instanceof MapType map) {
      return List.of(map.key(), map.value());
    }
    return type instanceof StructType struct
        ? struct.fields().stream().map(Field::type).toList()
        : List.of();
  }

  /** Returns whether the type itself, or a type at any level within it, matches. */
  public static boolean contains(DataType type, Predicate<DataType> test) {
    return test.test(type)
        || (type.isNested() && children(type).stream().anyMatch(child -> contains(child, test)));
  }

  /**
   * Returns the type with its fields numbered from 1 and without comments, at every level. Two
   * types are the same to a query if these forms are equal, although their stored values may
   * differ.
   */
  public static DataType logical(DataType type) {
    if (type instanceof ArrayType array) {
      return new ArrayType(logical(array.element()), array.containsNull());
    }
    if (type instanceof MapType map) {
      return new MapType(logical(map.key()), logical(map.value()), map.valueContainsNull());
    }
    if (type instanceof StructType struct) {
      return numbered(
          struct.fields().stream()
              .map(
                  field ->
                      new Field(
                          1,
                          field.name(),
                          logical(field.type()),
                          field.nullable(),
                          Optional.empty()))
              .toList());
    }
    return type;
  }

  /** Checks that a type can be nested in one more level. */
  static void checkDepth(DataType child) {
    if (depth(child) >= DataType.DEPTH_MAX) {
      throw tooDeep();
    }
  }

  static SchemaException tooDeep() {
    return new SchemaException(
        "A type can have at most "
            + DataType.DEPTH_MAX
            + " levels of ARRAY, MAP and STRUCT. Store deeper data in a VARIANT.");
  }

  private static int depth(DataType type) {
    return type.isNested()
        ? 1 + children(type).stream().mapToInt(NestedTypes::depth).max().orElse(0)
        : 0;
  }

  static void checkKey(DataType key) {
    checkDepth(key);
    if (contains(key, part -> part instanceof MapType || part.kind() == DataType.Kind.VARIANT)) {
      throw new SchemaException(
          "The key of a MAP cannot contain a MAP or a VARIANT, but its type is "
              + key.sql()
              + ". Use an ARRAY of structs instead.");
    }
  }

  static void checkFields(List<Field> fields, int lastFieldId) {
    if (lastFieldId < 0 || lastFieldId > FIELD_ID_MAX) {
      throw new SchemaException(
          "A STRUCT can have at most %d fields, including dropped ones, but has %d. Use a MAP or a VARIANT instead."
              .formatted(FIELD_ID_MAX, lastFieldId));
    }
    BitSet ids = new BitSet();
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (Field field : fields) {
      if (field.id() < 1 || field.id() > lastFieldId || ids.get(field.id())) {
        throw new SchemaException(
            "Field %s has ID %d, which is already in use or has not been allocated."
                .formatted(field.name(), field.id()));
      }
      ids.set(field.id());
      if (!names.add(field.name())) {
        throw new SchemaException(
            "A STRUCT has two fields named "
                + field.name()
                + ", ignoring case. Rename one of them, or use a MAP or a VARIANT.");
      }
    }
  }
}
