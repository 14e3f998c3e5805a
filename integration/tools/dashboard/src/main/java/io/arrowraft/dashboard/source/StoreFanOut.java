package io.arrowraft.dashboard.source;

import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.runtime.LruCache;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Sends a request to all stores in parallel, and keeps each store's last response. A store that
 * does not respond affects only its own entry of the result.
 */
public final class StoreFanOut<Q, R> {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Number of distinct requests whose last responses are kept. */
  private static final int REQUESTS_MAX = 4;

  private record Target(long id, String address) {}

  private final DashboardSources sources;
  private final RpcMethod<Q, R> method;
  private final LruCache<Q, Map<Target, CachedSource<R>>> responses =
      LruCache.ofEntries(REQUESTS_MAX);

  public StoreFanOut(DashboardSources sources, RpcMethod<Q, R> method) {
    this.sources = sources;
    this.method = method;
  }

  /** Returns the response of each store, by store id in ascending order. Never fails. */
  public CompletableFuture<Map<Long, Observed<R>>> call(
      List<ClusterStatus.StoreEntry> stores, Q request) {
    Map<Target, CachedSource<R>> before =
        Objects.requireNonNullElse(responses.get(request), Map.of());
    Map<Target, CachedSource<R>> current = new HashMap<>();
    Map<Long, Observed<R>> results = new TreeMap<>();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (ClusterStatus.StoreEntry store : stores) {
      Target target = new Target(store.id(), store.address());
      CachedSource<R> source =
          before.containsKey(target) ? before.get(target) : open(target, request);
      current.put(target, source);
      if (store.connected()) {
        calls.add(source.get().thenAccept(observed -> results.put(store.id(), observed)));
      } else {
        results.put(store.id(), source.last("the store sends no heartbeats"));
      }
    }
    responses.put(request, current);
    return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> results);
  }

  private CachedSource<R> open(Target target, Q request) {
    return sources.cached(
        Duration.ZERO, () -> sources.rpc().call(target.address(), method, request, TIMEOUT));
  }
}
