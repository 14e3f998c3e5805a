package io.arrowraft.spark.shared.pushdown;

import io.arrowraft.spark.shared.types.SparkTypes;
import io.arrowraft.spark.shared.types.TableMapping;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;

/**
 * The metadata column that has the stored values of a column which a {@link TableMapping} may
 * convert, such as {@code _native_active} for {@code active TINYINT(1)}. Conversions lose
 * information, so updates use it to identify rows and to keep the values that they do not assign.
 */
public record NativeColumn(TableSchema table, Column column) implements MetadataColumn {
  public static List<NativeColumn> of(TableSchema table) {
    return table.columns().stream()
        .filter(TableMapping::appliesTo)
        .map(column -> new NativeColumn(table, column))
        .toList();
  }

  public static Optional<NativeColumn> named(TableSchema table, String name) {
    return of(table).stream()
        .filter(metadata -> metadata.name().equalsIgnoreCase(name))
        .findFirst();
  }

  /** Returns the column at a position of a scan, or empty if that is another kind of column. */
  public static Optional<NativeColumn> at(TableSchema table, int position) {
    int index = position - HiddenColumn.endPosition(table);
    return index < 0
        ? Optional.empty()
        : Optional.of(new NativeColumn(table, table.columns().get(index)));
  }

  /**
   * Returns the field that has the stored values of a column: its own, or that of its metadata
   * column.
   */
  public static StructField storedField(TableMapping mapping, Column column) {
    return mapping.isStored(column)
        ? SparkTypes.field(column)
        : new NativeColumn(mapping.table(), column).field();
  }

  /** Returns the position in a scan, which is after those of the other metadata columns. */
  public int position() {
    return HiddenColumn.endPosition(table) + table.indexOf(column.id());
  }

  public StructField field() {
    return DataTypes.createStructField(name(), dataType(), isNullable());
  }

  @Override
  public String name() {
    return HiddenColumn.freeName(table, "_native_" + column.name());
  }

  @Override
  public DataType dataType() {
    return SparkTypes.toSpark(column.type());
  }

  /** Returns false only for a key. An update passes NULL for the other columns that it assigns. */
  @Override
  public boolean isNullable() {
    return !table.primaryKeyColumns().contains(column);
  }

  @Override
  public String comment() {
    return "Stored value of " + column.name();
  }
}
