package io.arrowraft.kv.region;

import io.arrowraft.kv.retry.Backoff;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A task that processes a batch of items in one region. */
@FunctionalInterface
public interface RegionTask<T> {
  /**
   * Processes one batch.
   *
   * @param backoff the backoff branch for this batch
   * @return the items to retry after their regions have been looked up again, in key order; empty
   *     if the batch is complete
   */
  CompletableFuture<List<T>> run(RegionBatch<T> batch, Backoff backoff);
}
