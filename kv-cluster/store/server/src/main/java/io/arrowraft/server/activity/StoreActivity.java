package io.arrowraft.server.activity;

import io.arrowraft.proto.activity.ActivityGrpc;
import io.arrowraft.proto.activity.ListQueriesResponse;
import io.arrowraft.proto.activity.ListTrafficResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.slowlog.SlowLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** The records of a store's activity, and the RPC service that returns them. */
public record StoreActivity(QueryRegistry queries, SlowLog slowLog, TrafficSampler traffic) {
  /** Creates empty records for the requests to the given regions. */
  public static StoreActivity of(Environment environment, RegionStore regions, Duration slowAfter) {
    TimeSource time = environment.time();
    SlowLog slowLog = new SlowLog(slowAfter, time, environment.meters());
    TrafficSampler traffic =
        new TrafficSampler(
            id -> regions.region(id).map(RegionView::region),
            time,
            environment.random().generator("traffic-samples"));
    return new StoreActivity(new QueryRegistry(time, slowLog, traffic), slowLog, traffic);
  }

  /** Wraps a service so that its unary calls are timed and sampled. */
  public RpcService watch(RpcService service) {
    RpcService.Builder sampled = RpcService.named(service.name());
    service.bindings().values().forEach(binding -> add(sampled, binding));
    return slowLog.watch(sampled.build());
  }

  private <Q, R> void add(RpcService.Builder sampled, RpcService.Binding<Q, R> binding) {
    if (binding.unary() == null) {
      sampled.stream(binding.method(), binding.stream());
    } else {
      sampled.unary(binding.method(), traffic.watch(binding.method(), binding.unary()));
    }
  }

  /**
   * Builds the service.
   *
   * @param workers builds the lists, which must not delay the transport's threads
   */
  public RpcService service(WorkerPool workers) {
    return RpcService.named(ActivityGrpc.SERVICE_NAME)
        .unary(
            RpcMethods.of(ActivityGrpc.getListQueriesMethod()),
            (request, call) ->
                on(
                    workers,
                    () ->
                        ListQueriesResponse.newBuilder()
                            .addAllQueries(queries.list(request.getWithValues()))
                            .build()))
        .unary(
            RpcMethods.of(ActivityGrpc.getCancelQueryMethod()),
            (request, call) -> CompletableFuture.completedFuture(queries.cancel(request.getId())))
        .unary(
            RpcMethods.of(ActivityGrpc.getListSlowRequestsMethod()),
            (request, call) -> on(workers, () -> slowLog.list(request.getWithValues())))
        .unary(
            RpcMethods.of(ActivityGrpc.getListTrafficMethod()),
            (request, call) ->
                on(
                    workers,
                    () ->
                        ListTrafficResponse.newBuilder()
                            .addAllIntervals(traffic.list(request.getFromMs()))
                            .build()))
        .build();
  }

  private static <R> CompletableFuture<R> on(WorkerPool workers, Supplier<R> list) {
    CompletableFuture<R> response = new CompletableFuture<>();
    try {
      workers.execute(Async.completing(response, () -> response.complete(list.get())));
    } catch (RejectedExecutionException full) {
      response.completeExceptionally(
          new RpcException(
              RpcStatus.RESOURCE_EXHAUSTED, "Too many activity requests are queued. Retry later."));
    }
    return response;
  }
}
