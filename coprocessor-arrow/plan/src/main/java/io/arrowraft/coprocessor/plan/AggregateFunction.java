package io.arrowraft.coprocessor.plan;

/** Aggregates that can be computed in parts. An average is asked for as a SUM and a COUNT. */
public enum AggregateFunction {
  /** Rows, NULL or not; takes no argument; BIGINT. */
  COUNT_ALL(1, "COUNT(*)"),
  /** Rows whose argument is not NULL; BIGINT. */
  COUNT(2, "COUNT"),
  /**
   * The sum of what is not NULL, NULL if nothing is. A group whose sum does not fit the declared
   * type comes as as many rows as are needed for each part to fit.
   */
  SUM(3, "SUM"),
  /** NaN is largest; -0.0 equals 0.0. */
  MIN(4, "MIN"),
  MAX(5, "MAX"),
  /** Of the integers that are not NULL, NULL if none is; so are the next two. */
  BIT_AND(6, "BIT_AND"),
  BIT_OR(7, "BIT_OR"),
  BIT_XOR(8, "BIT_XOR"),
  /** The first value that is not NULL, in the order in which the store meets the rows. */
  FIRST(9, "FIRST"),
  /** Count, mean and sum of squared deviations of DOUBLE, as BINARY: three doubles, big-endian. */
  MOMENTS(10, "MOMENTS"),
  /**
   * HyperLogLog sketch of {@link ScalarFunction#HLL_REGISTER}s, as BINARY: the greatest rank at
   * each index, a byte each; zeros at the end may be left out.
   */
  HLL_SKETCH(11, "HLL_SKETCH");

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

  public static AggregateFunction ofCode(int code) {
    for (AggregateFunction function : values()) {
      if (function.code == code) {
        return function;
      }
    }
    throw new PlanException(
        PlanException.Code.UNSUPPORTED_OPERATION, "unknown aggregate number " + code);
  }
}
