package io.arrowraft.server.split;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.proto.store.SnapshotManifest;
import io.arrowraft.raft.core.HardState;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.peer.RegionConfig;
import io.arrowraft.server.peer.RegionTestCluster;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.RegionRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests region splits in a cluster. */
class RegionSplitClusterTest {
  private final RegionTestCluster cluster = RegionTestCluster.started(1, config());

  private static RegionConfig config() {
    return RegionConfig.defaults()
        .withSplitBytes(4000)
        .withLog(Duration.ofSeconds(1), 10, 50, Duration.ofSeconds(5));
  }

  @Test
  void bothRegionsServeImmediatelyAfterSplit() {
    cluster.mustPut(1, "a", "1");
    cluster.mustPut(1, "z", "2");
    RegionTestCluster.Node before = cluster.leaderOf(1);
    long started = cluster.world.nanos();

    List<Region> parts = cluster.split(1, "m");

    assertThat(parts).hasSize(2);
    assertThat(parts.get(1).getId()).isEqualTo(1);
    long left = parts.get(0).getId();
    assertThat(cluster.leaderOf(left)).isSameAs(before);
    assertThat(cluster.get(before, left, "a")).contains("1");
    assertThat(cluster.get(before, 1, "z")).contains("2");
    cluster.mustPut(left, "b", "3");
    assertThat(Duration.ofNanos(cluster.world.nanos() - started)).isLessThan(Duration.ofSeconds(1));
    cluster.awaitReplicasEqual(left);
    cluster.awaitReplicasEqual(1);
    assertThat(cluster.pd.report(left)).isPresent();
  }

  /**
   * Regression test for simulation seed 910729. A disk stalled during a split, and the split's new
   * replica was not destroyed when a snapshot took over its range. Destroying that replica later
   * deleted the snapshot's data.
   */
  @Test
  void snapshotCoveringParentDestroysParentAndChildOfPendingSplit() {
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    leader.regions().split(cluster.request(leader, 1), List.of(RegionFixture.bytes("m")));
    cluster.world.until(
        "the split on disk",
        Duration.ofSeconds(10),
        () -> RegionRecords.allRegionStates(away.engine).size() == 2);
    List<Long> both =
        RegionRecords.allRegionStates(away.engine).stream()
            .map(state -> state.getRegion().getId())
            .toList();

    SnapshotManifest.Builder incoming =
        SnapshotManifest.newBuilder().setRegion(RegionFixture.region(99, "", ""));
    both.forEach(id -> incoming.addMergedBuilder().setRegionId(id));
    List<RegionState> ended = cluster.world.await(away.snapshotRanges().clear(incoming.build()));

    assertThat(ended)
        .extracting(state -> state.getRegion().getId())
        .containsExactlyInAnyOrderElementsOf(both);
  }

  @Test
  void staleEpochErrorListsBothRegionsAfterSplit() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    RegionContext before = cluster.request(leader, 1);
    long left = cluster.split(1, "m").get(0).getId();

    Error error = regionError(leader.regions().snapshot(before));

    assertThat(error.getEpochNotMatch().getCurrentRegionsList())
        .extracting(Region::getId)
        .containsExactly(1L, left);
  }

  /**
   * Thousands of requests with a stale epoch can follow a split, so they are rejected on the
   * calling thread. Each used to cost two thread handoffs and an engine snapshot.
   */
  @Test
  void detectsStaleEpochOnCallingThreadAndListsCurrentRegions() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    RegionContext before = cluster.request(leader, 1);
    long left = cluster.split(1, "m").get(0).getId();

    assertThat(leader.regions().outdated(cluster.request(leader, 1))).isEmpty();
    assertThat(outdated(leader, before).getEpochNotMatch().getCurrentRegionsList())
        .extracting(Region::getId)
        .containsExactly(1L, left);

    long middle = cluster.split(1, "t").get(0).getId();

    assertThat(outdated(leader, before).getEpochNotMatch().getCurrentRegionsList())
        .extracting(Region::getId)
        .containsExactly(1L, middle, left);
  }

  private static Error outdated(RegionTestCluster.Node node, RegionContext request) {
    return node.regions().outdated(request).orElseThrow().error();
  }

  /**
   * Regression test: followers that were still creating their replica of the new region missed its
   * first vote request.
   */
  @Test
  void newRegionElectsLeaderPromptlyAfterSplit() {
    Duration longest = Duration.ZERO;
    for (long seed = 1; seed <= 50; seed++) {
      RegionTestCluster each = RegionTestCluster.started(seed, config());
      each.followersOf(1).forEach(follower -> follower.life.setQueueDelay(Duration.ofMillis(5)));
      long child = each.split(1, "m").get(0).getId();
      long split = each.world.nanos();
      each.world.until(
          "leader",
          Duration.ofSeconds(10),
          () ->
              each.nodes.values().stream()
                  .flatMap(node -> node.regions().region(child).stream())
                  .anyMatch(RegionView::isLeader));
      Duration taken = Duration.ofNanos(each.world.nanos() - split);
      longest = taken.compareTo(longest) > 0 ? taken : longest;
    }
    assertThat(longest).isLessThan(Duration.ofMillis(300));
  }

  @Test
  void rejectsWriteWithPreSplitEpochAtApply() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    CompletionStage<List<Region>> split =
        leader.regions().split(cluster.request(leader, 1), List.of(RegionFixture.bytes("m")));
    CompletionStage<Void> write = null;
    // The split first allocates ids, so concurrent writes may be proposed before or after it.
    List<CompletionStage<Void>> writes = new ArrayList<>();
    while (!split.toCompletableFuture().isDone()) {
      write = cluster.put(leader, 1, "a", "late");
      writes.add(write);
      cluster.world.run(Duration.ofNanos(200_000));
    }
    cluster.world.run(Duration.ofSeconds(1));

    int rejected = 0;
    for (CompletionStage<Void> each : writes) {
      CompletableFuture<Void> future = each.toCompletableFuture();
      assertThat(future).isDone();
      if (future.isCompletedExceptionally()) {
        assertThat(regionError(each).getEpochNotMatch().getCurrentRegionsCount()).isEqualTo(2);
        rejected++;
      }
    }
    assertThat(rejected).isPositive();
  }

  @Test
  void regionThatGrowsIsSplitBySize() {
    for (int i = 0; i < 40; i++) {
      cluster.mustPut(cluster.regionOf("k" + (100 + i)), "k" + (100 + i), "x".repeat(500));
    }
    cluster.world.run(Duration.ofSeconds(10));

    assertThat(cluster.leaderOf(1).regions().regions().size()).isGreaterThanOrEqualTo(4);
    for (var view : cluster.leaderOf(1).regions().regions()) {
      cluster.awaitReplicasEqual(view.region().getId());
    }
  }

  @Test
  void splitsSurvivePowerLossAtAnyMoment() {
    for (int round = 0; round < 12; round++) {
      RegionTestCluster fresh = RegionTestCluster.started(100 + round, config());
      fresh.mustPut(1, "a", "1");
      fresh.mustPut(1, "z", "2");
      RegionTestCluster.Node leader = fresh.leaderOf(1);
      leader.regions().split(fresh.request(leader, 1), List.of(RegionFixture.bytes("m")));
      fresh.world.run(Duration.ofNanos(500_000L * round));
      fresh.nodes.values().forEach(fresh::crash);
      fresh.nodes.values().forEach(fresh::start);

      fresh.leaderOf(1);
      // A split that survived in the log is applied only after the election.
      fresh.world.run(Duration.ofSeconds(1));
      long left = fresh.regionOf("a");
      assertThat(fresh.get(fresh.leaderOf(left), left, "a")).contains("1");
      assertThat(fresh.get(fresh.leaderOf(1), 1, "z")).contains("2");
      fresh.mustPut(left, "b", "3");
      fresh.awaitReplicasEqual(left);
      fresh.awaitReplicasEqual(1);
    }
  }

  @Test
  void uninitializedChildVotesAndWaitsForSplit() {
    RegionTestCluster.Node late = cluster.followersOf(1).get(0);
    RegionTestCluster.Node gone = cluster.followersOf(1).get(1);
    // Drop the old region's messages to this store, but deliver the new region's.
    cluster.block(late, 1);
    cluster.mustPut(1, "a", "1");
    long left = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(left, cluster.leaderOf(left), gone);
    cluster.world.until(
        "the vote of the uninitialized replica",
        Duration.ofSeconds(5),
        () -> late.logs.load(left).isPresent());
    assertThat(late.regions().region(left)).isEmpty();
    long promisedTerm = late.logs.load(left).orElseThrow().hardState().term();

    cluster.unblock();
    cluster.awaitReplicasEqual(left);

    assertThat(late.logs.load(left).orElseThrow().hardState().term())
        .isGreaterThanOrEqualTo(promisedTerm);
    cluster.isolate(gone);
    cluster.mustPut(left, "b", "2");
  }

  /**
   * Regression test for seed 50100. The split is in the parent replica's log, but a message reports
   * the parent replica's removal before the split is applied. The child replica had been stopped to
   * wait for the split and was never restarted.
   */
  @Test
  void childReplicaCatchesUpWhenParentIsRemovedBeforeApplyingSplit() {
    for (int round = 0; round < 20; round++) {
      RegionTestCluster fresh = RegionTestCluster.started(200 + round, config());
      RegionTestCluster.Node late = fresh.followersOf(1).get(0);
      fresh.block(late, 1);
      long left = fresh.split(1, "m").get(0).getId();
      fresh.mustPut(left, "a", "1");
      fresh.world.until(
          "the replica", Duration.ofSeconds(5), () -> late.logs.load(left).isPresent());

      long split = fresh.leaderOf(1).regions().region(1).orElseThrow().appliedIndex();
      Duration after = Duration.ofNanos(1_000L * round);
      fresh.unblock();
      fresh.world.until(
          "the split in the log",
          Duration.ofSeconds(5),
          () -> late.logs.load(1).orElseThrow().lastIndex() >= split);
      fresh.world.run(after);
      late.store.receiver().receive(fromANewerReplica(late));

      fresh.world.until(
          "the replica to catch up, " + after + " after the entry",
          Duration.ofSeconds(30),
          () -> late.regions().region(left).isPresent());
      fresh.awaitReplicasEqual(left);
    }
  }

  private static RaftEnvelope fromANewerReplica(RegionTestCluster.Node node) {
    return new RaftEnvelope(
        1, 99, node.id, new Message.HeartbeatRequest(98, 900, 1, 0, 1), Bytes.EMPTY);
  }

  /**
   * Regression test for seed 60028. The new replica started before its vote was persisted, so it
   * could have voted twice in one term.
   */
  @Test
  void splitPreservesChildVoteThatIsNotYetPersisted() {
    cluster.mustPut(1, "a", "1");
    cluster.awaitReplicasEqual(1);
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    RegionTestCluster.Node late = cluster.followersOf(1).get(0);
    long split = leader.regions().region(1).orElseThrow().appliedIndex() + 1;
    RaftEnvelope[] voteRequest = new RaftEnvelope[1];
    cluster.tap(
        envelope -> {
          if (envelope.toStore() == late.id && envelope.message() instanceof Message.VoteRequest) {
            voteRequest[0] = envelope;
            late.logs.stall();
          }
        });
    var unused =
        leader.regions().split(cluster.request(leader, 1), List.of(RegionFixture.bytes("m")));
    cluster.world.until(
        "the split in the log",
        Duration.ofSeconds(5),
        () -> late.logs.load(1).orElseThrow().lastIndex() >= split);
    cluster.block(late, 1);
    cluster.world.until("a candidate", Duration.ofSeconds(5), () -> voteRequest[0] != null);
    cluster.world.run(Duration.ofMillis(5));
    long left = voteRequest[0].groupId();

    cluster.unblock();
    cluster.world.run(Duration.ofSeconds(1));
    late.logs.resume();
    cluster.awaitReplicasEqual(left);

    HardState kept = late.logs.load(left).orElseThrow().hardState();
    assertThat(kept.term()).isEqualTo(voteRequest[0].message().term());
    assertThat(kept.vote()).isEqualTo(voteRequest[0].message().from());
  }

  @Test
  void rejectsChildSnapshotUntilParentAppliesSplit() {
    RegionTestCluster.Node late = cluster.followersOf(1).get(0);
    cluster.block(late, 1);
    long left = cluster.split(1, "m").get(0).getId();
    for (int i = 0; i < 100; i++) {
      cluster.mustPut(left, "a" + i, "v");
    }
    cluster.world.run(Duration.ofSeconds(5));

    assertThat(late.regions().region(left)).isEmpty();
    assertThat(late.events).noneMatch(RegionEvent.SnapshotInstalled.class::isInstance);

    cluster.unblock();
    cluster.awaitReplicasEqual(left);
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void storeThatMissedASplitCatchesUp() {
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    cluster.isolate(away);
    cluster.mustPut(1, "a", "1");
    long left = cluster.split(1, "m").get(0).getId();
    cluster.mustPut(left, "b", "2");
    cluster.heal();

    cluster.awaitReplicasEqual(left);
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void followerThatMissedSplitAndCompactedLogCatchesUpBothRegions() {
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    cluster.isolate(away);
    long left = cluster.split(1, "m").get(0).getId();
    for (int i = 0; i < 150; i++) {
      cluster.mustPut(1, "z" + i, "v");
      cluster.mustPut(left, "a" + i, "v");
    }
    cluster.world.run(Duration.ofSeconds(5));
    cluster.heal();

    cluster.awaitReplicasEqual(left);
    cluster.awaitReplicasEqual(1);
  }

  private Error regionError(CompletionStage<?> stage) {
    try {
      cluster.world.await(stage);
    } catch (CompletionException failure) {
      assertThat(Async.cause(failure)).isInstanceOf(RegionErrorException.class);
      return ((RegionErrorException) Async.cause(failure)).error();
    }
    throw new AssertionError("Expected a region error");
  }
}
