package io.arrowraft.spark.planner.statistics;

import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The statistics of a table, as collected automatically or by {@code ANALYZE}.
 *
 * @param timestamp the timestamp at which the rows were counted
 * @param reportedRows the stores' estimate at that time, which lags behind writes and includes
 *     other keys in the table's regions
 * @param columns column distributions by column id
 */
public record TableStatistics(
    long timestamp, long rows, long reportedRows, Map<Long, ColumnDistribution> columns) {
  /** The statistics of a table that has never been analyzed. */
  public static final TableStatistics NONE = new TableStatistics(0, 0, 0, Map.of());

  /**
   * A table with at least this many rows is analyzed automatically. The rows of a smaller one are
   * counted when a query is planned.
   */
  public static final long LARGE_ROWS = 65_536;

  public TableStatistics {
    columns = Collections.unmodifiableMap(new TreeMap<>(columns));
  }

  /** Returns a column's distribution, or empty unless it was analyzed with its current type. */
  public Optional<ColumnDistribution> of(Column column) {
    return Optional.ofNullable(columns.get(column.id()))
        .filter(found -> found.histogram().type().equals(column.declared()));
  }

  /** Returns whether the table had at least {@link #LARGE_ROWS} rows. */
  public boolean isLarge() {
    return rows >= LARGE_ROWS;
  }

  /** Returns the columns whose distribution is missing or outdated at a timestamp. */
  public List<Column> staleAmong(List<Column> used, long rowsNow, long now) {
    return used.stream()
        .filter(column -> of(column).map(known -> known.isStale(rowsNow, now)).orElse(true))
        .toList();
  }

  /**
   * Estimates the table's current size from the size that the stores report now. Reported counts
   * lag behind writes, so a count between {@code reportedRows} and {@code rows} is treated as
   * unchanged. A count outside that interval is treated as growth or shrinkage.
   */
  public RangeSize scaledTo(RangeSize now) {
    long low = Math.min(rows, reportedRows);
    long high = Math.max(rows, reportedRows);
    return now.withRows(
        now.bytes() > 0 && now.rows() < low
            ? Math.round((double) rows * now.rows() / low)
            : rows + Math.max(0, now.rows() - high));
  }

  /**
   * Returns these statistics, supplemented by the earlier statistics of the table's other columns.
   */
  public TableStatistics mergedWith(TableStatistics before, TableSchema schema) {
    Map<Long, ColumnDistribution> all = new TreeMap<>(columns);
    for (Column column : schema.columns()) {
      before.of(column).ifPresent(kept -> all.putIfAbsent(column.id(), kept));
    }
    return new TableStatistics(timestamp, rows, reportedRows, rows == 0 ? Map.of() : all);
  }
}
