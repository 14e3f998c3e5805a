package io.arrowraft.spark.planner.statistics.analyze;

import io.arrowraft.spark.planner.error.TikvException;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Selects the columns whose statistics are collected. */
public final class AnalyzedColumns {
  private AnalyzedColumns() {}

  /**
   * Returns false for nested, VARIANT, interval and VOID columns, for which Spark's optimizer uses
   * no statistics, and for JSON and strings with a Spark collation, whose order differs from that
   * of a histogram.
   */
  public static boolean supports(Column column) {
    return column.type().isScalar()
        && column.type().kind() != DataType.Kind.JSON
        && !(column.type() instanceof DataType.Domain);
  }

  /** Returns the primary key columns, the indexed columns and all previously analyzed columns. */
  public static List<Column> byDefault(TableSchema table, TableStatistics known) {
    Set<Long> ids = new TreeSet<>(known.columns().keySet());
    table.keyColumns().forEach(column -> ids.add(column.id()));
    table.indexes().forEach(index -> ids.addAll(index.columnIds()));
    return table.columns().stream().filter(column -> ids.contains(column.id())).toList();
  }

  /** Returns the columns with these names, or fails if one does not exist. */
  public static List<Column> named(TableSchema table, List<String> names) {
    return names.stream()
        .map(name -> table.column(name).orElseThrow(() -> unknown(table, name)))
        .distinct()
        .toList();
  }

  private static RuntimeException unknown(TableSchema table, String name) {
    return TikvException.of(
        TikvException.Code.INVALID_REQUEST,
        "Cannot analyze table %s: column '%s' does not exist. Available columns: %s."
            .formatted(
                table.tableName(), name, table.columns().stream().map(Column::name).toList()));
  }
}
