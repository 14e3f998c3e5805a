package io.arrowraft.pd.client;

/**
 * Thrown when a call to the placement driver fails. The code is stable, and the message suggests a
 * corrective action.
 */
public final class PdException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The cause of the failure. */
  public enum Code {
    /** No placement driver responded at any of the addresses. */
    UNREACHABLE,
    /** A placement driver was reachable, but the call did not complete in time. */
    TIMEOUT,
    /** The cluster has no store yet. */
    NOT_BOOTSTRAPPED,
    /** The placement driver belongs to a different cluster than this client or store. */
    CLUSTER_MISMATCH,
    /** The store has been permanently removed from the cluster. */
    STORE_REMOVED,
    /** Another process is running as this store, on a copy of its data. */
    STORE_REPLACED,
    /** No region is known for a key or id. */
    REGION_NOT_FOUND,
    /** The request is invalid and cannot succeed on retry. */
    REJECTED,
    /** Too many calls are already waiting. Back off before retrying. */
    OVERLOADED,
    /** The client has been closed. */
    CLOSED
  }

  private final Code code;

  public PdException(Code code, String message) {
    this(code, message, null);
  }

  public PdException(Code code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  public Code code() {
    return code;
  }

  /** Returns whether the same call may succeed if it is retried later. */
  public boolean retryable() {
    return switch (code) {
      case UNREACHABLE, TIMEOUT, OVERLOADED, NOT_BOOTSTRAPPED, REGION_NOT_FOUND -> true;
      case CLUSTER_MISMATCH, STORE_REMOVED, STORE_REPLACED, REJECTED, CLOSED -> false;
    };
  }
}
