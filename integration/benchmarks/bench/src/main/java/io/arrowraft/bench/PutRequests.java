package io.arrowraft.bench;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.batch.BatchedRpcClient;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawPutResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.grpc.IoThreads;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Sends raw puts directly over the wire protocol. A put that is rejected because its region has
 * moved is retried at the new location until its deadline, as any client would do; other failures
 * are not retried. Puts are spread round-robin over several connections to simulate many
 * applications, and are batched as the Arrowraft and TiKV clients batch them. Thread-safe after
 * {@link #route}.
 */
final class PutRequests implements AutoCloseable {
  private static final RpcMethod<RawPutRequest, RawPutResponse> PUT =
      RpcMethods.of(TikvGrpc.getRawPutMethod());

  /** The outcome of a put that was not sent because the sender had too many in flight. */
  static final String NOT_SENT = "not sent";

  private final Duration deadline;
  private final ThreadLoopFactory loops;
  private final IoThreads ioThreads;
  private final List<GrpcRpcClient> connections;
  private final List<BatchedRpcClient> clients;
  private final PutRoutes routes;
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * @param connections the number of connections per store, used round-robin
   */
  PutRequests(String pdAddress, Duration deadline, int connections) {
    GrpcTransportOptions transport = GrpcTransportOptions.defaults();
    this.deadline = deadline;
    this.loops = new ThreadLoopFactory("load", PutRequests::onFault);
    this.ioThreads = IoThreads.start("load-io", transport);
    this.connections =
        Stream.generate(() -> new GrpcRpcClient(ioThreads, transport)).limit(connections).toList();
    Environment environment =
        new Environment(
            SystemTime.INSTANCE,
            new SystemRandom(),
            loops,
            PutRequests::onFault,
            new SimpleMeterRegistry());
    EventLoop loop = loops.newLoop("batches");
    this.clients =
        this.connections.stream()
            .map(each -> new BatchedRpcClient(each, loop, environment.time(), environment.meters()))
            .toList();
    this.routes = new PutRoutes(environment, this.connections.get(0), pdAddress);
  }

  private static void onFault(String component, Throwable cause) {
    System.err.println("Fatal error in " + component + ": " + cause);
  }

  /**
   * Waits until at least {@code regions} regions exist with three replicas each, then loads their
   * leaders.
   */
  void route(int regions) throws InterruptedException {
    routes.learn(regions);
  }

  /**
   * The outcome of a put.
   *
   * @param rejection the kind of rejection or failure; empty if the put was acknowledged
   * @param reason the transport's error message; empty if there was no transport failure
   * @param redirects the kinds of earlier region errors that redirected the put
   */
  record Outcome(String rejection, String reason, List<String> redirects) {
    boolean isDone() {
      return rejection.isEmpty();
    }
  }

  /** An in-flight put with the deadline {@code endNanos}. */
  private record Attempt(byte[] key, byte[] value, long endNanos, List<String> redirects) {
    Attempt after(String rejection) {
      return new Attempt(
          key, value, endNanos, Stream.concat(redirects.stream(), Stream.of(rejection)).toList());
    }
  }

  /** Sends a put. The future never fails, because thousands of exceptions would be expensive. */
  CompletableFuture<Outcome> put(byte[] key, byte[] value) {
    return send(new Attempt(key, value, System.nanoTime() + deadline.toNanos(), List.of()));
  }

  private CompletableFuture<Outcome> send(Attempt put) {
    PutRoutes.Route route = routes.at(Bytes.wrap(put.key()));
    return clients
        .get(Math.floorMod(turn.getAndIncrement(), clients.size()))
        .call(
            route.address(),
            PUT,
            RawPutRequest.newBuilder()
                .setContext(route.context())
                .setKey(ByteString.copyFrom(put.key()))
                .setValue(ByteString.copyFrom(put.value()))
                .build(),
            Duration.ofNanos(put.endNanos() - System.nanoTime()))
        .handle(
            (response, failure) -> {
              if (failure != null) {
                learn(route, failure);
                return CompletableFuture.completedFuture(failed(put, failure));
              }
              return response.hasRegionError()
                  ? follow(put, route, response.getRegionError())
                  : CompletableFuture.completedFuture(
                      new Outcome(response.getError(), "", put.redirects()));
            })
        .thenCompose(outcome -> outcome);
  }

  private static Outcome failed(Attempt put, Throwable failure) {
    String kind = kind(failure);
    String reason = kind.equals(NOT_SENT) ? "" : String.valueOf(Async.cause(failure).getMessage());
    return new Outcome(kind, reason, put.redirects());
  }

  /**
   * Retries a put at its region's new location, unless the store was only busy or the deadline has
   * passed.
   */
  private CompletableFuture<Outcome> follow(Attempt put, PutRoutes.Route route, Error error) {
    Outcome rejected = new Outcome(kind(error), "", put.redirects());
    if (error.hasServerIsBusy()) {
      return CompletableFuture.completedFuture(rejected);
    }
    return routes
        .onRegionError(route, error)
        .thenCompose(
            found ->
                System.nanoTime() < put.endNanos()
                    ? send(put.after(rejected.rejection()))
                    : CompletableFuture.completedFuture(rejected));
  }

  private void learn(PutRoutes.Route route, Throwable failure) {
    if (failure != null
        && Async.cause(failure) instanceof RpcException rpc
        && rpc.isUnreached()
        && !rpc.isNotSent()) {
      routes.onUnreachable(route, rpc.getMessage());
    }
  }

  private static String kind(Error error) {
    return error.getAllFields().keySet().stream()
        .map(field -> field.getName())
        .filter(name -> !name.equals("message"))
        .findFirst()
        .orElse("other");
  }

  /** Returns the deadline of each put, after which an acknowledgement does not count. */
  long deadlineNanos() {
    return deadline.toNanos();
  }

  private static String kind(Throwable failure) {
    Throwable cause = Async.cause(failure);
    if (cause instanceof RpcException rejected && rejected.isNotSent()) {
      return NOT_SENT;
    }
    return cause instanceof RpcException rpc
        ? rpc.status().toString().toLowerCase(java.util.Locale.ROOT)
        : cause.getClass().getSimpleName();
  }

  @Override
  public void close() {
    routes.close();
    loops.close();
    connections.forEach(GrpcRpcClient::close);
    ioThreads.close();
  }
}
