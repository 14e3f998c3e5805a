package io.arrowraft.client.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write was sent but no response arrived before the deadline, or the waiting thread
 * was interrupted. The write may or may not have taken effect.
 */
public final class OutcomeUnknownException extends ArrowraftException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a cause. */
  public OutcomeUnknownException(ErrorCode code, String message) {
    super(code, message, null);
  }

  /** Creates an exception with the failure that caused it. */
  public OutcomeUnknownException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }
}
