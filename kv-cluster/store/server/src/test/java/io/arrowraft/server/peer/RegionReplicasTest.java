package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.snapshot.SnapshotRanges;
import io.arrowraft.server.state.RegionRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests lagging replicas, replica addition and removal, and leader transfer. */
class RegionReplicasTest {
  private final RegionTestCluster cluster = RegionTestCluster.started(1, config());

  private static RegionConfig config() {
    return RegionConfig.defaults()
        .withSplitBytes(4000)
        .withLog(Duration.ofSeconds(1), 10, 50, Duration.ofSeconds(5));
  }

  @Test
  void followerBehindTruncatedLogReceivesSnapshot() {
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    cluster.isolate(away);
    for (int i = 0; i < 200; i++) {
      cluster.mustPut(1, "k" + i, "v" + i);
    }
    cluster.world.run(Duration.ofSeconds(5));
    assertThat(cluster.leaderOf(1).logs.entriesOf(1)).isLessThan(100);
    cluster.heal();

    cluster.awaitReplicasEqual(1);
    assertThat(away.events).anyMatch(RegionEvent.SnapshotInstalled.class::isInstance);
    assertThat(RegionRecords.regionsWithChunks(away.engine)).isEmpty();
  }

  @Test
  void snapshotInstallSurvivesPowerLossAtAnyMoment() {
    for (int round = 0; round < 12; round++) {
      RegionTestCluster fresh = RegionTestCluster.started(200 + round, config());
      RegionTestCluster.Node away = fresh.followersOf(1).get(0);
      fresh.isolate(away);
      for (int i = 0; i < 150; i++) {
        fresh.mustPut(1, "k" + i, "v" + i);
      }
      fresh.world.run(Duration.ofSeconds(3));
      fresh.heal();
      fresh.world.until(
          "chunks", Duration.ofSeconds(20), () -> fresh.hasChunks(away) || fresh.isCaughtUp(away));
      fresh.world.run(Duration.ofNanos(300_000L * round));
      fresh.restart(away);
      fresh.awaitReplicasEqual(1);
    }
  }

  @Test
  void installsSnapshotOverLongerDivergedLogDespitePowerLoss() {
    RegionTestCluster.Node old = cluster.leaderOf(1);
    cluster.isolate(old);
    for (int i = 0; i < 300; i++) {
      cluster.put(old, 1, "never" + i, "committed");
    }
    for (int i = 0; i < 120; i++) {
      cluster.mustPut(1, "k" + i, "v" + i);
    }
    cluster.world.run(Duration.ofSeconds(5));
    cluster.heal();
    cluster.world.until(
        "the snapshot in the data engine",
        Duration.ofSeconds(20),
        () -> old.events.stream().anyMatch(RegionEvent.SnapshotInstalled.class::isInstance));
    assertThat(old.logs.load(1).orElseThrow().lastIndex()).isGreaterThan(250);
    cluster.restart(old);

    cluster.awaitReplicasEqual(1);
    cluster.mustPut(1, "last", "v");
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void removesReplicaAndAddsItBackAsLearnerThenVoter() {
    RegionTestCluster.Node gone = cluster.followersOf(1).get(0);
    for (int i = 0; i < 80; i++) {
      cluster.mustPut(1, "k" + i, "v" + i);
    }
    Peer removed = cluster.request(gone, 1).peer();
    changePeer(removed, ConfChangeType.RemoveNode);
    cluster.world.until(
        "the removal",
        Duration.ofSeconds(30),
        () -> gone.regions().region(1).isEmpty() && gone.logs.load(1).isEmpty());
    assertThat(RegionRecords.regionState(gone.engine, 1).orElseThrow().getPhase())
        .isEqualTo(RegionPhase.TOMBSTONE);

    Peer back = Peer.newBuilder().setId(500).setStoreId(gone.id).build();
    changePeer(back, ConfChangeType.AddLearnerNode);
    cluster.awaitReplicasEqual(1);
    assertThat(gone.regions().region(1).orElseThrow().peer().getRole()).isEqualTo(PeerRole.Learner);
    cluster.world.until(
        "a report that the learner has caught up",
        Duration.ofSeconds(2),
        () -> cluster.pd.report(1).orElseThrow().getPendingPeersCount() == 0);
    changePeer(back, ConfChangeType.AddNode);
    cluster.mustPut(1, "last", "v");
    cluster.awaitReplicasEqual(1);
    assertThat(gone.regions().region(1).orElseThrow().region().getRegionEpoch().getConfVer())
        .isEqualTo(4);
  }

  /**
   * Regression test: if an incoming snapshot stopped a replica just before the replica applied its
   * own removal, its key range was never released, and later snapshots waited for the range
   * forever. The test stops the replica at each scheduler step before the removal is applied.
   */
  @Test
  void releasesRangeOfReplicaRemovedWhileStoppedForSnapshot() {
    int steps = new Removal().stepsUntil(Removal::isApplied);
    int left = 0;
    for (int i = 0; i < steps; i++) {
      int until = steps - i;
      Removal stopped = new Removal();
      stopped.stepsUntil(removal -> removal.steps == until);
      SnapshotManifest.Builder incoming =
          SnapshotManifest.newBuilder().setRegion(RegionFixture.region(99, "", ""));
      incoming.addMergedBuilder().setRegionId(1);
      SnapshotRanges ranges = stopped.leaver.snapshotRanges();
      if (stopped.cluster.world.await(ranges.clear(incoming.build())).isEmpty()) {
        left++;
        stopped.cluster.world.run(Duration.ofSeconds(1));
        assertThat(stopped.cluster.world.await(ranges.reserve(incoming.clearMerged().build())))
            .as("the range is free, in round " + i)
            .isTrue();
      }
    }
    assertThat(left).isPositive();
  }

  /** A deterministic scenario in which a follower is about to be removed. */
  private static final class Removal {
    private final RegionTestCluster cluster = RegionTestCluster.started(300, config());
    private final RegionTestCluster.Node leaver = cluster.followersOf(1).get(0);
    private int steps;

    Removal() {
      cluster.mustPut(1, "k", "v");
      cluster.pd.sendCommand(
          RegionHeartbeatResponse.newBuilder()
              .setRegionId(1)
              .setChangePeer(
                  ChangePeer.newBuilder()
                      .setPeer(cluster.request(leaver, 1).peer())
                      .setChangeType(ConfChangeType.RemoveNode))
              .build());
    }

    int stepsUntil(Predicate<Removal> reached) {
      cluster.world.until(
          "the chosen step",
          Duration.ofSeconds(10),
          () -> {
            steps++;
            return reached.test(this);
          });
      return steps;
    }

    boolean isApplied() {
      return RegionRecords.regionState(leaver.engine, 1).orElseThrow().getPhase()
          == RegionPhase.TOMBSTONE;
    }
  }

  @Test
  void replicaRemovedWhileIsolatedDestroysItself() {
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    Peer removed = cluster.request(away, 1).peer();
    cluster.mustPut(1, "k", "v");
    cluster.isolate(away);
    changePeer(removed, ConfChangeType.RemoveNode);
    cluster.heal();

    cluster.world.until(
        "the stale replica destroyed",
        Duration.ofSeconds(60),
        () -> away.regions().region(1).isEmpty());
    cluster.mustPut(1, "a", "1");
  }

  @Test
  void transfersLeaderOnPdCommand() {
    RegionTestCluster.Node target = cluster.followersOf(1).get(0);
    Peer peer = cluster.request(target, 1).peer();

    cluster.pd.sendTransferLeader(1, peer);

    cluster.world.until(
        "the transfer",
        Duration.ofSeconds(10),
        () -> target.regions().region(1).orElseThrow().isLeader());
    cluster.mustPut(1, "a", "1");
    assertThat(cluster.pd.report(1).orElseThrow().getLeader().getStoreId()).isEqualTo(target.id);
  }

  /** The Rust client retries after NotLeader, but not after ServerIsBusy. */
  @Test
  void reportsWriteDuringLeaderTransferAsNotLeader() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    cluster.pd.sendTransferLeader(1, cluster.request(cluster.followersOf(1).get(0), 1).peer());

    List<CompletableFuture<Void>> writes = new ArrayList<>();
    cluster.world.until(
        "the transfer",
        Duration.ofSeconds(10),
        () -> {
          if (writes.isEmpty() || writes.get(writes.size() - 1).isDone()) {
            writes.add(cluster.put(leader, 1, "a", "1").toCompletableFuture());
          }
          return writes.stream().anyMatch(CompletableFuture::isCompletedExceptionally);
        });

    Throwable first =
        writes.stream()
            .filter(CompletableFuture::isCompletedExceptionally)
            .findFirst()
            .orElseThrow()
            .handle((done, failure) -> failure)
            .join();
    assertThat(first).hasMessageContaining("not the leader");
  }

  /**
   * An unresponsive replica would never become leader, and the region would reject all writes until
   * the leader transfer timed out.
   */
  @Test
  void doesNotTransferLeaderToUnresponsiveReplica() {
    RegionTestCluster.Node silent = cluster.followersOf(1).get(0);
    Peer peer = cluster.request(silent, 1).peer();
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    cluster.crash(silent);
    cluster.world.run(Duration.ofSeconds(3));

    cluster.pd.sendTransferLeader(1, peer);
    cluster.world.run(Duration.ofMillis(100));

    CompletableFuture<Void> write = cluster.put(leader, 1, "a", "1").toCompletableFuture();
    cluster.world.run(Duration.ofMillis(500));
    assertThat(write).isCompleted();
  }

  @Test
  void ignoresPdCommandWithStaleEpoch() {
    Peer peer = Peer.newBuilder().setId(500).setStoreId(9).build();
    cluster.pd.sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(1)
            .setRegionEpoch(RegionEpoch.newBuilder().setConfVer(0).setVersion(1))
            .setChangePeer(
                ChangePeer.newBuilder().setPeer(peer).setChangeType(ConfChangeType.AddLearnerNode))
            .build());
    cluster.world.run(Duration.ofSeconds(1));

    assertThat(cluster.leaderOf(1).regions().region(1).orElseThrow().region().getPeersCount())
        .isEqualTo(3);
  }

  @Test
  void reportsAllRegionsAfterReconnectingToPd() {
    cluster.split(1, "g", "m", "t");
    cluster.world.run(Duration.ofSeconds(2));

    cluster.pd.reconnect();
    cluster.world.run(Duration.ofMillis(100));

    assertThat(cluster.pd.reports()).hasSize(4);
  }

  private void changePeer(Peer peer, ConfChangeType type) {
    cluster.pd.sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(1)
            .setChangePeer(ChangePeer.newBuilder().setPeer(peer).setChangeType(type))
            .build());
    cluster.world.until(
        type + " of " + peer.getId(),
        Duration.ofSeconds(30),
        () -> {
          Optional<Peer> known =
              cluster.leaderOf(1).regions().region(1).orElseThrow().region().getPeersList().stream()
                  .filter(each -> each.getId() == peer.getId())
                  .findFirst();
          return switch (type) {
            case RemoveNode -> known.isEmpty();
            case AddNode -> known.isPresent() && known.get().getRole() == PeerRole.Voter;
            default -> known.isPresent();
          };
        });
  }
}
