package io.arrowraft.bench;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdClientConfig;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.RpcPdClient;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.rpc.route.RouteMonitor;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The routing table for {@link PutRequests}. The client's region cache is updated from region
 * errors, and its contents are published to the senders as a read-only map. Thread-safe.
 */
final class PutRoutes implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final PdClient pd;
  private final RegionCalls calls;

  /**
   * The refreshes in progress, by region ID. There is at most one per region, however many puts are
   * rejected.
   */
  private final Map<Long, CompletableFuture<Void>> refreshing = new ConcurrentHashMap<>();

  /** All routes by start key. The map is never modified after it is published. */
  private volatile TreeMap<Bytes, Route> routes = new TreeMap<>();

  private volatile boolean closed;

  /** A region and the store that leads it. */
  record Route(Region region, Context context, String address) {
    static Route of(Region region, String address) {
      Context context =
          Context.newBuilder()
              .setRegionId(region.id())
              .setRegionEpoch(region.epoch())
              .setPeer(region.leader())
              .build();
      return new Route(region, context, address);
    }
  }

  PutRoutes(Environment environment, RpcClient rpc, String pdAddress) {
    EventLoop loop = environment.loops().newLoop("routes");
    this.pd = new RpcPdClient(PdClientConfig.defaults(List.of(pdAddress)), rpc, environment, loop);
    this.calls =
        new RegionCalls(environment, loop, rpc, RouteMonitor.NONE, pd, ClientOptions.of(pdAddress));
  }

  /**
   * Waits until at least {@code regions} regions exist with three replicas each, then loads their
   * leaders.
   */
  void learn(int regions) throws InterruptedException {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < end) {
      List<PdRegion> found = await(pd.scanRegions(Bytes.EMPTY, Bytes.EMPTY, 1_000));
      boolean ready =
          found.size() >= regions
              && found.stream()
                  .allMatch(region -> region.leader().isPresent() && region.peers().size() == 3);
      if (ready) {
        await(calls.background(backoff -> loadRoutes(Bytes.EMPTY, backoff, new TreeMap<>())));
        return;
      }
      Thread.sleep(100);
    }
    throw new IllegalStateException("The regions were not fully replicated within " + TIMEOUT);
  }

  private static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  Route at(Bytes key) {
    return routes.floorEntry(key).getValue();
  }

  /**
   * Handles a region error that shows {@code route} to be stale.
   *
   * @return a future that completes when the routes have been refreshed
   */
  CompletableFuture<Void> onRegionError(Route route, Error error) {
    return refresh(route, backoff -> calls.afterRegionError(route.region(), error, backoff));
  }

  /** Handles a failure to connect to the route's store. */
  void onUnreachable(Route route, String reason) {
    refresh(route, backoff -> calls.afterLostStore(route.region(), reason, backoff));
  }

  private CompletableFuture<Void> refresh(
      Route route, Function<Backoff, CompletableFuture<Void>> invalidation) {
    Region region = route.region();
    Region now = at(region.startKey()).region();
    boolean isCurrent =
        now.isSameVersion(region) && now.leader().getId() == region.leader().getId();
    if (!isCurrent) {
      return CompletableFuture.completedFuture(null);
    }
    CompletableFuture<Void> mine = new CompletableFuture<>();
    CompletableFuture<Void> other = refreshing.putIfAbsent(region.id(), mine);
    if (other != null) {
      return other;
    }
    calls
        .background(
            backoff ->
                invalidation
                    .apply(backoff)
                    .thenCompose(learned -> loadRoutes(Bytes.EMPTY, backoff, new TreeMap<>())))
        .whenComplete(
            (found, failure) -> {
              if (failure != null && !closed) {
                System.err.println(
                    "Failed to refresh the routes: " + Async.cause(failure).getMessage());
              }
              refreshing.remove(region.id());
              mine.complete(null);
            });
    return mine;
  }

  /**
   * Loads all routes from {@code start} onward, querying the placement driver for those that are
   * not cached. Runs on the event loop.
   */
  private CompletableFuture<Void> loadRoutes(
      Bytes start, Backoff backoff, TreeMap<Bytes, Route> found) {
    return calls
        .locate(start, backoff)
        .thenCompose(
            region ->
                calls
                    .storeAddress(region.leader().getStoreId(), backoff)
                    .thenCompose(
                        address -> {
                          found.put(start, Route.of(region, address.orElseThrow()));
                          if (region.endKey().isEmpty()) {
                            routes = found;
                            return CompletableFuture.completedFuture(null);
                          }
                          return loadRoutes(region.endKey(), backoff, found);
                        }));
  }

  @Override
  public void close() {
    closed = true;
    calls.close();
    pd.close();
  }
}
