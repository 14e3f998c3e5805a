package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.plan.EvaluationError;
import java.util.Optional;

/** A read that cannot go on, with a code that callers may decide by. */
public final class ReadFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Stable reasons. */
  public enum Code {
    /** A store sent what is no result of the plan. */
    MALFORMED_RESPONSE,
    /** The store refused or failed the plan; the same plan fails again. */
    PLAN_FAILED,
    /** A region broke off after more than the reader may hold back; a new read may succeed. */
    RESULT_TOO_LARGE,
    /** The stores did not answer in time, whatever was tried. */
    TIMED_OUT,
    /** The reader was closed, or its thread was interrupted. */
    CANCELLED
  }

  private final Code code;
  private final EvaluationError evaluationError;

  public ReadFailedException(Code code, String message) {
    this(code, message, (Throwable) null);
  }

  public ReadFailedException(Code code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
    this.evaluationError = null;
  }

  private ReadFailedException(String message, EvaluationError error) {
    super(message);
    this.code = Code.PLAN_FAILED;
    this.evaluationError = error;
  }

  /**
   * A plan that its store failed.
   *
   * @param planError as the store sent it; 0 from stores that say no more than the message
   */
  public static ReadFailedException planFailed(String message, int planError) {
    return new ReadFailedException(message, EvaluationError.of(planError).orElse(null));
  }

  static ReadFailedException malformed(String detail) {
    return new ReadFailedException(
        Code.MALFORMED_RESPONSE, "a store sent a malformed result batch: " + detail);
  }

  public Code code() {
    return code;
  }

  /** What was wrong with a row's value, if that was it. */
  public Optional<EvaluationError> evaluationError() {
    return Optional.ofNullable(evaluationError);
  }
}
