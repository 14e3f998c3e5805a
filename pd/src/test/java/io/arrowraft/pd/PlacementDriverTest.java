package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.pd.replication.ReplicatedState;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.testing.FakeCall;
import io.arrowraft.pd.testing.FakeServers;
import io.arrowraft.pd.testing.FakeStream;
import io.arrowraft.pd.testing.ManualClockLoop;
import io.arrowraft.pd.testing.MemoryLog;
import io.arrowraft.pd.testing.UnreachableRpcClient;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.AllocIDResponse;
import io.arrowraft.proto.pdpb.BootstrapRequest;
import io.arrowraft.proto.pdpb.BootstrapResponse;
import io.arrowraft.proto.pdpb.ErrorType;
import io.arrowraft.proto.pdpb.GetRegionRequest;
import io.arrowraft.proto.pdpb.GetRegionResponse;
import io.arrowraft.proto.pdpb.GetStoreRequest;
import io.arrowraft.proto.pdpb.GetStoreResponse;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.pdpb.RequestHeader;
import io.arrowraft.proto.pdpb.StoreHeartbeatRequest;
import io.arrowraft.proto.pdpb.StoreHeartbeatResponse;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.proto.pdpb.TsoRequest;
import io.arrowraft.proto.pdpb.TsoResponse;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.LoopFactory;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.storage.memory.MemoryEngine;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PlacementDriverTest {
  private final SplittableRandom random = new SplittableRandom(42);
  private ManualClockLoop loop = new ManualClockLoop();
  private MemoryEngine engine = new MemoryEngine();
  private final MemoryLog log = new MemoryLog(loop);
  private FakeServers servers = new FakeServers();
  private PlacementDriver driver;
  private long clusterId;

  /** A factory that backs every event loop and worker pool with the same manual loop. */
  private record OneLoop(ManualClockLoop loop) implements LoopFactory {
    @Override
    public EventLoop newLoop(String name) {
      return loop;
    }

    @Override
    public WorkerPool newPool(String name, int threads, int queueMax) {
      return new WorkerPool() {
        @Override
        public String name() {
          return name;
        }

        @Override
        public void execute(Runnable task, Priority priority) {
          loop.execute(task);
        }
      };
    }
  }

  private CompletableFuture<Long> start() {
    Environment environment =
        new Environment(
            loop,
            component -> new SplittableRandom(random.nextLong()),
            new OneLoop(loop),
            (component, cause) -> {
              throw new AssertionError(component, cause);
            },
            new SimpleMeterRegistry());
    driver =
        new PlacementDriver(
            PdConfig.defaults("127.0.0.1", 0),
            environment,
            servers,
            new UnreachableRpcClient(),
            new ReplicatedState.Storage(log, engine));
    return driver.start();
  }

  private void startAndServe() {
    clusterId = loop.await(start());
    loop.advance(Duration.ofSeconds(1));
  }

  /** Crashes and restarts the member, losing unsynced writes and all pending tasks. */
  private void crashAndRestart() {
    long wall = loop.wallMillis();
    engine = engine.crash(random);
    loop = new ManualClockLoop();
    loop.stepWallClock(Duration.ofMillis(wall - loop.wallMillis()));
    log.crash(loop);
    servers = new FakeServers();
    startAndServe();
  }

  private RequestHeader header() {
    return RequestHeader.newBuilder().setClusterId(clusterId).build();
  }

  @SuppressWarnings("unchecked")
  private <Q, R> R call(String method, Q request) {
    RpcService.Binding<Q, R> binding =
        (RpcService.Binding<Q, R>) FakeServers.binding(servers.services, method);
    return loop.await(binding.unary().handle(request, new FakeCall()).toCompletableFuture());
  }

  @SuppressWarnings("unchecked")
  private <Q, R> RpcReceiver<Q> open(String method, FakeStream<R> responses) {
    RpcService.Binding<Q, R> binding =
        (RpcService.Binding<Q, R>) FakeServers.binding(servers.services, method);
    return binding.stream().accept(responses, new FakeCall());
  }

  private long timestamp() {
    FakeStream<TsoResponse> responses = new FakeStream<>();
    RpcReceiver<TsoRequest> requests = open("Tso", responses);
    requests.onMessage(TsoRequest.newBuilder().setHeader(header()).setCount(1).build());
    loop.advance(Duration.ofSeconds(1));
    assertThat(responses.failure).isNull();
    return responses.sent.get(0).getTimestamp().getPhysical() << 18
        | responses.sent.get(0).getTimestamp().getLogical();
  }

  private long id() {
    AllocIDResponse response =
        call("AllocID", AllocIDRequest.newBuilder().setHeader(header()).build());
    return response.getId();
  }

  private void bootstrap() {
    BootstrapResponse response =
        call(
            "Bootstrap",
            BootstrapRequest.newBuilder()
                .setHeader(header())
                .setStore(PdHarness.store(1))
                .setRegion(PdHarness.firstRegion())
                .build());
    assertThat(response.getHeader().hasError()).isFalse();
  }

  @Test
  void acknowledgedStateSurvivesCrashesThatLoseUnsyncedWrites() {
    startAndServe();
    bootstrap();
    long firstCluster = clusterId;
    long lastTimestamp = timestamp();
    long lastId = id();
    for (int round = 0; round < 20; round++) {
      loop.stepWallClock(Duration.ofSeconds(random.nextInt(-5, 5)));
      crashAndRestart();
      assertThat(clusterId).isEqualTo(firstCluster);
      long timestamp = timestamp();
      assertThat(timestamp).isGreaterThan(lastTimestamp);
      lastTimestamp = timestamp;
      long id = id();
      assertThat(id).isGreaterThan(lastId);
      lastId = id;
      GetStoreResponse store =
          call("GetStore", GetStoreRequest.newBuilder().setHeader(header()).setStoreId(1).build());
      assertThat(store.getStore().getAddress()).isEqualTo(PdHarness.store(1).getAddress());
      GetRegionResponse region =
          call("GetRegion", GetRegionRequest.newBuilder().setHeader(header()).build());
      assertThat(region.getRegion().getId()).isEqualTo(100);
    }
  }

  @Test
  void routesFromPersistedRegionsAfterRestart() {
    startAndServe();
    bootstrap();
    Region.Builder shrunk = PdHarness.firstRegion().toBuilder().setEndKey(PdHarness.key("m"));
    shrunk.getRegionEpochBuilder().setVersion(2);
    RpcReceiver<RegionHeartbeatRequest> heartbeats =
        open("RegionHeartbeat", new FakeStream<RegionHeartbeatResponse>());
    Peer leader = shrunk.getPeers(0);
    heartbeats.onMessage(
        RegionHeartbeatRequest.newBuilder()
            .setHeader(header())
            .setRegion(shrunk)
            .setLeader(leader)
            .setTerm(6)
            .build());
    loop.advance(Duration.ofSeconds(1));
    crashAndRestart();
    GetRegionResponse region =
        call("GetRegion", GetRegionRequest.newBuilder().setHeader(header()).build());
    assertThat(region.getRegion()).isEqualTo(shrunk.build());
  }

  @Test
  void lateHeartbeatOnAnOldStreamDoesNotDetachTheCurrentStream() {
    startAndServe();
    bootstrap();
    RegionHeartbeatRequest report =
        RegionHeartbeatRequest.newBuilder()
            .setHeader(header())
            .setRegion(PdHarness.firstRegion())
            .setLeader(PdHarness.firstRegion().getPeers(0))
            .build();
    FakeStream<RegionHeartbeatResponse> commands = new FakeStream<>();
    RpcReceiver<RegionHeartbeatRequest> old = open("RegionHeartbeat", new FakeStream<>());
    RpcReceiver<RegionHeartbeatRequest> current = open("RegionHeartbeat", commands);
    current.onMessage(report);
    old.onMessage(report);
    old.onComplete();
    current.onMessage(report);

    loop.await(driver.stop());

    assertThat(commands.failure).hasMessageContaining("lost leadership");
  }

  @Test
  void compactsLogAndRestartsFromCompactedLog() {
    startAndServe();
    long before = timestamp();
    // The timestamp window is persisted every two seconds, which grows the log.
    loop.advance(Duration.ofHours(3));
    assertThat(log.size()).isLessThan(3000);
    crashAndRestart();
    assertThat(timestamp()).isGreaterThan(before);
  }

  @Test
  void failsToStartWithoutWritingWhenPortIsInUse() {
    servers.portInUse = true;
    CompletableFuture<Long> started = start();
    loop.advance(Duration.ofSeconds(5));
    assertThatThrownBy(started::join)
        .hasCauseInstanceOf(RpcException.class)
        .hasMessageContaining("Cannot listen on 127.0.0.1:0");
    assertThat(log.groups()).isEmpty();
  }

  @Test
  void stoppedMemberRejectsRequestsAndKeepsItsState() {
    startAndServe();
    bootstrap();
    loop.await(driver.stop());
    assertThat(servers.closed).isTrue();
    assertThatThrownBy(this::id).hasMessageContaining("not leader");
    crashAndRestart();
    GetRegionResponse region =
        call("GetRegion", GetRegionRequest.newBuilder().setHeader(header()).build());
    assertThat(region.getRegion().getId()).isEqualTo(100);
  }

  @Test
  void rejectsHeartbeatOfOlderProcessWithSameStoreId() {
    startAndServe();
    bootstrap();
    Store again = PdHarness.store(1).toBuilder().setAddress("copy:1").setStartTimestamp(20).build();
    call("PutStore", PutStoreRequest.newBuilder().setHeader(header()).setStore(again).build());

    assertThat(heartbeat(20).getHeader().hasError()).isFalse();
    assertThat(heartbeat(10).getHeader().getError().getType())
        .isEqualTo(ErrorType.DUPLICATED_ENTRY);
    assertThat(heartbeat(10).getHeader().getError().getMessage()).contains("store 1 at copy:1");
  }

  private StoreHeartbeatResponse heartbeat(int startTime) {
    return call(
        "StoreHeartbeat",
        StoreHeartbeatRequest.newBuilder()
            .setHeader(header())
            .setStats(StoreStats.newBuilder().setStoreId(1).setStartTime(startTime))
            .build());
  }

  /** Methods that may be called without the cluster id. Any new such method must be listed here. */
  private static final Set<String> OPEN =
      Set.of(
          "arrowraft.pd.Members/Found",
          "arrowraft.pd.Members/Join",
          "arrowraft.pd.RecoveryRecords/SyncRecoveryRecord",
          "arrowraft.pd.Statistics/RangeStatistics",
          "arrowraft.pd.Statistics/LastRecovery",
          "arrowraft.pd.Statistics/ClockLeads",
          "arrowraft.pd.Statistics/ListRewrites",
          "arrowraft.pd.Statistics/RecordRewrite",
          "arrowraft.pd.Jobs/ReportJob",
          "arrowraft.route.Routes/Probe",
          "arrowraft.pd.SqlServers/PollSqlRequest",
          "arrowraft.pd.SqlServers/CollectSqlReports",
          "arrowraft.pd.SchemaLeases/AcquireSchemaLease",
          "arrowraft.pd.SchemaLeases/RevokeSchemaLeases",
          "arrowraft.pd.SchemaLeases/WatchSchemaLeases",
          "arrowraft.pd.SchemaLeases/ReleaseSchemaLeases",
          "arrowraft.pd.GarbageCollection/ReportGarbageCollection");

  @Test
  void internalRpcsRequireMatchingClusterId() {
    startAndServe();
    Store current =
        PdHarness.store(1).toBuilder().setVersion(ProtocolVersion.CURRENT.toString()).build();
    call(
        "Bootstrap",
        BootstrapRequest.newBuilder()
            .setHeader(header())
            .setStore(current)
            .setRegion(PdHarness.firstRegion())
            .build());
    loop.advance(Duration.ofSeconds(2));

    int closed = 0;
    for (RpcService service : servers.services) {
      for (RpcService.Binding<?, ?> binding : service.bindings().values()) {
        String method = binding.method().fullName();
        assertThat(rejects(binding, Map.of(ClusterIdentity.HEADER, "5"))).as(method).isTrue();
        if (method.startsWith("arrowraft.") && !OPEN.contains(method)) {
          assertThat(rejects(binding, Map.of())).as(method).isTrue();
          closed++;
        }
      }
    }
    assertThat(closed).isGreaterThan(4);
  }

  private static <Q, R> boolean rejects(
      RpcService.Binding<Q, R> binding, Map<String, String> headers) {
    FakeCall call = new FakeCall(headers);
    try {
      if (binding.unary() != null) {
        binding.unary().handle(null, call);
      } else {
        binding.stream().accept(new FakeStream<>(), call);
      }
      return false;
    } catch (RpcException rejected) {
      return rejected.status() == RpcStatus.FAILED_PRECONDITION;
    }
  }
}
