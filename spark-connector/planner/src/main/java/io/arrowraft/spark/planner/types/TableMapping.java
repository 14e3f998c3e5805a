package io.arrowraft.spark.planner.types;

import io.arrowraft.spark.planner.options.NativeTypes;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * A table as Spark sees it. A column that was declared in MySQL's dialect has the type and the
 * values that Spark's JDBC source would return, except for the {@link NativeTypes}:
 *
 * <pre>
 * Declaration   Stored value          Value in Spark
 * TINYINT(1)    5                     true
 * DATETIME      2025-01-31 12:00:00   that time in the session's zone, as a TIMESTAMP
 * DATE          0000-00-00            NULL
 * </pre>
 *
 * @param timeZone the id of the session's time zone
 */
public record TableMapping(TableSchema table, NativeTypes nativeTypes, String timeZone) {
  private static final Set<String> WITH_ZERO_DATES =
      Set.of("date", "datetime", "timestamp", "year");
  private static final Set<Object> BOOLEAN_VALUES = Set.of((byte) 0, (byte) 1);

  /** Returns the mapping in the time zone of the calling thread's session. */
  public static TableMapping of(TableSchema table, NativeTypes nativeTypes) {
    return new TableMapping(table, nativeTypes, SQLConf.get().sessionLocalTimeZone());
  }

  /** Returns the mapping under which Spark sees the stored values. */
  public static TableMapping stored(TableSchema table) {
    return new TableMapping(table, NativeTypes.ALL, "UTC");
  }

  /** Returns whether a mapping can apply to a declared type, which a schema must then record. */
  public static boolean appliesTo(MySqlType type) {
    return WITH_ZERO_DATES.contains(type.name()) || TypeConversion.of(type).isPresent();
  }

  /** Returns whether a mapping can apply to a column. */
  public static boolean appliesTo(Column column) {
    return column.mysqlType().filter(TableMapping::appliesTo).isPresent();
  }

  /** Returns whether a type is the one to which a column is converted by default. */
  public static boolean isConvertedType(Column column, DataType type) {
    return column
        .mysqlType()
        .flatMap(TypeConversion::of)
        .filter(conversion -> conversion.resultType().equals(type))
        .isPresent();
  }

  /** Returns the conversion of a column, or empty if Spark sees its stored values. */
  public Optional<MappedColumn> mapped(Column column) {
    return mapped(column, conversion(column)).filter(MappedColumn::changesValues);
  }

  /**
   * Returns the conversion for the values that a statement writes, or empty if they need none.
   *
   * @param written the column's stored type or its converted type
   */
  public Optional<MappedColumn> forWriting(
      Column column, org.apache.spark.sql.types.DataType written) {
    return mapped(
        column,
        column
            .mysqlType()
            .flatMap(TypeConversion::of)
            .filter(any -> !written.equals(SparkTypes.toSpark(column.type()))));
  }

  private Optional<MappedColumn> mapped(Column column, Optional<TypeConversion> conversion) {
    return column
        .mysqlType()
        .filter(TableMapping::appliesTo)
        .map(
            type ->
                new MappedColumn(
                    column.name(),
                    conversion.orElse(null),
                    hidesZeroDates(column),
                    type.fractionDigits(),
                    DateTimeUtils.getZoneId(timeZone)));
  }

  private Optional<TypeConversion> conversion(Column column) {
    return column
        .mysqlType()
        .flatMap(TypeConversion::of)
        .filter(conversion -> !nativeTypes.contains(conversion.nativeType()))
        .filter(conversion -> conversion != TypeConversion.BOOLEAN || hasBooleanDefault(column));
  }

  /**
   * Spark fills in omitted columns itself, so it would store 1 for {@code TINYINT(1) DEFAULT 3}.
   */
  private boolean hasBooleanDefault(Column column) {
    return !column.hasDefaultExpression()
        && table.identityOf(column).isEmpty()
        && column.defaultValue().map(BOOLEAN_VALUES::contains).orElse(true);
  }

  private boolean hidesZeroDates(Column column) {
    return !nativeTypes.contains(NativeTypes.Type.ZERO_DATE)
        && column.mysqlType().filter(type -> WITH_ZERO_DATES.contains(type.name())).isPresent()
        && !type(column).isNumeric();
  }

  /** Returns whether Spark sees the stored values of a column. */
  public boolean isStored(Column column) {
    return conversion(column).isEmpty() && !hidesZeroDates(column);
  }

  /** Returns the declared type that Spark sees. */
  public DataType type(Column column) {
    return conversion(column).map(TypeConversion::resultType).orElse(column.declared());
  }

  /** Returns whether a column can be NULL in Spark. */
  public boolean isNullable(Column column) {
    return column.nullable() || hidesZeroDates(column) || isOmittedAsNull(column);
  }

  /** A converted type may have no spare value that could stand for an omitted generated column. */
  private boolean isOmittedAsNull(Column column) {
    return column.isComputed() && conversion(column).isPresent();
  }

  public StructField field(Column column) {
    return DataTypes.createStructField(
        column.name(), SparkTypes.toSpark(type(column)), isNullable(column));
  }

  public StructType schema() {
    return new StructType(table.columns().stream().map(this::field).toArray(StructField[]::new));
  }

  /**
   * Returns the literal that Spark must write for an omitted column.
   *
   * @param stored the column's default or placeholder; null if it has none
   */
  public Literal omittedValue(Column column, @Nullable Object stored) {
    Object written =
        stored == null || isOmittedAsNull(column)
            ? null
            : mapped(column).map(mapped -> mapped.toWritten(stored)).orElse(stored);
    return CatalystValues.literal(written, field(column).dataType());
  }
}
