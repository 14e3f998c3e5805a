package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.cancellation.ExecutionCancelled;
import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.MemoryAccount;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.output.BatchEncoder;
import io.arrowraft.coprocessor.engine.output.EncodedBatch;
import io.arrowraft.coprocessor.engine.output.OutputOperator;
import io.arrowraft.coprocessor.engine.scan.ScanOperator;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.source.FillResult;
import io.arrowraft.coprocessor.engine.source.RowSource;
import io.arrowraft.coprocessor.plan.ExecutionSummary;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.function.EvaluationException;
import io.arrowraft.function.WarningLog;
import io.arrowraft.keys.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.arrow.memory.BufferAllocator;

/**
 * Runs one plan over one row source and returns one Arrow IPC record batch per call of {@link
 * #next}. The state kept between calls is bounded, and no work is done between calls.
 *
 * <p>When memory is low, a partial aggregation or top-N emits its buffered state, reports {@link
 * ExecutionOutcome.PartialResult}, and continues with empty state. For example, 3 rows of "a" and 2
 * of "b", followed by 4 more of "a", can be returned as the groups (a, 3), (b, 2) and (a, 4).
 *
 * <p>{@link #next} throws {@link EvaluationException}, {@link MemoryLimitExceeded}, {@link
 * io.arrowraft.table.error.CorruptRowException}, and any exception from the source or the {@link
 * MemoryAccount}. After an exception, only {@link #close} may be called.
 */
public final class CoprocessorExecutor implements AutoCloseable {
  private final RowSource source;
  private final ScanOperator scan;
  private final List<PhysicalOperator> operators;
  private final OutputOperator output;
  private final BufferAllocator allocator;
  private final BatchEncoder encoder;
  private final EncodedRowBatch raw;
  private final WorkMeter meter;
  private final WarningLog warnings;
  private final MemoryBudget budget;

  // Whether buffered results were emitted while rows from the last source read were still
  // unprocessed. The source cannot resume among those rows, so the partial result is reported only
  // after they have been processed.
  private boolean emittedMidFill;

  private boolean hasCapacity;
  private boolean lastFill;
  private boolean sourceEnded;
  private Optional<Bytes> continuation = Optional.empty();
  private boolean emittingPartial;
  private int draining;
  private ExecutionOutcome outcome = new ExecutionOutcome.Running();
  private long rowsScanned;
  private long rowsReturned;
  private long batches;
  private long bytesReturned;

  private CoprocessorExecutor(
      RowSource source,
      Pipeline pipeline,
      BufferAllocator allocator,
      MemoryBudget budget,
      ExpressionCompiler compiler,
      EncodedRowBatch raw) {
    this.meter = compiler.meter();
    this.warnings = compiler.warnings();
    this.raw = raw;
    this.source = source;
    this.scan = pipeline.scan();
    this.operators = pipeline.operators();
    this.output = pipeline.output();
    this.allocator = allocator;
    this.budget = budget;
    encoder = new BatchEncoder(allocator, budget);
  }

  /**
   * Compiles a plan and creates its executor.
   *
   * @param request a validated request, as returned by {@link
   *     io.arrowraft.coprocessor.plan.PlanCodec#decode}
   * @param parent the parent allocator; results are built in a child allocator that is closed with
   *     the executor
   * @param memory the account charged for all memory of the execution, except buffers borrowed from
   *     the source
   * @throws ExecutionCancelled if the source reports a cancellation while the plan is compiled
   */
  public static CoprocessorExecutor open(
      PlanRequest request,
      RowSource source,
      BufferAllocator parent,
      ExecutionLimits limits,
      MemoryAccount memory) {
    return open(request, Map.of(), source, parent, limits, memory);
  }

  /**
   * Like {@link #open(PlanRequest, RowSource, BufferAllocator, ExecutionLimits, MemoryAccount)},
   * with hash tables that the caller has built.
   *
   * @param tables by the id of their build side. The executor builds the others in its own memory
   */
  public static CoprocessorExecutor open(
      PlanRequest request,
      Map<UUID, JoinTable> tables,
      RowSource source,
      BufferAllocator parent,
      ExecutionLimits limits,
      MemoryAccount memory) {
    long limit = Math.min(request.memoryLimitBytes(), limits.memoryBytesMax());
    MemoryBudget budget =
        new MemoryBudget(
            limit, limits.totalBytesMax(), memory, Pipeline.canEmitPartialResults(request.plan()));
    try {
      WorkMeter meter = new WorkMeter(source::isCancelled);
      ExpressionCompiler compiler =
          new ExpressionCompiler(request.ansi(), budget, meter, new WarningLog());
      Pipeline pipeline =
          Pipeline.of(
              request,
              side ->
                  tables.containsKey(side.id())
                      ? tables.get(side.id())
                      : JoinTable.of(side, budget, meter),
              limits,
              budget,
              compiler);
      EncodedRowBatch raw = new EncodedRowBatch(budget);
      BufferAllocator child = parent.newChildAllocator("coprocessor", 0, Long.MAX_VALUE);
      return new CoprocessorExecutor(source, pipeline, child, budget, compiler, raw);
    } catch (RuntimeException failure) {
      budget.close();
      throw failure;
    }
  }

  /** Creates an executor with {@link ExecutionLimits#DEFAULT} and an unshared memory account. */
  public static CoprocessorExecutor open(
      PlanRequest request, RowSource source, BufferAllocator parent) {
    return open(request, source, parent, ExecutionLimits.DEFAULT, MemoryAccount.UNSHARED);
  }

  /**
   * Returns the next batch, whose bytes are valid until the next call. Returns empty when the
   * execution has ended, or after it has emitted a {@link ExecutionOutcome.PartialResult partial
   * result}. Use {@link #outcome} to distinguish these cases.
   */
  public Optional<EncodedBatch> next() {
    return next(Long.MAX_VALUE);
  }

  /**
   * Like {@link #next()}, but yields after {@code fillsMax} reads from the source. In that case it
   * returns empty and the outcome remains {@link ExecutionOutcome.Running}.
   */
  public Optional<EncodedBatch> next(long fillsMax) {
    try {
      return advance(fillsMax);
    } catch (ExecutionCancelled cancelled) {
      outcome = new ExecutionOutcome.Cancelled();
      return Optional.empty();
    }
  }

  private Optional<EncodedBatch> advance(long fillsMax) {
    long fills = 0;
    if (outcome instanceof ExecutionOutcome.PartialResult) {
      outcome = new ExecutionOutcome.Running();
    }
    while (outcome instanceof ExecutionOutcome.Running) {
      meter.check();
      if (output.isFull()) {
        return flush();
      }
      if (sourceEnded || emittingPartial) {
        if (!drain()) {
          Optional<EncodedBatch> last = flush();
          if (last.isPresent()) {
            return last;
          }
          outcome = drained();
        }
      } else if (fills == fillsMax) {
        break;
      } else if (ensureCapacity()) {
        fills++;
        fill();
      } else {
        budget.requirePartialResultSupport();
        emittingPartial = true;
      }
    }
    return Optional.empty();
  }

  private ExecutionOutcome drained() {
    if (!sourceEnded) {
      emittingPartial = false;
      draining = 0;
      hasCapacity = false;
      emittedMidFill = hasPendingRows();
      return emittedMidFill ? new ExecutionOutcome.Running() : new ExecutionOutcome.PartialResult();
    }
    return continuation
        .<ExecutionOutcome>map(ExecutionOutcome.Paused::new)
        .orElseGet(ExecutionOutcome.Finished::new);
  }

  private Optional<EncodedBatch> flush() {
    Optional<EncodedBatch> batch = output.flush(encoder);
    batch.ifPresent(
        encoded -> {
          rowsReturned += encoded.rows();
          bytesReturned += encoded.message().remaining();
          batches++;
        });
    return batch;
  }

  /**
   * Returns whether the operators have memory for another input batch. A result of true is cached
   * until the operators consume a batch.
   */
  private boolean ensureCapacity() {
    if (emittedMidFill && !hasPendingRows()) {
      return false;
    }
    hasCapacity = hasCapacity || operators.get(0).ensureCapacity();
    return hasCapacity;
  }

  private boolean hasPendingRows() {
    return scan.hasPendingRows() || operators.get(0).hasPendingRows();
  }

  /** Processes at most one batch of input rows, or of the rows that a join derives from one. */
  private void fill() {
    if (operators.get(0).hasPendingRows()) {
      operators.get(0).resume();
      hasCapacity = false;
    } else if (scan.hasPendingRows()) {
      hasCapacity = !scan.pushBlock();
    } else {
      readFromSource();
    }
    sourceEnded = lastFill && !hasPendingRows();
    if (operators.get(0).satisfied()) {
      sourceEnded = true;
      continuation = Optional.empty();
    }
  }

  private void readFromSource() {
    raw.clear();
    FillResult result = source.fill(raw, scan.rowsMax());
    if (result instanceof FillResult.Cancelled) {
      outcome = new ExecutionOutcome.Cancelled();
      return;
    }
    if (result instanceof FillResult.Columns columns) {
      lastFill = columns.exhausted();
      rowsScanned += columns.window().visibleRows();
      scan.open(columns.window());
      return;
    }
    if (result instanceof FillResult.Paused paused) {
      continuation = Optional.of(paused.continuationKey());
      lastFill = true;
    } else if (result instanceof FillResult.Filled filled) {
      lastFill = filled.exhausted();
    }
    rowsScanned += raw.rows();
    hasCapacity = !scan.push(raw);
  }

  /** Lets one operator emit buffered rows. Returns false once all operators are drained. */
  private boolean drain() {
    while (draining < operators.size()) {
      PhysicalOperator above = operators.get(draining).next;
      if (above != null && !above.ensureCapacity()) {
        budget.requirePartialResultSupport(); // throws: this plan cannot emit partial results
      }
      if (operators.get(draining).drain()) {
        return true;
      }
      draining++;
      if (output.isFull()) {
        return true;
      }
    }
    return false;
  }

  public ExecutionOutcome outcome() {
    return outcome;
  }

  /** Returns the warnings since the previous call. */
  public WarningLog.Contents takeWarnings() {
    return warnings.drain();
  }

  /** Returns the execution statistics so far. */
  public ExecutionSummary summary() {
    return new ExecutionSummary(rowsScanned, rowsReturned, batches, bytesReturned);
  }

  @Override
  public void close() {
    encoder.close();
    allocator.close();
    budget.close();
  }
}
