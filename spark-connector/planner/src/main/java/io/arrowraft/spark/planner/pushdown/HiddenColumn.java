package io.arrowraft.spark.planner.pushdown;

import io.arrowraft.coprocessor.plan.ScanColumn;
import io.arrowraft.spark.planner.types.SparkTypes;
import io.arrowraft.table.ColumnSource;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructField;

/**
 * A metadata column, which a query returns only if it selects it by name. In a scan, metadata
 * columns follow the table's columns.
 */
public record HiddenColumn(
    String name, int position, DataType type, ColumnSource source, String comment)
    implements MetadataColumn {
  // Offsets from the position of the row id, which is reserved even if the table has none.
  private static final int COMMIT_TS_OFFSET = 1;
  private static final int REGION_ID_OFFSET = 2;

  /**
   * Returns a table's metadata columns: {@code _row_id} (only without a primary key), {@code
   * _commit_ts} and {@code _region_id}.
   */
  public static List<HiddenColumn> of(TableSchema table) {
    int first = RowIdColumn.position(table);
    List<HiddenColumn> all = new ArrayList<>();
    RowIdColumn.of(table)
        .ifPresent(
            id ->
                all.add(
                    new HiddenColumn(
                        id.name(),
                        first,
                        id.type(),
                        new ColumnSource.Handle(),
                        "Hidden key of the row")));
    all.add(
        new HiddenColumn(
            commitTimestamp(table),
            first + COMMIT_TS_OFFSET,
            DataType.BIGINT,
            ColumnSource.Metadata.COMMIT_TS,
            "Commit timestamp of the row's last write"));
    all.add(
        new HiddenColumn(
            freeName(table, "_region_id"),
            first + REGION_ID_OFFSET,
            DataType.BIGINT,
            ColumnSource.Metadata.REGION_ID,
            "Id of the region from which the row was read"));
    return all;
  }

  /** Returns the first position after the hidden columns. */
  static int endPosition(TableSchema table) {
    return of(table).stream().mapToInt(HiddenColumn::position).max().orElseThrow() + 1;
  }

  /** Returns the name of the commit timestamp column. */
  public static String commitTimestamp(TableSchema table) {
    return freeName(table, "_commit_ts");
  }

  public static Optional<HiddenColumn> at(TableSchema table, int position) {
    return position < table.columns().size()
        ? Optional.empty()
        : of(table).stream().filter(column -> column.position == position).findFirst();
  }

  /** Prefixes a name with underscores until no table column has it. */
  static String freeName(TableSchema table, String name) {
    return table.column(name).isPresent() ? freeName(table, "_" + name) : name;
  }

  /**
   * Returns the column for a scan plan. Column ids count down from that of the row id, which is -1
   * as in TiDB.
   */
  public ScanColumn scanColumn(TableSchema table) {
    return new ScanColumn(
        RowIdColumn.position(table) - 1L - position, type, source, Optional.empty());
  }

  public StructField field() {
    return DataTypes.createStructField(name, dataType(), isNullable());
  }

  @Override
  public org.apache.spark.sql.types.DataType dataType() {
    return SparkTypes.toSpark(type);
  }

  @Override
  public boolean isNullable() {
    return source instanceof ColumnSource.Metadata;
  }
}
