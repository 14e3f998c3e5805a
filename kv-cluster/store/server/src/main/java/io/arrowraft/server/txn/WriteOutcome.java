package io.arrowraft.server.txn;

import io.arrowraft.storage.engine.WriteBatch;
import java.util.List;
import java.util.Objects;

/**
 * The outcome of evaluating a write command.
 *
 * @param result the result to return once the mutations are applied
 * @param mutations operations on storage keys; empty if there is nothing to write
 * @param cleanup releases the command's resources other than latches, once the mutations are
 *     applied or have definitely failed
 */
public record WriteOutcome<R>(R result, List<WriteBatch.Operation> mutations, Cleanup cleanup) {
  /** The last step of a command, which runs while it still holds its latches. */
  @FunctionalInterface
  public interface Cleanup {
    void run(boolean applied);
  }

  public WriteOutcome {
    mutations = List.copyOf(mutations);
    Objects.requireNonNull(cleanup, "cleanup");
  }

  public WriteOutcome(R result, List<WriteBatch.Operation> mutations) {
    this(result, mutations, applied -> {});
  }

  /** Returns an outcome without mutations. */
  public static <R> WriteOutcome<R> unchanged(R result) {
    return new WriteOutcome<>(result, List.of());
  }
}
