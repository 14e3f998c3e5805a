package io.arrowraft.kv.txn;

import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.region.RegionScan;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.BatchGetResponse;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.kvrpcpb.ScanResponse;
import io.arrowraft.runtime.Async;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Reads at one timestamp, resolving or bypassing the locks of other transactions. Confined to the
 * client's event loop.
 */
final class LockResolvingReader {
  private final RegionCalls calls;
  private final LockResolver resolver;
  private final long readTs;

  private final RegionScan scans;
  private PassableLocks passable = PassableLocks.NONE;

  LockResolvingReader(RegionCalls calls, LockResolver resolver, long readTs) {
    this.calls = calls;
    this.resolver = resolver;
    this.readTs = readTs;
    this.scans = new RegionScan(calls, KeySpace.TRANSACTIONAL, this::scanPage);
  }

  /** Ignores the locks of a transaction that will commit after the read timestamp, if at all. */
  void pass(long startTs) {
    passable = passable.and(PassableLocks.ofResolved(startTs));
  }

  CompletableFuture<Optional<Bytes>> get(Bytes key, Backoff backoff) {
    PassableLocks passed = passable;
    return calls
        .callByKey(
            KeySpace.TRANSACTIONAL,
            key,
            TxnRequests.get(
                context ->
                    GetRequest.newBuilder()
                        .setContext(passed.addTo(context))
                        .setKey(Wire.of(key))
                        .setVersion(readTs)
                        .build()),
            backoff)
        .thenCompose(
            response -> {
              if (response.hasError()) {
                return clear(List.of(response.getError()), passed, backoff)
                    .thenCompose(cleared -> get(key, backoff));
              }
              return CompletableFuture.completedFuture(
                  response.getNotFound()
                      ? Optional.empty()
                      : Optional.of(Wire.of(response.getValue())));
            });
  }

  /** Reads keys and adds the values that exist to {@code found}. */
  CompletableFuture<Void> batchGet(List<Bytes> keys, Map<Bytes, Bytes> found, Backoff backoff) {
    BatchShape<Bytes> shape =
        new BatchShape<>(
            KeySpace.TRANSACTIONAL,
            Function.identity(),
            Bytes::length,
            Integer.MAX_VALUE,
            calls.options().limits().batchKeysMax());
    return calls.forEachRegion(
        keys, shape, (batch, branch) -> batchGet(batch, found, branch), backoff);
  }

  private CompletableFuture<List<Bytes>> batchGet(
      RegionBatch<Bytes> batch, Map<Bytes, Bytes> found, Backoff backoff) {
    PassableLocks passed = passable;
    return calls
        .send(
            batch.region(),
            TxnRequests.batchGet(
                context ->
                    BatchGetRequest.newBuilder()
                        .setContext(passed.addTo(context))
                        .addAllKeys(batch.items().stream().map(Wire::of).toList())
                        .setVersion(readTs)
                        .build()),
            backoff)
        .handle(
            (outcome, failure) -> {
              if (failure != null) {
                return batch.items().size() > 1 && OverloadedException.isTooLarge(failure)
                    ? halves(batch, found, backoff)
                    : CompletableFuture.<List<Bytes>>failedFuture(Async.cause(failure));
              }
              return outcome instanceof RegionOutcome.Success<BatchGetResponse> success
                  ? onBatchResponse(batch, success.response(), passed, found, backoff)
                  : CompletableFuture.completedFuture(batch.items());
            })
        .thenCompose(Function.identity());
  }

  private CompletableFuture<List<Bytes>> halves(
      RegionBatch<Bytes> batch, Map<Bytes, Bytes> found, Backoff backoff) {
    int half = batch.items().size() / 2;
    List<Bytes> first = batch.items().subList(0, half);
    List<Bytes> second = batch.items().subList(half, batch.items().size());
    return batchGet(new RegionBatch<>(batch.region(), first), found, backoff)
        .thenCompose(
            leftOfFirst ->
                batchGet(new RegionBatch<>(batch.region(), second), found, backoff)
                    .thenApply(
                        leftOfSecond -> {
                          List<Bytes> left = new ArrayList<>(leftOfFirst);
                          left.addAll(leftOfSecond);
                          return left;
                        }));
  }

  private CompletableFuture<List<Bytes>> onBatchResponse(
      RegionBatch<Bytes> batch,
      BatchGetResponse response,
      PassableLocks passed,
      Map<Bytes, Bytes> found,
      Backoff backoff) {
    List<KeyError> errors = new ArrayList<>();
    Set<Bytes> left = new LinkedHashSet<>();
    if (response.hasError()) {
      errors.add(response.getError());
      left.addAll(batch.items());
    }
    for (KvPair pair : response.getPairsList()) {
      if (pair.hasError()) {
        errors.add(pair.getError());
        left.add(keyOf(pair));
      } else if (!response.hasError()) {
        found.put(Wire.of(pair.getKey()), Wire.of(pair.getValue()));
      }
    }
    if (errors.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    List<Bytes> toRetry = batch.items().stream().filter(left::contains).toList();
    return clear(errors, passed, backoff)
        .thenCompose(
            cleared -> batchGet(new RegionBatch<>(batch.region(), toRetry), found, backoff));
  }

  CompletableFuture<ScanPage> scan(ScanRange range, int limit, Backoff backoff) {
    return scans.run(range, limit, backoff);
  }

  private CompletableFuture<RegionOutcome<List<KeyValue>>> scanPage(
      Region region, ScanRange range, int rows, Backoff backoff) {
    PassableLocks passed = passable;
    return calls
        .send(
            region,
            TxnRequests.scan(context -> scanMessage(passed.addTo(context), range, rows)),
            backoff)
        .thenCompose(
            outcome -> {
              if (!(outcome instanceof RegionOutcome.Success<ScanResponse> success)) {
                return CompletableFuture.completedFuture(outcome.map(none -> List.of()));
              }
              List<KeyError> errors = new ArrayList<>();
              if (success.response().hasError()) {
                errors.add(success.response().getError());
              }
              success.response().getPairsList().stream()
                  .filter(KvPair::hasError)
                  .forEach(pair -> errors.add(pair.getError()));
              // The pairs before the first lock could be kept, but re-reading the whole page is
              // equally correct.
              return errors.isEmpty()
                  ? CompletableFuture.completedFuture(outcome.map(LockResolvingReader::pairs))
                  : clear(errors, passed, backoff)
                      .thenCompose(cleared -> scanPage(region, range, rows, backoff));
            });
  }

  /**
   * Builds a scan request. For a reverse scan, the protocol expects the range's upper bound in the
   * start key field.
   */
  private ScanRequest scanMessage(Context context, ScanRange range, int rows) {
    return ScanRequest.newBuilder()
        .setContext(context)
        .setStartKey(Wire.of(range.descending() ? range.end() : range.start()))
        .setEndKey(Wire.of(range.descending() ? range.start() : range.end()))
        .setReverse(range.descending())
        .setKeyOnly(range.keysOnly())
        .setLimit(rows)
        .setVersion(readTs)
        .build();
  }

  private static List<KeyValue> pairs(ScanResponse response) {
    return response.getPairsList().stream()
        .map(pair -> new KeyValue(Wire.of(pair.getKey()), Wire.of(pair.getValue())))
        .toList();
  }

  private CompletableFuture<Void> clear(
      List<KeyError> errors, PassableLocks passed, Backoff backoff) {
    List<LockInfo> locks = new ArrayList<>();
    for (KeyError error : errors) {
      if (!error.hasLocked()) {
        return CompletableFuture.failedFuture(KeyErrors.failure(error, readTs));
      }
      locks.add(error.getLocked());
    }
    return resolver
        .clearForRead(locks, readTs, passed, backoff)
        .thenAccept(more -> passable = passable.and(more));
  }

  private static Bytes keyOf(KvPair pair) {
    return pair.getKey().isEmpty()
        ? Wire.of(pair.getError().getLocked().getKey())
        : Wire.of(pair.getKey());
  }
}
