package io.arrowraft.coprocessor.engine;

import io.arrowraft.coprocessor.engine.aggregate.AggregateOperator;
import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.expression.ExpressionCompiler;
import io.arrowraft.coprocessor.engine.expression.Expressions;
import io.arrowraft.coprocessor.engine.join.HashJoinOperator;
import io.arrowraft.coprocessor.engine.join.JoinTable;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.operator.FilterOperator;
import io.arrowraft.coprocessor.engine.operator.LimitOperator;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.operator.ProjectOperator;
import io.arrowraft.coprocessor.engine.operator.TopNOperator;
import io.arrowraft.coprocessor.engine.output.OutputOperator;
import io.arrowraft.coprocessor.engine.scan.ScanOperator;
import io.arrowraft.coprocessor.engine.window.PartitionTopNOperator;
import io.arrowraft.coprocessor.plan.BuildSide;
import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.PlanValidator;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.table.DataType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/**
 * The connected physical operators of a plan.
 *
 * @param operators the operators after the scan, in execution order; the last one is the output
 *     operator
 */
record Pipeline(ScanOperator scan, List<PhysicalOperator> operators, OutputOperator output) {

  /**
   * Returns whether a plan can emit its buffered state at any time and continue with empty state.
   * This is safe for a single buffering step (aggregation or top-N), because that step's output is
   * merged with the results of other regions anyway. It is unsafe if a limit or filter follows the
   * step, because the limit or filter would see partial groups. It is also unsafe if a limit
   * precedes the step, because the limit would restart.
   */
  static boolean canEmitPartialResults(Plan plan) {
    int bufferingStep = 0;
    while (bufferingStep < plan.steps().size() && !buffersRows(plan.steps().get(bufferingStep))) {
      bufferingStep++;
    }
    return plan.steps().stream().limit(bufferingStep).noneMatch(PlanStep.Limit.class::isInstance)
        && plan.steps().stream()
            .skip(bufferingStep + 1L)
            .allMatch(PlanStep.Projection.class::isInstance);
  }

  private static boolean buffersRows(PlanStep step) {
    return step instanceof PlanStep.PartialAggregation || step instanceof PlanStep.TopRows;
  }

  static Pipeline of(
      PlanRequest request,
      Function<BuildSide, JoinTable> tables,
      ExecutionLimits limits,
      MemoryBudget budget,
      ExpressionCompiler compiler) {
    PlanValidator.validate(request);
    Plan plan = request.plan();

    List<Expression> conditions = new ArrayList<>();
    int above = 0;
    while (above < plan.steps().size()
        && plan.steps().get(above) instanceof PlanStep.Selection selection) {
      conditions.addAll(selection.conditions());
      above++;
    }
    boolean[] needed =
        neededBy(plan.scan(), plan.steps().subList(above, plan.steps().size()), budget);

    OutputOperator output =
        new OutputOperator(
            plan.columns(),
            request.batchRowsMax(),
            limits.batchBytesMax(),
            request.acceptsDictionaries(),
            budget);
    List<PhysicalOperator> operators =
        operators(
            plan.scan().types(),
            plan.steps().subList(above, plan.steps().size()),
            output,
            tables,
            compiler,
            budget,
            null);
    ScanOperator scan =
        new ScanOperator(
            plan.scan(),
            ScanCondition.of(conditions, compiler),
            needed,
            operators.get(0),
            RowFootprint.of(plan.scan(), plan.steps()),
            budget);
    return new Pipeline(scan, operators, output);
  }

  /**
   * Creates the operators of steps, and returns them in execution order, followed by {@code last}.
   *
   * @param probes null to measure nothing
   */
  static List<PhysicalOperator> operators(
      List<DataType> input,
      List<PlanStep> steps,
      PhysicalOperator last,
      Function<BuildSide, JoinTable> tables,
      ExpressionCompiler compiler,
      MemoryBudget budget,
      StepProbes probes) {
    List<List<DataType>> inputs = new ArrayList<>(List.of(input));
    steps.forEach(step -> inputs.add(step.columns(inputs.get(inputs.size() - 1))));
    Deque<PhysicalOperator> operators = new ArrayDeque<>();
    operators.add(probes == null ? last : probes.before(steps.size(), last));
    for (int i = steps.size() - 1; i >= 0; i--) {
      PhysicalOperator operator =
          operator(
              steps.subList(i, steps.size()),
              inputs.get(i),
              operators.getFirst(),
              tables,
              compiler,
              budget);
      operators.addFirst(probes == null ? operator : probes.before(i, operator));
    }
    return List.copyOf(operators);
  }

  /** Creates the operator for the first of the remaining steps. */
  private static PhysicalOperator operator(
      List<PlanStep> remaining,
      List<DataType> input,
      PhysicalOperator next,
      Function<BuildSide, JoinTable> tables,
      ExpressionCompiler compiler,
      MemoryBudget budget) {
    PlanStep step = remaining.get(0);
    List<PlanStep> later = remaining.subList(1, remaining.size());
    if (step instanceof PlanStep.Selection selection) {
      return new FilterOperator(compiler.compileAll(selection.conditions()), input, budget, next);
    }
    if (step instanceof PlanStep.Projection projection) {
      return new ProjectOperator(projection.expressions(), compiler, next);
    }
    if (step instanceof PlanStep.PartialAggregation aggregation) {
      List<PlanStep> onGroups =
          aggregation
              .groupFilter()
              .map(filter -> List.<PlanStep>of(new PlanStep.Selection(List.of(filter.condition()))))
              .orElse(later);
      return new AggregateOperator(
          aggregation, compiler, budget, RowFootprint.of(step.columns(input), onGroups), next);
    }
    if (step instanceof PlanStep.HashJoin join) {
      return new HashJoinOperator(
          join,
          input,
          tables.apply(join.build()),
          compiler,
          RowFootprint.of(step.columns(input), later),
          next);
    }
    if (step instanceof PlanStep.TopN topN) {
      return new TopNOperator(topN, input, compiler, budget, RowFootprint.of(input, later), next);
    }
    if (step instanceof PlanStep.PartitionTopN topN) {
      return new PartitionTopNOperator(
          topN, input, compiler, budget, RowFootprint.of(input, later), next);
    }
    return new LimitOperator(((PlanStep.Limit) step).count(), next);
  }

  /** Returns, for each scan column, whether the steps after the scan's selections read it. */
  private static boolean[] neededBy(TableScan scan, List<PlanStep> steps, HeapAllocator memory) {
    boolean[] needed = memory.resize(new boolean[0], scan.columns().size());
    for (PlanStep step : steps) {
      if (step instanceof PlanStep.Projection projection) {
        projection.expressions().forEach(each -> mark(each, needed));
        return needed;
      }
      if (step instanceof PlanStep.PartialAggregation aggregation) {
        aggregation.groupBy().forEach(each -> mark(each, needed));
        aggregation.aggregates().stream()
            .flatMap(aggregate -> aggregate.inputs().stream())
            .forEach(each -> mark(each, needed));
        return needed;
      }
      if (!(step instanceof PlanStep.Limit)) {
        break;
      }
    }
    // The columns reach the output, or a step that keeps whole rows.
    Arrays.fill(needed, true);
    return needed;
  }

  private static void mark(Expression expression, boolean[] needed) {
    for (int column : Expressions.columnsOf(expression)) {
      needed[column] = true;
    }
  }
}
