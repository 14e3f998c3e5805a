package io.arrowraft.kv.region;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.kv.retry.OverloadPolicy;
import io.arrowraft.kv.retry.Retries;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.rpc.route.RouteMonitor;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.micrometer.core.instrument.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Routes requests by key: locates the region, sends the request, and repeats the lookup if the
 * region has changed. The raw, transactional and coprocessor APIs are built on this class.
 */
public final class RegionCalls {
  /** Scatter group for imports. The regions of a group are distributed evenly across the stores. */
  private static final String SCATTER_GROUP = "import";

  /** Write throughput, in bytes per second, that any healthy cluster is assumed to sustain. */
  private static final long WRITTEN_PER_SECOND = 1L << 20;

  private static final int REGIONS_PER_REQUEST = 1024;

  private final Environment environment;
  private final EventLoop loop;
  private final RetryingPdCalls placement;
  private final ClientOptions options;
  private final Retries retries;
  private final RegionCache cache;
  private final RegionRequestSender sender;
  private final SlowOperations slowLog;
  private final Counter timestamps;
  private final AtomicInteger running = new AtomicInteger();

  /** Number of running operations whose deadline includes a lock timeout. */
  private final AtomicInteger longLockWaits = new AtomicInteger();

  /** User operations in progress, oldest first. Accessed only on the event loop. */
  private final Set<CompletableFuture<?>> open = new LinkedHashSet<>();

  private final List<CompletableFuture<Void>> waitingForEnd = new ArrayList<>();
  private volatile boolean closed;

  public RegionCalls(
      Environment environment,
      EventLoop loop,
      RpcClient rpc,
      RouteMonitor routes,
      PdClient pd,
      ClientOptions options) {
    this.environment = environment;
    this.loop = loop;
    this.placement = new RetryingPdCalls(pd, loop);
    this.options = options;
    this.retries = new Retries(environment, loop, options);
    this.slowLog =
        new SlowOperations(options.timeouts().slow(), environment.time(), environment.meters());
    this.timestamps =
        Counter.builder("arrowraft_client_timestamps_total")
            .description("Number of timestamps that the client has requested")
            .register(environment.meters());
    this.cache = new RegionCache(loop, pd, options.limits().regionsCachedMax());
    this.sender =
        new RegionRequestSender(loop, rpc, routes, cache, placement, options, environment);
  }

  public Environment environment() {
    return environment;
  }

  public EventLoop loop() {
    return loop;
  }

  public ClientOptions options() {
    return options;
  }

  public boolean isClosed() {
    return closed;
  }

  /** Rejects all new operations from now on. */
  public void close() {
    closed = true;
  }

  /**
   * Runs a user operation on the client's event loop, with a new deadline based on the operation
   * timeout. May be called from any thread.
   *
   * @return the result. Cancelling it stops further requests and cancels those in flight, but a
   *     write that was already sent may still take effect
   */
  public <T> CompletableFuture<T> operation(Function<Backoff, CompletableFuture<T>> body) {
    return operation(body, retries.within(options.timeouts().operation(), overloadPolicy()), true);
  }

  private OverloadPolicy overloadPolicy() {
    return options.waitsForBusyStores() ? OverloadPolicy.BUSY_STORES : OverloadPolicy.NONE;
  }

  /**
   * Same as {@link #operation}, but once started, the operation runs to completion even if its
   * future is cancelled.
   */
  public <T> CompletableFuture<T> uncancellable(Function<Backoff, CompletableFuture<T>> body) {
    return uncancellable(0, body);
  }

  /**
   * Same as {@link #uncancellable(Function)}, with a timeout that grows with the number of bytes to
   * write.
   */
  public <T> CompletableFuture<T> uncancellable(
      long bytes, Function<Backoff, CompletableFuture<T>> body) {
    return operation(body, retries.within(timeoutFor(bytes), overloadPolicy()), false);
  }

  /**
   * Same as {@link #uncancellable(Function)}, for an operation that may additionally spend {@code
   * lockWait} waiting for locks.
   */
  public <T> CompletableFuture<T> uncancellable(
      Duration lockWait, Function<Backoff, CompletableFuture<T>> body) {
    if (lockWait.isZero()) {
      return uncancellable(body);
    }
    Backoff backoff =
        retries.within(options.timeouts().operation().plus(lockWait), overloadPolicy());
    longLockWaits.incrementAndGet();
    CompletableFuture<T> result = operation(body, backoff, false);
    result.whenComplete((value, failure) -> longLockWaits.decrementAndGet());
    return result;
  }

  /**
   * Same as {@link #uncancellable(long, Function)}, for a step of a batch write. On an overloaded
   * cluster the step slows down, and fails only after the stall timeout has passed without
   * progress.
   */
  public <T> CompletableFuture<T> batchWrite(
      long bytes, Function<Backoff, CompletableFuture<T>> body) {
    return operation(body, batchBackoff(timeoutFor(bytes)), false);
  }

  private Duration timeoutFor(long bytes) {
    return options.timeouts().operation().plusSeconds(bytes / WRITTEN_PER_SECOND);
  }

  private <T> CompletableFuture<T> operation(
      Function<Backoff, CompletableFuture<T>> body, Backoff backoff, boolean cancellable) {
    if (closed) {
      return CompletableFuture.failedFuture(
          new InvalidRequestException(ErrorCode.CLIENT_CLOSED, "The client is closed"));
    }
    if (running.incrementAndGet() > options.limits().operationsMax()) {
      running.decrementAndGet();
      return CompletableFuture.failedFuture(
          new OverloadedException(
              ErrorCode.CLIENT_BUSY,
              "The client has reached its limit of "
                  + options.limits().operationsMax()
                  + " concurrent operations"));
    }
    CompletableFuture<T> result = new CompletableFuture<>();

    long begunNanos = environment.time().nanos();
    loop.run(
        () -> {
          open.add(result);
          if (!result.isCancelled()) {
            start(body, backoff, result);
          }
        });
    result.whenComplete(
        (value, failure) -> {
          running.decrementAndGet();
          loop.run(
              () -> {
                if (cancellable && result.isCancelled()) {
                  backoff.cancel();
                }
                slowLog.ended(begunNanos, backoff.trace(), failure);
                ended(result);
              });
        });
    return result;
  }

  private void ended(CompletableFuture<?> operation) {
    open.remove(operation);
    if (open.isEmpty()) {
      waitingForEnd.forEach(waiting -> waiting.complete(null));
      waitingForEnd.clear();
    }
  }

  /**
   * Returns a future that completes when no operation is running. May be called from any thread.
   */
  public CompletableFuture<Void> idle() {
    CompletableFuture<Void> idle = new CompletableFuture<>();
    loop.run(
        () -> {
          if (open.isEmpty()) {
            idle.complete(null);
          } else {
            waitingForEnd.add(idle);
          }
        });
    return idle;
  }

  /**
   * Fails all running operations so that no caller is left waiting when the event loop stops. Must
   * be called on the event loop.
   */
  public void abandon() {
    abandon(
        () ->
            new OutcomeUnknownException(
                ErrorCode.OUTCOME_UNKNOWN,
                "The client was closed while the operation was running; a write may have taken"
                    + " effect"));
  }

  /** Same as {@link #abandon()}, but fails each operation with the supplied exception. */
  public void abandon(Supplier<? extends RuntimeException> failure) {
    loop.requireInLoop();
    for (CompletableFuture<?> operation : List.copyOf(open)) {
      operation.completeExceptionally(failure.get());
    }
  }

  /**
   * Same as {@link #operation}, but also allowed while the client is closing. Used for follow-up
   * work of an earlier operation.
   */
  public <T> CompletableFuture<T> background(Function<Backoff, CompletableFuture<T>> body) {
    CompletableFuture<T> result = new CompletableFuture<>();
    loop.run(
        () ->
            start(body, retries.within(options.timeouts().operation(), overloadPolicy()), result));
    return result;
  }

  private <T> void start(
      Function<Backoff, CompletableFuture<T>> body, Backoff backoff, CompletableFuture<T> result) {
    CompletableFuture<T> started;
    try {
      started = body.apply(backoff);
    } catch (RuntimeException | StackOverflowError broken) {
      // The operation may throw because of invalid input or a bug. In either case, the caller's
      // future must complete.
      started = CompletableFuture.failedFuture(broken);
    }
    started.whenComplete((value, failure) -> Async.complete(result, value, failure));
  }

  /** Returns a new timestamp that is greater than all timestamps allocated before the call. */
  public CompletableFuture<Long> timestamp(Backoff backoff) {
    timestamps.increment();
    return placement.call(() -> placement.pd().timestamp().thenApply(Timestamp::value), backoff);
  }

  /**
   * Returns the region start keys inside a range, in order, as reported by the placement driver.
   */
  public CompletableFuture<List<Bytes>> regionStarts(
      KeySpace space, Bytes start, Bytes end, Backoff backoff) {
    return regionStarts(
        space, space.regionKey(start), space.regionKey(end), backoff, new ArrayList<>());
  }

  private CompletableFuture<List<Bytes>> regionStarts(
      KeySpace space, Bytes from, Bytes end, Backoff backoff, List<Bytes> starts) {
    return placement
        .call(() -> placement.pd().scanRegions(from, end, REGIONS_PER_REQUEST), backoff)
        .thenCompose(
            regions -> {
              for (PdRegion region : regions) {
                Bytes start = Bytes.wrap(region.meta().getStartKey().toByteArray());
                if (start.compareTo(from) > 0) {
                  starts.add(space.keyAt(start));
                }
              }
              if (regions.size() < REGIONS_PER_REQUEST) {
                return CompletableFuture.completedFuture(starts);
              }
              Bytes last =
                  Bytes.wrap(regions.get(regions.size() - 1).meta().getStartKey().toByteArray());
              return regionStarts(space, last, end, backoff, starts);
            });
  }

  /**
   * Loads one page of the current regions between two region keys into the cache. Loading more
   * could evict the first regions before the caller has used them.
   *
   * @param end empty for the end of the key space
   * @return the region key at which the next page starts, or empty if this page was the last
   */
  public CompletableFuture<Bytes> loadRegions(Bytes from, Bytes end, Backoff backoff) {
    int limit = Math.min(REGIONS_PER_REQUEST, options.limits().regionsCachedMax());
    return placement
        .call(() -> placement.pd().scanRegions(from, end, limit), backoff)
        .thenApply(
            regions -> {
              regions.forEach(cache::renew);
              return regions.size() < limit ? Bytes.EMPTY : regions.get(limit - 1).endKey();
            });
  }

  /** Returns the GC safe point, below which reads are no longer allowed. */
  public CompletableFuture<Timestamp> safePoint(Backoff backoff) {
    return placement.call(() -> placement.pd().gcSafePoint(), backoff);
  }

  /** Sends a request to the placement driver, with the retries and errors of other requests. */
  public <T> CompletableFuture<T> callPlacement(Function<PdClient, CompletableFuture<T>> request) {
    return operation(backoff -> placement.call(() -> request.apply(placement.pd()), backoff));
  }

  /** Returns all stores that have not been permanently removed. */
  public CompletableFuture<List<StoreInfo>> stores(Backoff backoff) {
    return placement.call(() -> placement.pd().stores(), backoff);
  }

  /** Returns the cached region that contains a region key, if any. */
  public Optional<Region> cachedRegion(Bytes regionKey) {
    return cache.cached(regionKey);
  }

  /**
   * Like {@link #cachedRegion}, but for the first attempt of a stale read, which needs no leader.
   */
  public Optional<Region> lastKnownRegion(Bytes regionKey) {
    return cache.lastKnown(regionKey);
  }

  private Optional<Region> cached(Bytes regionKey, Backoff backoff) {
    return backoff.isFirstStaleAttempt() ? cache.lastKnown(regionKey) : cache.cached(regionKey);
  }

  /**
   * Returns the region that contains a region key, querying the placement driver on a cache miss.
   */
  public CompletableFuture<Region> locate(Bytes regionKey, Backoff backoff) {
    Optional<Region> cachedRegion = cached(regionKey, backoff);
    if (cachedRegion.isPresent()) {
      return CompletableFuture.completedFuture(cachedRegion.get());
    }
    return placement
        .call(() -> cache.find(regionKey), backoff)
        .thenCompose(
            found ->
                found.isPresent()
                    ? CompletableFuture.completedFuture(found.get())
                    : backoff
                        .pause(BackoffKind.PLACEMENT, "no region contains key " + regionKey)
                        .thenCompose(paused -> locate(regionKey, backoff)));
  }

  /**
   * Returns the region that contains the keys immediately below a bound.
   *
   * @param bound region key; empty for the end of the key space
   */
  public CompletableFuture<Region> locateBelow(Bytes bound, Backoff backoff) {
    Optional<Region> cachedRegion =
        backoff.isFirstStaleAttempt() ? cache.lastKnownBelow(bound) : cache.cachedBelow(bound);
    return cachedRegion.isPresent()
        ? CompletableFuture.completedFuture(cachedRegion.get())
        : locate(RegionCache.justBelow(bound), backoff)
            .thenCompose(region -> upTo(bound, region, backoff));
  }

  /**
   * Advances from {@code region} to the last region below {@code bound}. The key used to look up
   * {@code region} only approximates the bound's predecessor, so further regions may start between
   * that key and the bound.
   */
  private CompletableFuture<Region> upTo(Bytes bound, Region region, Backoff backoff) {
    return region.endKey().isEmpty() || (!bound.isEmpty() && region.endKey().compareTo(bound) >= 0)
        ? CompletableFuture.completedFuture(region)
        : locate(region.endKey(), backoff).thenCompose(next -> upTo(bound, next, backoff));
  }

  /**
   * Sends a request to a region that the caller has located. Does not re-route if the region has
   * changed.
   */
  public <Q, R> CompletableFuture<RegionOutcome<R>> send(
      Region region, RegionRequest<Q, R> request, Backoff backoff) {
    return sender.send(region, request, backoff);
  }

  /**
   * Sends a request that names no region to a store, once. The result is empty if the store does
   * not respond in time, so the caller needs another way to its result.
   */
  public <Q, R> CompletableFuture<Optional<R>> callStore(
      long storeId, RegionRequest<Q, R> request, Duration timeout, Backoff backoff) {
    return sender.callStore(storeId, request, timeout, backoff);
  }

  /**
   * Sends a request to the region that contains {@code key}, re-routing it if the region has
   * changed.
   */
  public <Q, R> CompletableFuture<R> callByKey(
      KeySpace space, Bytes key, RegionRequest<Q, R> request, Backoff backoff) {
    Bytes regionKey = space.regionKey(key);
    return locate(regionKey, backoff)
        .thenCompose(region -> sender.send(region, request, backoff))
        .thenCompose(
            outcome -> {
              if (outcome instanceof RegionOutcome.Success<R> success) {
                return CompletableFuture.completedFuture(success.response());
              }
              String reason = ((RegionOutcome.Moved<R>) outcome).reason();
              return backoff
                  .pause(BackoffKind.REGION_MOVED, reason)
                  .thenCompose(paused -> callByKey(space, key, request, backoff));
            });
  }

  /**
   * Groups {@code items}, which must be in key order, into single-region batches based on the
   * cached routes.
   */
  public <T> CompletableFuture<List<RegionBatch<T>>> group(
      List<T> items, BatchShape<T> shape, Backoff backoff) {
    return group(items, 0, shape, backoff, new ArrayList<>());
  }

  private <T> CompletableFuture<List<RegionBatch<T>>> group(
      List<T> items, int from, BatchShape<T> shape, Backoff backoff, List<RegionBatch<T>> batches) {
    int next = from;
    while (next < items.size()) {
      Bytes regionKey = shape.space().regionKey(shape.key().apply(items.get(next)));
      Optional<Region> region = cached(regionKey, backoff);
      if (region.isEmpty()) {
        int here = next;
        return locate(regionKey, backoff)
            .thenCompose(found -> group(items, here, shape, backoff, batches));
      }
      next = cut(items, next, region.get(), shape, batches);
    }
    return CompletableFuture.completedFuture(batches);
  }

  /**
   * Adds the batch that starts at index {@code from} and returns the start index of the next batch.
   */
  private static <T> int cut(
      List<T> items, int from, Region region, BatchShape<T> shape, List<RegionBatch<T>> batches) {
    long bytes = 0;
    int to = from;
    while (to < items.size() && to - from < shape.itemsMax()) {
      T item = items.get(to);
      int size = shape.bytes().applyAsInt(item);
      boolean fits = to == from || bytes + size <= shape.bytesMax();
      if (!fits
          || (to > from && !region.contains(shape.space().regionKey(shape.key().apply(item))))) {
        break;
      }
      bytes += size;
      to++;
    }
    batches.add(new RegionBatch<>(region, List.copyOf(items.subList(from, to))));
    return to;
  }

  /** Runs a task over all items, grouped by region. See {@link RegionFanOut}. */
  public <T> CompletableFuture<Void> forEachRegion(
      List<T> items, BatchShape<T> shape, RegionTask<T> task, Backoff backoff) {
    return new RegionFanOut<>(this, shape, task, options.limits().requestsInFlightMax(), backoff)
        .run(items);
  }

  /** Returns the address of a store, for callers that open their own streams. */
  public CompletableFuture<Optional<String>> storeAddress(long storeId, Backoff backoff) {
    return sender.address(storeId, backoff);
  }

  /** Creates a selector for coprocessor plans. {@link #storeAddress} caches the labels it uses. */
  public ReplicaSelector newPlanReplicaSelector() {
    return new ReplicaSelector(
        ReplicaSelector.Workload.COPROCESSOR,
        options().zone(),
        sender.stores(),
        environment().time());
  }

  /** Invalidates the cached address of a store, which may have restarted at a different address. */
  public void invalidateStore(long storeId) {
    sender.stores().invalidate(storeId);
  }

  /** Caches the regions created by a split. */
  void split(Region region, List<io.arrowraft.proto.metapb.Region> regions) {
    cache.invalidate(region);
    // Peers are listed in no particular order. Each new region starts with its leader on the
    // original leader's store.
    for (io.arrowraft.proto.metapb.Region created : regions) {
      if (created.getPeersCount() > 0) {
        cache.add(Region.of(created, peerAt(created, region.leader().getStoreId())));
      }
    }
  }

  private static Optional<Peer> peerAt(io.arrowraft.proto.metapb.Region region, long storeId) {
    return region.getPeersList().stream().filter(peer -> peer.getStoreId() == storeId).findFirst();
  }

  /** Returns a backoff with a separate timeout, for work that spans multiple operations. */
  public Backoff backoffWithin(Duration timeout) {
    return retries.within(timeout);
  }

  /**
   * Same as {@link #backoffWithin}, but progress and cluster overload extend the deadline. See
   * {@link #batchWrite}.
   */
  public Backoff batchBackoff(Duration timeout) {
    return retries.within(timeout, OverloadPolicy.SLOW_STORES);
  }

  /**
   * Returns whether an operation may still be running beyond its usual timeout. May be called from
   * any thread.
   */
  public boolean hasExtendedDeadline() {
    return retries.hasExtendedDeadline() || longLockWaits.get() > 0;
  }

  /**
   * Updates the cached routes after a region error and backs off according to the error type. Used
   * for streams, which are not retried automatically.
   */
  public CompletableFuture<Void> afterRegionError(Region region, Error error, Backoff backoff) {
    return sender.afterRegionError(region, error, backoff);
  }

  /**
   * Stops routing to a region's cached leader after its store failed to respond, and backs off.
   * Used for streams.
   */
  public CompletableFuture<Void> afterLostStore(Region region, String reason, Backoff backoff) {
    return sender.afterLostStore(region, reason, backoff);
  }

  /**
   * Requests that the placement driver scatter the region containing a region key. Scattering is
   * asynchronous.
   */
  public CompletableFuture<Void> scatter(Bytes regionKey, Backoff backoff) {
    return locate(regionKey, backoff)
        .thenCompose(
            region ->
                placement.call(
                    () -> placement.pd().scatter(List.of(region.id()), SCATTER_GROUP), backoff));
  }

  /** Invalidates a region in the cache. Must be called on the event loop. */
  public void invalidateRegion(Region region) {
    cache.invalidate(region);
  }

  public RpcClient rpc() {
    return sender.rpc();
  }
}
