package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes all versions in a range, one region at a time, through each region's Raft log. Confined
 * to the client's event loop.
 */
final class DestroyRange {
  private final RegionCalls calls;
  private final Bytes end;
  private final Backoff backoff;

  DestroyRange(RegionCalls calls, Bytes end, Backoff backoff) {
    this.calls = calls;
    this.end = end;
    this.backoff = backoff;
  }

  /**
   * Deletes the range in up to {@code regionsMax} regions, beginning at {@code start}.
   *
   * @return the start key of the next region; empty if the whole range has been deleted
   */
  CompletableFuture<Optional<Bytes>> from(Bytes start, int regionsMax) {
    return calls
        .locate(KeySpace.TRANSACTIONAL.regionKey(start), backoff)
        .thenCompose(
            region -> {
              boolean last = KeySpace.TRANSACTIONAL.endsIn(region, end);
              return calls
                  .send(
                      region,
                      TxnRequests.deleteRange(
                          context ->
                              DeleteRangeRequest.newBuilder()
                                  .setContext(context)
                                  .setStartKey(Wire.of(start))
                                  .setEndKey(Wire.of(last ? end : Bytes.EMPTY))
                                  .setSkipRewriteRecord(true)
                                  .build()),
                      backoff)
                  .thenCompose(
                      outcome -> {
                        if (outcome instanceof RegionOutcome.Moved<DeleteRangeResponse> moved) {
                          return backoff
                              .pause(BackoffKind.REGION_MOVED, moved.reason())
                              .thenCompose(paused -> from(start, regionsMax));
                        }
                        throwIfError(
                            ((RegionOutcome.Success<DeleteRangeResponse>) outcome).response());
                        return last
                            ? CompletableFuture.completedFuture(Optional.<Bytes>empty())
                            : beyond(region, regionsMax - 1);
                      });
            });
  }

  /**
   * Continues the deletion at the first transactional key after {@code region}. This skips regions
   * whose boundaries are raw keys with no transactional key between them.
   */
  private CompletableFuture<Optional<Bytes>> beyond(Region region, int regionsLeft) {
    Bytes next = KeySpace.TRANSACTIONAL.keyAt(region.endKey());
    if (!end.isEmpty() && next.compareTo(end) >= 0) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    return regionsLeft > 0
        ? from(next, regionsLeft)
        : CompletableFuture.completedFuture(Optional.of(next));
  }

  private static void throwIfError(DeleteRangeResponse response) {
    if (!response.getError().isEmpty()) {
      throw new InvalidRequestException(ErrorCode.REQUEST_REFUSED, response.getError());
    }
  }
}
