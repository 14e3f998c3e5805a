package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.parallel.ParallelTasks;
import io.arrowraft.coprocessor.engine.sort.SortedRows;
import io.arrowraft.coprocessor.engine.source.BatchReader;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.function.EvaluationException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Returns buffered rows with the results of their window functions, sorted by partition and order.
 * Thread-safe.
 */
public final class WindowReader implements BatchReader {
  private final BufferedRows input;
  private final SortedRows sorted;
  private final List<AnalyticColumn> results;
  private final AtomicLong nextPosition = new AtomicLong();

  /**
   * Sorts the rows and computes all results. Fails with {@link EvaluationException} if a sum
   * overflows.
   */
  public WindowReader(
      WindowDefinition window, BufferedRows input, HeapAllocator memory, ParallelTasks tasks) {
    this.input = input;
    sorted = new SortedRows(window.sortKeys(), input, memory, tasks);
    results = window.calls().stream().map(call -> AnalyticColumn.of(call, input, memory)).toList();
    computeResults(window.partitionBy().size(), tasks);
  }

  private void computeResults(int partitionKeys, ParallelTasks tasks) {
    int taskCount = tasks.countFor(input.count());
    tasks.run(
        taskCount,
        (task, meter) -> {
          int from = ParallelTasks.firstRow(task, taskCount, input.count());
          int to = ParallelTasks.firstRow(task + 1, taskCount, input.count());
          for (AnalyticColumn result : results) {
            result.compute(new PartitionCursor(sorted, partitionKeys, from, to, meter));
          }
        });
  }

  @Override
  public boolean read(RowBatch target) {
    int first = (int) Math.min(input.count(), nextPosition.getAndAdd(RowBatch.ROWS_MAX));
    target.count = Math.min(RowBatch.ROWS_MAX, input.count() - first);
    int[] rows = new int[target.count];
    Arrays.setAll(rows, i -> sorted.row(first + i));
    for (int c = 0; c < input.width(); c++) {
      target.columns[c].gather(input.column(c), rows, target.count);
    }
    for (int c = 0; c < results.size(); c++) {
      results.get(c).read(first, target.count, target.columns[input.width() + c]);
    }
    return target.count > 0;
  }
}
