package io.arrowraft.server.region;

/** Request categories used in the load statistics sent to the placement driver. */
public enum QueryKind {
  GC,
  GET,
  SCAN,
  COPROCESSOR,
  DELETE,
  DELETE_RANGE,
  PUT,
  PREWRITE,
  ACQUIRE_PESSIMISTIC_LOCK,
  COMMIT,
  ROLLBACK;

  /** Returns whether requests of this kind are read-only. */
  public boolean isRead() {
    return this == GET || this == SCAN || this == COPROCESSOR;
  }
}
