package io.arrowraft.bench.olap.scale;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.grpc.IoThreads;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.LoopFactory;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Clients with their own connections and caches, but shared threads. With threads of their own,
 * they would leave almost no CPU time to a placement driver on the same machine.
 */
final class SimulatedExecutors implements AutoCloseable, LoopFactory {
  private final CompletableFuture<Throwable> fault = new CompletableFuture<>();
  private final FaultHandler faults = (component, cause) -> fault.complete(cause);
  private final ThreadLoopFactory threads = new ThreadLoopFactory("executors", faults);
  private final EventLoop loop = threads.newLoop("client");
  private final WorkerPool pool = threads.newPool("encode", 1, 1_024);
  private final IoThreads io = IoThreads.start("executors", GrpcTransportOptions.defaults());
  private final List<GrpcRpcClient> connections;
  private final List<AsyncClient> clients;

  SimulatedExecutors(String pdAddress, int count) {
    Environment environment =
        new Environment(
            SystemTime.INSTANCE, new SystemRandom(), this, faults, new CompositeMeterRegistry());
    connections =
        Stream.generate(() -> new GrpcRpcClient(io, GrpcTransportOptions.defaults()))
            .limit(count)
            .toList();
    clients =
        connections.stream()
            .map(rpc -> new AsyncClient(environment, rpc, ClientOptions.of(pdAddress)))
            .toList();
  }

  /** Returns the clients, which connect on their first request. */
  List<AsyncClient> clients() {
    return clients;
  }

  @Override
  public EventLoop newLoop(String name) {
    return loop;
  }

  @Override
  public WorkerPool newPool(String name, int threadCount, int queueMax) {
    return pool;
  }

  @Override
  public void close() {
    clients.forEach(AsyncClient::close);
    threads.close();
    connections.forEach(GrpcRpcClient::close);
    io.close();
    if (fault.isDone()) {
      throw new IllegalStateException("A simulated executor failed.", fault.join());
    }
  }
}
