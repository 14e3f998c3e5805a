package io.arrowraft.catalog.change;

import io.arrowraft.keys.KeyRange;
import java.util.concurrent.CompletableFuture;

/** Estimates the number of rows in a range. Used only for progress reporting. */
@FunctionalInterface
public interface RowEstimate {
  /** Returns the approximate number of rows, or 0 if unknown. Never fails. */
  CompletableFuture<Long> rows(KeyRange range);
}
