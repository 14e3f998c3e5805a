package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.cancellation.ExecutionCancelled;
import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.source.BatchReader;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.function.Function;

/**
 * Runs plan steps over batches from any source, and returns vectors instead of Arrow messages. The
 * SQL server and the Spark driver use it for the steps that do not run in a store. Confined to one
 * thread at a time; several executors may share a source and hash tables.
 */
public final class BatchExecutor {
  private final BatchReader source;
  private final RowBatch input;
  private final List<PhysicalOperator> operators;
  private final WorkMeter meter;
  private RowBatch output;
  private boolean sourceEnded;

  /** The index of the operator that emits its buffered rows, or the number of operators if none. */
  private int draining;

  /**
   * Creates an executor.
   *
   * @param steps valid steps, of which only the last may buffer rows. It emits partial results
   *     whenever the budget's state memory is full
   * @param compiler allocates from {@code budget}
   * @param probes null to measure nothing
   */
  public BatchExecutor(
      BatchReader source,
      List<DataType> types,
      List<PlanStep> steps,
      Function<BuildSide, JoinTable> tables,
      ExpressionCompiler compiler,
      MemoryBudget budget,
      StepProbes probes) {
    this.source = source;
    meter = compiler.meter();
    input = RowBatch.of(types, budget);
    PhysicalOperator last = PhysicalOperator.sink(batch -> output = batch);
    operators = Pipeline.operators(types, steps, last, tables, compiler, budget, probes);
    draining = operators.size();
  }

  /**
   * Returns the next batch, which is valid until the next call, or null after the last one. Fails
   * like {@link CoprocessorExecutor#next()}, or with {@link ExecutionCancelled}.
   */
  public RowBatch next() {
    PhysicalOperator first = operators.get(0);
    output = null;
    while (output == null && (!sourceEnded || draining < operators.size())) {
      meter.check();
      if (draining < operators.size()) {
        draining += operators.get(draining).drain() ? 0 : 1;
      } else if (!first.ensureCapacity()) {
        draining = 0;
      } else if (first.hasPendingRows()) {
        first.resume();
      } else if (source.read(input)) {
        first.accept(input);
      } else {
        sourceEnded = true;
        draining = 0;
      }
    }
    return output;
  }
}
