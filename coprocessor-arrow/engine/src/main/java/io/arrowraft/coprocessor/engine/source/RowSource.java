package io.arrowraft.coprocessor.engine.source;

/** Source of rows: the committed versions of the keys of some ranges, as of one timestamp. */
@FunctionalInterface
public interface RowSource {

  /**
   * Replaces the rows of {@code batch} by the next ones, at most {@code maxRows}. May block for
   * I/O. Yielding no row without being exhausted is allowed.
   */
  FillResult fill(KeyValueBatch batch, int maxRows);

  /**
   * Whether the caller has cancelled or its deadline has passed. Kernels poll it, so it is cheap.
   */
  default boolean isCancelled() {
    return false;
  }
}
