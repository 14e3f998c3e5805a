package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.AggregateCall;

/** The state of one aggregate for all groups. */
abstract class Accumulator {

  /** Makes room for so many groups; new ones are empty. */
  abstract void grow(int groups);

  /** Heap bytes behind one group, values of any length left out. */
  abstract int bytesPerGroup();

  /**
   * Takes a batch of values.
   *
   * @param values null where the aggregate has no argument
   * @param groupOf the group of each row
   */
  abstract void add(Vector values, int[] groupOf, int count);

  /** Takes a batch in a way that is quicker for few groups; false if there is none for it. */
  boolean tryAdd(Vector values, FewGroups groups) {
    return false;
  }

  /** How many rows the result of a group needs, 1 or more. */
  int parts(int group) {
    return 1;
  }

  /** Sets a row to a part of a group's result; parts beyond its own add nothing to a total. */
  abstract void emit(int group, int part, Vector target, int row);

  static Accumulator of(AggregateCall aggregate, MemoryBudget.Share memory) {
    return switch (aggregate.function()) {
      case COUNT_ALL, COUNT -> new CountAccumulator();
      case SUM ->
          aggregate.type().isFloating()
              ? new DoubleSumAccumulator()
              : new SumAccumulator(aggregate.type());
      case MIN -> extreme(aggregate, -1, memory);
      case MAX -> extreme(aggregate, 1, memory);
      // With a sign of 0 no later value is better.
      case FIRST -> extreme(aggregate, 0, memory);
      case BIT_AND -> new BitsAccumulator((a, b) -> a & b);
      case BIT_OR -> new BitsAccumulator((a, b) -> a | b);
      case BIT_XOR -> new BitsAccumulator((a, b) -> a ^ b);
      case MOMENTS -> new MomentsAccumulator();
      case HLL_SKETCH -> new SketchAccumulator(memory);
    };
  }

  private static Accumulator extreme(AggregateCall aggregate, int sign, MemoryBudget.Share memory) {
    return switch (aggregate.type().kind()) {
      case FLOAT, DOUBLE -> new DoubleExtremeAccumulator(sign);
      case STRING, BINARY, JSON -> new BytesExtremeAccumulator(sign, memory);
      default -> new LongExtremeAccumulator(sign);
    };
  }
}
