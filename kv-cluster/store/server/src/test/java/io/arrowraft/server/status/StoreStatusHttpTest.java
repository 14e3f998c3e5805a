package io.arrowraft.server.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.rpc.http.HealthProbes;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.TaskFailures;
import io.arrowraft.runtime.security.RoleTable;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.server.fakes.InMemoryRegions;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.region.UnavailableReplica;
import io.arrowraft.server.settings.StoreSettings;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class StoreStatusHttpTest {
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private Optional<StoreStatusHttp.Serving> store = Optional.empty();
  private Executor pool = Runnable::run;
  private final StoreStatusHttp http =
      new StoreStatusHttp(
          StoreSettings.fixed(),
          "6.5.0",
          () -> store,
          new Telemetry(
              meters, () -> "regions " + meters.get("arrowraft_store_regions").gauge().value()),
          task -> pool.execute(task),
          HealthProbes.of(Optional::empty, SystemTime.INSTANCE));

  @Test
  void caughtUpOnceEveryReplicaHasServedARead() {
    InMemoryRegions regions = new InMemoryRegions();
    regions.addRegion(2, "m", "");
    CatchUpCheck check = new CatchUpCheck(regions, SystemTime.INSTANCE);

    regions.setIsolated(true);
    assertThat(check.remaining()).isEqualTo(2);
    regions.setIsolated(false);
    assertThat(check.remaining()).isZero();
    regions.setIsolated(true);
    assertThat(check.remaining()).as("after a later failure").isZero();
    assertThat(regions.openSnapshots()).isZero();
  }

  @Test
  void everyRouteHasARole() {
    assertThat(RoleTable.instance().all().keySet()).containsAll(get("/").body().lines().toList());
  }

  @Test
  void configReportsApiVersionAndTtlForRawClients() throws Exception {
    JsonNode config = json(get("/config"));

    assertThat(config.at("/storage/api-version").asInt()).isEqualTo(1);
    assertThat(config.at("/storage/enable-ttl").asBoolean()).isTrue();
  }

  @Test
  void statusReturns503UntilStoreIsServing() throws Exception {
    assertThat(get("/status").status()).isEqualTo(503);
    store = Optional.of(serving());
    JsonNode status = json(get("/status"));

    assertThat(status.get("store_id").asLong()).isEqualTo(7);
    assertThat(status.get("cluster_id").asText()).isEqualTo("18446744073709551615");
    assertThat(status.get("region_count").asInt()).isEqualTo(2);
    assertThat(status.get("leader_count").asInt()).isEqualTo(1);
  }

  @Test
  void statusShowsFailedTasksAndUnavailableReplicas() throws Exception {
    List<Throwable> fatal = new ArrayList<>();
    FaultHandler faults = new TaskFailures((component, cause) -> fatal.add(cause), meters);
    OutOfMemoryError outOfMemory = new OutOfMemoryError();
    faults.report("loop", new IllegalStateException("expected by this test"));
    faults.report("loop", outOfMemory);
    UnavailableReplica replica =
        new UnavailableReplica(4, UnavailableReplica.State.RESTARTING, "a task failed");
    store =
        Optional.of(
            new StoreStatusHttp.Serving(
                1, 7, "a:1", List.of(), List.of(replica), Optional.empty()));

    JsonNode status = json(get("/status"));

    assertThat(fatal).containsExactly(outOfMemory);
    assertThat(status.get("failed_tasks").asInt()).isEqualTo(2);
    assertThat(status.get("unavailable_replicas").toString())
        .isEqualTo("[{\"region_id\":4,\"state\":\"restarting\",\"reason\":\"a task failed\"}]");
  }

  @Test
  void regionsAreListedWithTheirKeysInHex() throws Exception {
    store = Optional.of(serving());

    JsonNode regions = json(get("/regions")).get("regions");

    assertThat(regions.get(0).get("end_key").asText()).isEqualTo("6D");
    assertThat(regions.get(0).get("leads").asBoolean()).isTrue();
    assertThat(regions.get(1).get("leader_peer_id").asLong()).isZero();
  }

  @Test
  void refreshesRegionGaugesOnEachMetricsRequest() {
    assertThat(get("/metrics").body()).isEqualTo("regions 0.0");
    store = Optional.of(serving());
    assertThat(get("/metrics").body()).isEqualTo("regions 2.0");
    assertThat(meters.get("arrowraft_store_leaderless_regions").gauge().value()).isEqualTo(1);
    assertThat(meters.get("arrowraft_store_data_bytes").gauge().value()).isEqualTo(30);
  }

  @Test
  void returns503WhenWorkerPoolIsFull() {
    pool =
        task -> {
          throw new RejectedExecutionException("full");
        };

    assertThat(get("/metrics").status()).isEqualTo(503);
  }

  private HttpResult get(String path) {
    return http.handle(HttpRequest.of("GET", path, "")).toCompletableFuture().join();
  }

  private static JsonNode json(HttpResult response) throws Exception {
    assertThat(response.status()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }

  private static StoreStatusHttp.Serving serving() {
    Peer first = Peer.newBuilder().setId(11).setStoreId(7).build();
    Peer second = Peer.newBuilder().setId(12).setStoreId(7).build();
    ByteString middle = ByteString.copyFromUtf8("m");
    return new StoreStatusHttp.Serving(
        -1,
        7,
        "127.0.0.1:20160",
        List.of(
            new RegionView(
                Region.newBuilder().setId(1).setEndKey(middle).addPeers(first).build(),
                first,
                Optional.of(first),
                5,
                6,
                10,
                1),
            new RegionView(
                Region.newBuilder().setId(2).setStartKey(middle).addPeers(second).build(),
                second,
                Optional.empty(),
                5,
                6,
                20,
                2)));
  }
}
