package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.spark.planner.types.TableMapping;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;

/**
 * The metadata column that exposes the hidden row id of a table without a primary key.
 *
 * @param type BIGINT, or BINARY if columns precede the row id in the key. The value is then the
 *     whole encoded handle, because the number alone does not locate a row
 */
public record RowIdColumn(String name, DataType type) {
  /**
   * Returns the column, or empty if the table has a primary key. Its name is {@code _row_id}, with
   * extra leading underscores if that is taken.
   */
  public static Optional<RowIdColumn> of(TableSchema table) {
    if (!table.primaryKeyColumns().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(new RowIdColumn(HiddenColumn.freeName(table, "_row_id"), typeIn(table)));
  }

  /** Returns the column's type in a table without a primary key. */
  public static DataType typeIn(TableSchema table) {
    return table.primaryKey().isComposite() ? DataType.BINARY : DataType.BIGINT;
  }

  /** Returns the columns that identify a row: the primary key, or else the row id. */
  public static StructType rowId(TableSchema table) {
    return rowId(TableMapping.stored(table));
  }

  /**
   * Like {@link #rowId(TableSchema)}, with a {@link NativeColumn} for each converted key column.
   */
  public static StructType rowId(TableMapping mapping) {
    TableSchema table = mapping.table();
    return new StructType(
        of(table)
            .map(hidden -> Stream.of(hidden.field()))
            .orElseGet(
                () ->
                    table.primaryKeyColumns().stream()
                        .map(key -> NativeColumn.storedField(mapping, key)))
            .toArray(StructField[]::new));
  }

  /** Returns the column's position in a scan, which is directly after the table's columns. */
  public static int position(TableSchema table) {
    return table.columns().size();
  }

  public StructField field() {
    return DataTypes.createStructField(name, SparkTypes.toSpark(type), false);
  }
}
