package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.server.region.RegionSnapshot;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests transitional states in which a replica, key range or lease appears valid but must not be
 * used.
 */
class RegionHazardTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private static List<byte[]> keys(String key) {
    return List.of(key.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void suspendsLeaseReadsWhileSplitIsPending() {
    RegionTestCluster cluster = RegionTestCluster.started(7, RegionConfig.defaults());
    cluster.mustPut(1, "a", "1");
    cluster.world.run(SECOND);
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    // The split is proposed but not committed, while most of the leader's lease remains.
    cluster.followersOf(1).forEach(cluster::isolate);
    leader.regions().split(cluster.request(leader, 1), keys("m"));
    cluster.world.run(Duration.ofMillis(100));

    CompletableFuture<RegionSnapshot> meanwhile =
        leader.regions().snapshot(cluster.request(leader, 1)).toCompletableFuture();
    assertThat(meanwhile).isNotCompleted();

    cluster.heal();
    cluster.world.until("the split", SECOND.multipliedBy(30), () -> cluster.regionOf("a") != 1);
    cluster.world.run(SECOND.multipliedBy(2));
    RegionTestCluster.Node now = cluster.leaderOf(1);
    CompletableFuture<RegionSnapshot> after =
        now.regions().snapshot(cluster.request(now, 1)).toCompletableFuture();
    assertThat(after).isCompleted();
    after.join().close();
  }

  @Test
  void transfersLeadersBeforeShutdownToAvoidElectionTimeout() {
    RegionTestCluster cluster = RegionTestCluster.started(10, RegionConfig.defaults());
    cluster.mustPut(1, "a", "1");
    long left = cluster.split(1, "m").get(0).getId();
    cluster.world.run(SECOND);
    RegionTestCluster.Node leaving = cluster.leaderOf(1);
    assertThat(cluster.leaderOf(left)).isSameAs(leaving);
    long began = cluster.world.nanos();

    cluster.world.await(leaving.store.leave(SECOND.multipliedBy(5)));
    cluster.world.await(leaving.store.stop());
    leaving.life.end();

    assertThat(cluster.leaderOf(1)).isNotSameAs(leaving);
    assertThat(cluster.leaderOf(left)).isNotSameAs(leaving);
    cluster.mustPut(1, "z", "2");
    assertThat(cluster.get(cluster.leaderOf(left), left, "a")).contains("1");
    assertThat(Duration.ofNanos(cluster.world.nanos() - began)).isLessThan(Duration.ofMillis(800));
  }

  @Test
  void shutdownDoesNotHangWhenNoPeerCanTakeLeadership() {
    RegionTestCluster cluster = RegionTestCluster.started(11, RegionConfig.defaults());
    RegionTestCluster.Node leaving = cluster.leaderOf(1);
    cluster.followersOf(1).forEach(cluster::isolate);
    long began = cluster.world.nanos();
    cluster.world.await(leaving.store.leave(SECOND));
    assertThat(Duration.ofNanos(cluster.world.nanos() - began)).isLessThan(SECOND.multipliedBy(2));
  }

  @Test
  void createsNoReplicaFromMessageBeforeRecoveryCompletes() {
    RegionTestCluster cluster = RegionTestCluster.started(8, RegionConfig.defaults());
    RegionTestCluster.Node node = cluster.nodes.get(2L);
    cluster.crash(node);
    cluster.open(node);

    node.store.receiver().receive(heartbeat(77, 99));
    cluster.world.run(SECOND);
    assertThat(node.logs.load(77)).isEmpty();

    cluster.world.await(node.store.start());
    node.store.receiver().receive(heartbeat(77, 99));
    cluster.world.run(SECOND);
    assertThat(node.logs.load(77)).isPresent();
  }

  private static RaftEnvelope heartbeat(long regionId, long peerId) {
    return new RaftEnvelope(
        regionId, 1, 2, new Message.HeartbeatRequest(98, peerId, 9, 0, 1), Bytes.EMPTY);
  }
}
