package io.arrowraft.coprocessor.plan;

import io.arrowraft.keys.Bytes;
import io.arrowraft.table.Column;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.ColumnValue;
import io.arrowraft.table.DataType;
import io.arrowraft.table.NestedValues;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.TextType;
import io.arrowraft.table.encoding.PackedTime;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An output column of a scan.
 *
 * @param source whether the column is stored in the row's value or in its key
 * @param type the type of the values that the scan returns. A struct at any depth may list only
 *     some of the stored fields; the others are skipped.
 * @param defaultValue the value for rows written before the column was added; empty means NULL. For
 *     a nested column, it is a BINARY literal with the stored form of the entire column value, to
 *     which the path is applied.
 * @param unsigned whether the values are stored as unsigned integers
 * @param path the part of the column to read
 */
public record ScanColumn(
    long columnId,
    DataType type,
    ColumnSource source,
    Optional<Expression.Literal> defaultValue,
    boolean unsigned,
    ColumnPath path) {
  public ScanColumn {
    Objects.requireNonNull(path, "path");
    Objects.requireNonNull(type, "type");
    Objects.requireNonNull(source, "source");
    Objects.requireNonNull(defaultValue, "defaultValue");
    boolean takesUnsigned =
        type.isInteger() || (type instanceof DataType.Decimal decimal && decimal.scale() == 0);
    if (unsigned && (!takesUnsigned || source instanceof ColumnSource.Handle)) {
      throw new PlanException(
          PlanException.Code.MALFORMED,
          "Column id " + columnId + " of type " + type.sql() + " cannot be stored unsigned");
    }
    if ((!type.isScalar() || !path.isWhole()) && !(source instanceof ColumnSource.Value)) {
      throw new PlanException(
          PlanException.Code.MALFORMED,
          "Column id " + columnId + " is nested and cannot be read from " + source);
    }
  }

  /** Creates a column without a path. */
  public ScanColumn(
      long columnId,
      DataType type,
      ColumnSource source,
      Optional<Expression.Literal> defaultValue,
      boolean unsigned) {
    this(columnId, type, source, defaultValue, unsigned, ColumnPath.WHOLE);
  }

  /** Creates a column that has no path and is not stored as an unsigned integer. */
  public ScanColumn(
      long columnId,
      DataType type,
      ColumnSource source,
      Optional<Expression.Literal> defaultValue) {
    this(columnId, type, source, defaultValue, false);
  }

  /** Creates the scan column for a table column. */
  public static ScanColumn of(TableSchema schema, Column column) {
    return of(schema, column, ColumnPath.WHOLE, column.declared());
  }

  /**
   * Creates the scan column for a part of a table column.
   *
   * @param declared the declared type of the path's result
   */
  public static ScanColumn of(
      TableSchema schema, Column column, ColumnPath path, DataType declared) {
    return new ScanColumn(
        column.id(),
        declared instanceof TextType && path.isWhole() ? DataType.STRING : declared.valueType(),
        schema.sourceOf(column),
        column.originDefault().map(value -> defaultOf(column, value)),
        declared instanceof DataType.Unsigned,
        path);
  }

  /**
   * Returns the scan columns into which a query splits a table column: each field of a struct,
   * recursively, and a null flag for each nested value.
   */
  public static List<ScanColumn> partsOf(TableSchema schema, Column column) {
    return partsOf(schema, column, ColumnPath.WHOLE, column.declared()).toList();
  }

  private static Stream<ScanColumn> partsOf(
      TableSchema schema, Column column, ColumnPath path, DataType declared) {
    if (declared.isScalar()) {
      return Stream.of(of(schema, column, path, declared));
    }
    return Stream.concat(
        Stream.of(of(schema, column, path.extracting(new ColumnPath.Presence()), DataType.BOOLEAN)),
        declared instanceof DataType.StructType struct
            ? struct.fields().stream()
                .flatMap(field -> partsOf(schema, column, path.field(field.id()), field.type()))
            : Stream.of(of(schema, column, path, declared)));
  }

  private static Expression.Literal defaultOf(Column column, Object value) {
    return !column.type().isScalar()
        ? Expression.Literal.of(
            DataType.BINARY, Bytes.wrap(NestedValues.encode(column.declared(), value)))
        : literalOf(
            column.name(),
            column.type() instanceof TextType ? DataType.STRING : column.type(),
            value);
  }

  /** Returns whether the column is an ARRAY, MAP, STRUCT or VARIANT value, or a part of one. */
  public boolean isNested() {
    return !type.isScalar() || !path.isWhole();
  }

  /**
   * Returns the column that a column chunk stores for this one. A chunk holds a nested value as the
   * bytes of its stored form, so scans that select different fields of it share one chunk column.
   */
  public ScanColumn inChunk() {
    return !type.isScalar() && path.extraction() instanceof ColumnPath.Value
        ? new ScanColumn(columnId, DataType.BINARY, source, defaultValue, false, path)
        : this;
  }

  /** Converts a value in a form that {@link ColumnValue#canonical} accepts to a literal. */
  public static Expression.Literal literalOf(String name, DataType type, Object value) {
    Object canonical = ColumnValue.canonical(name, type, value);
    return Expression.Literal.of(
        type,
        physical(
            type, type instanceof DataType.Domain domain ? domain.toStored(canonical) : canonical));
  }

  private static Object physical(DataType type, Object canonical) {
    return switch (type.kind()) {
      case TINYINT, SMALLINT, INTEGER, BIGINT -> ((Number) canonical).longValue();
      case DATE -> ((LocalDate) canonical).toEpochDay();
      case TIMESTAMP -> PackedTime.microsOf((Instant) canonical);
      case TIMESTAMP_NTZ -> PackedTime.microsOf((LocalDateTime) canonical);
      case BINARY -> Bytes.copyOf((byte[]) canonical);
      default -> canonical;
    };
  }
}
