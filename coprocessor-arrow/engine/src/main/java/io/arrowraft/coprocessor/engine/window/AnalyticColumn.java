package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.Vector;

/** The results of one window function, for each position of the sort order. */
interface AnalyticColumn {
  /** Computes the results for all rows of a new cursor. Several threads call it concurrently. */
  void compute(PartitionCursor cursor);

  /** Replaces the contents of a vector with {@code count} results. Thread-safe. */
  void read(int firstPosition, int count, Vector target);

  /** Allocates the column for a call. */
  static AnalyticColumn of(AnalyticCall call, BufferedRows input, HeapAllocator memory) {
    int rows = input.count();
    if (call instanceof AnalyticCall.Rank rank) {
      return new RankColumn(cursor -> cursor.rank(rank.function()), rows, memory);
    } else if (call instanceof AnalyticCall.Ntile ntile) {
      return new RankColumn(cursor -> cursor.ntile(ntile.buckets()), rows, memory);
    } else if (call instanceof AnalyticCall.RelativeRank function) {
      return new RankColumn(cursor -> cursor.relativeRank(function), rows, memory);
    } else if (call instanceof AnalyticCall.Count count) {
      return new CountColumn(count, input, memory);
    } else if (call instanceof AnalyticCall.Sum sum) {
      return sum.type().isFloating()
          ? new DoubleSumColumn(sum.value(), sum.frame(), input, memory)
          : new ExactSumColumn(sum, input, memory);
    } else if (call instanceof AnalyticCall.Average average) {
      return new DoubleSumColumn.Average(average, input, memory);
    } else if (call instanceof AnalyticCall.Extreme extreme) {
      return new ExtremeColumn(extreme, input, memory);
    } else if (call instanceof AnalyticCall.NthValue nth) {
      return new SelectedRowColumn.Nth(nth, input, memory);
    }
    return new SelectedRowColumn.Last((AnalyticCall.LastValue) call, input, memory);
  }
}
