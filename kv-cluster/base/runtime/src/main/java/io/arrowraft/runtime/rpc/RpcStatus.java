package io.arrowraft.runtime.rpc;

/** The status of a failed call. The codes and their meanings are gRPC's. */
public enum RpcStatus {
  CANCELLED(1),
  UNKNOWN(2),
  INVALID_ARGUMENT(3),
  DEADLINE_EXCEEDED(4),
  NOT_FOUND(5),
  ALREADY_EXISTS(6),
  PERMISSION_DENIED(7),
  RESOURCE_EXHAUSTED(8),
  FAILED_PRECONDITION(9),
  ABORTED(10),
  OUT_OF_RANGE(11),
  UNIMPLEMENTED(12),
  INTERNAL(13),
  UNAVAILABLE(14),
  DATA_LOSS(15),
  UNAUTHENTICATED(16);

  private final int code;

  RpcStatus(int code) {
    this.code = code;
  }

  /** Returns the numeric gRPC status code. */
  public int code() {
    return code;
  }

  /**
   * Returns the status for a numeric gRPC code, or {@link #UNKNOWN} if the code is not recognized.
   */
  public static RpcStatus ofCode(int code) {
    for (RpcStatus status : values()) {
      if (status.code == code) {
        return status;
      }
    }
    return UNKNOWN;
  }
}
