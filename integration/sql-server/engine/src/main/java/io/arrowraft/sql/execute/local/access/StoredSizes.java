package io.arrowraft.sql.execute.local.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.cluster.RowSizes;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Estimates the sizes of tables and key ranges with the connector's statistics. Thread-safe. */
public final class StoredSizes {
  /** Rows are counted up to this number. Larger ranges are estimated from their regions. */
  private static final long COUNTED_MAX = 4_096;

  private static final long SMALL_ROWS_MAX = 1_000;

  /** A count costs more than reading a few rows, so an estimate is reused for ten seconds. */
  private static final long REUSED_MICROS = 10_000_000;

  private static final int REUSED_COUNTS_MAX = 1_024;

  /** A number of rows, or only a lower bound if counting stopped at its limit. */
  private record Count(long rows, boolean lowerBound, long micros) {}

  private final Cache<KeyRange, Count> recent =
      Caffeine.newBuilder().maximumSize(REUSED_COUNTS_MAX).executor(Runnable::run).build();
  private final Function<Boolean, ReadableCluster> cluster;

  /** Creates the estimator from a function that returns the cluster, for stale reads or others. */
  public StoredSizes(Function<Boolean, ReadableCluster> cluster) {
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
  public long rowsOfSmallTables(List<KeyRange> tables, boolean mayCount, StatementContext context) {
    long total = 0;
    for (KeyRange table : tables) {
      Count known = recent(table, context);
      if (known == null && mayCount) {
        known = count(List.of(table), SMALL_ROWS_MAX + 1, context);
      }
      if (known == null || known.lowerBound() || known.rows() > SMALL_ROWS_MAX) {
        return Long.MAX_VALUE;
      }
      total += known.rows();
    }
    return total;
  }

  /** Returns a recent count, or null. */
  private Count recent(KeyRange range, StatementContext context) {
    Count known = recent.getIfPresent(range);
    return known != null && Math.abs(context.startMicros() - known.micros()) < REUSED_MICROS
        ? known
        : null;
  }

  private Count count(List<KeyRange> ranges, long limit, StatementContext context) {
    RangeSize size = cluster.apply(context.reads().isStale()).statistics().count(ranges, limit);
    return remember(ranges, new Count(size.rows(), !size.counted(), context.startMicros()));
  }

  private Count remember(List<KeyRange> ranges, Count count) {
    if (ranges.size() == 1) {
      recent.put(ranges.get(0), count);
    }
    return count;
  }

  /**
   * @param index the index whose entries the ranges contain, or null if they contain rows
   */
  double rows(
      TableSchema table, IndexSchema index, List<KeyRange> ranges, StatementContext context) {
    Count known = ranges.size() == 1 ? recent(ranges.get(0), context) : null;
    if (known == null || known.lowerBound()) {
      known = count(ranges, COUNTED_MAX, context);
    }
    if (known.lowerBound()) {
      long rows = Math.max(COUNTED_MAX, estimate(table, index, ranges, context).rows());
      known = remember(ranges, new Count(rows, false, context.startMicros()));
    }
    return (double) known.rows();
  }

  private RangeSize estimate(
      TableSchema table, IndexSchema index, List<KeyRange> ranges, StatementContext context) {
    ReadableCluster source = cluster.apply(context.reads().isStale());
    if (index != null) {
      return source.statistics().size(source.regions(ranges));
    }
    return Optional.of(table.tableId())
        .filter(id -> ranges.equals(List.of(TableKeys.tableRange(id))))
        .flatMap(source.statistics()::analyzedSize)
        .orElseGet(() -> RowSizes.of(source, table, source.regions(ranges)));
  }
}
