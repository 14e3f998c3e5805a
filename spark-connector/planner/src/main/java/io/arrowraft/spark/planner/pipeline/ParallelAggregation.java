package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.aggregate.FinalAggregation;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.operator.ProjectOperator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.spark.planner.scan.TikvScan;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Computes the groups of a {@link Pipeline.Aggregated} source, with one hash partition for each
 * thread.
 */
record ParallelAggregation(PipelineRun run, Pipeline.Aggregated groups) {
  /** With more partitions, each would receive too few rows of a batch. */
  private static final int PARTITIONS_MAX = 32;

  void appendTo(BufferedRows result) {
    FinalAggregation aggregation = new FinalAggregation(groups.aggregation(), result);
    int partitions = partitionCount();
    List<MemoryBudget> budgets = Stream.generate(run::bufferBudget).limit(partitions).toList();
    try {
      for (MemoryBudget budget : budgets) {
        aggregation.addPartition(run.compiler(budget, run.meter(() -> false)), budget);
      }
      try (PipelineExecution input = new PipelineExecution(run, groups.input())) {
        input.drain(
            groups.input().steps().size(),
            dependsOnRowOrder() ? 1 : partitions,
            compiler -> sink(aggregation.newInput(compiler), compiler));
      }
      Workers.run(
          run.host.executor(), partitions, stopped -> aggregation.finish(run.meter(stopped)));
    } finally {
      budgets.forEach(MemoryBudget::close);
    }
  }

  /**
   * Uses the size of the scans, because the number of groups is often unknown and an idle partition
   * is cheap.
   */
  private int partitionCount() {
    if (groups.aggregation().groupBy().isEmpty()) {
      return 1;
    }
    long rowsRead = groups.input().scans().stream().mapToLong(TikvScan::estimateRowsRead).sum();
    int threads = Math.min(PARTITIONS_MAX, run.host.threads());
    return (int) Math.max(1, Math.min(threads, rowsRead / PipelineExecution.ROWS_PER_THREAD_MIN));
  }

  /**
   * One thread merges the regions in key order, so that {@code ANY_VALUE} of a table chooses the
   * same row as a plain scan.
   */
  private boolean dependsOnRowOrder() {
    return groups.aggregation().aggregates().stream()
        .anyMatch(call -> call.function().dependsOnRowOrder());
  }

  private Consumer<RowBatch> sink(PhysicalOperator input, ExpressionCompiler compiler) {
    List<ProjectOperator> sets =
        groups.groupingSets().stream()
            .map(set -> new ProjectOperator(set.expressions(), compiler, input))
            .toList();
    return sets.isEmpty() ? input::accept : batch -> sets.forEach(set -> set.accept(batch));
  }
}
