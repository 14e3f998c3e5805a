package io.arrowraft.coprocessor.engine.operator;

import io.arrowraft.coprocessor.engine.condition.LongRange;
import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.condition.ZoneMapResult;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.sort.RowComparator;
import io.arrowraft.coprocessor.engine.source.ColumnStatistics;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.vector.LongVector;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.SortKey;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * A dynamic scan filter on the first sort key of a top-N. It discards rows, or whole column chunks,
 * that sort after the current N-th row. The scan then does not need to read their other columns.
 */
final class TopNThreshold implements ScanCondition {
  private final SortKey key;
  private final boolean tiesPass;
  private final int[] columns;
  private final int limit;
  private final Supplier<Vector> threshold;
  private final long[] sorted;

  /**
   * Creates the filter.
   *
   * @param threshold supplies the first sort key of the current N-th row, or null while there are
   *     fewer than N rows
   */
  TopNThreshold(
      List<SortKey> keys, int column, int limit, Supplier<Vector> threshold, HeapAllocator memory) {
    sorted = memory.longs(RowBatch.ROWS_MAX);
    key = keys.get(0);
    tiesPass = keys.size() > 1;
    columns = new int[] {column};
    this.limit = limit;
    this.threshold = threshold;
  }

  @Override
  public int[] columns() {
    return columns;
  }

  @Override
  public boolean canFail() {
    return false;
  }

  @Override
  public ZoneMapResult evaluateStatistics(ColumnWindow window) {
    ColumnStatistics statistics = window.statistics(columns[0]);
    Vector last = threshold.get();
    if (last == null
        || !statistics.hasExtremes()
        || (key.nullsFirst() && statistics.nullCount() > 0)) {
      return ZoneMapResult.UNKNOWN;
    }
    int best = key.descending() ? ColumnStatistics.MAX : ColumnStatistics.MIN;
    return passes(statistics.extremes(), best, last) ? ZoneMapResult.UNKNOWN : ZoneMapResult.NONE;
  }

  private boolean passes(Vector values, int row, Vector last) {
    int sign = RowComparator.compare(key, values, row, last, 0);
    return sign < 0 || (sign == 0 && tiesPass);
  }

  @Override
  public int passing(RowBatch batch, int[] kept) {
    Vector values = batch.resolved(columns[0]);
    Vector last = threshold.get();
    if (isPlain(values) && (last == null || isPlain(last))) {
      return passingNumbers((LongVector) values, (LongVector) last, batch.count, kept);
    }
    int passed = 0;
    for (int row = 0; row < batch.count; row++) {
      if (last == null || passes(values, row, last)) {
        kept[passed++] = row;
      }
    }
    return passed;
  }

  private static boolean isPlain(Vector vector) {
    return vector instanceof LongVector numbers && !numbers.wide && !numbers.hasNulls;
  }

  private int passingNumbers(LongVector numbers, LongVector last, int count, int[] kept) {
    LongRange range =
        last == null
            ? new LongRange(Long.MIN_VALUE, Long.MAX_VALUE)
            : before(last.values[0], tiesPass);
    int passed = range.passing(numbers, count, kept);
    if (passed / 2 <= limit) {
      return passed;
    }
    // More than 2N rows passed, which happens when the sort key is correlated with the row key,
    // as timestamps can be. Use the N-th value of this batch as a tighter threshold.
    for (int i = 0; i < passed; i++) {
      sorted[i] = numbers.values[kept[i]];
    }
    Arrays.sort(sorted, 0, passed);
    return before(sorted[key.descending() ? passed - limit : limit - 1], true)
        .passing(numbers, count, kept);
  }

  private LongRange before(long value, boolean included) {
    return key.descending() ? LongRange.above(value, included) : LongRange.below(value, included);
  }
}
