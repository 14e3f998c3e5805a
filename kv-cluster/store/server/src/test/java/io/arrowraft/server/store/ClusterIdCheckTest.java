package io.arrowraft.server.store;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.grants.GrantsGrpc;
import io.arrowraft.proto.history.HistoryGrpc;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.ingest.ImportCopiesGrpc;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.route.RoutesGrpc;
import io.arrowraft.proto.store.ListRegionsRequest;
import io.arrowraft.proto.store.StoreAdminGrpc;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.fakes.TestCall;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.stale.ClosedTimestamps;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.storage.engine.WriteBatch;
import io.arrowraft.storage.memory.MemoryEngine;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests that a store rejects callers from another cluster, which can reach it after an address is
 * reused.
 */
class ClusterIdCheckTest {
  private static final long OTHER = TestPd.CLUSTER + 1;

  private final TestPd pd = new TestPd();
  private RunningStore store;

  @BeforeEach
  void start() {
    store =
        new RunningStore(
            "border",
            pd,
            new MemoryEngine(),
            new MemoryEngine(),
            0,
            (component, cause) -> {
              throw new AssertionError(component, cause);
            });
    RunningStore.get(store.node.start());
    awaitClusterIdRequired();
  }

  /**
   * Waits until the store rejects calls without a cluster id. The store starts doing so when it
   * learns that all nodes send the id.
   */
  private void awaitClusterIdRequired() {
    try (GrpcRpcClient network = new GrpcRpcClient("border", GrpcTransportOptions.defaults())) {
      Throwable rejected =
          await("a rejected call", Duration.ofSeconds(30))
              .until(() -> catchThrowable(() -> list(network)), Objects::nonNull);
      assertThat(rejected)
          .isInstanceOf(CompletionException.class)
          .hasMessageContaining("sent no cluster ID");
    }
  }

  @AfterEach
  void stop() {
    store.stop();
  }

  @Test
  void internalRpcsRequireMatchingClusterId() {
    int closed = 0;
    for (RpcService service : store.services) {
      for (RpcService.Binding<?, ?> binding : service.bindings().values()) {
        String method = binding.method().fullName();
        assertThat(rejects(binding, Map.of(ClusterIdentity.HEADER, "5"))).as(method).isTrue();
        // Change scans, imports, probes, closed timestamps and the schema changes of restricted
        // users come from
        // clients,
        // which send no header. Neither does the survey, from which a recovery learns the cluster
        // id.
        if (method.startsWith("arrowraft.")
            && !method.startsWith(HistoryGrpc.SERVICE_NAME)
            && !method.startsWith(GrantsGrpc.SERVICE_NAME)
            && !method.startsWith(RoutesGrpc.SERVICE_NAME)
            && !method.equals(ClosedTimestamps.LIST.fullName())
            && !method.startsWith(ImportCopiesGrpc.SERVICE_NAME)
            && !method.equals(RecoveryRecordKeeper.SURVEY.fullName())) {
          assertThat(rejects(binding, Map.of())).as(method).isTrue();
          closed++;
        }
      }
    }
    assertThat(closed).isGreaterThan(8);
  }

  @Test
  void checksClusterIdHeaderOverGrpc() {
    try (GrpcRpcClient network = new GrpcRpcClient("border", GrpcTransportOptions.defaults())) {
      assertThat(list(ClusterIdentity.of(TestPd.CLUSTER).attachTo(network))).isEqualTo(1);
      assertThatThrownBy(() -> list(network))
          .hasMessageContaining("accepts only nodes of cluster 77, but /127.0.0.1")
          .hasMessageContaining("sent no cluster ID");
      assertThatThrownBy(() -> list(ClusterIdentity.of(OTHER).attachTo(network)))
          .hasMessageContaining("belongs to cluster 78");
    }
  }

  private int list(RpcClient client) {
    return RunningStore.get(
            client.call(
                store.node.address(),
                RpcMethods.of(StoreAdminGrpc.getListRegionsMethod()),
                ListRegionsRequest.getDefaultInstance(),
                Duration.ofSeconds(20)))
        .getReplicasCount();
  }

  @Test
  void returnsStoreNotMatchToClientOfAnotherCluster() {
    assertThat(rawGet(0).hasStoreNotMatch()).isFalse();
    assertThat(rawGet(TestPd.CLUSTER).hasStoreNotMatch()).isFalse();
    Error error = rawGet(OTHER);
    assertThat(error.hasStoreNotMatch()).isTrue();
    assertThat(error.getMessage()).contains("of cluster 77").contains("of cluster 78");
  }

  @Test
  void rejectsChangeScanFromAnotherCluster() {
    ScanChangesRequest request =
        ScanChangesRequest.newBuilder().setContext(context(OTHER)).setVersion(1).build();
    Error error = store.call(HistoryGrpc.getScanChangesMethod(), request).getRegionError();
    assertThat(error.getMessage()).contains("of cluster 77").contains("of cluster 78");
  }

  private Context context(long clusterId) {
    return Context.newBuilder()
        .setClusterId(clusterId)
        .setRegionId(store.node.regions().regions().get(0).region().getId())
        .setPeer(Peer.newBuilder().setStoreId(store.node.storeId()))
        .build();
  }

  private Error rawGet(long clusterId) {
    Context context = context(clusterId);
    return store
        .call(TikvGrpc.getRawGetMethod(), RawGetRequest.newBuilder().setContext(context).build())
        .getRegionError();
  }

  @Test
  void failsToStartFromCopyOfRunningStoresData() {
    MemoryEngine copy = new MemoryEngine();
    WriteBatch identity = new WriteBatch();
    RegionRecords.putIdent(identity, RegionRecords.ident(store.data).orElseThrow());
    copy.write(identity, true);
    RunningStore twin =
        new RunningStore("twin", pd, copy, new MemoryEngine(), 0, (component, cause) -> {});
    try {
      assertThatThrownBy(() -> RunningStore.get(twin.node.start()))
          .hasMessageContaining(
              "Store %d is already running at %s", store.node.storeId(), store.node.address());
    } finally {
      twin.stop();
    }
  }

  private static <Q, R> boolean rejects(
      RpcService.Binding<Q, R> binding, Map<String, String> headers) {
    TestCall call = new TestCall();
    headers.forEach(call::withHeader);
    try {
      if (binding.unary() != null) {
        binding.unary().handle(null, call);
      } else {
        binding.stream().accept(null, call);
      }
      return false;
    } catch (RpcException rejected) {
      return rejected.status() == RpcStatus.FAILED_PRECONDITION;
    }
  }
}
