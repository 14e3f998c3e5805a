package io.arrowraft.coprocessor.plan;

import java.util.Objects;

/**
 * Thrown when a plan is invalid or unsupported. Not retryable, because the same plan would fail
 * again.
 */
public final class PlanException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  /** Stable error codes for programmatic handling. */
  public enum Code {
    /** The bytes are not a well-formed plan. */
    MALFORMED,
    /** The format version is newer than this code can read. */
    UNSUPPORTED_VERSION,
    /** The plan contains an unknown node, operator, aggregate or type. */
    UNSUPPORTED_OPERATION,
    /** Types, indexes or arguments are inconsistent. */
    INVALID,
    /** The plan exceeds a depth or size limit. */
    TOO_LARGE
  }

  private final Code code;

  public PlanException(Code code, String message) {
    super(message);
    this.code = Objects.requireNonNull(code, "code");
  }

  public PlanException(Code code, String message, Throwable cause) {
    super(message, cause);
    this.code = Objects.requireNonNull(code, "code");
  }

  public Code code() {
    return code;
  }
}
