package io.arrowraft.table;

import io.arrowraft.table.error.ValueException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * The value of a STRUCT: named fields in order, each of which may be null. Immutable.
 *
 * <p>When a struct is written, its fields are matched with those of the column by name, ignoring
 * case, and omitted fields are NULL. A struct that was read has all fields of its type, in order.
 */
public final class Struct {
  private final List<String> names;
  private final Object[] values;

  private Struct(List<String> names, Object[] values) {
    this.names = names;
    this.values = values;
  }

  /** Takes ownership of {@code values}, which has one value for each field of the type. */
  Struct(DataType.StructType type, Object[] values) {
    this(new FieldNames(type.fields()), values);
  }

  /** Returns a struct with one value, or null, for each name. */
  public static Struct of(List<String> names, List<?> values) {
    if (names.size() != values.size()) {
      throw new ValueException(
          "A struct has " + names.size() + " field names, but " + values.size() + " values.");
    }
    return new Struct(List.copyOf(names), values.toArray(new Object[0]));
  }

  /** Returns a struct with the map's entries as fields, in the map's iteration order. */
  public static Struct of(Map<String, ?> fields) {
    return of(new ArrayList<>(fields.keySet()), new ArrayList<>(fields.values()));
  }

  public int size() {
    return values.length;
  }

  public List<String> names() {
    return names;
  }

  /** Returns the values in the order of {@link #names}, with null for NULL. */
  public List<Object> values() {
    return Collections.unmodifiableList(Arrays.asList(values));
  }

  /** Returns the value of the field at a position, counted from 0, or null for NULL. */
  public Object get(int position) {
    return values[position];
  }

  /**
   * Returns the value of the field with this name, ignoring case, or null for NULL.
   *
   * @throws ValueException if there is no such field
   */
  public Object get(String name) {
    for (int i = 0; i < values.length; i++) {
      if (names.get(i).equalsIgnoreCase(name)) {
        return values[i];
      }
    }
    throw new ValueException("The struct has no field " + name + ". Its fields are " + names + ".");
  }

  /** Compares names and values as {@link NestedValues#equal} does. */
  @Override
  public boolean equals(Object other) {
    return other instanceof Struct && NestedValues.equal(this, other);
  }

  @Override
  public int hashCode() {
    return NestedValues.hash(values());
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ", "{", "}");
    for (int i = 0; i < values.length; i++) {
      text.add(names.get(i) + ": " + values[i]);
    }
    return text.toString();
  }

  /** A view of the names, so that the values of a type do not each copy them. */
  private static final class FieldNames extends AbstractList<String> {
    private final List<DataType.Field> fields;

    FieldNames(List<DataType.Field> fields) {
      this.fields = fields;
    }

    @Override
    public String get(int index) {
      return fields.get(index).name();
    }

    @Override
    public int size() {
      return fields.size();
    }
  }
}
