package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.MemoryLimitExceeded;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.function.EvaluationException;
import java.util.List;

/** Aggregates all its input, and returns each group as one row. It never emits partial results. */
public final class FinalAggregation {
  private final AggregateOperator operator;
  private final MemoryBudget budget;
  private final WorkMeter meter;

  /**
   * Creates an aggregation.
   *
   * @param compiler allocates from {@code budget}
   * @param result receives the groups
   */
  public FinalAggregation(
      PlanStep.PartialAggregation step,
      ExpressionCompiler compiler,
      MemoryBudget budget,
      BufferedRows result) {
    this.budget = budget;
    meter = compiler.meter();
    PhysicalOperator sink =
        new PhysicalOperator(null) {
          @Override
          public void accept(RowBatch groups) {
            result.append(groups);
          }
        };
    operator =
        new AggregateOperator(
                step, compiler, budget, RowFootprint.of(step.columns(List.of()), List.of()), sink)
            .asFinal();
  }

  /** Adds rows. Fails with {@link MemoryLimitExceeded} if the groups do not fit in the budget. */
  public void add(RowBatch batch) {
    if (!operator.ensureCapacity()) {
      budget.requirePartialResultSupport();
    }
    operator.accept(batch);
  }

  /**
   * Appends the groups to the result. Fails with {@link EvaluationException} if a sum overflows.
   */
  public void finish() {
    while (operator.drain()) {
      meter.check();
    }
  }
}
