package io.arrowraft.sql.execute.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.cluster.RowSizes;
import io.arrowraft.spark.cluster.TikvCluster;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.function.Supplier;

/** Estimates the sizes of tables and key ranges with the connector's statistics. Thread-safe. */
public final class StoredSizes {
  /** Rows are counted up to this number. Larger ranges are estimated from their regions. */
  private static final long COUNTED_MAX = 4_096;

  /** A count costs more than reading a few rows, so a small count is reused for ten seconds. */
  private static final long REUSED_ROWS_MAX = 1_000;

  private static final long REUSED_MICROS = 10_000_000;
  private static final int REUSED_COUNTS_MAX = 1_024;

  private record Count(long rows, long micros) {}

  private final Cache<KeyRange, Count> recent =
      Caffeine.newBuilder().maximumSize(REUSED_COUNTS_MAX).executor(Runnable::run).build();
  private final Supplier<TikvCluster> cluster;

  public StoredSizes(Supplier<TikvCluster> cluster) {
    this.cluster = cluster;
  }

  /** Makes the next estimates count their rows. */
  public void discardCounts() {
    recent.invalidateAll();
  }

  /**
   * Returns the total size of tables if each of them is small, and otherwise {@code
   * Long.MAX_VALUE}.
   *
   * @param mayCount whether the stores may be called for a table without a recent count
   */
  public long rowsOfSmallTables(List<KeyRange> tables, boolean mayCount, long nowMicros) {
    long total = 0;
    for (KeyRange table : tables) {
      long rows = recentRows(table, nowMicros);
      if (rows < 0 && mayCount) {
        rows = count(List.of(table), REUSED_ROWS_MAX + 1, nowMicros);
      }
      if (rows < 0) {
        return Long.MAX_VALUE;
      }
      total += rows;
    }
    return total;
  }

  /** Returns a recent count, or -1. */
  private long recentRows(KeyRange range, long nowMicros) {
    Count known = recent.getIfPresent(range);
    return known != null && Math.abs(nowMicros - known.micros()) < REUSED_MICROS
        ? known.rows()
        : -1;
  }

  /** Counts rows, or returns -1 if they reach a limit. */
  private long count(List<KeyRange> ranges, long limit, long nowMicros) {
    var size = cluster.get().statistics().count(ranges, limit);
    if (size.counted() && ranges.size() == 1 && size.rows() <= REUSED_ROWS_MAX) {
      recent.put(ranges.get(0), new Count(size.rows(), nowMicros));
    }
    return size.counted() ? size.rows() : -1;
  }

  /**
   * @param index the index whose entries the ranges contain, or null if they contain rows
   */
  double rows(TableSchema table, IndexSchema index, List<KeyRange> ranges, long nowMicros) {
    long rows = ranges.size() == 1 ? recentRows(ranges.get(0), nowMicros) : -1;
    rows = rows < 0 ? count(ranges, COUNTED_MAX, nowMicros) : rows;
    if (rows >= 0) {
      return (double) rows;
    }
    TikvCluster source = cluster.get();
    var regions = source.regions(ranges);
    var size =
        index == null ? RowSizes.of(source, table, regions) : source.statistics().size(regions);
    return Math.max(COUNTED_MAX, size.rows());
  }
}
