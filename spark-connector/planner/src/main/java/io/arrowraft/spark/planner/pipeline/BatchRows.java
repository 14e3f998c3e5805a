package io.arrowraft.spark.planner.pipeline;

import io.arrowraft.coprocessor.engine.BatchExecutor;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.spark.planner.error.ClusterFailures;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.jspecify.annotations.Nullable;

/**
 * The result of a pipeline as Catalyst rows. The pipeline starts when the first row is requested.
 */
final class BatchRows implements PipelineHost.Rows {
  private final Supplier<BatchExecutor> start;
  private final Runnable onClose;
  private @Nullable BatchExecutor executor;

  /** The current batch, or null after the last. */
  private @Nullable RowBatch batch = new RowBatch(0);

  private int position;

  BatchRows(Supplier<BatchExecutor> start, Runnable onClose) {
    this.start = start;
    this.onClose = onClose;
  }

  @Override
  public @Nullable InternalRow next() {
    while (batch != null && position == batch.count) {
      batch = nextBatch();
      position = 0;
    }
    if (batch == null) {
      return null;
    }
    Object[] values = new Object[batch.columns.length];
    for (int column = 0; column < values.length; column++) {
      values[column] = VectorValues.get(batch.resolved(column), position);
    }
    position++;
    return new GenericInternalRow(values);
  }

  @Override
  public boolean isBuffered() {
    return batch == null || position < batch.count;
  }

  private @Nullable RowBatch nextBatch() {
    try {
      if (executor == null) {
        executor = start.get();
      }
      return executor.next();
    } catch (EvaluationException failed) {
      throw ClusterFailures.translate(
          ReadFailedException.planFailed(failed.getMessage(), failed.error().number()));
    }
  }

  @Override
  public void close() {
    batch = null;
    executor = null;
    onClose.run();
  }
}
