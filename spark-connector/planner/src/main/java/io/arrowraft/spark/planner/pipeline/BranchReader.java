package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.BatchExecutor;
import io.arrowraft.coprocessor.engine.source.BatchReader;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the branches of a union, of which one runs at a time. Confined to the thread of the query,
 * and a batch is valid only until the next read.
 */
final class BranchReader implements BatchReader, AutoCloseable {
  private static final int[] ALL_ROWS = IntStream.range(0, RowBatch.ROWS_MAX).toArray();

  private final PipelineRun run;
  private final Iterator<Pipeline> remaining;
  private @Nullable PipelineExecution branch;
  private @Nullable BatchExecutor batches;

  BranchReader(PipelineRun run, List<Pipeline> branches) {
    this.run = run;
    this.remaining = branches.iterator();
  }

  @Override
  public boolean read(RowBatch target) {
    RowBatch batch = batches == null ? null : batches.next();
    while (batch == null && remaining.hasNext()) {
      close();
      branch = new PipelineExecution(run, remaining.next());
      batches = branch.startOnThisThread();
      batch = batches.next();
    }
    if (batch == null) {
      target.count = 0;
      return false;
    }
    target.count = batch.count;
    for (int c = 0; c < target.columns.length; c++) {
      target.columns[c].gather(batch.resolved(c), ALL_ROWS, batch.count);
    }
    return true;
  }

  @Override
  public void close() {
    if (branch != null) {
      branch.close();
    }
    branch = null;
    batches = null;
  }
}
