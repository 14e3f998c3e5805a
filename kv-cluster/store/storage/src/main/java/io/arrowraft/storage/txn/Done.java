package io.arrowraft.storage.txn;

/** The result of a command that returns no value. */
public enum Done {
  DONE
}
