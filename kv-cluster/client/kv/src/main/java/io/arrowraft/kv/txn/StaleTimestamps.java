package io.arrowraft.kv.txn;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.pd.client.ZoneLabel;
import io.arrowraft.proto.stale.ListClosedTimestampsRequest;
import io.arrowraft.proto.stale.ListClosedTimestampsResponse;
import io.arrowraft.proto.stale.StaleReadsGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Chooses the timestamps of stale reads from the closed timestamps of the stores in the client's
 * zone. Ages are measured on monotonic clocks, so no clock needs to be synchronized. Thread-safe.
 */
final class StaleTimestamps {
  private static final RpcMethod<ListClosedTimestampsRequest, ListClosedTimestampsResponse> LIST =
      RpcMethods.of(StaleReadsGrpc.getListClosedTimestampsMethod());

  /** A read that finds an older list starts a refresh. */
  private static final Duration REFRESH_INTERVAL = Duration.ofMillis(200);

  /** A read that finds an older list also waits for the refresh. */
  private static final Duration LIST_AGE_MAX = Duration.ofSeconds(2);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration STORES_INTERVAL = Duration.ofSeconds(10);

  /**
   * The closed timestamps of the zone.
   *
   * @param requestedNanos for each timestamp, a time on this client's clock before it was issued
   */
  private record Listing(NavigableMap<Long, Long> requestedNanos, long receivedNanos) {}

  private final RegionCalls calls;
  private final TimeSource time;
  private final AtomicReference<CompletableFuture<Listing>> refresh = new AtomicReference<>();
  private volatile Listing known;

  // Confined to the client's event loop.
  private CompletableFuture<List<Long>> stores;
  private Deadline storesExpiry;

  StaleTimestamps(RegionCalls calls) {
    this.calls = calls;
    this.time = calls.environment().time();
  }

  /**
   * Returns a closed timestamp that covers every commit that was acknowledged more than {@code
   * bound} before this call, or empty if the zone has none.
   */
  CompletableFuture<Optional<Timestamp>> within(Duration bound) {
    long now = time.nanos();
    long earliest = now - bound.toNanos();
    Listing listing = known;
    long age = listing == null ? Long.MAX_VALUE : now - listing.receivedNanos();
    Optional<Timestamp> cached =
        age < LIST_AGE_MAX.toNanos() ? oldestSince(listing, earliest) : Optional.empty();
    if (age < REFRESH_INTERVAL.toNanos()) {
      return CompletableFuture.completedFuture(cached);
    }
    CompletableFuture<Listing> refreshed = refresh();
    return cached.isPresent()
        ? CompletableFuture.completedFuture(cached)
        : refreshed.thenApply(current -> oldestSince(current, earliest));
  }

  /** Returns the timestamp at which all replicas can read, except those that exceed the bound. */
  private static Optional<Timestamp> oldestSince(Listing listing, long earliestNanos) {
    for (Map.Entry<Long, Long> closed : listing.requestedNanos().entrySet()) {
      if (closed.getValue() - earliestNanos >= 0) {
        return Optional.of(new Timestamp(closed.getKey()));
      }
    }
    return Optional.empty();
  }

  private CompletableFuture<Listing> refresh() {
    CompletableFuture<Listing> started = new CompletableFuture<>();
    CompletableFuture<Listing> running = refresh.compareAndExchange(null, started);
    if (running != null) {
      return running;
    }
    calls
        .operation(backoff -> storesOfZone().thenCompose(ids -> list(ids, backoff)))
        .thenApply(listing -> known = listing)
        .whenComplete(
            (listing, failure) -> {
              refresh.set(null);
              Async.complete(started, listing, failure);
            });
    return started;
  }

  /** Only the first call waits for the placement driver, which may be in another zone. */
  private CompletableFuture<List<Long>> storesOfZone() {
    if (stores == null || stores.isCompletedExceptionally()) {
      stores = fetchStores();
    } else if (storesExpiry.isExpired(time)) {
      fetchStores().thenAccept(ids -> stores = CompletableFuture.completedFuture(ids));
    }
    return stores;
  }

  private CompletableFuture<List<Long>> fetchStores() {
    storesExpiry = Deadline.after(STORES_INTERVAL, time);
    return calls
        .background(calls::stores)
        .thenApply(
            all ->
                all.stream()
                    .filter(store -> ZoneLabel.of(store.labels()).equals(calls.options().zone()))
                    .map(StoreInfo::id)
                    .toList());
  }

  /** Omits a store that does not respond. The reads of its replicas fall back to the leaders. */
  private CompletableFuture<Listing> list(List<Long> storeIds, Backoff backoff) {
    RegionRequest<ListClosedTimestampsRequest, ListClosedTimestampsResponse> request =
        new RegionRequest<>(
            LIST,
            context -> ListClosedTimestampsRequest.newBuilder().setContext(context).build(),
            response -> Optional.empty());
    NavigableMap<Long, Long> closed = new TreeMap<>();
    long sentNanos = time.nanos();
    Consumer<ListClosedTimestampsResponse> add =
        response ->
            response
                .getTimestampsList()
                .forEach(each -> closed.put(each.getTimestamp(), sentNanos - each.getAgeNanos()));
    return CompletableFuture.allOf(
            storeIds.stream()
                .map(id -> calls.callStore(id, request, TIMEOUT, backoff.fork()))
                .map(call -> call.thenAccept(response -> response.ifPresent(add)))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> new Listing(closed, time.nanos()));
  }
}
