package io.arrowraft.coprocessor.engine.condition;

/** Which rows of a chunk pass a condition, as far as its statistics tell. */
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
