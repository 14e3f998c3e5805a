package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.BufferBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.BufferBatchGetResponse;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.FlushResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Sends and reads the uncommitted writes of a distributed transaction, which the stores keep in its
 * locks. Each write has a generation. Of two writes to the same key, the higher generation wins
 * regardless of arrival order; with equal generations, the first to arrive wins. Confined to the
 * client's event loop.
 */
record FlushedWrites(
    RegionCalls calls,
    LockResolver resolver,
    CommitBatchLimits shape,
    DistributedState state,
    TransactionAge age) {

  /**
   * Prewrites mutations with the given generation.
   *
   * @param mutations the mutations, in key order
   * @param generation at least 1
   */
  CompletableFuture<Void> flush(List<Mutation> mutations, long generation, Backoff backoff) {
    return new PrewritePhase(
            calls,
            resolver,
            shape,
            state.startTs(),
            (batch, attempts) -> send(batch, generation, attempts))
        .run(mutations, backoff.fork());
  }

  private CompletableFuture<RegionOutcome<List<KeyError>>> send(
      RegionBatch<Mutation> batch, long generation, Backoff backoff) {
    List<io.arrowraft.proto.kvrpcpb.Mutation> wire =
        batch.items().stream().map(Mutation::onWire).toList();
    return calls
        .send(
            batch.region(),
            TxnRequests.flush(
                context ->
                    FlushRequest.newBuilder()
                        .setContext(context)
                        .addAllMutations(wire)
                        .setPrimaryKey(Wire.of(state.primary()))
                        .setStartTs(state.startTs())
                        .setMinCommitTs(state.startTs() + 1)
                        .setGeneration(generation)
                        .setLockTtl(age.lockTtlMillis(calls.options().locks().managedTtl()))
                        .build()),
            backoff)
        .thenApply(outcome -> outcome.map(FlushResponse::getErrorsList));
  }

  /**
   * Reads the uncommitted values of those keys that the transaction has locked. A delete yields an
   * empty value.
   */
  CompletableFuture<Map<Bytes, Bytes>> read(List<Bytes> keys, Backoff backoff) {
    Map<Bytes, Bytes> found = new TreeMap<>();
    return calls
        .forEachRegion(
            keys,
            LockRelease.shape(calls.options().limits()),
            (batch, branch) -> read(batch, found, branch),
            backoff.fork())
        .thenApply(all -> found);
  }

  private CompletableFuture<List<Bytes>> read(
      RegionBatch<Bytes> batch, Map<Bytes, Bytes> found, Backoff backoff) {
    return calls
        .send(
            batch.region(),
            TxnRequests.flushed(
                context ->
                    BufferBatchGetRequest.newBuilder()
                        .setContext(context)
                        .setVersion(state.startTs())
                        .addAllKeys(batch.items().stream().map(Wire::of).toList())
                        .build()),
            backoff)
        .thenApply(
            outcome -> {
              if (outcome instanceof RegionOutcome.Success<BufferBatchGetResponse> success) {
                if (success.response().hasError()) {
                  throw KeyErrors.failure(success.response().getError(), state.startTs());
                }
                success
                    .response()
                    .getPairsList()
                    .forEach(pair -> found.put(Wire.of(pair.getKey()), Wire.of(pair.getValue())));
                return List.of();
              }
              return batch.items();
            });
  }
}
