package io.arrowraft.client.error;

import io.arrowraft.keys.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a transaction did not commit and never will. Retrying the whole transaction may
 * succeed.
 */
public final class TransactionAbortedException extends ArrowraftException {
  private static final long serialVersionUID = 1L;

  private final transient @Nullable Bytes key;

  /** Creates an exception without a cause. */
  public TransactionAbortedException(ErrorCode code, String message) {
    this(code, message, (Throwable) null);
  }

  /** Creates an exception with the failure that caused it. */
  public TransactionAbortedException(ErrorCode code, String message, @Nullable Throwable cause) {
    super(code, message, cause);
    this.key = null;
  }

  /** Creates an exception that identifies the key on which the transaction lost a conflict. */
  public TransactionAbortedException(ErrorCode code, String message, Bytes key) {
    super(code, message, null);
    this.key = key;
  }

  /** Returns the key on which the transaction lost a conflict, if that was the cause. */
  public Optional<Bytes> key() {
    return Optional.ofNullable(key);
  }
}
