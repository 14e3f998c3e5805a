package io.arrowraft.runtime.rpc;

/** The failure of a call or stream. */
public final class RpcException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final RpcStatus status;
  private final boolean unreached;

  public RpcException(RpcStatus status, String message) {
    this(status, message, null);
  }

  public RpcException(RpcStatus status, String message, Throwable cause) {
    this(status, message, cause, false);
  }

  private RpcException(RpcStatus status, String message, Throwable cause, boolean unreached) {
    super(message, cause, true, cause != null || !isFrequentUnderOverload(status, unreached));
    this.status = status;
    this.unreached = unreached;
  }

  /**
   * Returns whether this kind of failure occurs in large numbers under overload. Such exceptions
   * omit their stack trace to save CPU time.
   */
  private static boolean isFrequentUnderOverload(RpcStatus status, boolean unreached) {
    return unreached || status == RpcStatus.DEADLINE_EXCEEDED || status == RpcStatus.CANCELLED;
  }

  /** Creates an exception for a request that never reached the server. */
  public static RpcException unreached(String message, Throwable cause) {
    return new RpcException(RpcStatus.UNAVAILABLE, message, cause, true);
  }

  /**
   * Creates an exception for a request that was not sent because the client has too many requests
   * in flight. It can be retried later.
   */
  public static RpcException notSent(String message) {
    return new RpcException(RpcStatus.RESOURCE_EXHAUSTED, message, null, true);
  }

  public RpcStatus status() {
    return status;
  }

  /**
   * Returns whether the request definitely did not reach the server, so that it can safely be sent
   * to another node.
   */
  public boolean isUnreached() {
    return unreached;
  }

  /** Returns whether the client rejected the request locally because it was at capacity. */
  public boolean isNotSent() {
    return unreached && status == RpcStatus.RESOURCE_EXHAUSTED;
  }

  /** Returns whether the request may have been executed even though no response was received. */
  public boolean outcomeUnknown() {
    return !unreached
        && switch (status) {
          case CANCELLED, UNKNOWN, DEADLINE_EXCEEDED, UNAVAILABLE, INTERNAL -> true;
          default -> false;
        };
  }

  @Override
  public String toString() {
    return "RpcException[" + status + "]: " + getMessage();
  }
}
