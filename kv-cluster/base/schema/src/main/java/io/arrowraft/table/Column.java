package io.arrowraft.table;

import io.arrowraft.table.collation.Collation;
import io.arrowraft.table.error.SchemaException;
import java.util.Objects;
import java.util.Optional;

/**
 * A column of a table.
 *
 * @param id unique within the table and never reused; 1 or greater
 * @param declared the declared type, which determines how values are stored
 * @param defaultValue the value for new rows that omit the column, in the form of {@link
 *     ColumnValue#canonical}; empty for NULL
 * @param originDefault the value returned for rows written before the column existed; empty for
 *     NULL. Not affected by later changes to the default
 * @param comment a human-readable description; empty if there is none
 * @param generator how writers produce the values; empty if rows provide them or have a constant
 *     default
 * @param onUpdate present if updates set the column to the current time
 * @param mysqlType empty unless the column was declared in MySQL's dialect, with a type that says
 *     more than {@code declared} or that Spark converts
 */
public record Column(
    long id,
    String name,
    DataType declared,
    boolean nullable,
    Optional<Object> defaultValue,
    Optional<Object> originDefault,
    Optional<String> comment,
    Optional<ColumnGenerator> generator,
    Optional<OnUpdate> onUpdate,
    Optional<MySqlType> mysqlType) {

  public Column {
    if (id < 1 || id > Integer.MAX_VALUE) {
      throw new SchemaException("A column ID must be between 1 and 2^31-1, but is " + id + ".");
    }
    if (name == null || name.isEmpty() || name.length() > TableName.LENGTH_MAX) {
      throw new SchemaException(
          "A column name must have 1 to "
              + TableName.LENGTH_MAX
              + " characters, but is \""
              + name
              + "\".");
    }
    Objects.requireNonNull(declared, "type");
    if (onUpdate.isPresent()
        && declared.kind() != DataType.Kind.TIMESTAMP
        && declared.kind() != DataType.Kind.TIMESTAMP_NTZ) {
      throw new SchemaException(
          "Column %s has type %s, but ON UPDATE CURRENT_TIMESTAMP requires a timestamp."
              .formatted(name, declared.sql()));
    }
    defaultValue = canonical(name, declared, defaultValue);
    originDefault = canonical(name, declared, originDefault);
    comment.ifPresent(text -> SchemaStrings.checkedBytes("The comment of column " + name, text));
  }

  /**
   * Creates a column without a comment. Rows written before the column existed also return {@code
   * defaultValue}.
   */
  public Column(
      long id, String name, DataType declared, boolean nullable, Optional<Object> defaultValue) {
    this(
        id,
        name,
        declared,
        nullable,
        defaultValue,
        defaultValue,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  public static Column of(long id, String name, DataType declared, boolean nullable) {
    return new Column(id, name, declared, nullable, Optional.empty());
  }

  private static Optional<Object> canonical(String name, DataType type, Optional<Object> value) {
    return value.map(given -> ColumnValue.canonical(name, type, given));
  }

  /**
   * Returns the type of the column's values, which differs from the declared type for unsigned
   * integers and for strings with a length or a collation of MySQL.
   */
  public DataType type() {
    return declared.valueType();
  }

  /** Returns the collation by which keys and the SQL server compare the values; empty for bytes. */
  public Optional<Collation> collation() {
    return TextType.collationOf(declared);
  }

  /** Returns whether the column is declared as an unsigned integer. */
  public boolean isUnsigned() {
    return declared instanceof DataType.Unsigned;
  }

  /** Returns a copy with a different ID. */
  public Column withId(long newId) {
    return new Column(
        newId,
        name,
        declared,
        nullable,
        defaultValue,
        originDefault,
        comment,
        generator,
        onUpdate,
        mysqlType);
  }

  /** Returns a copy with a different name. */
  public Column renamed(String newName) {
    return new Column(
        id,
        newName,
        declared,
        nullable,
        defaultValue,
        originDefault,
        comment,
        generator,
        onUpdate,
        mysqlType);
  }

  /** Returns a copy with a different default for new rows. */
  public Column withDefault(Optional<Object> value) {
    return new Column(
        id,
        name,
        declared,
        nullable,
        value,
        originDefault,
        comment,
        generator,
        onUpdate,
        mysqlType);
  }

  public Column withComment(Optional<String> text) {
    return new Column(
        id,
        name,
        declared,
        nullable,
        defaultValue,
        originDefault,
        text,
        generator,
        onUpdate,
        mysqlType);
  }

  public Column withGenerator(Optional<ColumnGenerator> newGenerator) {
    return new Column(
        id,
        name,
        declared,
        nullable,
        defaultValue,
        originDefault,
        comment,
        newGenerator,
        onUpdate,
        mysqlType);
  }

  public Column withOnUpdate(Optional<OnUpdate> clause) {
    return new Column(
        id,
        name,
        declared,
        nullable,
        defaultValue,
        originDefault,
        comment,
        generator,
        clause,
        mysqlType);
  }

  public Column withMySqlType(Optional<MySqlType> type) {
    return new Column(
        id,
        name,
        declared,
        nullable,
        defaultValue,
        originDefault,
        comment,
        generator,
        onUpdate,
        type);
  }

  /** Returns a copy with a different value for the rows that were written without the column. */
  public Column withOriginDefault(Optional<Object> value) {
    return new Column(
        id, name, declared, nullable, defaultValue, value, comment, generator, onUpdate, mysqlType);
  }

  /** Returns whether this is a generated column, whose values are computed from other columns. */
  public boolean isComputed() {
    return generator.orElse(null) instanceof ColumnGenerator.Computed;
  }

  /** Returns whether the default is an expression that is evaluated for each row. */
  public boolean hasDefaultExpression() {
    return generator.orElse(null) instanceof ColumnGenerator.Default;
  }

  /** Returns a copy with a different type and nullability. */
  public Column withType(DataType type, boolean mayBeNull) {
    return new Column(
        id,
        name,
        type,
        mayBeNull,
        readAs(type, defaultValue),
        readAs(type, originDefault),
        comment,
        generator,
        onUpdate,
        mysqlType.filter(kept -> type.equals(declared)));
  }

  /** Converts a nested default as a stored value is converted: by the IDs of its fields. */
  private Optional<Object> readAs(DataType type, Optional<Object> value) {
    return declared.isNested()
        ? value.map(given -> NestedValues.decode(type, NestedValues.encode(declared, given)))
        : value;
  }

  /** Compares all components, comparing binary defaults by content. */
  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof Column that
            && id == that.id
            && name.equals(that.name)
            && declared.equals(that.declared)
            && nullable == that.nullable
            && NestedValues.equal(defaultValue.orElse(null), that.defaultValue.orElse(null))
            && NestedValues.equal(originDefault.orElse(null), that.originDefault.orElse(null))
            && comment.equals(that.comment)
            && generator.equals(that.generator)
            && onUpdate.equals(that.onUpdate)
            && mysqlType.equals(that.mysqlType));
  }

  @Override
  public int hashCode() {
    return Objects.hash(id, name);
  }
}
