package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves all locks of a transaction with a known outcome, several regions at a time and without a
 * list of its keys. Confined to the client's event loop.
 *
 * @param commitTs the commit timestamp, or 0 if the transaction was rolled back
 */
record LockSweep(RegionCalls calls, long startTs, long commitTs) {
  private static final int REGIONS_AT_A_TIME = 16;

  CompletableFuture<Void> over(List<KeyRange> ranges) {
    Queue<KeyRange> waiting = new ArrayDeque<>();
    CompletableFuture<Void> divided = CompletableFuture.completedFuture(null);
    for (KeyRange range : ranges) {
      divided = divided.thenCompose(before -> divide(range, waiting));
    }
    return divided.thenCompose(
        all -> {
          List<CompletableFuture<Void>> workers = new ArrayList<>();
          for (int i = 0; i < REGIONS_AT_A_TIME; i++) {
            workers.add(next(waiting));
          }
          return CompletableFuture.allOf(workers.toArray(CompletableFuture<?>[]::new));
        });
  }

  /**
   * Splits a range at the current region boundaries. A region may split again before its part is
   * processed.
   */
  private CompletableFuture<Void> divide(KeyRange range, Queue<KeyRange> waiting) {
    return calls
        .regionStarts(KeySpace.TRANSACTIONAL, range.start(), range.end(), newBackoff())
        .thenAccept(
            starts -> {
              Bytes from = range.start();
              for (Bytes start : starts) {
                waiting.add(new KeyRange(from, start));
                from = start;
              }
              waiting.add(new KeyRange(from, range.end()));
            });
  }

  private CompletableFuture<Void> next(Queue<KeyRange> waiting) {
    KeyRange range = waiting.poll();
    return range == null
        ? CompletableFuture.completedFuture(null)
        : from(range.start(), range.end()).thenCompose(done -> next(waiting));
  }

  /** Returns a new backoff, so that each region gets a full operation timeout. */
  private Backoff newBackoff() {
    return calls.batchBackoff(calls.options().timeouts().operation());
  }

  private CompletableFuture<Void> from(Bytes start, Bytes end) {
    return region(start, newBackoff())
        .thenCompose(
            region ->
                KeySpace.TRANSACTIONAL.endsIn(region, end)
                    ? CompletableFuture.completedFuture(null)
                    : from(KeySpace.TRANSACTIONAL.keyAt(region.endKey()), end));
  }

  private CompletableFuture<Region> region(Bytes start, Backoff backoff) {
    return calls
        .locate(KeySpace.TRANSACTIONAL.regionKey(start), backoff)
        .thenCompose(
            region ->
                calls
                    .send(
                        region,
                        TxnRequests.resolveLock(
                            context ->
                                ResolveLockRequest.newBuilder()
                                    .setContext(context)
                                    .setStartVersion(startTs)
                                    .setCommitVersion(commitTs)
                                    .build()),
                        backoff)
                    .thenCompose(outcome -> onResponse(outcome, region, start, backoff)));
  }

  private CompletableFuture<Region> onResponse(
      RegionOutcome<ResolveLockResponse> outcome, Region region, Bytes start, Backoff backoff) {
    if (outcome instanceof RegionOutcome.Moved<ResolveLockResponse> moved) {
      return backoff
          .pause(BackoffKind.REGION_MOVED, moved.reason())
          .thenCompose(paused -> region(start, backoff));
    }
    ResolveLockResponse response =
        ((RegionOutcome.Success<ResolveLockResponse>) outcome).response();
    return response.hasError()
        ? CompletableFuture.failedFuture(KeyErrors.failure(response.getError(), startTs))
        : CompletableFuture.completedFuture(region);
  }
}
