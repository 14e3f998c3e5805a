package io.arrowraft.kv.raw;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeResponse;
import java.util.concurrent.CompletableFuture;

/** Deletes a raw key range, one region at a time. */
final class RawRanges {
  private final RegionCalls calls;
  private final Bytes end;
  private final Backoff backoff;

  RawRanges(RegionCalls calls, Bytes end, Backoff backoff) {
    this.calls = calls;
    this.end = end;
    this.backoff = backoff;
  }

  CompletableFuture<Void> delete(Bytes start) {
    return calls
        .locate(start, backoff)
        .thenCompose(
            region ->
                calls
                    .send(
                        region,
                        RawRequests.write(
                            calls,
                            RawRequests.deleteRange(
                                context ->
                                    RawDeleteRangeRequest.newBuilder()
                                        .setContext(context)
                                        .setStartKey(Wire.of(start))
                                        .setEndKey(
                                            Wire.of(
                                                KeySpace.RAW.endsIn(region, end)
                                                    ? end
                                                    : region.endKey()))
                                        .build())),
                        backoff)
                    .thenCompose(
                        outcome -> {
                          if (outcome
                              instanceof RegionOutcome.Success<RawDeleteRangeResponse> answer) {
                            AsyncRawClient.throwIfError(answer.response().getError());
                            return KeySpace.RAW.endsIn(region, end)
                                ? CompletableFuture.<Void>completedFuture(null)
                                : delete(region.endKey());
                          }
                          return afterMove(outcome).thenCompose(paused -> delete(start));
                        }));
  }

  private CompletableFuture<Void> afterMove(RegionOutcome<?> outcome) {
    return backoff.pause(BackoffKind.REGION_MOVED, ((RegionOutcome.Moved<?>) outcome).reason());
  }
}
