package io.arrowraft.server.service;

/**
 * Thrown when a request's timestamp is too far ahead of the last known placement driver timestamp.
 * {@link RequestResponder} checks with the placement driver before rejecting the request.
 */
final class TimestampAheadException extends InvalidStoreRequestException {
  private static final long serialVersionUID = 1L;

  TimestampAheadException(String field, long timestamp) {
    super(
        field
            + " "
            + Long.toUnsignedString(timestamp)
            + " is ahead of the placement driver's timestamps by more than"
            + " storage.max-ts.max-drift. Use a timestamp from the placement driver, or read the"
            + " latest data at 18446744073709551615 (-1 as a signed number).");
  }
}
