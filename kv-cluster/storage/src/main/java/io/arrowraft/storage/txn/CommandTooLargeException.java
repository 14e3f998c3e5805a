package io.arrowraft.storage.txn;

/**
 * A command was stopped because its changes or its result grew too large. Nothing was written.
 *
 * <p>The size of the request does not limit either: every lock repeats the primary key, and a
 * request can name the same large value any number of times.
 */
public final class CommandTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** No gRPC message, and so no Raft entry and no response, is larger. */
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
