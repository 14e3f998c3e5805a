package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that malformed or malicious input affects at most one replica and never stops a store. */
class HostileInputTest {
  private static final Duration A_WHILE = Duration.ofSeconds(5);

  private final RegionTestCluster cluster = RegionTestCluster.started(1, RegionConfig.defaults());

  @Test
  void ignoresSecondLeaderInSameTerm() {
    cluster.mustPut(1, "k", "v");
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    long term = leader.regions().region(1).orElseThrow().term();
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      send(node, new Message.HeartbeatRequest(999, peerOf(node), term, 0, 1));
    }
    cluster.world.run(A_WHILE);

    assertThat(cluster.leaderOf(1)).isSameAs(leader);
    cluster.mustPut(1, "k", "w");
    cluster.awaitReplicasEqual(1);
  }

  /** Regression test: a single message to each replica used to destroy all replicas of a region. */
  @Test
  void keepsInitializedReplicaOnMessageForNewerPeerId() {
    cluster.mustPut(1, "k", "v");
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      send(node, new Message.HeartbeatRequest(999, 1L << 40, 6, 0, 1));
    }
    cluster.world.run(A_WHILE);

    assertThat(cluster.get(cluster.leaderOf(1), 1, "k")).contains("v");
    cluster.mustPut(1, "k", "w");
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void restartsOnlyReplicaWhoseTaskFailed() {
    long other = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(other);
    RegionTestCluster.Node node = cluster.leaderOf(1);
    List<Throwable> failures = cluster.world.allowContainedFailures();
    boolean[] thrown = {false};
    node.regions()
        .observers()
        .register(
            event -> {
              if (event instanceof RegionEvent.Applied applied
                  && applied.regionId() == 1
                  && !applied.mutations().isEmpty()
                  && !thrown[0]) {
                thrown[0] = true;
                throw new IllegalStateException("injected failure");
              }
            });

    cluster.put(node, 1, "x", "1");
    cluster.world.until("the failure", A_WHILE, () -> !failures.isEmpty());

    cluster.mustPut(other, "a", "2");
    cluster.mustPut(1, "y", "3");
    cluster.awaitReplicasEqual(1);
    assertThat(failures).hasSize(1);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "x")).contains("1");
  }

  @Test
  void doesNotProposeSplitWithInvalidIds() {
    cluster.pd.allocateIdsAfter(-214_747);
    assertThatThrownBy(() -> cluster.split(1, "m"))
        .hasMessageContaining("invalid ids for the split");

    cluster.pd.allocateIdsAfter(5_000);
    assertThat(cluster.split(1, "m")).hasSize(2);
  }

  /**
   * Regression test: a placement driver once allocated negative ids, and every store then failed at
   * each startup.
   */
  @Test
  void servesRegionsWithNegativeIds() {
    RegionTestCluster old = new RegionTestCluster(1, RegionConfig.defaults());
    Region.Builder region =
        RegionTestCluster.wholeRegion().toBuilder().setId(-214_748).clearPeers();
    for (RegionTestCluster.Node node : old.nodes.values()) {
      region.addPeers(Peer.newBuilder().setId(-214_740 + node.id).setStoreId(node.id));
    }
    for (RegionTestCluster.Node node : old.nodes.values()) {
      RegionFixture.create(node.engine, region.build(), -214_740 + node.id);
      old.start(node);
    }

    old.mustPut(region.getId(), "k", "v");
    old.awaitReplicasEqual(region.getId());
    assertThat(old.split(region.getId(), "m")).hasSize(2);
  }

  private void send(RegionTestCluster.Node node, Message message) {
    node.store.receiver().receive(new RaftEnvelope(1, 9, node.id, message, Bytes.EMPTY));
  }

  private static long peerOf(RegionTestCluster.Node node) {
    return node.regions().region(1).map(RegionView::peer).orElseThrow().getId();
  }
}
