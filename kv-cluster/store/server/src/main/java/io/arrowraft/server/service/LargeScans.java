package io.arrowraft.server.service;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrors;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.txn.ResponseTooLargeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Handles scans whose result exceeds the response size limit.
 *
 * <p>Clients may request thousands of pairs when they need two, treat a short result as the end of
 * the region, and cannot lower their limit. The region is therefore split in the middle of the
 * scanned data. The client sees an ordinary split and retries with a range that ends at the new
 * region boundary. A range is split only once, unless its data grows.
 */
final class LargeScans {
  private final RegionStore regions;

  LargeScans(RegionStore regions) {
    this.regions = regions;
  }

  /**
   * Returns the scan's response. If it is too large, splits the region and fails with a region
   * error that the client retries.
   */
  <R> CompletionStage<R> respond(RegionContext region, CompletionStage<R> scan) {
    return scan.handle(
            (respond, failure) -> {
              if (failure == null) {
                return CompletableFuture.completedFuture(respond);
              }
              Throwable cause = Async.cause(failure);
              Optional<Bytes> middle =
                  cause instanceof ResponseTooLargeException tooLarge
                      ? tooLarge.middle()
                      : Optional.empty();
              return middle.isPresent()
                  ? this.<R>split(region, middle.get(), cause)
                  : CompletableFuture.<R>failedFuture(cause);
            })
        .thenCompose(Function.identity());
  }

  private <R> CompletionStage<R> split(RegionContext region, Bytes middle, Throwable tooLarge) {
    return regions
        .split(region.byLeader(), List.of(middle.toByteArray()))
        .thenCompose(
            parts ->
                CompletableFuture.failedFuture(
                    parts.size() > 1
                        ? RegionErrors.epochNotMatch(region.regionId(), parts)
                        : tooLarge));
  }
}
