package io.arrowraft.server.txn;

import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.Objects;

/**
 * The outcome of evaluating a write command.
 *
 * @param answer the result to return once the mutations are applied
 * @param mutations operations on storage keys; empty if there is nothing to write
 * @param afterwards releases the command's resources other than latches, once the mutations are
 *     applied or have definitely failed
 */
public record WriteOutcome<R>(R answer, List<WriteBatch.Operation> mutations, Runnable afterwards) {
  public WriteOutcome {
    mutations = List.copyOf(mutations);
    Objects.requireNonNull(afterwards, "afterwards");
  }

  public WriteOutcome(R answer, List<WriteBatch.Operation> mutations) {
    this(answer, mutations, () -> {});
  }

  /** Returns an outcome without mutations. */
  public static <R> WriteOutcome<R> unchanged(R answer) {
    return new WriteOutcome<>(answer, List.of());
  }
}
