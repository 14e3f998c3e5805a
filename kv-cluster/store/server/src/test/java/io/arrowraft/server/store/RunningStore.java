package io.arrowraft.server.store;

import io.arrowraft.proto.store.CheckConsistencyRequest;
import io.arrowraft.proto.store.CheckConsistencyResponse;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.raft.RaftGroupConfig;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcRpcServers;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.LoopFactory;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.server.columnar.MemoryChunkFiles;
import io.arrowraft.server.gc.GcConfig;
import io.arrowraft.server.peer.StoreRegions;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.memory.MemoryEngine;
import io.arrowraft.storage.mvcc.GarbageScan;
import io.arrowraft.storage.raftlog.RaftLogEngine;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** An in-process store with real threads, real gRPC and in-memory engines. */
final class RunningStore {
  final MemoryEngine data;
  final MemoryEngine log;
  final StoreNode node;
  final MeterRegistry meters = new SimpleMeterRegistry();
  private final ThreadLoopFactory loops;

  /** Thread counts by pool name. Numbered event loops count as one pool. */
  final Map<String, Integer> threads = new ConcurrentHashMap<>();

  /** The capacity and free space that the simulated disk reports. */
  static final DiskSpace.Usage DISK_SPACE = new DiskSpace.Usage(1L << 30, 12_345);

  private final GrpcRpcClient client;

  /** The services bound to the store's RPC server. */
  volatile List<RpcService> services = List.of();

  /**
   * Creates a store with the default configuration.
   *
   * @param prefix prefix for the store's thread names
   */
  RunningStore(
      String prefix,
      TestPd pd,
      MemoryEngine data,
      MemoryEngine log,
      int port,
      FaultHandler faults) {
    this(prefix, pd, data, log, StoreConfig.defaults("127.0.0.1", port), faults);
  }

  RunningStore(
      String prefix,
      TestPd pd,
      MemoryEngine data,
      MemoryEngine log,
      StoreConfig config,
      FaultHandler faults) {
    this.data = data;
    this.log = log;
    loops = new ThreadLoopFactory(prefix, faults);
    client = new GrpcRpcClient(prefix, GrpcTransportOptions.defaults());
    Environment environment =
        new Environment(SystemTime.INSTANCE, new SystemRandom(), countingThreads(), faults, meters);
    node =
        new StoreNode(
            config
                .withRaft(RaftGroupConfig.withTicks(Duration.ofMillis(30), 10, 2))
                .withDisk(DiskOptions.defaults().withLowSpace(0, 0))
                .withGc(
                    GcConfig.defaults()
                        .withInterval(Duration.ofMillis(200))
                        .withPage(new GarbageScan.Limits(8, 100))),
            environment,
            new StoreRegions.Storage(
                data,
                new RaftLogEngine(log, loops.newLoop("raft-log"), faults),
                new MemoryChunkFiles()),
            client,
            (host, bindTo, bound) -> {
              services = bound;
              return new GrpcRpcServers(
                      prefix, GrpcTransportOptions.defaults(), SystemTime.INSTANCE)
                  .bind(host, bindTo, bound);
            },
            pd.client(),
            Optional.of(() -> DISK_SPACE));
  }

  private LoopFactory countingThreads() {
    return new LoopFactory() {
      @Override
      public EventLoop newLoop(String name) {
        threads.merge(name.replaceFirst("-\\d+$", ""), 1, Integer::sum);
        return loops.newLoop(name);
      }

      @Override
      public WorkerPool newPool(String name, int count, int queueMax) {
        threads.put(name, count);
        return loops.newPool(name, count, queueMax);
      }
    };
  }

  void stop() {
    get(node.stop());
    loops.close();
    node.close();
    client.close();
    data.close();
    log.close();
  }

  CheckConsistencyResponse checkConsistency(long regionId) {
    return get(
        ClusterIdentity.of(TestPd.CLUSTER)
            .attachTo(client)
            .call(
                node.address(),
                RpcMethods.of(StoreAdminGrpc.getCheckConsistencyMethod()),
                CheckConsistencyRequest.newBuilder().setRegionId(regionId).build(),
                Duration.ofSeconds(20)));
  }

  /** Calls this store as a client would. */
  <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
    return get(client.call(node.address(), RpcMethods.of(method), request, Duration.ofSeconds(20)));
  }

  boolean leads(long regionId) {
    return node.regions().region(regionId).map(RegionView::isLeader).orElse(false);
  }

  RegionContext request(long regionId) {
    RegionView view = node.regions().region(regionId).orElseThrow();
    return new RegionContext(
        regionId,
        view.region().getRegionEpoch(),
        view.peer(),
        0,
        false,
        Deadline.after(Duration.ofSeconds(10), SystemTime.INSTANCE));
  }

  static <T> T get(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    } catch (java.util.concurrent.ExecutionException failure) {
      throw new java.util.concurrent.CompletionException(failure.getCause());
    } catch (InterruptedException | java.util.concurrent.TimeoutException late) {
      throw new AssertionError("No result within 30 s", late);
    }
  }
}
