package io.arrowraft.coprocessor.plan;

/**
 * Aggregate functions whose partial results can be merged. An average is requested as a SUM and a
 * COUNT.
 */
public enum AggregateFunction {
  /** Counts all rows. Takes no argument and returns BIGINT. */
  COUNT_ALL(1, "COUNT(*)"),
  /** Counts the rows whose argument is not NULL. Returns BIGINT. */
  COUNT(2, "COUNT"),
  /**
   * The sum of the non-NULL values, or NULL if there are none. If a group's sum overflows the
   * declared type, the group is returned as several rows whose partial sums each fit.
   */
  SUM(3, "SUM"),
  /** The minimum value. NaN is greater than every other value, and -0.0 equals 0.0. */
  MIN(4, "MIN"),
  MAX(5, "MAX"),
  /**
   * The bitwise AND of the non-NULL integers, or NULL if there are none. BIT_OR and BIT_XOR treat
   * NULL the same way.
   */
  BIT_AND(6, "BIT_AND"),
  BIT_OR(7, "BIT_OR"),
  BIT_XOR(8, "BIT_XOR"),
  /** The first non-NULL value, in the order in which the store reads the rows. */
  FIRST(9, "FIRST"),
  /**
   * The count, mean and sum of squared deviations of DOUBLE values, returned as a BINARY value of
   * three big-endian doubles. With a BINARY argument, it merges such results.
   */
  MOMENTS(10, "MOMENTS"),
  /**
   * A HyperLogLog sketch of {@code hll_register} values, returned as BINARY. Each byte is the
   * maximum rank at that register index. Trailing zeros may be omitted.
   */
  HLL_SKETCH(11, "HLL_SKETCH"),
  /**
   * The argument, which may be NULL, of the row with the smallest {@link AggregateCall#ordering}.
   * Rows whose ordering is NULL are ignored. As in Spark, the last row wins a tie.
   */
  MIN_BY(12, "MIN_BY"),
  MAX_BY(13, "MAX_BY"),
  /**
   * Like {@link #MOMENTS}, but returns only the sum of squared deviations, as a DOUBLE, which is 0
   * for no values. It completes a variance, and cannot be merged further.
   */
  SQUARED_DEVIATIONS(14, "SQUARED_DEVIATIONS");

  private final int code;
  private final String symbol;

  AggregateFunction(int code, String symbol) {
    this.code = code;
    this.symbol = symbol;
  }

  public int code() {
    return code;
  }

  public String symbol() {
    return symbol;
  }

  public boolean hasOrdering() {
    return this == MIN_BY || this == MAX_BY;
  }

  /** Returns whether the order of the rows can affect more than the rounding of the result. */
  public boolean dependsOnRowOrder() {
    return this == FIRST || hasOrdering();
  }

  public static AggregateFunction ofCode(int code) {
    for (AggregateFunction function : values()) {
      if (function.code == code) {
        return function;
      }
    }
    throw new PlanException(
        PlanException.Code.UNSUPPORTED_OPERATION, "Unknown aggregate function number " + code);
  }
}
