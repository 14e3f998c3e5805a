package io.arrowraft.server.txn;

import io.arrowraft.keys.Bytes;
import java.util.Optional;

/** Thrown when a response would exceed the size limit. A request for less data can succeed. */
public final class ResponseTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Bytes middle;

  public ResponseTooLargeException(String request, long bytesMax) {
    this(request, bytesMax, null);
  }

  /**
   * Creates the exception.
   *
   * @param middle a storage key in the region that divides the response roughly in half; null if
   *     there is none
   */
  public ResponseTooLargeException(String request, long bytesMax, Bytes middle) {
    super(
        "The response to this "
            + request
            + " exceeds the limit of "
            + bytesMax
            + " bytes. Request fewer keys.",
        null,
        false,
        false);
    this.middle = middle;
  }

  /** Returns a key at which splitting the region would reduce the response size. */
  public Optional<Bytes> middle() {
    return Optional.ofNullable(middle);
  }
}
