package io.arrowraft.function.text;

import io.arrowraft.function.Scalar;

/** Converts the 64-bit positions, lengths and counts of MySQL's functions. */
public final class Positions {
  private Positions() {}

  /** Clamps a position or length to an INTEGER whose negation does not overflow. */
  @Scalar(value = "mysql.to_position", sql = Scalar.IMPLICIT)
  public static int toInt(long value) {
    return (int) Math.max(-Integer.MAX_VALUE, Math.min(Integer.MAX_VALUE, value));
  }
}
