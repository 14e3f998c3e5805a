package io.arrowraft.function;

import io.arrowraft.table.DataType;

/** The result type and the environment of a call. */
public interface CallContext extends CallEnvironment {
  DataType resultType();

  /**
   * Reports an invalid value. If this returns, the function continues with a substitute.
   *
   * @throws EvaluationException if the severity is {@link Severity#FAIL}
   */
  default void report(Severity severity, EvaluationError condition, String message) {
    if (severity == Severity.FAIL) {
      throw new EvaluationException(condition, message);
    }
    if (severity == Severity.WARN) {
      warn(condition, message);
    }
  }
}
