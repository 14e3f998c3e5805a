package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.server.region.LeaderSnapshot;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that idle regions hibernate and wake up on any request (correctness rule 56). */
class RegionHibernationTest {
  /**
   * Upper limit on failover time: one heartbeat interval plus one election timeout to detect the
   * failure, and up to two more election timeouts for the election.
   */
  private static final Duration FAILOVER = Duration.ofMillis(4500);

  private final RegionTestCluster cluster = RegionTestCluster.started(1, RegionConfig.defaults());

  @Test
  void hibernatingRegionSendsNoRaftMessages() {
    awaitHibernation();
    int before = cluster.groupMessages();

    // Stop before the background consistency check is due.
    cluster.world.run(Duration.ofMinutes(4));

    assertThat(cluster.groupMessages()).isEqualTo(before);
  }

  @Test
  void leaseReadsPreventHibernation() {
    cluster.mustPut(1, "a", "1");
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    for (int i = 0; i < 100; i++) {
      assertThat(cluster.get(leader, 1, "a")).contains("1");
      cluster.world.run(Duration.ofMillis(100));
    }

    CompletionStage<RegionSnapshot> read = leader.regions().snapshot(cluster.request(leader, 1));

    assertThat(read.toCompletableFuture()).isCompleted();
    read.toCompletableFuture().join().close();
  }

  @Test
  void hibernatingLeaderConfirmsLeadershipBeforeServingRead() {
    cluster.mustPut(1, "a", "1");
    awaitHibernation();
    cluster.world.run(Duration.ofSeconds(2));
    RegionTestCluster.Node leader = cluster.leaderOf(1);

    CompletionStage<RegionSnapshot> read = leader.regions().snapshot(cluster.request(leader, 1));

    assertThat(read.toCompletableFuture()).isNotCompleted();
    long since = cluster.world.nanos();
    cluster.world.await(read).close();
    assertThat(Duration.ofNanos(cluster.world.nanos() - since)).isLessThan(Duration.ofMillis(20));
  }

  @Test
  void hibernatingRegionReplicatesWriteAndHibernatesAgain() {
    awaitHibernation();

    cluster.mustPut(1, "a", "1");

    assertThat(cluster.get(cluster.leaderOf(1), 1, "a")).contains("1");
    cluster.awaitReplicasEqual(1);
    awaitHibernation();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void failsOverPromptlyWhenHibernatingLeaderCrashes(long seed) {
    RegionTestCluster other = RegionTestCluster.started(seed, RegionConfig.defaults());
    other.mustPut(1, "a", "1");
    awaitHibernation(other);
    RegionTestCluster.Node dead = other.leaderOf(1);
    other.world.run(Duration.ofSeconds(60 + seed));
    other.crash(dead);
    long since = other.world.nanos();

    other.mustPut(1, "a", "2");

    assertThat(Duration.ofNanos(other.world.nanos() - since)).isLessThan(FAILOVER);
  }

  @Test
  void wakesRegionWhenLeaderStoreRestarts() {
    cluster.mustPut(1, "a", "1");
    awaitHibernation();
    cluster.world.run(Duration.ofSeconds(10));
    long since = cluster.world.nanos();

    cluster.restart(cluster.leaderOf(1));
    cluster.mustPut(1, "a", "2");

    assertThat(Duration.ofNanos(cluster.world.nanos() - since)).isLessThan(FAILOVER);
    cluster.awaitReplicasEqual(1);
  }

  /**
   * The leader's store keeps sending heartbeats, so hibernating followers would not detect by
   * themselves that the leader replica has been disabled.
   */
  @Test
  void wakesRegionWhenHibernatingLeaderIsCorrupt() {
    cluster.mustPut(1, "a", "1");
    awaitHibernation();
    List<RegionTestCluster.Node> others = cluster.followersOf(1);

    cluster.leaderOf(1).regions().reportCorrupt(1, "a read failed");

    cluster.world.until(
        "another leader",
        FAILOVER,
        () ->
            others.stream()
                .anyMatch(
                    node -> node.regions().region(1).map(RegionView::isLeader).orElse(false)));
  }

  @Test
  void isolatedHibernatingLeaderServesNoStaleRead() {
    cluster.mustPut(1, "a", "old");
    awaitHibernation();
    RegionTestCluster.Node cut = cluster.leaderOf(1);
    RegionContext request = cluster.request(cut, 1);
    cluster.isolate(cut);
    cluster.mustPut(1, "a", "new");

    CompletionStage<RegionSnapshot> read = cut.regions().snapshot(request);

    assertThatThrownBy(() -> cluster.world.await(read)).isInstanceOf(RegionErrorException.class);
    cluster.heal();
    cluster.awaitReplicasEqual(1);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "a")).contains("new");
  }

  @Test
  void leaderSnapshotWakesNoReplicaAndReportsExpiredLease() {
    cluster.mustPut(1, "a", "1");
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    List<Boolean> leased = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      LeaderSnapshot read =
          leader.regions().leaderSnapshot(cluster.request(leader, 1)).orElseThrow();
      read.snapshot().close();
      leased.add(read.isLeased());
      cluster.world.run(Duration.ofMillis(100));
    }

    assertThat(leased).startsWith(true).endsWith(false);
    assertThat(cluster.nodes.values()).allMatch(node -> node.store.awakeReplicas() == 0);
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    assertThat(follower.regions().leaderSnapshot(cluster.request(follower, 1))).isEmpty();
  }

  @Test
  void rejoiningFollowerDoesNotTriggerElection() {
    awaitHibernation();
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    long term = leader.regions().region(1).orElseThrow().term();
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    cluster.isolate(away);
    cluster.world.until(
        "a report of the missing peer",
        Duration.ofSeconds(10),
        () -> cluster.pd.report(1).orElseThrow().getPendingPeersCount() == 1);

    cluster.heal();
    awaitHibernation();

    assertThat(cluster.leaderOf(1)).isSameAs(leader);
    assertThat(leader.regions().region(1).orElseThrow().term()).isEqualTo(term);
  }

  @Test
  void hibernatingFollowerServesReplicaReadAndRejectsLeaderRead() {
    cluster.mustPut(1, "a", "1");
    awaitHibernation();
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    RegionContext plain = cluster.request(follower, 1);
    RegionContext replica =
        new RegionContext(1, plain.epoch(), plain.peer(), 0, true, plain.deadline());

    cluster.world.await(follower.regions().snapshot(replica)).close();

    awaitHibernation();
    assertThatThrownBy(() -> cluster.world.await(follower.regions().snapshot(plain)))
        .hasMessageContaining("is not the leader of region");
  }

  @Test
  void hibernatingLeaderExecutesPdCommand() {
    awaitHibernation();
    RegionTestCluster.Node target = cluster.followersOf(1).get(0);
    Peer peer = cluster.request(target, 1).peer();

    cluster.pd.sendTransferLeader(1, peer);

    cluster.world.until("the transfer", Duration.ofSeconds(2), () -> cluster.leaderOf(1) == target);
  }

  @Test
  void regionsHibernateAgainAfterSplit() {
    awaitHibernation();
    List<io.arrowraft.proto.metapb.Region> parts = cluster.split(1, "m");

    cluster.mustPut(parts.get(0).getId(), "a", "1");
    cluster.mustPut(1, "z", "1");
    awaitHibernation();
  }

  private void awaitHibernation() {
    awaitHibernation(cluster);
  }

  private static void awaitHibernation(RegionTestCluster cluster) {
    cluster.leaderOf(1);
    cluster.world.until(
        "all replicas hibernating",
        Duration.ofSeconds(20),
        () ->
            cluster.nodes.values().stream()
                .filter(RegionTestCluster.Node::isUp)
                .allMatch(node -> node.store.awakeReplicas() == 0));
  }
}
