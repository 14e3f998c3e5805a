package io.arrowraft.kv.raw;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.RawBatchPutRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchPutResponse;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends single-key puts, either individually or combined into a batch put. */
record CoalescedPuts(RegionCalls calls) implements RequestCoalescer.Sender<KeyValue, Void> {
  @Override
  public Bytes key(KeyValue pair) {
    return pair.key();
  }

  @Override
  public int byteSize(KeyValue pair) {
    return pair.key().length() + pair.value().length();
  }

  @Override
  public CompletableFuture<Void> sendSingle(KeyValue pair, Backoff backoff) {
    return alone(pair, 0, backoff);
  }

  /** Sends one put with a time to live; 0 means that the value never expires. */
  CompletableFuture<Void> alone(KeyValue pair, long ttlSeconds, Backoff backoff) {
    return calls
        .callByKey(
            KeySpace.RAW,
            pair.key(),
            RawRequests.write(
                calls,
                RawRequests.put(
                    context ->
                        RawPutRequest.newBuilder()
                            .setContext(context)
                            .setForCas(true)
                            .setTtl(ttlSeconds)
                            .setKey(Wire.of(pair.key()))
                            .setValue(Wire.of(pair.value()))
                            .build())),
            backoff)
        .thenAccept(response -> AsyncRawClient.throwIfError(response.getError()));
  }

  @Override
  public CompletableFuture<RegionOutcome<List<Void>>> sendBatch(
      Region region, List<KeyValue> pairs, Backoff backoff) {
    return calls
        .send(
            region,
            RawRequests.write(calls, RawRequests.batchPut(context -> message(context, pairs))),
            backoff)
        .thenApply(
            outcome -> {
              if (outcome instanceof RegionOutcome.Moved<RawBatchPutResponse> moved) {
                return new RegionOutcome.Moved<>(moved.reason());
              }
              AsyncRawClient.throwIfError(
                  ((RegionOutcome.Success<RawBatchPutResponse>) outcome).response().getError());
              return new RegionOutcome.Success<>(Collections.nCopies(pairs.size(), null));
            });
  }

  static RawBatchPutRequest message(Context context, List<KeyValue> pairs) {
    RawBatchPutRequest.Builder builder =
        RawBatchPutRequest.newBuilder().setContext(context).setForCas(true);
    for (KeyValue pair : pairs) {
      builder.addPairs(
          KvPair.newBuilder().setKey(Wire.of(pair.key())).setValue(Wire.of(pair.value())));
    }
    return builder.build();
  }
}
