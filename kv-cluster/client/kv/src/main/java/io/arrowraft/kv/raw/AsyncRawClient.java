package io.arrowraft.kv.raw;

import io.arrowraft.client.data.CasResult;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.KeyValueValidator;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.BatchShape;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.kv.region.RegionScan;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.RawBatchDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchDeleteResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchGetResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchPutRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchPutResponse;
import io.arrowraft.proto.kvrpcpb.RawCASRequest;
import io.arrowraft.proto.kvrpcpb.RawCASResponse;
import io.arrowraft.proto.kvrpcpb.RawDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLRequest;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLResponse;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.RawScanResponse;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * Client for raw (non-transactional) keys and values. Futures that fail do so with an {@link
 * io.arrowraft.client.error.ArrowraftException}.
 */
public final class AsyncRawClient {
  private final RegionCalls calls;
  private final KeyValueValidator rules;
  private final RequestCoalescer<Bytes, Optional<Bytes>> gets;
  private final RequestCoalescer<KeyValue, Void> puts;

  public AsyncRawClient(RegionCalls calls) {
    this.calls = calls;
    this.rules = new KeyValueValidator(calls.options().limits());
    this.gets = new RequestCoalescer<>(calls, new CoalescedGets(calls));
    this.puts = new RequestCoalescer<>(calls, new CoalescedPuts(calls));
  }

  /** Returns the region start keys inside a range, in order. Use them to partition a large scan. */
  public CompletableFuture<List<Bytes>> regionStarts(Bytes start, Bytes end) {
    return calls.operation(backoff -> calls.regionStarts(KeySpace.RAW, start, end, backoff));
  }

  /** Returns the value of a key, or empty if the key does not exist. */
  public CompletableFuture<Optional<Bytes>> get(Bytes key) {
    return calls.operation(backoff -> gets.call(rules.key(key), backoff));
  }

  /** Returns the values of the given keys, in key order. Keys that do not exist are omitted. */
  public CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys) {
    return calls.operation(
        backoff -> {
          Map<Bytes, Bytes> found = new TreeMap<>();
          return calls
              .forEachRegion(
                  sorted(keys),
                  shape(Function.identity(), Bytes::length),
                  (batch, branch) -> batchGet(batch, branch, found),
                  backoff)
              .thenApply(done -> found);
        });
  }

  private CompletableFuture<List<Bytes>> batchGet(
      RegionBatch<Bytes> batch, Backoff backoff, Map<Bytes, Bytes> found) {
    return calls
        .send(
            batch.region(),
            RawRequests.batchGet(
                context ->
                    RawBatchGetRequest.newBuilder()
                        .setContext(context)
                        .addAllKeys(batch.items().stream().map(Wire::of).toList())
                        .build()),
            backoff)
        .thenApply(
            outcome -> {
              if (outcome instanceof RegionOutcome.Success<RawBatchGetResponse> success) {
                for (KvPair pair : success.response().getPairsList()) {
                  throwIfError(pair);
                  found.put(Wire.of(pair.getKey()), Wire.of(pair.getValue()));
                }
                return List.of();
              }
              return batch.items();
            });
  }

  /**
   * Stores a value. If the response is lost, {@link
   * io.arrowraft.client.options.ClientOptions#lostResponses} determines whether the put fails or is
   * retried. A retry may overwrite a newer write by another client.
   */
  public CompletableFuture<Void> put(Bytes key, Bytes value) {
    return calls.operation(
        backoff ->
            asWrite(puts.call(new KeyValue(rules.key(key), rules.value(value)), backoff), backoff));
  }

  /**
   * Same as {@link #put(Bytes, Bytes)}, for a value that expires.
   *
   * @param ttl time to live in whole seconds, at least one; measured by the store's clock
   */
  public CompletableFuture<Void> put(Bytes key, Bytes value, Duration ttl) {
    return calls.operation(
        backoff -> {
          if (ttl.toSeconds() < 1 || ttl.toNanosPart() != 0) {
            throw new InvalidRequestException(
                ErrorCode.REQUEST_REFUSED,
                "The TTL must be a whole number of seconds and at least 1 second, but was "
                    + Durations.format(ttl));
          }
          KeyValue pair = new KeyValue(rules.key(key), rules.value(value));
          return asWrite(new CoalescedPuts(calls).alone(pair, ttl.toSeconds(), backoff), backoff);
        });
  }

  /**
   * Returns the remaining time to live of a key: zero if it never expires, or empty if it does not
   * exist.
   */
  public CompletableFuture<Optional<Duration>> getKeyTtl(Bytes key) {
    RegionRequest<RawGetKeyTTLRequest, RawGetKeyTTLResponse> request =
        RawRequests.getKeyTtl(
            context ->
                RawGetKeyTTLRequest.newBuilder().setContext(context).setKey(Wire.of(key)).build());
    return calls.operation(
        backoff ->
            calls
                .callByKey(KeySpace.RAW, rules.key(key), request, backoff)
                .thenApply(AsyncRawClient::ttl));
  }

  private static Optional<Duration> ttl(RawGetKeyTTLResponse response) {
    throwIfError(response.getError());
    return response.getNotFound()
        ? Optional.empty()
        : Optional.of(Duration.ofSeconds(response.getTtl()));
  }

  /** Stores multiple pairs. Not atomic. */
  public CompletableFuture<Void> batchPut(Map<Bytes, Bytes> pairs) {
    return calls.operation(
        backoff -> {
          List<KeyValue> items = new ArrayList<>();
          new TreeMap<>(pairs)
              .forEach((key, value) -> items.add(new KeyValue(rules.key(key), rules.value(value))));
          return calls.forEachRegion(
              items,
              shape(KeyValue::key, pair -> pair.key().length() + pair.value().length()),
              this::batchPut,
              backoff);
        });
  }

  private CompletableFuture<List<KeyValue>> batchPut(RegionBatch<KeyValue> batch, Backoff backoff) {
    RegionRequest<RawBatchPutRequest, RawBatchPutResponse> request =
        RawRequests.batchPut(context -> CoalescedPuts.message(context, batch.items()));
    return writeBatch(batch, request, RawBatchPutResponse::getError, backoff);
  }

  /** Deletes a key. Succeeds even if the key does not exist. */
  public CompletableFuture<Void> delete(Bytes key) {
    return write(
        key,
        Bytes.EMPTY,
        RawRequests.write(
            calls,
            RawRequests.delete(
                context ->
                    RawDeleteRequest.newBuilder()
                        .setContext(context)
                        .setForCas(true)
                        .setKey(Wire.of(key))
                        .build())),
        response -> {
          throwIfError(response.getError());
          return null;
        });
  }

  /** Deletes multiple keys. Not atomic. */
  public CompletableFuture<Void> batchDelete(Collection<Bytes> keys) {
    return calls.operation(
        backoff ->
            calls.forEachRegion(
                sorted(keys),
                shape(Function.identity(), Bytes::length),
                (batch, branch) ->
                    writeBatch(
                        batch,
                        RawRequests.batchDelete(
                            context ->
                                RawBatchDeleteRequest.newBuilder()
                                    .setContext(context)
                                    .setForCas(true)
                                    .addAllKeys(batch.items().stream().map(Wire::of).toList())
                                    .build()),
                        RawBatchDeleteResponse::getError,
                        branch),
                backoff));
  }

  /**
   * Scans a key range in ascending order.
   *
   * @param start start key, inclusive; empty to start at the first key
   * @param end end key, exclusive; empty for no upper bound
   * @param limit maximum number of pairs to return
   */
  public CompletableFuture<ScanPage> scan(Bytes start, Bytes end, int limit) {
    return scan(ScanRange.of(start, end), limit);
  }

  /** Returns up to {@code limit} pairs from the beginning of a range, in the range's scan order. */
  public CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
    return calls.operation(
        backoff ->
            new RegionScan(calls, KeySpace.RAW, this::scanPage)
                .run(range, rules.scanLimit(limit), backoff));
  }

  private CompletableFuture<RegionOutcome<List<KeyValue>>> scanPage(
      Region region, ScanRange range, int rows, Backoff backoff) {
    return calls
        .send(region, RawRequests.scan(context -> scanMessage(context, range, rows)), backoff)
        .thenApply(outcome -> outcome.map(AsyncRawClient::pairs));
  }

  /**
   * Builds a scan request. For a reverse scan, the protocol expects the range's upper bound in the
   * start key field.
   */
  private static RawScanRequest scanMessage(Context context, ScanRange range, int rows) {
    return RawScanRequest.newBuilder()
        .setContext(context)
        .setStartKey(Wire.of(range.descending() ? range.end() : range.start()))
        .setEndKey(Wire.of(range.descending() ? range.start() : range.end()))
        .setReverse(range.descending())
        .setKeyOnly(range.keysOnly())
        .setLimit(rows)
        .build();
  }

  private static List<KeyValue> pairs(RawScanResponse response) {
    List<KeyValue> pairs = new ArrayList<>(response.getKvsCount());
    for (KvPair pair : response.getKvsList()) {
      throwIfError(pair);
      pairs.add(new KeyValue(Wire.of(pair.getKey()), Wire.of(pair.getValue())));
    }
    return pairs;
  }

  /**
   * Deletes all keys in a range, one region at a time. The deletion is not atomic and is not
   * serialized with compare-and-swap: a concurrent swap may store its value even though the value
   * that it compared has been deleted.
   *
   * @param start start key, inclusive; empty to start at the first key
   * @param end end key, exclusive; empty for no upper bound
   */
  public CompletableFuture<Void> deleteRange(Bytes start, Bytes end) {
    return calls.operation(
        backoff ->
            isEmptyRange(start, end)
                ? CompletableFuture.completedFuture(null)
                : asWrite(new RawRanges(calls, end, backoff).delete(start), backoff));
  }

  /**
   * Atomically stores {@code value} if the key's current value equals {@code expected}.
   *
   * @param expected the expected value; empty if the key must not exist
   * @return the result; fails with {@link io.arrowraft.client.error.OutcomeUnknownException} if the
   *     response was lost, because a retry could apply the swap twice
   */
  public CompletableFuture<CasResult> compareAndSwap(
      Bytes key, Optional<Bytes> expected, Bytes value) {
    return write(
        key,
        value,
        RawRequests.compareAndSwap(
            context ->
                RawCASRequest.newBuilder()
                    .setContext(context)
                    .setKey(Wire.of(key))
                    .setValue(Wire.of(value))
                    .setPreviousNotExist(expected.isEmpty())
                    .setPreviousValue(Wire.of(expected.orElse(Bytes.EMPTY)))
                    .build()),
        AsyncRawClient::casResult);
  }

  private static CasResult casResult(RawCASResponse response) {
    throwIfError(response.getError());
    return new CasResult(
        response.getSucceed(),
        response.getPreviousNotExist()
            ? Optional.empty()
            : Optional.of(Wire.of(response.getPreviousValue())));
  }

  private <Q, R, T> CompletableFuture<T> write(
      Bytes key, Bytes value, RegionRequest<Q, R> request, Function<R, T> result) {
    return calls.operation(
        backoff -> {
          rules.value(value);
          return asWrite(calls.callByKey(KeySpace.RAW, rules.key(key), request, backoff), backoff)
              .thenApply(result);
        });
  }

  private <T, Q, R> CompletableFuture<List<T>> writeBatch(
      RegionBatch<T> batch,
      RegionRequest<Q, R> request,
      Function<R, String> error,
      Backoff backoff) {
    return asWrite(
        calls
            .send(batch.region(), RawRequests.write(calls, request), backoff)
            .thenApply(
                outcome -> {
                  if (outcome instanceof RegionOutcome.Success<R> success) {
                    throwIfError(error.apply(success.response()));
                    return List.of();
                  }
                  return batch.items();
                }),
        backoff);
  }

  /** Converts a failure into an unknown outcome if the response to an earlier attempt was lost. */
  private static <T> CompletableFuture<T> asWrite(CompletableFuture<T> sent, Backoff backoff) {
    CompletableFuture<T> result = new CompletableFuture<>();
    sent.whenComplete(
        (value, failure) ->
            Async.complete(
                result,
                value,
                failure == null ? null : backoff.writeFailure(Async.cause(failure))));
    return result;
  }

  static void throwIfError(String error) {
    if (!error.isEmpty()) {
      throw new InvalidRequestException(ErrorCode.REQUEST_REFUSED, error);
    }
  }

  static void throwIfError(KvPair pair) {
    if (pair.hasError()) {
      throwIfError(
          pair.getError().getAbort().isEmpty()
              ? pair.getError().toString()
              : pair.getError().getAbort());
    }
  }

  private static boolean isEmptyRange(Bytes start, Bytes end) {
    return !end.isEmpty() && start.compareTo(end) >= 0;
  }

  private <T> BatchShape<T> shape(Function<T, Bytes> key, ToIntFunction<T> bytes) {
    return new BatchShape<>(
        KeySpace.RAW,
        key,
        bytes,
        calls.options().limits().batchBytesMax(),
        calls.options().limits().batchKeysMax());
  }

  private List<Bytes> sorted(Collection<Bytes> keys) {
    keys.forEach(rules::key);
    return List.copyOf(new TreeSet<>(keys));
  }
}
