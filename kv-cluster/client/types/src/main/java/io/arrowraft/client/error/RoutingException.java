package io.arrowraft.client.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when no server could serve the request before its deadline, in which case no data was
 * changed.
 */
public final class RoutingException extends ArrowraftException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a cause. */
  public RoutingException(ErrorCode code, String message) {
    super(code, message, null);
  }

  /** Creates an exception with the failure that caused it. */
  public RoutingException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }
}
