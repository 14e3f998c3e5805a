package io.arrowraft.storage.txn;

/** Propagates a {@link TxnError} from the check that detected it to the command that it fails. */
final class CommandAbortException extends Exception {
  private static final long serialVersionUID = 1L;

  private final transient TxnError error;

  CommandAbortException(TxnError error) {
    super(error.toString(), null, false, false);
    this.error = error;
  }

  TxnError error() {
    return error;
  }
}
