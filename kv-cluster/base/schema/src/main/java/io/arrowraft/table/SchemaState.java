package io.arrowraft.table;

/**
 * The states of an online schema change, following Google's F1. Adjacent states can safely be in
 * use at the same time; non-adjacent states cannot.
 */
public enum SchemaState {
  ABSENT,
  DELETE_ONLY,
  WRITE_ONLY,
  BACKFILL,
  PUBLIC;

  /**
   * Returns whether, in this state, writers delete the index entries or column values of rows that
   * they update or delete.
   */
  public boolean removes() {
    return this != ABSENT;
  }

  /**
   * Returns whether, in this state, writers add the index entries or column values of rows that
   * they write.
   */
  public boolean adds() {
    return this == WRITE_ONLY || this == BACKFILL || this == PUBLIC;
  }

  /** Returns whether an index, column or table in this state is visible to readers. */
  public boolean reads() {
    return this == PUBLIC;
  }
}
