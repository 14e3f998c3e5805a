package io.arrowraft.server.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.server.peer.RegionConfig;
import io.arrowraft.server.peer.RegionTestCluster;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.RegionRecords;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests merging adjacent regions. */
class RegionMergeTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private RegionTestCluster cluster = started(5);
  private long left;

  private static RegionTestCluster started(long seed) {
    return RegionTestCluster.started(
        seed, RegionConfig.defaults().withLog(SECOND, 10, 50, Duration.ofSeconds(5)));
  }

  @Test
  void mergedRegionServesSourceAndTargetRanges() {
    splitAtM();
    Region before = region(1);

    merge(left, 1);
    untilMerged(left, 1);

    Region merged = region(1);
    assertThat(merged.getStartKey().isEmpty() && merged.getEndKey().isEmpty()).isTrue();
    assertThat(merged.getRegionEpoch().getVersion())
        .isGreaterThan(before.getRegionEpoch().getVersion() + 1);
    assertThat(merged.getRegionEpoch().getConfVer())
        .isEqualTo(before.getRegionEpoch().getConfVer());
    assertThat(cluster.get(cluster.leaderOf(1), 1, "a")).contains("1");
    assertThat(cluster.get(cluster.leaderOf(1), 1, "z")).contains("2");
    cluster.mustPut(1, "b", "3");
    cluster.awaitReplicasEqual(1);
    assertThat(cluster.pd.report(1).orElseThrow().getRegion()).isEqualTo(merged);
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      RegionState end = RegionRecords.regionState(node.engine, left).orElseThrow();
      assertThat(end.getPhase()).isEqualTo(RegionPhase.TOMBSTONE);
      assertThat(end.getMergedInto()).isEqualTo(1);
      cluster.world.until("no log", SECOND, () -> node.logs.load(left).isEmpty());
      assertThat(node.events)
          .filteredOn(RegionEvent.Merged.class::isInstance)
          .singleElement()
          .satisfies(
              event -> assertThat(((RegionEvent.Merged) event).source().getId()).isEqualTo(left));
    }
  }

  @Test
  void mergesRightRegionIntoLeft() {
    splitAtM();

    merge(1, left);
    untilMerged(1, left);

    assertThat(region(left).getEndKey().isEmpty()).isTrue();
    assertThat(cluster.get(cluster.leaderOf(left), left, "z")).contains("2");
    cluster.awaitReplicasEqual(left);
  }

  @Test
  void mergedRegionKeyCountIsSumOfSourceAndTarget() {
    splitAtM();
    for (int i = 0; i < 20; i++) {
      cluster.mustPut(left, "b" + i, "v");
      cluster.mustPut(1, "y" + i, "v");
    }
    cluster.world.run(SECOND);
    long keys = view(left).approximateKeys() + view(1).approximateKeys();

    merge(left, 1);
    untilMerged(left, 1);

    assertThat(view(1).approximateKeys()).isEqualTo(keys);
  }

  @Test
  void regionsLedOnDifferentStoresMerge() {
    splitAtM();
    RegionTestCluster.Node other = cluster.followersOf(left).get(0);
    moveLeader(left, other);

    merge(left, 1);
    untilMerged(left, 1);

    assertThat(cluster.get(cluster.leaderOf(1), 1, "a")).contains("1");
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void newTargetLeaderCommitsPendingMergeImmediately() {
    cluster = RegionTestCluster.started(5, withoutSweeps());
    splitAtM();
    merge(left, 1);
    cluster.world.until(
        "prepare-merge applied on all stores",
        SECOND,
        () -> phases(left).stream().allMatch(RegionPhase.MERGING::equals));

    moveLeader(1, cluster.followersOf(1).get(0));

    untilMerged(left, 1);
  }

  /** Returns a configuration that effectively disables the periodic check of pending merges. */
  private static RegionConfig withoutSweeps() {
    RegionConfig usual = RegionConfig.defaults();
    return new RegionConfig(
        usual.splitBytes(),
        usual.splitKeys(),
        usual.loadSplit(),
        usual.splitCheckInterval(),
        usual.entryBytesMax(),
        usual.requestsPerRegionMax(),
        usual.snapshots(),
        Duration.ofDays(1),
        usual.logCheckInterval(),
        usual.logEntriesKept(),
        usual.logEntriesMax(),
        usual.staleAfter(),
        usual.supervision());
  }

  @Test
  void rejectsReadsAndWritesWhileSourceIsMerging() {
    splitAtM();
    RegionTestCluster.Node leader = cluster.leaderOf(left);
    cluster.world.run(SECOND);
    // Prepare-merge is proposed while most of the leader's lease remains.
    cluster.followersOf(left).forEach(cluster::isolate);
    merge(left, 1);
    cluster.world.run(Duration.ofMillis(10));

    CompletableFuture<RegionSnapshot> read =
        leader.regions().snapshot(cluster.request(leader, left)).toCompletableFuture();
    CompletableFuture<Void> write = cluster.put(leader, left, "a", "late").toCompletableFuture();
    cluster.world.run(Duration.ofMillis(10));
    assertThat(read).isCompletedExceptionally();
    assertThat(write).isCompletedExceptionally();

    cluster.heal();
    cluster.world.run(SECOND.multipliedBy(5));
    long holder = cluster.regionOf("a");
    cluster.mustPut(holder, "a", "now");
    assertThat(cluster.get(cluster.leaderOf(holder), holder, "a")).contains("now");
  }

  @Test
  void rejectsMergeWithNonAdjacentStaleOrSameRegion() {
    splitAtM();
    long third = cluster.split(left, "c").get(0).getId();
    cluster.world.run(SECOND);
    Region nonAdjacent = region(1);
    Region outdated =
        region(left).toBuilder()
            .setRegionEpoch(region(left).getRegionEpoch().toBuilder().setVersion(1))
            .build();

    requestMerge(third, nonAdjacent);
    requestMerge(third, outdated);
    requestMerge(third, region(third));
    cluster.world.run(SECOND.multipliedBy(2));

    assertThat(phases(third)).containsOnly(RegionPhase.NORMAL);
  }

  @Test
  void sourceWhoseReplicaLagsTooFarIsNotMerged() {
    splitAtM();
    RegionTestCluster.Node isolated = cluster.followersOf(left).get(0);
    cluster.block(isolated, left);
    for (int i = 0; i < 20; i++) {
      cluster.mustPut(left, "b" + i, "v");
    }

    merge(left, 1);
    cluster.world.run(SECOND.multipliedBy(2));

    assertThat(phases(left)).containsOnly(RegionPhase.NORMAL);
  }

  @Test
  void mergeCatchesUpLaggingSourceReplica() {
    splitAtM();
    RegionTestCluster.Node isolated = cluster.followersOf(left).get(0);
    cluster.world.run(SECOND);
    // This store stops receiving the source region's log but still receives the target region's
    // log.
    cluster.block(isolated, left);
    for (int i = 0; i < 5; i++) {
      cluster.mustPut(left, "b" + i, "v" + i);
    }
    cluster.world.run(Duration.ofMillis(300));

    merge(left, 1);
    untilMerged(left, 1);

    cluster.awaitReplicasEqual(1);
    assertThat(RegionRecords.regionState(isolated.engine, left).orElseThrow().getPhase())
        .isEqualTo(RegionPhase.TOMBSTONE);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "b4")).contains("v4");
  }

  @Test
  void storeThatMissedMergeCatchesUpFromLog() {
    splitAtM();
    RegionTestCluster.Node isolated = cluster.followersOf(1).get(0);
    cluster.world.run(SECOND);
    prepareAndIsolate(isolated);

    cluster.mustPut(1, "c", "3");
    cluster.heal();
    cluster.awaitReplicasEqual(1);
    assertThat(isolated.events).noneMatch(RegionEvent.SnapshotInstalled.class::isInstance);
  }

  @Test
  void storeThatMissedMergeReplacesSourceAndTargetWithSnapshot() {
    splitAtM();
    RegionTestCluster.Node isolated = cluster.followersOf(1).get(0);
    cluster.world.run(SECOND);
    prepareAndIsolate(isolated);

    for (int i = 0; i < 150; i++) {
      cluster.mustPut(1, "k" + i, "v");
    }
    cluster.world.run(SECOND.multipliedBy(3));
    cluster.heal();

    cluster.awaitReplicasEqual(1);
    assertThat(isolated.events).anyMatch(RegionEvent.SnapshotInstalled.class::isInstance);
    assertThat(RegionRecords.regionState(isolated.engine, left).orElseThrow().getPhase())
        .isEqualTo(RegionPhase.TOMBSTONE);
    cluster.world.until("no log", SECOND, () -> isolated.logs.load(left).isEmpty());
  }

  @Test
  void destroysSourceThatMissedMergeAfterTargetSplitsAgain() {
    splitAtM();
    RegionTestCluster.Node isolated = cluster.followersOf(1).get(0);
    cluster.world.run(SECOND);
    prepareAndIsolate(isolated);
    // After this split, the target no longer covers the source's former range.
    long again = cluster.split(1, "m").get(0).getId();
    for (int i = 0; i < 150; i++) {
      cluster.mustPut(1, "y" + i, "v");
      cluster.mustPut(again, "b" + i, "v");
    }
    cluster.world.run(SECOND.multipliedBy(3));
    cluster.heal();

    cluster.awaitReplicasEqual(1);
    cluster.awaitReplicasEqual(again);
    assertThat(RegionRecords.regionState(isolated.engine, left).orElseThrow().getPhase())
        .isEqualTo(RegionPhase.TOMBSTONE);
  }

  /** One store has not yet applied the split that creates its replica of the target. */
  @Test
  void keepsSourceUntilPendingSplitCreatesTarget() {
    cluster.mustPut(1, "a", "1");
    cluster.mustPut(1, "n", "2");
    long source = cluster.split(1, "g").get(0).getId();
    cluster.awaitReplicasEqual(source);
    cluster.world.run(SECOND);
    RegionTestCluster.Node isolated = cluster.followersOf(1).get(0);
    cluster.block(isolated, 1);
    long target = cluster.split(1, "m").get(0).getId();
    cluster.world.run(SECOND);

    requestMerge(source, region(target));
    cluster.world.until(
        "the merge", SECOND.multipliedBy(30), () -> region(target).getStartKey().isEmpty());
    cluster.world.run(SECOND.multipliedBy(30));
    assertThat(phase(isolated, source)).isEqualTo(RegionPhase.MERGING);
    cluster.unblock();

    cluster.awaitReplicasEqual(target);
    assertThat(isolated.store.takeStatistics().corruptRegions()).isEmpty();
  }

  @Test
  void mergeIsRolledBackWhenTheTargetHasChanged() {
    splitAtM();
    cluster.world.run(SECOND);
    Region target = region(1);
    // Request the split and the merge at the same time, so that the split precedes the merge in the
    // target's log.
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    leader
        .regions()
        .split(cluster.request(leader, 1), List.of("t".getBytes(StandardCharsets.UTF_8)));
    requestMerge(left, target);
    cluster.world.run(SECOND.multipliedBy(5));

    assertThat(phases(left)).containsOnly(RegionPhase.NORMAL);
    assertThat(region(left).getRegionEpoch().getVersion()).isGreaterThan(3);
    cluster.mustPut(left, "a", "again");
    assertThat(cluster.get(cluster.leaderOf(left), left, "a")).contains("again");
    cluster.awaitReplicasEqual(left);
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void chainOfRegionsMergesIntoOne() {
    cluster.mustPut(1, "a", "1");
    cluster.split(1, "d", "h", "m", "t");
    cluster.world.run(SECOND);
    for (int i = 0; i < 4; i++) {
      RegionView first = cluster.leaderOf(1).regions().regions().get(0);
      long second = cluster.leaderOf(1).regions().regions().get(1).region().getId();
      merge(first.region().getId(), second);
      untilMerged(first.region().getId(), second);
      cluster.world.run(SECOND);
    }
    assertThat(cluster.leaderOf(1).regions().regions()).hasSize(1);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "a")).contains("1");
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void mergesSurvivePowerLossOfAllStoresAtAnyMoment() {
    for (int round = 0; round < 40; round++) {
      cluster = started(300 + round);
      splitAtM();
      cluster.world.run(SECOND);
      merge(left, 1);
      cluster.world.run(Duration.ofNanos(400_000L * round));
      cluster.nodes.values().forEach(cluster::crash);
      cluster.nodes.values().forEach(cluster::start);

      assertAllKeysAvailable();
    }
  }

  @Test
  void mergesSurvivePowerLossOfOneStoreAtAnyMoment() {
    for (int round = 0; round < 40; round++) {
      cluster = started(400 + round);
      splitAtM();
      cluster.world.run(SECOND);
      merge(left, 1);
      cluster.world.run(Duration.ofNanos(400_000L * round));
      RegionTestCluster.Node one = cluster.nodes.get(1L + round % 3);
      cluster.crash(one);
      cluster.world.run(Duration.ofMillis(20L * (round % 7)));
      cluster.start(one);

      assertAllKeysAvailable();
    }
  }

  /** Verifies that all keys are readable and writable, whether or not the merge completed. */
  private void assertAllKeysAvailable() {
    cluster.world.run(SECOND.multipliedBy(6));
    for (String key : List.of("a", "z")) {
      long region = cluster.regionOf(key);
      assertThat(cluster.get(cluster.leaderOf(region), region, key)).isPresent();
      cluster.mustPut(region, key, "later");
    }
    for (RegionView view : cluster.leaderOf(cluster.regionOf("z")).regions().regions()) {
      cluster.awaitReplicasEqual(view.region().getId());
      assertThat(phases(view.region().getId())).containsOnly(RegionPhase.NORMAL);
    }
  }

  /**
   * Requests the merge, isolates one store, and waits for the other stores to complete the merge.
   */
  private void prepareAndIsolate(RegionTestCluster.Node isolated) {
    cluster.world.run(SECOND);
    merge(left, 1);
    cluster.isolate(isolated);
    cluster.world.until(
        "the merge on the other stores",
        SECOND.multipliedBy(30),
        () ->
            cluster.nodes.values().stream()
                .filter(node -> node != isolated)
                .allMatch(node -> node.regions().region(left).isEmpty()));
    assertThat(phase(isolated, left)).isNotEqualTo(RegionPhase.TOMBSTONE);
  }

  private void splitAtM() {
    cluster.mustPut(1, "a", "1");
    cluster.mustPut(1, "z", "2");
    left = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(left);
    cluster.world.run(SECOND);
  }

  private void moveLeader(long regionId, RegionTestCluster.Node to) {
    cluster.pd.sendTransferLeader(regionId, cluster.request(to, regionId).peer());
    cluster.world.until(
        "the transfer", SECOND.multipliedBy(10), () -> cluster.leaderOf(regionId) == to);
    cluster.world.run(SECOND);
  }

  private void merge(long source, long target) {
    requestMerge(source, region(target));
  }

  private void requestMerge(long source, Region target) {
    cluster.pd.sendMerge(source, target);
  }

  private void untilMerged(long source, long target) {
    cluster.world.until(
        "region " + source + " merged into region " + target,
        SECOND.multipliedBy(30),
        () ->
            cluster.nodes.values().stream()
                .allMatch(
                    node ->
                        node.regions().region(source).isEmpty()
                            && phase(node, source) == RegionPhase.TOMBSTONE));
    cluster.awaitReplicasEqual(target);
  }

  private static RegionPhase phase(RegionTestCluster.Node node, long regionId) {
    return RegionRecords.regionState(node.engine, regionId)
        .map(RegionState::getPhase)
        .orElse(RegionPhase.UNSPECIFIED);
  }

  private List<RegionPhase> phases(long regionId) {
    return cluster.nodes.values().stream().map(node -> phase(node, regionId)).toList();
  }

  private RegionView view(long regionId) {
    Optional<RegionView> view = cluster.leaderOf(regionId).regions().region(regionId);
    return view.orElseThrow();
  }

  private Region region(long regionId) {
    return view(regionId).region();
  }
}
