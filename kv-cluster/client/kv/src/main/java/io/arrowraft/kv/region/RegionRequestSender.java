package io.arrowraft.kv.region;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.ReadPreference;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.rpc.route.RouteMonitor;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends a request to a region, retrying until one of its replicas responds or the route proves to
 * be stale.
 */
final class RegionRequestSender {
  private final EventLoop loop;
  private final RpcClient rpc;
  private final RouteMonitor routes;
  private final RegionCache cache;
  private final StoreAddressCache stores;
  private final ReplicaSelector replicas;
  private final RetryingPdCalls placement;
  private final ClientOptions options;
  private final TimeSource time;
  private final MeterRegistry meters;
  private final StoreBreakers breakers;
  private final Map<String, Counter> requests = new HashMap<>();

  RegionRequestSender(
      EventLoop loop,
      RpcClient rpc,
      RouteMonitor routes,
      RegionCache cache,
      RetryingPdCalls placement,
      ClientOptions options,
      Environment environment) {
    this.loop = loop;
    this.rpc = rpc;
    this.routes = routes;
    this.cache = cache;
    this.stores = new StoreAddressCache(loop, placement.pd());
    this.replicas =
        new ReplicaSelector(
            ReplicaSelector.Workload.KEY_VALUE, options.zone(), stores, environment.time());
    this.placement = placement;
    this.options = options;
    this.time = environment.time();
    this.meters = environment.meters();
    this.breakers = new StoreBreakers(time, meters);
  }

  /**
   * Sends a request. The future fails if the deadline passes or the store returns a non-retryable
   * error.
   */
  <Q, R> CompletableFuture<RegionOutcome<R>> send(
      Region region, RegionRequest<Q, R> request, Backoff backoff) {
    loop.requireInLoop();
    return new RegionAttempts<>(this, region, request, backoff).start();
  }

  /** Implements {@link RegionCalls#callStore}. */
  <Q, R> CompletableFuture<Optional<R>> callStore(
      long storeId, RegionRequest<Q, R> request, Duration timeout, Backoff backoff) {
    return address(storeId, backoff)
        .thenCompose(
            address -> {
              if (address.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.<R>empty());
              }
              Duration attempt = backoff.attemptTimeout(timeout);
              Q message = request.build().apply(context(attempt, backoff).build());
              return call(address.get(), request, message, attempt)
                  .handle(
                      (response, failure) -> {
                        if (failure != null) {
                          stores.invalidate(storeId);
                        }
                        return Optional.ofNullable(response);
                      });
            });
  }

  /** Returns the fields of a request's context that do not depend on its region. */
  Context.Builder context(Duration timeout, Backoff backoff) {
    return Context.newBuilder()
        .setClusterId(placement.clusterId())
        .setPriority(priority(backoff))
        .setMaxExecutionDurationMs(Math.max(1, timeout.toMillis()))
        .setRequestSource(caller(backoff));
  }

  CompletableFuture<Void> afterRegionError(Region region, Error error, Backoff backoff) {
    RegionErrorHandler.Reaction reaction =
        new RegionErrorHandler(cache, stores).react(region, region.leader(), error, backoff);
    String reason = region + ": " + error.getMessage();
    if (reaction instanceof RegionErrorHandler.Reaction.Reject reject) {
      return CompletableFuture.failedFuture(reject.failure());
    }
    countRegionError(reaction.kind());
    if (reaction instanceof RegionErrorHandler.Reaction.Wait wait) {
      return backoff.pause(wait.backoff(), reason, wait.minDelay());
    }
    if (reaction instanceof RegionErrorHandler.Reaction.NextReplica) {
      cache.invalidate(region);
      return backoff.pause(BackoffKind.NOT_LEADER, reason);
    }
    return backoff.pause(BackoffKind.REGION_MOVED, reason);
  }

  CompletableFuture<Void> afterLostStore(Region region, String reason, Backoff backoff) {
    markUnresponsive(region, region.leader());
    return backoff.pause(BackoffKind.STORE_UNREACHABLE, reason);
  }

  /**
   * Records that a replica did not respond, so that the next request starts with a different one.
   */
  void markUnresponsive(Region region, Peer unresponsive) {
    stores.invalidate(unresponsive.getStoreId());
    Region known = cache.cached(region.startKey()).orElse(region);
    if (region.isSameVersion(known) && known.leader().getId() != unresponsive.getId()) {
      // Another request has already switched to a different leader.
      return;
    }
    List<Peer> peers = region.peers();
    int lost = peers.indexOf(unresponsive);
    if (region.isSameVersion(known) && lost >= 0 && peers.size() > 1) {
      // Try the next replica: it can serve the request or report the new leader, possibly before
      // the placement driver knows that leader.
      cache.updateLeader(region, peers.get((lost + 1) % peers.size()));
    } else {
      cache.invalidate(region);
    }
  }

  CompletableFuture<Optional<String>> address(long storeId, Backoff backoff) {
    return placement.call(() -> stores.find(storeId), backoff);
  }

  /**
   * Returns the timeout for one attempt. A request that cannot be resent gets the whole operation
   * timeout: abandoning it earlier would only turn a late response into an unknown outcome.
   *
   * @param isReportedLeader whether the store is known to be the correct target
   */
  Duration attemptTimeout(String address, RegionRequest<?, ?> request, boolean isReportedLeader) {
    if (!request.repeatable()) {
      return options.timeouts().operation();
    }
    return isReportedLeader ? requestTimeout() : breakers.attemptTimeout(address, requestTimeout());
  }

  /** Records that a store served a request, as opposed to responding with a region error. */
  void served(String address) {
    breakers.served(address);
  }

  /** Sends one RPC through the store's circuit breaker. Cancelling the result cancels the RPC. */
  <Q, R> CompletableFuture<R> call(
      String address, RegionRequest<Q, R> request, Q message, Duration timeout) {
    if (routes.isUnresponsive(address)) {
      return CompletableFuture.failedFuture(
          RpcException.unreached(
              "the store at " + address + " does not respond on any route", null));
    }
    Optional<RpcException> rejection = breakers.rejection(address);
    if (rejection.isPresent()) {
      return CompletableFuture.failedFuture(rejection.get());
    }
    requests.computeIfAbsent(request.method().name(), this::requestCounter).increment();
    CompletableFuture<R> call = rpc.call(address, request.method(), message, timeout);
    if (request.repeatable()) {
      routes.abortOnStall(address, call);
    } else {
      routes.abortAfterSilence(address, call, requestTimeout());
    }
    CompletableFuture<R> response = Async.on(loop, call);
    boolean hadTime = timeout.compareTo(requestTimeout().dividedBy(2)) >= 0;
    response.whenComplete(
        (value, failure) -> {
          if (response.isCancelled()) {
            call.cancel(false);
          }
          breakers.ended(address, failure == null ? null : Async.cause(failure), hadTime);
        });
    return response;
  }

  private Counter requestCounter(String method) {
    return Counter.builder("arrowraft_client_requests_total")
        .description("Number of requests to stores, by method")
        .tag("method", method)
        .register(meters);
  }

  /** Returns the time of the client's monotonic clock. */
  long nanos() {
    return time.nanos();
  }

  RpcClient rpc() {
    return rpc;
  }

  RegionCache cache() {
    return cache;
  }

  ReadPreference readPreference() {
    return options.reads();
  }

  ReplicaSelector replicas() {
    return replicas;
  }

  StoreAddressCache stores() {
    return stores;
  }

  /** Returns the caller that the stores list for a request of the operation. */
  private String caller(Backoff backoff) {
    String caller = backoff.trace().caller();
    return caller.isEmpty() ? options.applicationName() : caller;
  }

  /** Returns the client's priority, except that the data of batch writes is low by default. */
  private CommandPri priority(Backoff backoff) {
    return options.priority() == Priority.NORMAL && backoff.isBatchData()
        ? CommandPri.Low
        : Wire.of(options.priority());
  }

  private Duration requestTimeout() {
    return options.timeouts().request();
  }

  void countRegionError(String kind) {
    Counter.builder("arrowraft_client_region_errors_total")
        .description("Number of region errors that stores returned, by kind")
        .tag("kind", kind)
        .register(meters)
        .increment();
  }

  void countFailedRequest(String status) {
    Counter.builder("arrowraft_client_failed_requests_total")
        .description("Number of requests to stores that failed, by gRPC status")
        .tag("status", status)
        .register(meters)
        .increment();
  }
}
