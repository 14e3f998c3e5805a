package io.arrowraft.server.region;

/**
 * Signals a committed entry that this release cannot interpret. Other replicas may have applied it,
 * so this replica must stop instead of skipping it.
 */
public final class UnreadableEntryException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception.
   *
   * @param cause the decoder's failure, or null
   */
  public UnreadableEntryException(long index, String problem, Throwable cause) {
    super(
        "Log entry %d cannot be interpreted (%s). Upgrade this store if a newer release wrote the entry; otherwise remove this replica."
            .formatted(index, problem),
        cause);
  }
}
