package io.arrowraft.pd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdClientConfig;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.RegionHeartbeats;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.AllocIDRequest;
import io.arrowraft.proto.pdpb.AllocIDResponse;
import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a three-member cluster from the client's point of view, using a manual clock. */
class PdClusterTest {
  private final PdCluster cluster = new PdCluster(7, 3);

  @Test
  void threeMembersElectOneLeaderAndShareClusterId() {
    cluster.start();
    PdClient client = cluster.client();
    long clusterId = cluster.await(client.clusterId());
    assertThat(clusterId).isNotZero();
    assertThat(cluster.nodes.stream().filter(PdCluster.Node::leads)).hasSize(1);
    for (PdCluster.Node node : cluster.nodes) {
      assertThat(cluster.await(node.started)).isEqualTo(clusterId);
    }
  }

  @Test
  void clientsFailOverToNewLeaderAfterKill() {
    cluster.start();
    PdClient client = cluster.client();
    assertThat(cluster.await(client.bootstrap(PdHarness.store(1), PdHarness.firstRegion())))
        .isTrue();
    for (int round = 0; round < 5; round++) {
      PdCluster.Node killed = cluster.leader();
      killed.kill();
      long before = cluster.machines.clock.nanos();
      assertThat(cluster.await(client.region(Bytes.EMPTY)).orElseThrow().meta().getId())
          .isEqualTo(100);
      assertThat(Duration.ofNanos(cluster.machines.clock.nanos() - before))
          .isLessThan(Duration.ofSeconds(4));
      cluster.await(killed.restart());
    }
  }

  @Test
  void timestampsAndIdsStayUniqueAcrossLeaderKillsAndClockSkew() {
    cluster.start();
    PdClient client = cluster.client();
    long lastTimestamp = 0;
    Set<Long> ids = new LinkedHashSet<>();
    for (int round = 0; round < 12; round++) {
      cluster.nodes.forEach(
          node ->
              node.machine.stepWallClock(
                  Duration.ofMillis(cluster.machines.random.nextInt(-8000, 8000))));
      List<CompletableFuture<Timestamp>> concurrent = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        concurrent.add(client.timestamp());
        concurrent.add(client.timestamp());
        assertThat(ids.add(cluster.await(client.allocateId()))).isTrue();
      }
      PdCluster.Node killed = cluster.leader();
      killed.kill();
      List<CompletableFuture<Timestamp>> meanwhile = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        meanwhile.add(client.timestamp());
        cluster.advance(Duration.ofMillis(100));
      }
      for (List<CompletableFuture<Timestamp>> group : List.of(concurrent, meanwhile)) {
        for (CompletableFuture<Timestamp> each : group) {
          long value = cluster.await(each).value();
          assertThat(value).isGreaterThan(lastTimestamp);
          lastTimestamp = value;
        }
      }
      cluster.await(killed.restart());
    }
  }

  @Test
  void isolatedLeaderAllocatesNoTimestampsAfterLeaseExpires() {
    cluster.start();
    PdCluster.Node isolated = cluster.leader();
    PdClient pinnedClient =
        cluster.client(
            PdClientConfig.defaults(isolated.address())
                .withTimeouts(
                    Duration.ofSeconds(5), Duration.ofMillis(900), Duration.ofMillis(300)));
    cluster.await(pinnedClient.timestamp());
    for (PdCluster.Node other : cluster.followers()) {
      cluster.machines.cut(isolated.machine, other.machine, true);
      cluster.machines.cut(cluster.clients, other.machine, true);
    }
    cluster.advance(Duration.ofMillis(750));
    // The leader has not yet detected that it was deposed, but its lease has expired.
    CompletableFuture<Timestamp> late = pinnedClient.timestamp();
    cluster.advance(Duration.ofSeconds(5));
    assertThatThrownBy(late::join).hasCauseInstanceOf(PdException.class);
    assertThat(isolated.leads()).isFalse();
  }

  @Test
  void clientsSwitchFromPausedLeaderToNewLeader() {
    cluster.start();
    PdClient client = cluster.client();
    long last = cluster.await(client.timestamp()).value();
    PdCluster.Node stopped = cluster.leader();
    stopped.machine.pause(true);
    long from = cluster.machines.clock.nanos();
    CompletableFuture<Long> id = client.allocateId();
    CompletableFuture<Timestamp> timestamp = client.timestamp();
    assertThat(cluster.await(timestamp).value()).isGreaterThan(last);
    cluster.await(id);
    assertThat(Duration.ofNanos(cluster.machines.clock.nanos() - from))
        .isLessThan(Duration.ofSeconds(4));
    // When resumed, the old leader must detect its expired lease before it serves any request.
    long newest = cluster.await(client.timestamp()).value();
    PdClient pinnedClient = cluster.client(PdClientConfig.defaults(stopped.address()));
    stopped.machine.pause(false);
    assertThat(cluster.await(pinnedClient.timestamp()).value()).isGreaterThan(newest);
  }

  @Test
  void timestampsIncreaseStrictlyWhileLeadersAreKilledOrPaused() {
    cluster.start();
    List<PdClient> clients = List.of(cluster.client(), cluster.client(), cluster.client());
    Set<Long> all = new LinkedHashSet<>();
    // The largest timestamp delivered so far. Any later request must receive a larger one.
    long[] delivered = new long[1];
    int[] responses = new int[1];
    for (int step = 0; step < 600; step++) {
      for (PdClient client : clients) {
        long floor = delivered[0];
        client
            .timestamp()
            .thenAccept(
                timestamp -> {
                  assertThat(timestamp.value()).isGreaterThan(floor);
                  assertThat(all.add(timestamp.value())).isTrue();
                  delivered[0] = Math.max(delivered[0], timestamp.value());
                  responses[0]++;
                });
      }
      if (step % 100 == 50) {
        PdCluster.Node leader = cluster.leader();
        leader.machine.stepWallClock(Duration.ofSeconds(step % 200 == 50 ? -30 : 20));
        if (step % 200 == 50) {
          leader.kill();
          cluster.advance(Duration.ofSeconds(3));
          cluster.await(leader.restart());
        } else {
          leader.machine.pause(true);
          cluster.advance(Duration.ofSeconds(4));
          leader.machine.pause(false);
        }
      }
      cluster.advance(Duration.ofMillis(20));
    }
    cluster.advance(Duration.ofSeconds(25));
    assertThat(responses[0]).isEqualTo(1800);
  }

  @Test
  void routesToRegionLeaderWithinFiveSecondsAfterPdLeaderIsKilled() {
    cluster.start();
    PdClient client = cluster.client();
    cluster.await(client.bootstrap(PdHarness.store(1), PdHarness.firstRegion()));
    Region region = PdHarness.firstRegion();
    RegionHeartbeats[] heartbeats = new RegionHeartbeats[1];
    heartbeats[0] =
        client.openRegionHeartbeats(
            new RegionHeartbeats.Listener() {
              @Override
              public void onConnected() {
                // Report all regions again after connecting, as a store does.
                cluster.clients.loop("store").execute(() -> heartbeats[0].report(report(region)));
              }

              @Override
              public void onCommand(RegionHeartbeatResponse order) {
                // This test ignores scheduling commands.
              }
            });
    cluster.advance(Duration.ofSeconds(1));
    for (int round = 0; round < 3; round++) {
      PdCluster.Node killed = cluster.leader();
      killed.kill();
      cluster.advance(Duration.ofSeconds(5));
      PdClient newClient = cluster.client();
      PdRegion found = cluster.await(newClient.region(Bytes.ofUtf8("k"))).orElseThrow();
      assertThat(found.meta()).isEqualTo(region);
      assertThat(found.leader()).contains(region.getPeers(0));
      cluster.await(killed.restart());
    }
  }

  private static RegionHeartbeatRequest report(Region region) {
    return RegionHeartbeatRequest.newBuilder()
        .setRegion(region)
        .setLeader(region.getPeers(0))
        .setTerm(6)
        .build();
  }

  @Test
  void committedStateSurvivesLeaderKills() {
    cluster.start();
    PdClient client = cluster.client();
    cluster.await(client.bootstrap(PdHarness.store(1), PdHarness.firstRegion()));
    cluster.await(client.advanceGcSafePoint(new Timestamp(100)));
    cluster.await(client.updateServiceSafePoint("backup", Duration.ofHours(1), new Timestamp(120)));
    Set<Long> ids = new LinkedHashSet<>();
    for (int round = 0; round < 4; round++) {
      for (int i = 0; i < 30; i++) {
        assertThat(ids.add(cluster.await(client.allocateId()))).isTrue();
      }
      PdCluster.Node killed = cluster.leader();
      killed.kill();
      assertThat(cluster.await(client.gcSafePoint())).isEqualTo(new Timestamp(100));
      assertThat(cluster.await(client.stores())).hasSize(1);
      cluster.await(killed.restart());
    }
  }

  @Test
  void recoversStateAfterAllMembersAreKilled() {
    cluster.start();
    PdClient client = cluster.client();
    cluster.await(client.bootstrap(PdHarness.store(1), PdHarness.firstRegion()));
    for (int round = 0; round < 5; round++) {
      Timestamp before = cluster.await(client.timestamp());
      long id = cluster.await(client.allocateId());
      cluster.nodes.forEach(PdCluster.Node::kill);
      cluster.nodes.forEach(PdCluster.Node::restart);
      assertThat(cluster.await(client.timestamp())).isGreaterThan(before);
      assertThat(cluster.await(client.allocateId())).isGreaterThan(id);
      assertThat(cluster.await(client.region(Bytes.EMPTY))).isPresent();
    }
  }

  @Test
  void followerRejectsRequestsWithNotLeaderButServesGetMembers() {
    cluster.start();
    PdCluster.Node follower = cluster.followers().get(0);
    RpcMethod<AllocIDRequest, AllocIDResponse> allocate = RpcMethods.of(PDGrpc.getAllocIDMethod());
    CompletableFuture<AllocIDResponse> rejected =
        cluster
            .clients
            .client()
            .call(
                follower.address(),
                allocate,
                AllocIDRequest.getDefaultInstance(),
                Duration.ofSeconds(1));
    cluster.advance(Duration.ofMillis(10));
    assertThatThrownBy(rejected::join)
        .hasCauseInstanceOf(RpcException.class)
        .hasMessageContaining("not leader");
    RpcMethod<GetMembersRequest, GetMembersResponse> members =
        RpcMethods.of(PDGrpc.getGetMembersMethod());
    GetMembersResponse response =
        cluster.await(
            cluster
                .clients
                .client()
                .call(
                    follower.address(),
                    members,
                    GetMembersRequest.getDefaultInstance(),
                    Duration.ofSeconds(1)));
    assertThat(response.getMembersList()).hasSize(3);
    assertThat(response.getLeader().getName()).isEqualTo(cluster.leader().name);
    assertThat(response.getLeader().getClientUrls(0))
        .isEqualTo("http://" + cluster.leader().address());
  }

  @Test
  void singleMemberGroupRecoversAfterRestart() {
    PdCluster one = new PdCluster(3, 1);
    one.start();
    PdClient client = one.client();
    long id = one.await(client.allocateId());
    PdCluster.Node node = one.nodes.get(0);
    node.kill();
    one.await(node.restart());
    assertThat(one.await(client.allocateId())).isGreaterThan(id);
  }
}
