package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.BatchRollbackRequest;
import io.arrowraft.proto.kvrpcpb.BatchRollbackResponse;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.CommitResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The second phase of a commit: commits or rolls back a transaction's prewritten keys. */
record SecondPhase(RegionCalls calls, CommitBatchLimits shape, long startTs) {

  /** Returns the batch shape for requests that carry only keys. */
  BatchShape<Bytes> keyShape() {
    return new BatchShape<>(
        KeySpace.TRANSACTIONAL,
        Function.identity(),
        Bytes::length,
        shape.batchBytesMax(),
        shape.batchKeysMax());
  }

  /** Makes one attempt to commit a batch of keys. */
  CompletableFuture<RegionOutcome<CommitResponse>> commit(
      RegionBatch<Bytes> batch, long commitTs, Backoff backoff) {
    return calls.send(
        batch.region(),
        TxnRequests.commit(
            context ->
                CommitRequest.newBuilder()
                    .setContext(context)
                    .setStartVersion(startTs)
                    .setCommitVersion(commitTs)
                    .addAllKeys(batch.items().stream().map(Wire::of).toList())
                    .build()),
        backoff);
  }

  /** Commits the given keys of a transaction whose commit has already been decided. */
  CompletableFuture<Void> commitAll(List<Bytes> keys, long commitTs, Backoff backoff) {
    return calls.forEachRegion(
        keys,
        keyShape(),
        (batch, branch) ->
            commit(batch, commitTs, branch)
                .thenApply(
                    outcome -> {
                      if (outcome instanceof RegionOutcome.Success<CommitResponse> success) {
                        if (success.response().hasError()) {
                          throw KeyErrors.failure(success.response().getError(), startTs);
                        }
                        return List.of();
                      }
                      return batch.items();
                    }),
        backoff);
  }

  CompletableFuture<Void> rollBackAll(List<Bytes> keys, Backoff backoff) {
    return calls.forEachRegion(
        keys,
        keyShape(),
        (batch, branch) ->
            calls
                .send(
                    batch.region(),
                    TxnRequests.rollback(
                        context ->
                            BatchRollbackRequest.newBuilder()
                                .setContext(context)
                                .setStartVersion(startTs)
                                .addAllKeys(batch.items().stream().map(Wire::of).toList())
                                .build()),
                    branch)
                .thenApply(
                    outcome -> {
                      if (outcome instanceof RegionOutcome.Success<BatchRollbackResponse> success) {
                        if (success.response().hasError()) {
                          throw KeyErrors.failure(success.response().getError(), startTs);
                        }
                        return List.of();
                      }
                      return batch.items();
                    }),
        backoff);
  }
}
