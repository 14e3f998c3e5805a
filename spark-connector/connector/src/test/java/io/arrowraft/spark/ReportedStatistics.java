package io.arrowraft.spark;

import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.cluster.connection.ClusterStatistics;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.table.Column;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;

/**
 * Fake statistics that use only reported region sizes, without counting rows or persisting
 * anything.
 */
final class ReportedStatistics implements ClusterStatistics {
  @Override
  public RangeSize size(List<RegionSlice> regions) {
    return RangeSize.reported(regions);
  }

  @Override
  public RangeSize count(List<KeyRange> ranges, long limit) {
    throw new UnsupportedOperationException("count");
  }

  @Override
  public TableStatistics cached(long tableId) {
    return TableStatistics.NONE;
  }

  @Override
  public TableStatistics reload(long tableId) {
    return TableStatistics.NONE;
  }

  @Override
  public void prefetch(long tableId) {}

  @Override
  public Optional<RangeSize> analyzedSize(long tableId) {
    return Optional.empty();
  }

  @Override
  public void discardCounts(long tableId) {}

  @Override
  public void analyze(TableSchema table, List<Column> columns, TikvReadOptions options) {
    throw new UnsupportedOperationException("analyze");
  }

  @Override
  public void analyzeLater(
      TableSchema table, List<Column> columns, long rows, TikvReadOptions options) {}
}
