package io.arrowraft.storage.txn;

/**
 * Thrown when a command's changes or result exceed the size limit. Nothing is written.
 *
 * <p>Even a small request can exceed the limit: every lock repeats the primary key, and a request
 * can refer to the same large value any number of times.
 */
public final class CommandTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The maximum size of a gRPC message, and therefore of a Raft entry or a response. */
  private static final long BYTES_MAX = 64L << 20;

  private CommandTooLargeException(String what) {
    super(
        "The %s of this request exceed %d bytes. Send fewer keys per request."
            .formatted(what, BYTES_MAX),
        null,
        false,
        false);
  }

  /** Throws if {@code bytes} is above the limit. */
  static void check(String what, long bytes) {
    if (bytes > BYTES_MAX) {
      throw new CommandTooLargeException(what);
    }
  }
}
