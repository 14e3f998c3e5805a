package io.arrowraft.kv.txn;

/**
 * A position in a transaction's undo log, to which the transaction can roll back. Valid only for
 * the transaction that created it, until it is released.
 */
public final class Savepoint {
  private final int depth;
  private final int position;

  Savepoint(int depth, int position) {
    this.depth = depth;
    this.position = position;
  }

  /** Returns the number of savepoints that enclose this one. */
  int depth() {
    return depth;
  }

  /** Returns the length of the undo log when the savepoint was created. */
  int position() {
    return position;
  }
}
