package io.arrowraft.function;

/** Receives the warnings of calls, and limits their memory and time. */
public interface CallEnvironment {
  /** The bytes that a function may allocate without a reservation, for each byte of a string. */
  int STRING_GROWTH = 3;

  /** The highest limit on the reservations of one row that any environment has. */
  long RESERVED_BYTES_MAX = 1 << 29;

  /** Discards warnings, cannot be cancelled, and has the highest limit for each reservation. */
  CallEnvironment DETACHED =
      new CallEnvironment() {
        @Override
        public void warn(EvaluationError condition, String message) {}

        @Override
        public void charge(long steps) {}

        @Override
        public void reserve(long bytes) {
          if (bytes > RESERVED_BYTES_MAX) {
            throw new EvaluationException(EvaluationError.VALUE_TOO_LONG);
          }
        }
      };

  /** Adds a warning for the current row, regardless of the SQL mode. */
  void warn(EvaluationError condition, String message);

  /**
   * Reports work, in steps of roughly one byte processed. One pass over each argument is already
   * counted. Throws an unchecked exception if the execution was cancelled.
   */
  void charge(long steps);

  /**
   * Like {@link #charge}, for bounded work that depends on what earlier rows left in a cache. A
   * limit on steps must not count it, or it would accept a row only some of the time.
   */
  default void chargeCacheable(long steps) {
    charge(steps);
  }

  /**
   * Reserves memory until the end of the row, before the function allocates more than {@link
   * #STRING_GROWTH} allows. Reservations add up. Throws an unchecked exception above the limit.
   */
  void reserve(long bytes);
}
