package io.arrowraft.server.region;

/**
 * Thrown when a write or split was proposed but its outcome is unknown, because the deadline
 * expired or the replica was closed.
 */
public final class UndeterminedResultException extends FrequentFailure {
  private static final long serialVersionUID = 1L;

  private final long regionId;

  public UndeterminedResultException(long regionId, String message) {
    super(message);
    this.regionId = regionId;
  }

  public long regionId() {
    return regionId;
  }
}
