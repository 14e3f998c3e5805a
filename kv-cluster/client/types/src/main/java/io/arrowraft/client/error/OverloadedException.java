package io.arrowraft.client.error;

import io.arrowraft.runtime.Async;
import org.jspecify.annotations.Nullable;

/** Thrown when a limit was exceeded in the client or at a store. Back off before retrying. */
public final class OverloadedException extends ArrowraftException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a cause. */
  public OverloadedException(ErrorCode code, String message) {
    super(code, message, null);
  }

  /** Creates an exception with the failure that caused it. */
  public OverloadedException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }

  /**
   * Returns whether the failure is a response that exceeded the message size limit. If so, request
   * less data at a time.
   */
  public static boolean isTooLarge(Throwable failure) {
    return Async.cause(failure) instanceof OverloadedException overloaded
        && overloaded.code() == ErrorCode.RESPONSE_TOO_LARGE;
  }
}
