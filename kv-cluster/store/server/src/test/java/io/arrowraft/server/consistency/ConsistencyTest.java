package io.arrowraft.server.consistency;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.peer.RegionConfig;
import io.arrowraft.server.peer.RegionTestCluster;
import io.arrowraft.server.peer.Supervision;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.WriteBatch;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that diverged replicas are detected and replaced (correctness rules 25 and 55). */
class ConsistencyTest {
  private final RegionTestCluster cluster = RegionTestCluster.started(1, config(Duration.ZERO));

  private static RegionConfig config(Duration background) {
    return RegionConfig.defaults()
        .withLog(Duration.ofSeconds(1), 10, 50, Duration.ofSeconds(5))
        .withSupervision(Supervision.defaults().withConsistencyInterval(background));
  }

  @Test
  void reportsConsistentDuringConcurrentWrites() {
    fill(cluster);
    for (int i = 0; i < 20; i++) {
      cluster.put(cluster.leaderOf(1), 1, "more" + i, "v");
    }

    ConsistencyReport report = check();

    assertThat(report.verdict()).isEqualTo(ConsistencyReport.Verdict.CONSISTENT);
    assertThat(report.hashes()).hasSize(3);
    assertThat(report.hashes().values())
        .allMatch(report.hashes().values().iterator().next()::equals);
  }

  @Test
  void detectsStopsAndReplacesCorruptReplica() {
    fill(cluster);
    RegionTestCluster.Node corrupt = cluster.followersOf(1).get(0);
    long oldPeer = corrupt.regions().region(1).orElseThrow().peer().getId();
    corruptKey(corrupt, "k3");

    ConsistencyReport report = check();

    assertThat(report.verdict()).isEqualTo(ConsistencyReport.Verdict.MINORITY_DAMAGED);
    cluster.world.until(
        "the corrupt replica stopped",
        Duration.ofSeconds(5),
        () -> corrupt.regions().region(1).isEmpty());
    assertThat(corrupt.store.takeStatistics().corruptRegions()).containsExactly(1L);
    cluster.world.until(
        "the corrupt replica removed from the region", Duration.ofSeconds(10), () -> peers() == 2);

    addPeer(corrupt, 900);

    cluster.world.until(
        "a new replica",
        Duration.ofSeconds(20),
        () -> corrupt.regions().region(1).map(view -> view.peer().getId() == 900).orElse(false));
    cluster.awaitReplicasEqual(1);
    assertThat(oldPeer).isNotEqualTo(900);
    assertThat(corrupt.store.takeStatistics().corruptRegions()).isEmpty();
    assertThat(check().verdict()).isEqualTo(ConsistencyReport.Verdict.CONSISTENT);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "k3")).contains("v3");
  }

  @Test
  void corruptReplicaStaysStoppedAfterRestart() {
    fill(cluster);
    RegionTestCluster.Node corrupt = cluster.followersOf(1).get(0);
    corruptKey(corrupt, "k3");
    RegionTestCluster.Node other =
        cluster.followersOf(1).stream().filter(node -> node != corrupt).findFirst().orElseThrow();
    check();
    cluster.world.until(
        "the corrupt replica stopped",
        Duration.ofSeconds(5),
        () -> corrupt.regions().region(1).isEmpty());
    assertThat(corrupt.store.hashAt(1, 10 + corrupt.id, 0).state())
        .isEqualTo(ReplicaHash.State.DAMAGED);
    assertThat(corrupt.store.hashAt(1, 900, 0).state())
        .as("hash state of the replacement peer")
        .isEqualTo(ReplicaHash.State.UNKNOWN);
    // Isolate the other two stores so that the corrupt replica cannot be removed.
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    cluster.isolate(leader);
    cluster.isolate(other);

    cluster.restart(corrupt);
    cluster.world.run(Duration.ofSeconds(3));

    assertThat(corrupt.regions().region(1)).isEmpty();
    cluster.heal();
    cluster.mustPut(1, "after", "v");
  }

  @Test
  void corruptLeaderTransfersLeadershipAndIsStopped() {
    fill(cluster);
    RegionTestCluster.Node corrupt = cluster.leaderOf(1);
    corruptKey(corrupt, "k5");

    assertThat(check().verdict()).isEqualTo(ConsistencyReport.Verdict.LEADER_DAMAGED);
    cluster.world.until(
        "another leader", Duration.ofSeconds(10), () -> cluster.leaderOf(1) != corrupt);
    assertThat(check().verdict()).isEqualTo(ConsistencyReport.Verdict.MINORITY_DAMAGED);

    cluster.world.until(
        "the corrupt replica stopped",
        Duration.ofSeconds(5),
        () -> corrupt.regions().region(1).isEmpty());
    assertThat(cluster.get(cluster.leaderOf(1), 1, "k5")).contains("v5");
  }

  @Test
  void removesUnreadableReplicaWhenBackgroundChecksAreDisabled() {
    fill(cluster);
    RegionTestCluster.Node unreadable = cluster.leaderOf(1);

    unreadable.regions().reportCorrupt(1, "a read failed");

    cluster.world.until(
        "another leader", Duration.ofSeconds(10), () -> cluster.leaderOf(1) != unreadable);
    cluster.world.until(
        "the unreadable replica removed", Duration.ofSeconds(20), () -> peers() == 2);
    cluster.world.until(
        "the unreadable replica destroyed",
        Duration.ofSeconds(20),
        () -> unreadable.store.takeStatistics().corruptRegions().isEmpty());
    assertThat(cluster.get(cluster.leaderOf(1), 1, "k5")).contains("v5");
  }

  @Test
  void removesNoReplicaWithoutMajorityHash() {
    fill(cluster);
    int nth = 0;
    for (RegionTestCluster.Node node : cluster.followersOf(1)) {
      corruptKey(node, "k" + nth++);
    }

    assertThat(check().verdict()).isEqualTo(ConsistencyReport.Verdict.UNDECIDED);

    cluster.world.run(Duration.ofSeconds(5));
    assertThat(peers()).isEqualTo(3);
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      assertThat(node.store.takeStatistics().corruptRegions()).isEmpty();
    }
  }

  @Test
  void doesNotTreatUnreachableReplicaAsCorrupt() {
    fill(cluster);
    cluster.isolate(cluster.followersOf(1).get(0));

    ConsistencyReport report = check();

    assertThat(report.verdict()).isEqualTo(ConsistencyReport.Verdict.INCOMPLETE);
    assertThat(peers()).isEqualTo(3);
  }

  @Test
  void backgroundCheckDetectsCorruption() {
    RegionTestCluster watched = RegionTestCluster.started(3, config(Duration.ofSeconds(2)));
    fill(watched);
    RegionTestCluster.Node corrupt = watched.followersOf(1).get(0);
    corruptKey(corrupt, "k1");

    watched.world.until(
        "the corrupt replica stopped",
        Duration.ofSeconds(20),
        () -> corrupt.regions().region(1).isEmpty());
  }

  private static void fill(RegionTestCluster cluster) {
    for (int i = 0; i < 10; i++) {
      cluster.mustPut(1, "k" + i, "v" + i);
    }
    cluster.awaitReplicasEqual(1);
  }

  private static void corruptKey(RegionTestCluster.Node node, String key) {
    WriteBatch batch = new WriteBatch();
    batch.put(ColumnFamily.RAW, RegionFixture.bytes(key), RegionFixture.bytes("rotten"));
    node.engine.write(batch, true);
  }

  private ConsistencyReport check() {
    return cluster.world.await(cluster.leaderOf(1).store.checkConsistency(1));
  }

  private int peers() {
    return cluster.leaderOf(1).regions().region(1).orElseThrow().region().getPeersCount();
  }

  private void addPeer(RegionTestCluster.Node node, long peerId) {
    for (int attempt = 0; attempt < 20 && peers() < 3; attempt++) {
      Optional<RegionView> view = cluster.leaderOf(1).regions().region(1);
      cluster.pd.sendCommand(
          RegionHeartbeatResponse.newBuilder()
              .setRegionId(1)
              .setRegionEpoch(view.orElseThrow().region().getRegionEpoch())
              .setChangePeer(
                  ChangePeer.newBuilder()
                      .setPeer(Peer.newBuilder().setId(peerId).setStoreId(node.id))
                      .setChangeType(ConfChangeType.AddNode))
              .build());
      cluster.world.run(Duration.ofSeconds(1));
    }
  }
}
