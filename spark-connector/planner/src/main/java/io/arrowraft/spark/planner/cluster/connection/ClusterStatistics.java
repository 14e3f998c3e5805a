package io.arrowraft.spark.planner.cluster.connection;

import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;

/** Access to row counts from the stores and to persisted table statistics. Thread-safe. */
public interface ClusterStatistics {

  /** Returns the statistics for planning a stale read, which avoid requests to other zones. */
  default ClusterStatistics stale() {
    return this;
  }

  /**
   * Returns the size of the given ranges: counted where that is cheap, and otherwise as reported by
   * the regions.
   */
  RangeSize size(List<RegionSlice> regions);

  /**
   * Counts the rows or index entries in some ranges of one table.
   *
   * @param limit count limit; if it is reached, the result is not {@link RangeSize#counted}
   */
  RangeSize count(List<KeyRange> ranges, long limit);

  /** Returns the persisted statistics of a table from a cache that is at most one minute old. */
  TableStatistics cached(long tableId);

  /** Loads the current statistics of a table and updates the cache behind {@link #cached}. */
  TableStatistics reload(long tableId);

  /** Starts to load what {@link #cached} and {@link #analyzedSize} need, without waiting for it. */
  void prefetch(long tableId);

  /**
   * Estimates the size of a table from its statistics and the growth that its regions report.
   * Returns empty unless the table is {@linkplain TableStatistics#isLarge large} and has been
   * analyzed.
   */
  Optional<RangeSize> analyzedSize(long tableId);

  /** Discards the cached row counts of a table that this process has written. */
  void discardCounts(long tableId);

  /** Collects statistics, and stores them together with those of the table's other columns. */
  void analyze(TableSchema table, List<Column> columns, TikvReadOptions options);

  /**
   * Like {@link #analyze}, but in the background, and only for columns whose stored statistics are
   * missing or outdated. Neither blocks nor fails.
   *
   * @param rows the estimated size of the table
   */
  void analyzeLater(TableSchema table, List<Column> columns, long rows, TikvReadOptions options);
}
