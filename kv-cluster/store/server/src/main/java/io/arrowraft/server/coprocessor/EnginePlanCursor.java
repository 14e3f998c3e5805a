package io.arrowraft.server.coprocessor;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.coprocessor.engine.CoprocessorExecutor;
import io.arrowraft.coprocessor.engine.ExecutionLimits;
import io.arrowraft.coprocessor.engine.ExecutionOutcome;
import io.arrowraft.coprocessor.engine.cancellation.ExecutionCancelled;
import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.output.EncodedBatch;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanException;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.WarningLog;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.coprocessor.KeyRange;
import io.arrowraft.runtime.InvariantViolation;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.txn.ReadCancelledException;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.variant.UnsupportedVariantException;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.OutOfMemoryException;

/**
 * Executes a plan on the Arrow engine. A plan that returns rows in key order runs as a series of
 * key range segments, so that the client periodically receives confirmation of the range that the
 * batches cover. A plan whose output rows depend on each other runs as a single segment.
 */
final class EnginePlanCursor implements PlanCursor {
  /**
   * Scanner batches per execution step: a few thousand rows, which take about 2 ms to read from row
   * storage.
   */
  private static final int FILLS_PER_PIECE = 4;

  private final PlanRequest plan;
  private final PlanRanges ranges;
  private final MvccRowSource source;
  private final BufferAllocator allocator;
  private final ExecutionLimits limits;
  private final PlanMemory memory;
  private final JoinTables.Lease joins;
  private final boolean descending;
  private final WarningLog warnings = new WarningLog();
  private long sentBytes;
  private CoprocessorExecutor executor;

  /**
   * Creates a cursor.
   *
   * @param source the row source, which is closed with the cursor
   * @param allocator parent of the allocator used for results
   */
  EnginePlanCursor(
      PlanRequest plan,
      PlanRanges ranges,
      MvccRowSource source,
      BufferAllocator allocator,
      ExecutionLimits limits,
      PlanMemory memory,
      JoinTables.Lease joins) {
    this.joins = joins;
    this.plan = plan;
    this.ranges = ranges;
    this.source = source;
    this.allocator = allocator;
    this.limits = limits;
    this.memory = memory;
    this.descending = plan.plan().scan().descending();
  }

  /**
   * Returns whether a plan can run in segments. This requires that each output row is derived from
   * one table row and that the scan is in ascending key order.
   */
  static boolean canRunInSegments(Plan plan) {
    return !plan.scan().descending() && plan.steps().stream().allMatch(PlanStep::isStreaming);
  }

  @Override
  public StepResult next() {
    try {
      if (executor == null) {
        var tables = joins.tablesOf(plan.plan(), new WorkMeter(source::isCancelled));
        executor = CoprocessorExecutor.open(plan, tables, source, allocator, limits, memory);
      }
      Optional<EncodedBatch> batch = executor.next(FILLS_PER_PIECE);
      warnings.addAll(executor.takeWarnings());
      return batch.isPresent() ? piece(batch.get()) : ended(executor.outcome());
    } catch (MemoryLimitExceeded exceeded) {
      throw new PlanRejectedException("MEMORY_LIMIT_EXCEEDED: " + exceeded.getMessage());
    } catch (PlanException invalid) {
      throw new PlanRejectedException(invalid.code() + ": " + invalid.getMessage());
    } catch (ExecutionCancelled cancelled) {
      throw new ReadCancelledException();
    } catch (EvaluationException failed) {
      throw new PlanRejectedException(failed);
    } catch (CorruptRowException corrupt) {
      throw new PlanRejectedException("CORRUPT_ROW: " + corrupt.getMessage());
    } catch (UnsupportedVariantException unsupported) {
      throw new PlanRejectedException("UNSUPPORTED_VARIANT: " + unsupported.getMessage());
    } catch (OutOfMemoryException full) {
      throw RegionErrors.serverIsBusy(BusyCause.BUDGET_IN_USE, "the coprocessor is out of memory");
    }
  }

  /**
   * Wraps a batch without copying it. The Arrow engine owns the bytes and reuses them on the next
   * call. The transport copies them before that call, and retains at most the last batch.
   */
  private StepResult piece(EncodedBatch batch) {
    long bytes = batch.message().remaining();
    source.onSent(bytes);
    if (bytes > sentBytes) {
      memory.grow(bytes - sentBytes);
      sentBytes = bytes;
    }
    return new StepResult.Batch(UnsafeByteOperations.unsafeWrap(batch.message()), batch.rows());
  }

  private StepResult ended(ExecutionOutcome outcome) {
    // A descending scan cannot report a covered key range for flushed partial results, because they
    // do not cover a prefix of the requested range.
    if (outcome instanceof ExecutionOutcome.Running
        || (descending && outcome instanceof ExecutionOutcome.PartialResult)) {
      return new StepResult.Yielded();
    }
    if (outcome instanceof ExecutionOutcome.Finished) {
      return new StepResult.End(ranges.coveredWhole());
    }
    if (outcome instanceof ExecutionOutcome.Cancelled) {
      throw new ReadCancelledException();
    }
    if (outcome instanceof ExecutionOutcome.PartialResult) {
      return onPartialFlush();
    }
    if (!(outcome instanceof ExecutionOutcome.Paused paused)) {
      throw new InvariantViolation("a plan ended without a reason", "outcome", outcome);
    }
    Bytes resume = Bytes.wrap(paused.continuationKey().toByteArray());
    KeyRange covered = ranges.coveredUntil(resume, descending);
    if (source.lock().isPresent()) {
      return new StepResult.Locked(
          source.lock().get(), descending ? Optional.empty() : Optional.of(covered));
    }
    if (source.reachedRowLimit()) {
      return new StepResult.End(covered);
    }
    closeExecutor();
    source.startSegment();
    return new StepResult.Confirmed(covered);
  }

  private StepResult onPartialFlush() {
    Optional<Bytes> resume = source.resumeKey();
    if (resume.isEmpty()) {
      source.endSegment();
      return new StepResult.Yielded();
    }
    return new StepResult.Confirmed(ranges.coveredUntil(resume.get(), descending));
  }

  @Override
  public Cost cost() {
    return source.cost();
  }

  @Override
  public WarningLog.Contents takeWarnings() {
    return warnings.drain();
  }

  @Override
  public List<Bytes> splitKeys(int partsMax) {
    return source.splitKeys(partsMax);
  }

  private void closeExecutor() {
    if (executor != null) {
      executor.close();
      executor = null;
    }
  }

  @Override
  public void close() {
    closeExecutor();
    joins.close();
    source.close();
  }
}
