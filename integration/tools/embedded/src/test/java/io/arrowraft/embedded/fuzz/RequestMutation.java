package io.arrowraft.embedded.fuzz;

import java.util.function.UnaryOperator;

/**
 * A change to one field of a request.
 *
 * @param field the path of the field
 * @param change what is done to it, for failure messages
 * @param cost decides whether a short run applies it
 */
record RequestMutation<T>(String field, String change, Cost cost, UnaryOperator<T> function) {
  /** The cost of sending a mutated request. */
  enum Cost {
    /** An inexpensive mutation, which every fuzzing run applies. */
    LOW,
    /**
     * A mutation that is large or changes a header shared by all methods. A short fuzzing run
     * applies only a sample of these.
     */
    HIGH,
    /**
     * A mutation that creates thousands of regions or takes seconds. Only the nightly run applies a
     * sample of these.
     */
    EXTREME
  }

  @Override
  public String toString() {
    return field + " " + change;
  }
}
