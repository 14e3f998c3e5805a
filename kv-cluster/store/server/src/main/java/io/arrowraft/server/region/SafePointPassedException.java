package io.arrowraft.server.region;

/**
 * Thrown when the GC safe point has passed a request's timestamp, so the versions that it needs may
 * have been removed.
 */
public final class SafePointPassedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long timestamp;
  private final long safePoint;

  /**
   * Creates the exception.
   *
   * @param use phrase that introduces the timestamp in the message, such as "The read at"
   */
  public SafePointPassedException(String use, long timestamp, long safePoint) {
    super(
        use
            + " "
            + Long.toUnsignedString(timestamp)
            + " has fallen behind the GC safe point "
            + Long.toUnsignedString(safePoint)
            + ". Retry with a new timestamp. To keep old versions for longer, register a service"
            + " safe point or raise gc-life-time.",
        null,
        false,
        false);
    this.timestamp = timestamp;
    this.safePoint = safePoint;
  }

  /**
   * Rejects imported versions at or below the safe point, because garbage collection may have
   * removed a later delete that would hide them.
   *
   * @throws SafePointPassedException if the commit timestamp is at or below the safe point
   */
  public static void requireImportable(long commitTs, long safePoint) {
    if (safePoint != 0 && Long.compareUnsigned(commitTs, safePoint) <= 0) {
      throw new SafePointPassedException(
          "The import of versions committed at", commitTs, safePoint);
    }
  }

  public long timestamp() {
    return timestamp;
  }

  public long safePoint() {
    return safePoint;
  }
}
