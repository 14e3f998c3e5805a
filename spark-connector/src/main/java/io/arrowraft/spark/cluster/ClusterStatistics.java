package io.arrowraft.spark.cluster;

import io.arrowraft.coprocessor.read.RegionShare;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.statistics.RangeSize;
import io.arrowraft.spark.statistics.TableStatistics;
import io.arrowraft.table.TableSchema;
import java.util.List;

/**
 * Statistics of a cluster: what its stores count, and what it keeps. Safe for use by any thread.
 */
public interface ClusterStatistics {
  /** How much the regions have in their ranges: counted where that is cheap, else as reported. */
  RangeSize size(List<RegionShare> regions);

  /**
   * Counts the rows or index entries in some ranges of one table.
   *
   * @param most where counting stops; the result is not {@link RangeSize#counted} then
   */
  RangeSize count(List<KeyRange> ranges, long most);

  /** What is kept for a table, as of a minute ago or later. */
  TableStatistics kept(long tableId);

  /** What is kept for a table now; {@link #kept} goes by it from here on. */
  TableStatistics reload(long tableId);

  /** Keeps what was found of a table, beside what is known of its other columns. */
  void keep(TableSchema table, TableStatistics found);
}
