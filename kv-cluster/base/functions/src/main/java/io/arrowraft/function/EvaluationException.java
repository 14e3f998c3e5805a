package io.arrowraft.function;

import java.util.Objects;

/**
 * The failure of an expression for one row. It has no stack trace, because a vectorized caller also
 * evaluates rows whose errors it then discards.
 */
public final class EvaluationException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final EvaluationError error;

  public EvaluationException(EvaluationError error) {
    this(error, error + ": " + error.text());
  }

  public EvaluationException(EvaluationError error, String message) {
    super(
        Warning.truncated(message),
        null,
        /* enableSuppression= */ true,
        /* writableStackTrace= */ false);
    this.error = error;
  }

  public EvaluationError error() {
    return error;
  }

  @Override
  public String getMessage() {
    return Objects.requireNonNull(super.getMessage());
  }
}
