package io.arrowraft.kv.txn;

import io.arrowraft.client.options.Limits;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackResponse;
import java.util.List;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Releases pessimistic locks, either this client's or those left by a finished transaction. */
final class LockRelease {
  private LockRelease() {}

  /**
   * Releases a transaction's pessimistic locks on the given keys.
   *
   * @param forUpdateTs locks acquired after this timestamp are kept
   */
  static CompletableFuture<Void> release(
      RegionCalls calls, SortedSet<Bytes> keys, long startTs, long forUpdateTs, Backoff backoff) {
    return calls.forEachRegion(
        List.copyOf(keys),
        shape(calls.options().limits()),
        (batch, branch) ->
            calls
                .send(
                    batch.region(),
                    TxnRequests.unlock(
                        context ->
                            PessimisticRollbackRequest.newBuilder()
                                .setContext(context)
                                .setStartVersion(startTs)
                                .setForUpdateTs(forUpdateTs)
                                .addAllKeys(batch.items().stream().map(Wire::of).toList())
                                .build()),
                    branch)
                .thenApply(
                    outcome -> {
                      if (outcome
                          instanceof RegionOutcome.Success<PessimisticRollbackResponse> answer) {
                        if (answer.response().getErrorsCount() > 0) {
                          throw KeyErrors.failure(answer.response().getErrors(0), startTs);
                        }
                        return List.of();
                      }
                      return batch.items();
                    }),
        backoff);
  }

  /** Returns the batch shape for requests that carry only keys. */
  static BatchShape<Bytes> shape(Limits limits) {
    return new BatchShape<>(
        KeySpace.TRANSACTIONAL,
        Function.identity(),
        Bytes::length,
        limits.batchBytesMax(),
        limits.batchKeysMax());
  }
}
