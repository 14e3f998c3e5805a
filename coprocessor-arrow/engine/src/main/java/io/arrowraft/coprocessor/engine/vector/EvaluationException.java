package io.arrowraft.coprocessor.engine.vector;

import io.arrowraft.coprocessor.plan.EvaluationError;
import java.util.Objects;

/** A row for which an expression has no value, under ANSI rules. The same plan fails again. */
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
