package io.arrowraft.kv.raw;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchGetResponse;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Sends single-key gets, either individually or combined into a batch get. */
record CoalescedGets(RegionCalls calls) implements RequestCoalescer.Sender<Bytes, Optional<Bytes>> {
  @Override
  public Bytes key(Bytes key) {
    return key;
  }

  @Override
  public int byteSize(Bytes key) {
    return key.length();
  }

  @Override
  public CompletableFuture<Optional<Bytes>> sendSingle(Bytes key, Backoff backoff) {
    return calls
        .callByKey(
            KeySpace.RAW,
            key,
            RawRequests.get(
                context ->
                    RawGetRequest.newBuilder().setContext(context).setKey(Wire.of(key)).build()),
            backoff)
        .thenApply(
            response -> {
              AsyncRawClient.throwIfError(response.getError());
              return response.getNotFound()
                  ? Optional.<Bytes>empty()
                  : Optional.of(Wire.of(response.getValue()));
            });
  }

  @Override
  public CompletableFuture<RegionOutcome<List<Optional<Bytes>>>> sendBatch(
      Region region, List<Bytes> keys, Backoff backoff) {
    return calls
        .send(
            region,
            RawRequests.batchGet(
                context ->
                    RawBatchGetRequest.newBuilder()
                        .setContext(context)
                        .addAllKeys(keys.stream().map(Wire::of).toList())
                        .build()),
            backoff)
        .thenApply(
            outcome ->
                outcome instanceof RegionOutcome.Moved<RawBatchGetResponse> moved
                    ? new RegionOutcome.Moved<>(moved.reason())
                    : new RegionOutcome.Success<>(
                        values(
                            keys,
                            ((RegionOutcome.Success<RawBatchGetResponse>) outcome).response())));
  }

  private static List<Optional<Bytes>> values(List<Bytes> keys, RawBatchGetResponse response) {
    Map<Bytes, Bytes> found = new HashMap<>();
    for (KvPair pair : response.getPairsList()) {
      if (pair.hasError()) {
        throw new InvalidRequestException(
            ErrorCode.REQUEST_REFUSED,
            "The store rejected a batch get: " + pair.getError().getAbort());
      }
      found.put(Wire.of(pair.getKey()), Wire.of(pair.getValue()));
    }
    List<Optional<Bytes>> values = new ArrayList<>(keys.size());
    for (Bytes key : keys) {
      values.add(Optional.ofNullable(found.get(key)));
    }
    return values;
  }
}
