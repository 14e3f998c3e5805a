package io.arrowraft.client.error;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Base class of all client exceptions. The subclass determines how the caller should react. */
public abstract sealed class ArrowraftException extends RuntimeException
    permits RoutingException,
        LockConflictException,
        TransactionAbortedException,
        OverloadedException,
        InvalidRequestException,
        OutcomeUnknownException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;

  ArrowraftException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.code = Objects.requireNonNull(code, "code");
  }

  /** Returns the code that identifies the cause. */
  public final ErrorCode code() {
    return code;
  }

  /** Returns a suggested corrective action. */
  public final String remedy() {
    return code.remedy();
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName()
        + "["
        + code
        + "]: "
        + getMessage()
        + " ("
        + code.remedy()
        + ")";
  }
}
