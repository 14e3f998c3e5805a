package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.function.EvaluationError;
import java.util.Optional;

/** Thrown when a read fails and cannot continue. The code identifies the cause. */
public final class ReadFailedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** Stable error codes. */
  public enum Code {
    /** A store sent a response that is not a valid result of the plan. */
    MALFORMED_RESPONSE,
    /** The store rejected the plan or failed to execute it. Retrying the same plan fails again. */
    PLAN_FAILED,
    /**
     * A region's stream failed after sending more data than the reader can buffer for a retry. A
     * new read may succeed.
     */
    RESULT_TOO_LARGE,
    /** The stores did not respond in time, despite retries. */
    TIMED_OUT,
    /** An administrator has cancelled the query. The stores reject its further reads. */
    QUERY_CANCELLED,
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
   * Creates the exception for a plan that failed on a store.
   *
   * @param planError the error number from the store, or 0 if the store sent only a message
   */
  public static ReadFailedException planFailed(String message, int planError) {
    if (planError == PlanRequest.QUERY_CANCELLED) {
      return new ReadFailedException(Code.QUERY_CANCELLED, message);
    }
    return new ReadFailedException(message, EvaluationError.of(planError).orElse(null));
  }

  static ReadFailedException malformed(String detail) {
    return new ReadFailedException(
        Code.MALFORMED_RESPONSE, "A store sent a malformed result batch: " + detail);
  }

  public Code code() {
    return code;
  }

  /** Returns the evaluation error, if the plan failed while evaluating an expression for a row. */
  public Optional<EvaluationError> evaluationError() {
    return Optional.ofNullable(evaluationError);
  }
}
