package io.arrowraft.server.region;

/** Thrown when the leader's {@link ReadGuard} blocks a replica read. */
public final class ReadBlockedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final byte[] guardResponse;

  public ReadBlockedException(long regionId, byte[] guardResponse) {
    super("The leader of region " + regionId + " blocked the replica read.", null, false, false);
    this.guardResponse = guardResponse;
  }

  /** Returns the guard's encoded response. */
  public byte[] guardResponse() {
    return guardResponse;
  }
}
