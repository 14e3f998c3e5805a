package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.source.ColumnStatistics;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;
import io.arrowraft.coprocessor.plan.Expression.ColumnReference;
import java.util.Optional;

/**
 * Computes ungrouped COUNT, MIN and MAX from a column chunk's statistics, without reading its rows.
 * MIN and MAX can be computed even if the scan excludes some of the chunk's rows, provided that it
 * includes the row with the minimum or maximum.
 */
final class StatisticsAggregator {
  private StatisticsAggregator() {}

  static boolean canCompute(AggregateCall aggregate, ColumnWindow window) {
    if (aggregate.function() == AggregateFunction.COUNT_ALL) {
      return true;
    }
    if (!(aggregate.argument().orElseThrow() instanceof ColumnReference column)) {
      return false;
    }
    ColumnStatistics statistics = window.statistics(column.index());
    return switch (aggregate.function()) {
      case COUNT -> statistics.nullCount() == 0 || window.visibleRows() == statistics.rows();
      case MIN -> statistics.allNull() || window.isVisible(statistics.minRow());
      case MAX -> statistics.allNull() || window.isVisible(statistics.maxRow());
      default -> false;
    };
  }

  /**
   * Adds a window's statistics to group 0. {@link #canCompute} must have returned true for the
   * window.
   */
  static void add(AggregateCall aggregate, ColumnWindow window, Accumulator accumulator) {
    Optional<ColumnStatistics> statistics =
        aggregate.argument().map(column -> window.statistics(((ColumnReference) column).index()));
    if (accumulator instanceof CountAccumulator count) {
      count.addRows(
          0, window.visibleRows() - statistics.map(ColumnStatistics::nullCount).orElse(0));
    } else if (statistics.orElseThrow().hasExtremes()) {
      // Add both the minimum and the maximum. The value that this aggregate does not need may be
      // from an excluded row, but cannot change the result.
      accumulator.add(statistics.get().extremes(), new int[2], 2);
    }
  }
}
