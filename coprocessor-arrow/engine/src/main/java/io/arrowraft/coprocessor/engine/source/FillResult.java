package io.arrowraft.coprocessor.engine.source;

import io.arrowraft.keys.Bytes;
import java.util.Objects;

/** Result of one fill. The batch's rows are good in every case but {@link Cancelled}. */
public sealed interface FillResult {

  /**
   * The batch has rows.
   *
   * @param exhausted whether there are none behind them
   */
  record Filled(boolean exhausted) implements FillResult {}

  /**
   * The next rows lie in columns, and the batch is empty. The window may have any length; a
   * descending scan reads it backwards.
   *
   * @param exhausted whether there are no rows behind it
   */
  record Columns(ColumnWindow window, boolean exhausted) implements FillResult {}

  /**
   * The source has used up what it may take in one request. The execution ends with the rows so
   * far, and a further request goes on from the key.
   */
  record Paused(Bytes continuationKey) implements FillResult {
    public Paused {
      Objects.requireNonNull(continuationKey, "continuationKey");
    }
  }

  /** Nobody wants the answer any more, or its deadline has passed. */
  record Cancelled() implements FillResult {}
}
