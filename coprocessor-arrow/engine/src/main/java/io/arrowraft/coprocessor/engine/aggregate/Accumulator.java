package io.arrowraft.coprocessor.engine.aggregate;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.AggregateCall;

/** The state of one aggregate for all groups. */
abstract class Accumulator {
  final HeapAllocator memory;

  Accumulator(HeapAllocator memory) {
    this.memory = memory;
  }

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

  static Accumulator of(AggregateCall aggregate, HeapAllocator memory, WorkMeter meter) {
    return switch (aggregate.function()) {
      case COUNT_ALL, COUNT -> new CountAccumulator(memory);
      case SUM ->
          aggregate.type().isFloating()
              ? new DoubleSumAccumulator(memory)
              : new SumAccumulator(aggregate.type(), memory);
      case MIN -> extreme(aggregate, -1, memory, meter);
      case MAX -> extreme(aggregate, 1, memory, meter);
      // With a sign of 0 no later value is better.
      case FIRST -> extreme(aggregate, 0, memory, meter);
      case BIT_AND -> new BitsAccumulator((a, b) -> a & b, memory);
      case BIT_OR -> new BitsAccumulator((a, b) -> a | b, memory);
      case BIT_XOR -> new BitsAccumulator((a, b) -> a ^ b, memory);
      case MOMENTS -> new MomentsAccumulator(memory);
      case HLL_SKETCH -> new SketchAccumulator(memory);
    };
  }

  private static Accumulator extreme(
      AggregateCall aggregate, int sign, HeapAllocator memory, WorkMeter meter) {
    return switch (aggregate.type().kind()) {
      case FLOAT, DOUBLE -> new DoubleExtremeAccumulator(sign, memory);
      case STRING, BINARY, JSON -> new BytesExtremeAccumulator(sign, memory, meter);
      default -> new LongExtremeAccumulator(sign, memory);
    };
  }
}
