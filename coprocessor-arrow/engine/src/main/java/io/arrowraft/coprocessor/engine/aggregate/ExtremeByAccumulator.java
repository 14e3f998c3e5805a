package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.AggregateCall;
import io.arrowraft.coprocessor.plan.AggregateFunction;

/**
 * Accumulator for MIN_BY and MAX_BY. It keeps the argument and the ordering of each group's best
 * row.
 */
final class ExtremeByAccumulator extends Accumulator {
  private final boolean keepsLargest;
  private final WorkMeter meter;
  private final GroupValues bestValues;
  private final GroupValues bestOrderings;
  private Vector batchOrdering;

  ExtremeByAccumulator(AggregateCall call, HeapAllocator memory, WorkMeter meter) {
    super(memory);
    this.meter = meter;
    keepsLargest = call.function() == AggregateFunction.MAX_BY;
    bestValues = new GroupValues(call.type(), memory);
    bestOrderings = new GroupValues(call.ordering().orElseThrow().type(), memory);
  }

  @Override
  void grow(int groups) {
    bestValues.grow(groups);
    bestOrderings.grow(groups);
  }

  @Override
  int bytesPerGroup() {
    return bestValues.bytesPerGroup() + bestOrderings.bytesPerGroup();
  }

  @Override
  void orderBy(Vector ordering) {
    batchOrdering = ordering;
  }

  @Override
  void add(Vector values, int[] groupOf, int count) {
    for (int row = 0; row < count; row++) {
      meter.charge(batchOrdering.stepsToCompare(row) + values.stepsToCompare(row));
      int group = groupOf[row];
      if (!batchOrdering.isNull(row) && replacesBest(group, row)) {
        bestOrderings.set(group, batchOrdering, row);
        bestValues.set(group, values, row);
      }
    }
  }

  private boolean replacesBest(int group, int row) {
    if (bestOrderings.isNull(group)) {
      return true;
    }
    int comparison = bestOrderings.compare(group, batchOrdering, row);
    return keepsLargest ? comparison <= 0 : comparison >= 0;
  }

  @Override
  void emit(int group, int part, Vector target, int row) {
    if (part > 0) {
      target.markNull(row);
    } else {
      bestValues.copyTo(group, target, row);
    }
  }
}
