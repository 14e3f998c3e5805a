package io.arrowraft.storage.txn;

import java.util.List;
import java.util.Objects;

/**
 * The outcome of evaluating a command.
 *
 * @param result returned to the client once the modifications are applied
 * @param modifications changes to apply atomically; empty if nothing changes
 * @param observedTs a timestamp at which the command read, or 0 for none. Later async commits must
 *     commit after it, so it is recorded in {@code max_ts} before the response is sent (rule 42)
 */
public record CommandOutcome<V>(
    TxnResult<V> result, List<Modification> modifications, long observedTs) {
  public CommandOutcome {
    Objects.requireNonNull(result, "result");
    modifications = List.copyOf(modifications);
  }

  static <V> CommandOutcome<V> success(V value, ModificationBuffer changes, long observedTs) {
    return new CommandOutcome<>(
        new TxnResult.Success<>(value), changes.modifications(), observedTs);
  }

  static <V> CommandOutcome<V> failure(List<TxnError> errors, long observedTs) {
    return new CommandOutcome<>(new TxnResult.Failure<>(errors), List.of(), observedTs);
  }
}
