package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;

/**
 * A metadata column that has the stored values of a column which a {@link TableMapping} may
 * convert, such as {@code _native_active} for {@code active TINYINT(1)}. Conversions lose
 * information, so updates use it to keep the values that they do not assign, and pass NULL in it
 * for the others.
 *
 * @param isRowId whether this is the second such column of a primary key column, which identifies
 *     the row even if the key is assigned
 */
public record NativeColumn(TableSchema table, Column column, boolean isRowId)
    implements MetadataColumn {
  public NativeColumn(TableSchema table, Column column) {
    this(table, column, false);
  }

  /** Returns one metadata column for each column that may be converted. */
  public static List<NativeColumn> of(TableSchema table) {
    return table.columns().stream()
        .filter(TableMapping::appliesTo)
        .map(column -> new NativeColumn(table, column))
        .toList();
  }

  /** Like {@link #of}, followed by the columns of the row id. */
  public static List<NativeColumn> all(TableSchema table) {
    Stream<NativeColumn> rowId =
        table.primaryKeyColumns().stream()
            .filter(TableMapping::appliesTo)
            .map(key -> new NativeColumn(table, key, true));
    return Stream.concat(of(table).stream(), rowId).toList();
  }

  public static Optional<NativeColumn> named(TableSchema table, String name) {
    // Computing a name searches the table's columns, so the suffix is compared first.
    String lowerCase = name.toLowerCase(Locale.ROOT);
    return all(table).stream()
        .filter(metadata -> lowerCase.endsWith(metadata.column.name().toLowerCase(Locale.ROOT)))
        .filter(metadata -> metadata.name().equalsIgnoreCase(name))
        .findFirst();
  }

  /** Returns the column at a position of a scan, or empty if that is another kind of column. */
  public static Optional<NativeColumn> at(TableSchema table, int position) {
    int offset = position - HiddenColumn.endPosition(table);
    int width = table.columns().size();
    return offset < 0
        ? Optional.empty()
        : Optional.of(
            new NativeColumn(table, table.columns().get(offset % width), offset >= width));
  }

  /**
   * Returns the field that has the stored values of a column: its own, or that of a metadata
   * column.
   */
  public static StructField storedField(TableMapping mapping, Column column) {
    TableSchema table = mapping.table();
    return mapping.isStored(column)
        ? SparkTypes.field(column)
        : new NativeColumn(table, column, table.primaryKeyColumns().contains(column)).field();
  }

  /** Returns the position in a scan, which is after the other metadata columns. */
  public int position() {
    return HiddenColumn.endPosition(table)
        + (isRowId ? table.columns().size() : 0)
        + table.indexOf(column.id());
  }

  public StructField field() {
    return DataTypes.createStructField(name(), dataType(), isNullable());
  }

  @Override
  public String name() {
    return HiddenColumn.freeName(table, (isRowId ? "_key_" : "_native_") + column.name());
  }

  @Override
  public DataType dataType() {
    return SparkTypes.toSpark(column.type());
  }

  @Override
  public boolean isNullable() {
    return !isRowId;
  }

  @Override
  public String comment() {
    return "Stored value of " + column.name();
  }
}
