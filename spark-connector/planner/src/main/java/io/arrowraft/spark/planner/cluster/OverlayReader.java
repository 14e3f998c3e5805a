package io.arrowraft.spark.planner.cluster;

import io.arrowraft.coprocessor.engine.CoprocessorExecutor;
import io.arrowraft.coprocessor.engine.ExecutionLimits;
import io.arrowraft.coprocessor.engine.ExecutionOutcome;
import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.output.EncodedBatch;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.source.FillResult;
import io.arrowraft.coprocessor.engine.source.RowSource;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.read.BatchDecoder;
import io.arrowraft.coprocessor.read.ReadBatch;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.WarningLog;
import io.arrowraft.kv.txn.KeyChange;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.variant.UnsupportedVariantException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

/**
 * Returns the batches of the stores, and then runs their plan over {@link UncommittedRows}. The
 * plan fails here with the same errors as in a store.
 */
final class OverlayReader implements TableReader {
  private static final int FILL_BYTES_MAX = 1 << 20;

  private final PlanRequest plan;
  private final TableReader stored;
  private final RowSource written;
  private final BufferAllocator allocator;
  private final MemoryAccount memory;
  private final WarningLog warnings;

  // Both are null until the stores have returned their last batch.
  private @Nullable BatchDecoder decoder;
  private @Nullable CoprocessorExecutor executor;
  private boolean closed;

  /**
   * @param stored closed with this reader
   */
  OverlayReader(
      PlanRequest plan,
      TableReader stored,
      List<KeyChange> writes,
      BufferAllocator allocator,
      MemoryAccount memory,
      Runnable checkCancelled,
      WarningLog warnings) {
    this.plan = plan;
    this.warnings = warnings;
    this.stored = stored;
    this.written = new WrittenRows(writes.iterator(), checkCancelled);
    this.allocator = allocator;
    this.memory = memory;
  }

  @Override
  public Optional<ReadBatch> next() {
    if (decoder == null || closed) {
      Optional<ReadBatch> batch = stored.next();
      if (batch.isPresent()) {
        return batch;
      }
      decoder = new BatchDecoder(plan.plan(), allocator);
    }
    try {
      return nextWritten().map(EncodedBatch::message).map(decoder::decodeCopy);
    } catch (EvaluationException failed) {
      throw ReadFailedException.planFailed(failed.getMessage(), failed.error().number());
    } catch (MemoryLimitExceeded | CorruptRowException | UnsupportedVariantException failed) {
      throw new ReadFailedException(
          ReadFailedException.Code.PLAN_FAILED, failed.getMessage(), failed);
    }
  }

  private Optional<EncodedBatch> nextWritten() {
    if (executor == null) {
      executor =
          CoprocessorExecutor.open(plan, written, allocator, ExecutionLimits.DEFAULT, memory);
    }
    Optional<EncodedBatch> batch = executor.next();
    while (batch.isEmpty() && executor.outcome() instanceof ExecutionOutcome.PartialResult) {
      batch = executor.next();
    }
    warnings.addAll(executor.takeWarnings());
    return batch;
  }

  @Override
  public ReadStatistics statistics() {
    return stored.statistics();
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    stored.close();
    if (decoder != null) {
      decoder.close();
    }
    if (executor != null) {
      executor.close();
    }
  }

  private record WrittenRows(Iterator<KeyChange> writes, Runnable checkCancelled)
      implements RowSource {
    @Override
    public FillResult fill(EncodedRowBatch batch, int maxRows) {
      batch.clear();
      while (writes.hasNext()
          && batch.rows() < maxRows
          && batch.bytesOf(0, batch.rows()) < FILL_BYTES_MAX) {
        KeyChange write = writes.next();
        if (write.kind() == KeyChange.Kind.PUT) {
          batch.append(
              ByteBuffer.wrap(write.key().unsafeArray()),
              ByteBuffer.wrap(write.value().unsafeArray()));
        }
      }
      return new FillResult.Filled(!writes.hasNext());
    }

    /** Throws the query's own error, so that a cancelled plan is never taken for a finished one. */
    @Override
    public boolean isCancelled() {
      checkCancelled.run();
      return false;
    }
  }
}
