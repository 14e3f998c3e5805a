package io.arrowraft.server.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.RegionEpoch;
import io.arrowraft.runtime.Async;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.region.UndeterminedResultException;
import io.arrowraft.storage.engine.ColumnFamily;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests read and write requests to the regions of a cluster. */
class RegionClusterTest {
  private final RegionTestCluster cluster = RegionTestCluster.started(1, config());

  private static RegionConfig config() {
    return RegionConfig.defaults()
        .withSplitBytes(4000)
        .withLog(Duration.ofSeconds(1), 10, 50, Duration.ofSeconds(5));
  }

  @Test
  void writesAreReadBackFromTheLeader() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);

    cluster.mustPut(1, "a", "1");

    assertThat(cluster.get(leader, 1, "a")).contains("1");
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void leaderServesReadsUnderItsLease() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    cluster.mustPut(1, "a", "1");
    cluster.world.run(Duration.ofSeconds(1));

    CompletableFuture<RegionSnapshot> read =
        leader.regions().snapshot(cluster.request(leader, 1)).toCompletableFuture();

    assertThat(read).isCompleted();
    read.join().close();
  }

  @Test
  void followerRejectsReadWithLeaderHint() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    cluster.mustPut(1, "a", "1");
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    cluster.world.run(Duration.ofSeconds(1));

    Error error = regionError(follower.regions().snapshot(cluster.request(follower, 1)));

    assertThat(error.getNotLeader().getLeader().getStoreId()).isEqualTo(leader.id);
  }

  @Test
  void followerServesReplicaReadsThatSeeEarlierWrites() {
    cluster.leaderOf(1);
    for (int i = 0; i < 20; i++) {
      cluster.mustPut(1, "k", "v" + i);
      RegionTestCluster.Node follower = cluster.followersOf(1).get(i % 2);
      RegionContext plain = cluster.request(follower, 1);
      RegionContext replica =
          new RegionContext(1, plain.epoch(), plain.peer(), 0, true, plain.deadline());
      try (RegionSnapshot snapshot = cluster.world.await(follower.regions().snapshot(replica))) {
        assertThat(snapshot.data().get(ColumnFamily.RAW, RegionFixture.bytes("k")))
            .asString(UTF_8)
            .isEqualTo("v" + i);
      }
    }
  }

  @Test
  void rejectsWrongStoreRegionPeerOrEpoch() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    RegionContext good = cluster.request(leader, 1);
    Peer otherStore = good.peer().toBuilder().setStoreId(9).build();
    Peer otherPeer = good.peer().toBuilder().setId(999).build();
    RegionEpoch old = RegionEpoch.newBuilder().setConfVer(1).setVersion(0).build();

    assertThat(
            regionError(read(leader, cluster.request(good.epoch(), otherStore, 1)))
                .hasStoreNotMatch())
        .isTrue();
    assertThat(
            regionError(read(leader, cluster.request(good.epoch(), good.peer(), 7)))
                .hasRegionNotFound())
        .isTrue();
    assertThat(
            regionError(read(leader, cluster.request(good.epoch(), otherPeer, 1)))
                .hasMismatchPeerId())
        .isTrue();
    Error epochError = regionError(read(leader, cluster.request(old, good.peer(), 1)));
    assertThat(epochError.getEpochNotMatch().getCurrentRegions(0).getPeers(0).getStoreId())
        .isEqualTo(leader.id);
  }

  @Test
  void rejectsWriteFromOlderTerm() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    long term = leader.regions().region(1).orElseThrow().term();

    Error error =
        regionError(
            leader
                .regions()
                .write(
                    cluster.request(leader, 1),
                    term - 1,
                    List.of(RegionTestCluster.putOf("a", "1"))));

    assertThat(error.hasStaleCommand()).isTrue();
  }

  @Test
  void rejectsWriteLargerThanRaftEntryLimit() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    String value = "x".repeat((8 << 20) + 1);

    assertThat(regionError(cluster.put(leader, 1, "a", value)).hasRaftEntryTooLarge()).isTrue();
  }

  @Test
  void isolatedLeaderNeitherReadsNorWritesAfterItsLease() {
    RegionTestCluster.Node old = cluster.leaderOf(1);
    cluster.mustPut(1, "a", "1");
    RegionContext request = cluster.request(old, 1);
    long term = old.regions().region(1).orElseThrow().term();
    cluster.isolate(old);
    cluster.world.run(Duration.ofMillis(900));

    CompletionStage<RegionSnapshot> read = old.regions().snapshot(request);
    CompletionStage<Void> write =
        old.regions().write(request, term, List.of(RegionTestCluster.putOf("a", "lost")));
    cluster.leaderOf(1);
    cluster.mustPut(1, "a", "2");

    assertThatThrownBy(() -> cluster.world.await(read)).isInstanceOf(RegionErrorException.class);
    assertThatThrownBy(() -> cluster.world.await(write)).isInstanceOf(CompletionException.class);
    cluster.heal();
    cluster.awaitReplicasEqual(1);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "a")).contains("2");
  }

  @Test
  void writeWithoutQuorumHasAnUnknownOutcome() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    CompletionStage<Void> write = cluster.put(leader, 1, "a", "1");
    cluster.followersOf(1).forEach(cluster::isolate);

    assertThatThrownBy(() -> cluster.world.await(write))
        .isInstanceOf(UndeterminedResultException.class);
  }

  @Test
  void acknowledgedWritesSurviveCrashesOfEachStoreInTurn() {
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 10; i++) {
        cluster.mustPut(1, "r" + round + "-" + i, "v" + i);
      }
      cluster.restart(cluster.nodes.get(1L + round % 3));
    }
    cluster.awaitReplicasEqual(1);
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    for (int round = 0; round < 6; round++) {
      for (int i = 0; i < 10; i++) {
        assertThat(cluster.get(leader, 1, "r" + round + "-" + i)).contains("v" + i);
      }
    }
  }

  @Test
  void powerLossOfAllStoresLosesNothingAcknowledged() {
    for (int i = 0; i < 40; i++) {
      cluster.mustPut(1, "k" + i, "v" + i);
    }
    cluster.nodes.values().forEach(cluster::crash);
    cluster.nodes.values().forEach(cluster::start);

    RegionTestCluster.Node leader = cluster.leaderOf(1);
    for (int i = 0; i < 40; i++) {
      assertThat(cluster.get(leader, 1, "k" + i)).contains("v" + i);
    }
    cluster.awaitReplicasEqual(1);
  }

  @Test
  void rejectsRequestsAbovePerRegionLimit() {
    RegionTestCluster small =
        RegionTestCluster.started(7, RegionConfig.defaults().withRequestsPerRegionMax(3));
    RegionTestCluster.Node leader = small.leaderOf(1);
    List<CompletionStage<Void>> writes = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      writes.add(small.put(leader, 1, "k" + i, "v"));
    }

    assertThat(writes.get(4).toCompletableFuture()).isCompletedExceptionally();
    assertThat(regionError(writes.get(4)).hasServerIsBusy()).isTrue();
    small.world.await(writes.get(0));
  }

  @Test
  void observersSeeSameEventOrderOnEveryStore() {
    for (int i = 0; i < 20; i++) {
      cluster.mustPut(1, "k" + i, "v" + i);
    }
    long left = cluster.split(1, "k5").get(0).getId();
    cluster.mustPut(left, "a", "1");
    cluster.awaitReplicasEqual(1);
    cluster.awaitReplicasEqual(left);

    List<String> expected = null;
    for (RegionTestCluster.Node node : cluster.nodes.values()) {
      List<String> seen = new ArrayList<>();
      long next = 0;
      for (RegionEvent event : node.events) {
        if (event instanceof RegionEvent.Applied applied && applied.regionId() == 1) {
          assertThat(next == 0 || applied.index() == next).isTrue();
          next = applied.index() + 1;
          seen.add(applied.index() + "/" + applied.term() + "/" + applied.mutations().size());
        } else if (event instanceof RegionEvent.Split split) {
          seen.add("split at " + split.index());
        }
      }
      expected = expected == null ? seen : expected;
      assertThat(seen).isEqualTo(expected);
      assertThat(node.events)
          .filteredOn(RegionEvent.Created.class::isInstance)
          .extracting(RegionEvent::regionId)
          .containsExactly(1L, left);
    }
    assertThat(cluster.leaderOf(1).events)
        .anyMatch(event -> event instanceof RegionEvent.LeaderGained);
  }

  private static CompletionStage<RegionSnapshot> read(
      RegionTestCluster.Node node, RegionContext request) {
    return node.regions().snapshot(request);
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
