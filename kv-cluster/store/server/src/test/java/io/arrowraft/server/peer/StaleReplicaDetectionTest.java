package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.RegionHeartbeats;
import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.Merge;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.raft.core.HardState;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.server.replica.PeerChanges;
import io.arrowraft.server.state.RegionRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/**
 * Tests that a store destroys only replicas that are really stale, even if Raft messages or
 * membership information arrive too early or too late (correctness rules 17, 18 and 24).
 */
class StaleReplicaDetectionTest {
  private static final Duration STALE_AFTER = Duration.ofSeconds(5);

  private final RegionTestCluster cluster =
      RegionTestCluster.started(
          1, RegionConfig.defaults().withLog(Duration.ofSeconds(1), 10, 50, STALE_AFTER));

  @Test
  void uninitializedReplicaGrantsVoteBeforeApplyingSplit() {
    long child = 77;
    RegionTestCluster.Node late = cluster.followersOf(1).get(0);
    List<Message> responses = new ArrayList<>();
    cluster.tap(
        envelope -> {
          if (envelope.groupId() == child) {
            responses.add(envelope.message());
          }
        });

    late.store
        .receiver()
        .receive(
            new RaftEnvelope(
                child,
                other(late).id,
                late.id,
                new Message.VoteRequest(701, 702, 6, 5, 5, false),
                Bytes.EMPTY));

    cluster.world.until("the vote response", Duration.ofSeconds(5), () -> !responses.isEmpty());
    assertThat(((Message.VoteResponse) responses.get(0)).granted()).isTrue();
    assertThat(late.logs.load(child).orElseThrow().hardState())
        .as("the vote is persisted")
        .isEqualTo(new HardState(6, 701, 0));
    assertThat(late.regions().region(child)).as("the replica is uninitialized").isEmpty();
  }

  /**
   * After a split, the child region reports first, so the placement driver drops its record of the
   * parent region. The child now contains the parent's former start key. A parent replica that
   * missed the split must not conclude that the parent was merged into the child.
   */
  @Test
  void keepsReplicaThatMissedSplitWhilePdHasNoRecordOfRegion() {
    long region = cluster.split(1, "m").get(0).getId();
    // Raise the neighboring region's epoch version. A neighbor with an older version could be a
    // merge target, and that alone would prevent the replica's destruction.
    cluster.split(1, "t");
    cluster.split(1, "w");
    cluster.mustPut(region, "d", "v");
    cluster.awaitReplicasEqual(region);
    RegionTestCluster.Node away = cluster.followersOf(region).get(0);
    cluster.block(away, region);
    cluster.pd.dropReportsOf(region);
    long child = cluster.split(region, "c").get(0).getId();
    cluster.world.until(
        "the report of the child",
        Duration.ofSeconds(30),
        () -> cluster.pd.report(child).isPresent() && cluster.pd.report(region).isEmpty());

    cluster.world.run(STALE_AFTER.multipliedBy(6));

    assertThat(away.regions().region(region))
        .as("the replica may hold the last copy of an entry")
        .isPresent();
    cluster.pd.stopDroppingReports();
    cluster.unblock();
    cluster.awaitReplicasEqual(region);
    cluster.awaitReplicasEqual(child);
  }

  @Test
  void reportsAFailureOfTheCheckForAMissedMergeAndRepeatsTheCheck() {
    List<Throwable> failures = cluster.world.allowContainedFailures();
    RuntimeException broken = new IllegalStateException("the check failed");
    AtomicBoolean armed = new AtomicBoolean(true);
    cluster.beforeMergeQuery =
        () -> {
          if (armed.getAndSet(false)) {
            throw broken;
          }
        };
    long source = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(source);
    cluster.world.run(Duration.ofSeconds(1));
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    Peer leaving = cluster.request(away, 1).peer();
    cluster.isolate(away);
    mergeIntoFirst(source, "c");
    change(leaving, ConfChangeType.RemoveNode);
    cluster.world.run(Duration.ofSeconds(5));
    cluster.heal();

    cluster.world.until(
        "the source's destruction", Duration.ofSeconds(60), () -> away.logs.load(source).isEmpty());

    assertThat(failures).containsExactly(broken);
  }

  /**
   * Regression test for simulation seeds 500124 and 600388. The merge target's replica is removed
   * from the store before it applies the merges. The source replicas were never destroyed, because
   * any neighboring replica with an older version than the region now covering their range was
   * taken for a pending merge target.
   */
  @Test
  void destroysMergedSourcesOnceNoNeighborNeedsThem() {
    cluster.split(1, "f");
    long middle = cluster.split(1, "m").get(0).getId();
    long last = cluster.split(1, "t").get(0).getId();
    for (long region : List.of(middle, last, 1L)) {
      cluster.awaitReplicasEqual(region);
    }
    cluster.world.run(Duration.ofSeconds(1));
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    Peer leaving = cluster.request(away, 1).peer();
    cluster.isolate(away);
    mergeIntoFirst(last, "p");
    mergeIntoFirst(middle, "g");
    change(leaving, ConfChangeType.RemoveNode);
    cluster.world.run(Duration.ofSeconds(5));
    cluster.heal();

    cluster.world.until(
        "all three replicas destroyed",
        Duration.ofSeconds(60),
        () ->
            List.of(middle, last, 1L).stream()
                .allMatch(region -> away.regions().region(region).isEmpty()));
  }

  /**
   * Regression test for simulation seed 970232. A replica has a split in its log, but does not know
   * that the split is committed, when its region is merged into a target region. The store did not
   * recognize that the target still needed this replica, because the target's version was not older
   * than that of the split's child region.
   */
  @Test
  void keepsSourceThatMissedSplitUntilTargetAppliesMerge() {
    long source = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(source);
    cluster.world.run(Duration.ofSeconds(1));
    RegionTestCluster.Node away = cluster.followersOf(source).get(0);
    cluster.block(away, 1);
    long target = cluster.split(1, "t").get(0).getId();
    cluster.block(away, target);
    cluster.tap(
        envelope -> {
          if (envelope.toStore() == away.id
              && envelope.groupId() == source
              && envelope.message() instanceof Message.AppendRequest) {
            cluster.block(away, source);
          }
        });
    cluster.split(source, "f");
    merge(source, target, "g");

    cluster.unblock();
    cluster.block(away, target);
    cluster.world.until(
        "the target, as it was before the merge",
        Duration.ofSeconds(30),
        () -> away.regions().region(target).isPresent());
    cluster.world.run(STALE_AFTER.multipliedBy(6));

    assertThat(away.regions().region(source))
        .as("the merge source that the target still needs")
        .isPresent();
    cluster.unblock();
    cluster.awaitReplicasEqual(target);
    assertThat(away.store.takeStatistics().corruptRegions()).isEmpty();
  }

  private void mergeIntoFirst(long source, String key) {
    merge(source, 1, key);
  }

  private void merge(long source, long target, String key) {
    cluster.pd.sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(source)
            .setMerge(
                Merge.newBuilder()
                    .setTarget(
                        cluster.leaderOf(target).regions().region(target).orElseThrow().region()))
            .build());
    cluster.world.until(
        "the merge of " + source, Duration.ofSeconds(60), () -> cluster.regionOf(key) == target);
  }

  @Test
  void staleMessageDoesNotRecreateRemovedReplica() {
    RegionTestCluster.Node gone = cluster.followersOf(1).get(0);
    cluster.mustPut(1, "k", "v");
    Peer removed = cluster.request(gone, 1).peer();
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    change(removed, ConfChangeType.RemoveNode);
    cluster.world.until(
        "the removal",
        Duration.ofSeconds(30),
        () -> gone.regions().region(1).isEmpty() && gone.logs.load(1).isEmpty());
    long term = leader.regions().region(1).orElseThrow().term();
    long sender = leader.regions().region(1).orElseThrow().peer().getId();

    for (Message late :
        List.of(
            new Message.HeartbeatRequest(sender, removed.getId(), term, 0, 1),
            new Message.VoteRequest(sender, removed.getId(), term + 1, 100, term, false))) {
      gone.store.receiver().receive(new RaftEnvelope(1, leader.id, gone.id, late, Bytes.EMPTY));
    }
    cluster.world.run(Duration.ofSeconds(1));

    assertThat(gone.logs.load(1)).as("terms and votes").isEmpty();
    assertThat(RegionRecords.regionState(gone.engine, 1).orElseThrow().getPhase())
        .isEqualTo(RegionPhase.TOMBSTONE);
  }

  @Test
  void keepsReplicaWhenPdReportsMembershipFromBeforeItJoined() {
    cluster.mustPut(1, "k", "v");
    Region before = cluster.pd.report(1).orElseThrow().getRegion();
    RegionTestCluster.Node joined = cluster.addStore(4);
    Peer peer = Peer.newBuilder().setId(500).setStoreId(4).build();
    change(peer, ConfChangeType.AddLearnerNode);
    cluster.awaitReplicasEqual(1);
    change(peer, ConfChangeType.AddNode);
    cluster.awaitReplicasEqual(1);
    cluster.isolate(joined);
    // The last heartbeat to reach the placement driver comes from a deposed leader.
    RegionHeartbeatRequest late =
        cluster.pd.report(1).orElseThrow().toBuilder().setRegion(before).build();

    try (RegionHeartbeats heartbeats =
        cluster.pd.client().openRegionHeartbeats(new IgnoringListener())) {
      for (int i = 0; i < 200; i++) {
        heartbeats.report(late);
        cluster.world.run(STALE_AFTER.dividedBy(50));
      }
    }

    assertThat(joined.regions().region(1)).isPresent();
    cluster.heal();
    cluster.mustPut(1, "k", "w");
    cluster.awaitReplicasEqual(1);
  }

  /**
   * An uninitialized replica has no local membership to compare with the placement driver's, so it
   * cannot detect that the placement driver's is outdated.
   */
  @Test
  void keepsUninitializedReplicaWhenPdReportsOlderMembership() {
    cluster.pd.dropReportsOf(1);
    RegionTestCluster.Node joining = cluster.addStore(4);
    addWithoutData(joining);

    cluster.world.run(STALE_AFTER.multipliedBy(3));

    cluster.tap(envelope -> {});
    cluster.heal();
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void destroysReplicaRemovedBeforeItsFirstSnapshot() {
    RegionTestCluster.Node joining = cluster.addStore(4);
    Peer added = addWithoutData(joining);
    cluster.world.until("a log", STALE_AFTER, () -> joining.logs.load(1).isPresent());

    change(added, ConfChangeType.RemoveNode);

    cluster.world.until(
        "the replica destroyed", STALE_AFTER.multipliedBy(3), () -> joining.logs.load(1).isEmpty());
  }

  @Test
  void learnerRemovedWhileIsolatedDestroysItself() {
    cluster.mustPut(1, "k", "v");
    RegionTestCluster.Node away = cluster.addStore(4);
    Peer peer = Peer.newBuilder().setId(500).setStoreId(4).build();
    change(peer, ConfChangeType.AddLearnerNode);
    cluster.awaitReplicasEqual(1);
    cluster.isolate(away);
    change(peer, ConfChangeType.RemoveNode);
    cluster.heal();

    cluster.world.until(
        "the stale learner destroyed",
        Duration.ofSeconds(60),
        () -> away.regions().region(1).isEmpty());
  }

  @Test
  void hibernatingReplicaThatMissedItsRemovalDestroysItself() {
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    cluster.mustPut(1, "k", "v");
    cluster.split(1, "a");
    cluster.world.until(
        "sleep",
        Duration.ofSeconds(20),
        () -> cluster.nodes.values().stream().allMatch(node -> node.store.awakeReplicas() == 0));
    // The leader's store stays up, and this store keeps monitoring it for another region, so no
    // failure detection wakes the replica.
    cluster.block(away, 1);
    change(cluster.request(away, 1).peer(), ConfChangeType.RemoveNode);
    cluster.world.run(Duration.ofSeconds(10));
    cluster.unblock();

    cluster.world.until(
        "the stale replica destroyed",
        STALE_AFTER.multipliedBy(20),
        () -> away.regions().region(1).isEmpty());
  }

  /**
   * Adds a learner on the given store and isolates the store after its first message, so that the
   * learner receives no data.
   */
  private Peer addWithoutData(RegionTestCluster.Node node) {
    Peer peer = Peer.newBuilder().setId(500).setStoreId(node.id).build();
    cluster.mustPut(1, "k", "v");
    cluster.tap(
        envelope -> {
          if (envelope.toStore() == node.id) {
            cluster.isolate(node);
          }
        });
    change(peer, ConfChangeType.AddLearnerNode);
    return peer;
  }

  private RegionTestCluster.Node other(RegionTestCluster.Node node) {
    return cluster.nodes.get(node.id % 3 + 1);
  }

  private void change(Peer peer, ConfChangeType type) {
    Optional<PeerRole> role =
        switch (type) {
          case RemoveNode -> Optional.empty();
          case AddNode -> Optional.of(PeerRole.Voter);
          default -> Optional.of(PeerRole.Learner);
        };
    cluster.pd.sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(1)
            .setChangePeer(ChangePeer.newBuilder().setPeer(peer).setChangeType(type))
            .build());
    cluster.world.until(
        type + " of " + peer.getId(),
        Duration.ofSeconds(30),
        () -> {
          Region now = cluster.leaderOf(1).regions().region(1).orElseThrow().region();
          return PeerChanges.byId(now, peer.getId()).map(Peer::getRole).equals(role);
        });
  }

  /** A heartbeat stream listener that ignores all commands. */
  private static final class IgnoringListener implements RegionHeartbeats.Listener {
    @Override
    public void onConnected() {}

    @Override
    public void onCommand(RegionHeartbeatResponse order) {}
  }
}
