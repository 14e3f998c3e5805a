package io.arrowraft.client.error;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when another transaction held a lock on a key for longer than the call was allowed to
 * wait. No data was changed. Unless the call was a commit, its transaction remains usable.
 */
public final class LockConflictException extends ArrowraftException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a cause. */
  public LockConflictException(ErrorCode code, String message) {
    super(code, message, null);
  }

  /** Creates an exception with the failure that caused it. */
  public LockConflictException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
  }
}
