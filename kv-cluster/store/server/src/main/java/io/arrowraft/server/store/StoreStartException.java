package io.arrowraft.server.store;

/** Thrown when a store cannot start. The message describes the remedy. */
public final class StoreStartException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The reason the store cannot start. */
  public enum Code {
    /** The data directory and the placement driver belong to different clusters. */
    OTHER_CLUSTER,
    /**
     * The data directory holds regions, but the placement driver's cluster was never bootstrapped.
     */
    CLUSTER_LOST,
    /** The store is columnar and holds no voters, so it cannot bootstrap a cluster. */
    COLUMNAR_FIRST,
    /** Another process serves as this store. */
    RUNS_ELSEWHERE
  }

  private final Code code;

  StoreStartException(Code code, String message) {
    super(message);
    this.code = code;
  }

  public Code code() {
    return code;
  }
}
