package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.keys.Bytes;
import java.util.Objects;

/**
 * The result of one {@code RowSource.fill} call. The batch's rows are valid for every result except
 * {@link Cancelled}.
 */
public sealed interface FillResult {

  /**
   * The batch was filled with rows.
   *
   * @param exhausted whether the source has no more rows
   */
  record Filled(boolean exhausted) implements FillResult {}

  /**
   * The next rows are in a column window, and the batch is empty. The window may have any length. A
   * descending scan reads it backwards.
   *
   * @param exhausted whether the source has no more rows after the window
   */
  record Columns(ColumnWindow window, boolean exhausted) implements FillResult {}

  /**
   * The source has reached its limit for one request. The execution ends with the rows read so far,
   * and another request continues from the key.
   */
  record Paused(Bytes continuationKey) implements FillResult {
    public Paused {
      Objects.requireNonNull(continuationKey, "continuationKey");
    }
  }

  /** The request was cancelled or its deadline has passed. */
  record Cancelled() implements FillResult {}
}
