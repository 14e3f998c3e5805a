package io.arrowraft.coprocessor.engine.condition;

/**
 * The result of evaluating a condition against a chunk's statistics: no rows pass, all rows pass,
 * or unknown.
 */
public enum Verdict {
  NONE,
  UNKNOWN,
  ALL;

  Verdict and(Verdict other) {
    return compareTo(other) <= 0 ? this : other;
  }

  Verdict or(Verdict other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
