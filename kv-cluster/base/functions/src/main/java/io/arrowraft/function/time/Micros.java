package io.arrowraft.function.time;

import io.arrowraft.function.EvaluationError;

/** Lengths of time in microseconds. */
final class Micros {
  static final long MILLISECOND = 1_000;
  static final long SECOND = 1_000 * MILLISECOND;
  static final long MINUTE = 60 * SECOND;
  static final long HOUR = 60 * MINUTE;
  static final long DAY = 24 * HOUR;

  /** The fractional digits of a second. */
  static final int FRACTION_DIGITS = 6;

  private static final long[] DIGIT_UNITS = {SECOND, 100_000, 10_000, 1_000, 100, 10, 1};

  private Micros() {}

  /** Returns the resolution of a time with some fractional digits. Fails unless they are 0 to 6. */
  static long ofLastDigit(long digits) {
    if (digits < 0 || digits > FRACTION_DIGITS) {
      throw EvaluationError.INVALID_ARGUMENT.exception(
          "A time cannot have %d fractional digits. Use 0 to 6.", digits);
    }
    return DIGIT_UNITS[(int) digits];
  }
}
