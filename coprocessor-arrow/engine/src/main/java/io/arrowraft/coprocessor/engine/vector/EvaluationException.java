package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.coprocessor.plan.EvaluationError;
import java.util.Objects;

/**
 * Thrown when evaluating an expression for a row fails in ANSI mode. Retrying the same plan fails
 * again.
 */
public final class EvaluationException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final EvaluationError error;

  public EvaluationException(EvaluationError error) {
    super(Objects.requireNonNull(error, "error") + ": " + error.text());
    this.error = error;
  }

  public EvaluationError error() {
    return error;
  }
}
