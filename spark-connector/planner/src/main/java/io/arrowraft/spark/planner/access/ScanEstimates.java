package io.arrowraft.spark.planner.access;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.kv.coprocessor.ReplicaRouting;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.pushdown.KeySelection;
import io.arrowraft.spark.planner.pushdown.TikvKeyRanges;
import io.arrowraft.spark.planner.pushdown.ValueRanges;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.Selectivity;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntries;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how many rows a scan reads and returns. Each estimate is fetched from the cluster
 * lazily and at most once.
 */
public final class ScanEstimates {
  /** Up to this many point lookups count as a small scan, regardless of row and table size. */
  private static final int POINTS_MAX = 16;

  /**
   * Maximum number of index entries that a store counts for an estimate (an index dive). Counting
   * this many takes a few milliseconds.
   */
  private static final long COUNTED_MAX = 4_096;

  /**
   * A histogram is too stale for index selection if it misses more than this fraction of the rows.
   */
  private static final double UNSEEN_MAX = 0.2;

  private final RegionLookups lookups;
  private final ReadableCluster cluster;
  private final TableSchema schema;
  private final KeySelection keys;
  private @Nullable RangeSize scanned;

  /**
   * Creates the estimates for one scan.
   *
   * @param conditions the scan's filters, over the table's columns
   */
  public ScanEstimates(RegionLookups lookups, TableSchema schema, List<Expression> conditions) {
    this.lookups = lookups;
    this.cluster = lookups.cluster();
    this.schema = schema;
    this.keys = TikvKeyRanges.rows(schema, conditions);
  }

  static boolean isFewPoints(KeySelection selection) {
    return selection.points() && selection.ranges().size() <= POINTS_MAX;
  }

  KeySelection keys() {
    return keys;
  }

  /** Starts to load the statistics for {@link #filtered}, without waiting for them. */
  public void prefetch(AccessPath path) {
    if (!isFewPoints(path.index().map(IndexAccess::keys).orElse(keys))) {
      cluster.statistics().prefetch(schema.tableId());
    }
  }

  /** Returns the estimated number of rows or index entries that the stores read. */
  public long rowsRead(AccessPath path) {
    return path.index().map(IndexAccess::entries).orElseGet(() -> scanned().rows());
  }

  /**
   * Estimates the rows that pass the scan's filters.
   *
   * @param sampled the sampling fraction
   */
  public FilteredRows filtered(AccessPath path, double sampled) {
    KeySelection read = path.index().map(IndexAccess::keys).orElse(keys);
    if (isFewPoints(read)) {
      return new FilteredRows(
          RangeSize.NOTHING.withRows(read.ranges().size()), TableStatistics.NONE, 0);
    }
    RangeSize size = scanned();
    double rows = rowsRead(path) * sampled;
    // Estimate at least one row: Spark treats zero as exact and multiplies other estimates by it.
    long passing =
        Math.max(Math.min(1, size.rows()), Math.round(rows * selectivity().of(read.remaining())));
    return new FilteredRows(
        size.bytes() == 0 ? size : size.withRows(passing), tableStatistics(), tableRows());
  }

  /** Returns the estimated input size of a table scan. */
  synchronized RangeSize scanned() {
    if (scanned == null) {
      scanned =
          isFewPoints(keys) ? RangeSize.NOTHING.withRows(keys.ranges().size()) : sizeOfRanges();
    }
    return scanned;
  }

  private RangeSize sizeOfRanges() {
    if (keys.points()) {
      return RangeSize.reported(lookups.regions(keys.ranges(), ReplicaRouting.AUTO))
          .withRows(keys.ranges().size());
    }
    return lookups
        .analyzedSize(schema)
        .flatMap(this::partOf)
        .orElseGet(() -> lookups.sizeOfRows(schema, keys.ranges()));
  }

  /** Estimates the key ranges from the histogram, unless they are cheap to count. */
  private Optional<RangeSize> partOf(RangeSize table) {
    if (isWholeTable()) {
      return Optional.of(table);
    }
    long rows = byHistogram(schema.keyColumns().get(0), keys.expressed());
    return rows < COUNTED_MAX || keys.expressed().isEmpty()
        ? Optional.empty()
        : Optional.of(table.withRows(rows));
  }

  /** Returns whether the filters leave the whole key range of the table. */
  public boolean isWholeTable() {
    return keys.ranges().equals(List.of(TableKeys.tableRange(schema.tableId())));
  }

  private TableStatistics tableStatistics() {
    return cluster.statistics().cached(schema.tableId());
  }

  private long tableRows() {
    return lookups
        .analyzedSize(schema)
        .map(RangeSize::rows)
        .orElseGet(
            () ->
                isWholeTable()
                    ? scanned().rows()
                    : Math.max(scanned().rows(), tableStatistics().rows()));
  }

  Selectivity selectivity() {
    return new Selectivity(schema, tableStatistics(), tableRows());
  }

  /**
   * Estimates the number of entries in the selected index ranges. Small estimates are replaced by a
   * count on the stores (MySQL's index dive), because updates may have made a rare value frequent
   * since the histogram was built, and looking up all its rows would be slow.
   *
   * @param isWorthCounting tests whether the index could still be chosen with a given entry count,
   *     in which case counting further is worthwhile
   */
  long entries(IndexSchema index, KeySelection entries, LongPredicate isWorthCounting) {
    if (entries.points()) {
      return entries.ranges().size();
    }
    long expected = byHistogram(IndexEntries.columnOf(schema, index, 0), entries.expressed());
    if (expected >= COUNTED_MAX) {
      return expected;
    }
    RangeSize first = cluster.statistics().count(entries.ranges(), COUNTED_MAX);
    if (first.counted()) {
      return first.rows();
    }
    return isWorthCounting.test(COUNTED_MAX)
        ? Math.max(COUNTED_MAX, cluster.statistics().size(cluster.regions(entries.ranges())).rows())
        : COUNTED_MAX;
  }

  /**
   * Estimates the rows that match conditions on one column. Returns 0 if the conditions involve
   * other columns or there is no recent histogram.
   */
  private long byHistogram(Column column, List<Expression> conditions) {
    if (!conditions.stream()
        .allMatch(each -> ValueRanges.express(schema, ValueRanges.inByteOrder(column), each))) {
      return 0;
    }
    return tableStatistics()
        .of(column)
        .filter(known -> known.unseenAmong(tableRows()) <= UNSEEN_MAX)
        .map(known -> Math.round(tableRows() * selectivity().of(conditions)))
        .orElse(0L);
  }
}
