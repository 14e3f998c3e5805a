package io.arrowraft.coprocessor.engine.vector;

/** Converts an evaluated condition to the positions of the passing rows. */
public final class Filters {
  private Filters() {}

  /**
   * Writes the positions of the rows that are true to {@code kept} and returns their count.
   *
   * @throws io.arrowraft.function.EvaluationException for the first row whose condition raised an
   *     error
   */
  public static int passing(Vector condition, int count, int[] kept) {
    condition.raiseErrors(count);
    long[] values = ((LongVector) condition).values;
    int passed = 0;
    // Branch-free: NULL rows hold zero, so they are dropped like false rows.
    for (int i = 0; i < count; i++) {
      kept[passed] = i;
      passed += (int) values[i];
    }
    return passed;
  }
}
