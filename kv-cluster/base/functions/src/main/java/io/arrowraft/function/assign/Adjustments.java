package io.arrowraft.function.assign;

import io.arrowraft.function.EvaluationError;

/** Receives the changes that a conversion makes to values. */
public interface Adjustments {
  /** Fails for every invalid value. */
  Adjustments REJECT =
      (error, warning, message) -> {
        throw error.exception("%s", message);
      };

  /**
   * Reports a value that its column cannot hold. If this returns, the value is adjusted.
   *
   * @param error for strict mode
   * @param warning for other modes
   */
  void invalid(EvaluationError error, EvaluationError warning, String message);

  /** Reports a loss that every mode allows, such as that of fractional digits. */
  default void shortened(String message) {}
}
