package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.operator.ProjectOperator;
import io.arrowraft.coprocessor.engine.vector.BufferedRows;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Aggregates all its input, and returns each group as one row. The groups are divided into
 * partitions by the hash of their keys, each with its own table and lock. Several threads can
 * therefore add rows, and yet each group is stored only once.
 *
 * <p>Add all partitions first. Each thread then pushes rows into its own {@link #newInput input}.
 * When all have done so, any number of threads call {@link #finish}.
 */
public final class FinalAggregation {
  /** The keys, followed by the inputs of the aggregates. They are evaluated outside the locks. */
  private final List<Expression> evaluated = new ArrayList<>();

  /** The aggregation of the {@link #evaluated} columns. */
  private final PlanStep.PartialAggregation partitionStep;

  private final BufferedRows result;
  private final List<Partition> partitions = new ArrayList<>();
  private final AtomicInteger nextToFinish = new AtomicInteger();

  /** Creates an aggregation that appends its groups to {@code result}. */
  public FinalAggregation(PlanStep.PartialAggregation step, BufferedRows result) {
    this.result = result;
    partitionStep =
        new PlanStep.PartialAggregation(
            step.groupBy().stream().map(this::addColumn).toList(),
            step.aggregates().stream().map(call -> call.mapInputs(this::addColumn)).toList());
  }

  private Expression addColumn(Expression value) {
    evaluated.add(value);
    return Expression.column(evaluated.size() - 1, value.type());
  }

  /**
   * Adds a partition. An aggregation without keys must have exactly one.
   *
   * @param compiler allocates from {@code budget}, which nothing else may use
   */
  public void addPartition(ExpressionCompiler compiler, MemoryBudget budget) {
    RowFootprint footprint = RowFootprint.of(partitionStep.columns(List.of()), List.of());
    AggregateOperator operator =
        new AggregateOperator(
            partitionStep, compiler, budget, footprint, PhysicalOperator.sink(this::append));
    partitions.add(new Partition(operator.asFinal(), budget));
  }

  private synchronized void append(RowBatch groups) {
    result.append(groups);
  }

  /**
   * Returns an input for one thread. It fails with {@code MemoryLimitExceeded} if the groups do not
   * fit in their budget.
   */
  public PhysicalOperator newInput(ExpressionCompiler compiler) {
    List<Consumer<RowBatch>> targets = List.copyOf(partitions);
    List<DataType> types = evaluated.stream().map(Expression::type).toList();
    PhysicalOperator next =
        targets.size() == 1
            ? PhysicalOperator.sink(targets.get(0))
            : new HashPartitioner(types, partitionStep.groupBy().size(), targets, compiler);
    return new ProjectOperator(evaluated, compiler, next);
  }

  /**
   * Appends the groups of the partitions that no other thread has taken to the result. Fails with
   * {@code EvaluationException} if a sum overflows.
   */
  public void finish(WorkMeter meter) {
    for (int i = nextToFinish.getAndIncrement();
        i < partitions.size();
        i = nextToFinish.getAndIncrement()) {
      partitions.get(i).drain(meter);
    }
  }

  private record Partition(AggregateOperator operator, MemoryBudget budget)
      implements Consumer<RowBatch> {
    @Override
    public synchronized void accept(RowBatch batch) {
      if (!operator.ensureCapacity()) {
        budget.requirePartialResultSupport();
      }
      operator.accept(batch);
    }

    synchronized void drain(WorkMeter meter) {
      while (operator.drain()) {
        meter.check();
      }
    }
  }
}
