package io.arrowraft.client.data;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.layout.ExactNumbers;
import io.arrowraft.client.layout.RowColumnLayout;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.Struct;
import io.arrowraft.table.Variant;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A row of values, accessed by case-insensitive column name. {@link io.arrowraft.table.DataType}
 * defines the Java type for each column type. Immutable, provided that arrays and collections in it
 * are not modified.
 *
 * <p>The typed getters follow two rules, and fail with {@link ErrorCode#INVALID_VALUE} otherwise:
 *
 * <ul>
 *   <li>The value must not be NULL. Read a nullable column with {@link #optional}.
 *   <li>A number can be read as any number type that represents it exactly. It is never rounded or
 *       truncated.
 * </ul>
 *
 * <p>All methods fail with {@link ErrorCode#UNKNOWN_COLUMN} if the row does not have the column.
 */
public final class Row {
  private final RowColumnLayout layout;
  private final @Nullable Object[] values;

  private Row(RowColumnLayout layout, @Nullable Object[] values) {
    this.layout = layout;
    this.values = values;
  }

  /**
   * Creates a row from column names and one value for each, with null for NULL. To build many rows
   * quickly, pass the {@link #columns} of the first row for all others.
   */
  public static Row of(List<String> columns, @Nullable Object... values) {
    if (columns.size() != values.length) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "A row with the columns %s needs %d values, but %d were given."
              .formatted(columns, columns.size(), values.length));
    }
    return new Row(
        RowColumnLayout.of(columns), Arrays.copyOf(values, values.length, Object[].class));
  }

  /** Returns a builder that sets values by column name. */
  public static Builder builder() {
    return new Builder();
  }

  /** Returns a copy in which a column has another value, or is added. Pass null for NULL. */
  public Row with(String column, @Nullable Object value) {
    int position = layout.position(column);
    @Nullable Object[] changed = Arrays.copyOf(values, values.length + (position < 0 ? 1 : 0));
    changed[position < 0 ? values.length : position] = value;
    if (position >= 0) {
      return new Row(layout, changed);
    }
    List<String> columns = new ArrayList<>(layout);
    columns.add(column);
    return new Row(RowColumnLayout.of(columns), changed);
  }

  /** Returns the names of the columns in this row, including those set to NULL. */
  public List<String> columns() {
    return layout;
  }

  /** Returns the values in the order of {@link #columns}, with null for NULL. */
  public List<@Nullable Object> values() {
    return Collections.unmodifiableList(Arrays.asList(values));
  }

  /** Returns whether the row contains the column, even if its value is NULL. */
  public boolean has(String column) {
    return layout.position(column) >= 0;
  }

  /** Returns whether the value of a column is NULL. */
  public boolean isNull(String column) {
    return get(column) == null;
  }

  /** Returns the value at a zero-based position in {@link #columns}, or null for NULL. */
  public @Nullable Object get(int position) {
    return values[position];
  }

  /** Returns the value of a column, or null for NULL. */
  public @Nullable Object get(String column) {
    int position = layout.position(column);
    if (position < 0) {
      throw new InvalidRequestException(
          ErrorCode.UNKNOWN_COLUMN,
          "The row has no column " + column + ". Available columns: " + layout);
    }
    return values[position];
  }

  /** Returns the value of a column as the given type, such as {@code Duration.class}. */
  public <T> T get(String column, Class<T> type) {
    Object value = get(column);
    if (value == null) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_VALUE,
          "Cannot read column %s as %s: its value is NULL. Use optional(\"%1$s\", %2$s.class) for a nullable column."
              .formatted(column, type.getSimpleName()));
    }
    @SuppressWarnings("unchecked") // int.class and Integer.class are both a Class<Integer>.
    Class<T> boxed =
        type.isPrimitive() ? (Class<T>) MethodType.methodType(type).wrap().returnType() : type;
    Object converted = value instanceof Number number ? ExactNumbers.convert(number, boxed) : value;
    if (!boxed.isInstance(converted)) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_VALUE,
          "Cannot read column %s as %s: its value is %s %s. Read it as that type."
              .formatted(
                  column, type.getSimpleName(), value.getClass().getSimpleName(), text(value)));
    }
    return boxed.cast(converted);
  }

  /** Returns the value of a column as the given type, or empty for NULL. */
  public <T> Optional<T> optional(String column, Class<T> type) {
    return isNull(column) ? Optional.empty() : Optional.of(get(column, type));
  }

  /** Returns the value of a BOOLEAN column. */
  public boolean getBoolean(String column) {
    return get(column, Boolean.class);
  }

  /** Returns the value of a numeric column, which must be an integer in the range of an int. */
  public int getInt(String column) {
    return get(column, Integer.class);
  }

  /** Returns the value of a numeric column, which must be an integer in the range of a long. */
  public long getLong(String column) {
    return get(column, Long.class);
  }

  /** Returns the value of a numeric column, which a double must represent exactly. */
  public double getDouble(String column) {
    return get(column, Double.class);
  }

  /** Returns the value of a numeric column as a decimal. */
  public BigDecimal getDecimal(String column) {
    return get(column, BigDecimal.class);
  }

  /** Returns the value of a string column. */
  public String getString(String column) {
    return get(column, String.class);
  }

  /** Returns the value of a BINARY column. The array is not a copy. */
  public byte[] getBytes(String column) {
    return get(column, byte[].class);
  }

  /** Returns the value of a DATE column. */
  public LocalDate getDate(String column) {
    return get(column, LocalDate.class);
  }

  /** Returns the value of a TIMESTAMP column. */
  public Instant getTimestamp(String column) {
    return get(column, Instant.class);
  }

  /** Returns the value of a TIMESTAMP_NTZ column. */
  public LocalDateTime getDateTime(String column) {
    return get(column, LocalDateTime.class);
  }

  /** Returns the value of an ARRAY column. Its elements have their canonical Java type. */
  public List<?> getList(String column) {
    return get(column, List.class);
  }

  /** Returns the value of a MAP column. Its keys and values have their canonical Java types. */
  public Map<?, ?> getMap(String column) {
    return get(column, Map.class);
  }

  /** Returns the value of a STRUCT column. */
  public Struct getStruct(String column) {
    return get(column, Struct.class);
  }

  /** Returns the value of a VARIANT column. */
  public Variant getVariant(String column) {
    return get(column, Variant.class);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Row row
        && layout.equals(row.layout)
        && NestedValues.equal(Arrays.asList(values), Arrays.asList(row.values));
  }

  @Override
  public int hashCode() {
    return NestedValues.hash(Arrays.asList(values));
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("{");
    for (int i = 0; i < values.length; i++) {
      text.append(i == 0 ? "" : ", ").append(layout.get(i)).append('=').append(text(values[i]));
    }
    return text.append('}').toString();
  }

  private static String text(@Nullable Object value) {
    return value instanceof byte[] bytes ? HexFormat.of().formatHex(bytes) : String.valueOf(value);
  }

  /** Builds a row column by column. */
  public static final class Builder {
    private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

    private Builder() {}

    /** Sets the value of a column. Pass null for NULL. */
    public Builder set(String column, @Nullable Object value) {
      values.put(column, value);
      return this;
    }

    /** Returns a row of the columns that have been set. */
    public Row build() {
      return new Row(RowColumnLayout.of(List.copyOf(values.keySet())), values.values().toArray());
    }
  }
}
