package io.arrowraft.storage.txn;

import java.util.List;
import java.util.Objects;

/**
 * The result of a command as returned to the client.
 *
 * @param <V> the result type on success
 */
public sealed interface TxnResult<V> {
  /** The command succeeded. The value is valid once the modifications are applied. */
  record Success<V>(V value) implements TxnResult<V> {
    public Success {
      Objects.requireNonNull(value, "value");
    }
  }

  /** The command failed and changed nothing. Holds one error, or one per lock encountered. */
  record Failure<V>(List<TxnError> errors) implements TxnResult<V> {
    public Failure {
      errors = List.copyOf(errors);
      if (errors.isEmpty()) {
        throw new IllegalArgumentException("A failure must have at least one error");
      }
    }
  }
}
