package io.arrowraft.spark.statistics;

import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Statistics of a table: what {@code ANALYZE} has found.
 *
 * @param timestamp at which the rows were counted
 * @param reportedRows what the stores made of them then, which lags behind writes and includes
 *     other keys in the table's regions
 * @param columns by id
 */
public record TableStatistics(
    long timestamp, long rows, long reportedRows, Map<Long, ColumnDistribution> columns) {
  /** Of a table that was never analysed. */
  public static final TableStatistics NONE = new TableStatistics(0, 0, 0, Map.of());

  public TableStatistics {
    columns = Collections.unmodifiableMap(new TreeMap<>(columns));
  }

  /** Empty unless the column was analysed, with the type that it has now. */
  public Optional<ColumnDistribution> of(Column column) {
    return Optional.ofNullable(columns.get(column.id()))
        .filter(found -> found.histogram().type().equals(column.declared()));
  }

  /**
   * The table's size now. A report between that of then and the count of then has only become more
   * exact; what goes beyond is growth or loss.
   */
  public RangeSize scaledTo(RangeSize now) {
    if (now.counted() || rows == 0) {
      return now;
    }
    long low = Math.min(rows, reportedRows);
    long high = Math.max(rows, reportedRows);
    return now.withRows(
        now.bytes() > 0 && now.rows() < low
            ? Math.round((double) rows * now.rows() / low)
            : rows + Math.max(0, now.rows() - high));
  }

  /** These, and of the table's other columns what was known before. */
  public TableStatistics over(TableStatistics before, TableSchema schema) {
    Map<Long, ColumnDistribution> all = new TreeMap<>(columns);
    for (Column column : schema.columns()) {
      before.of(column).ifPresent(kept -> all.putIfAbsent(column.id(), kept));
    }
    return new TableStatistics(timestamp, rows, reportedRows, rows == 0 ? Map.of() : all);
  }
}
