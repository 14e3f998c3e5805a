package io.arrowraft.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.Merge;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.server.peer.RegionConfig;
import io.arrowraft.server.peer.RegionTestCluster;
import io.arrowraft.server.state.RegionRecords;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Regression test for seed 50114. After Raft accepts a snapshot but before the engine installs it,
 * the replica learns that a newer peer has replaced it. The installation used to continue after the
 * tombstone was written, leaving an orphaned replica that blocked the newer peer.
 */
class SupersededSnapshotInstallTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final RegionTestCluster cluster =
      RegionTestCluster.started(
          31, RegionConfig.defaults().withLog(SECOND, 10, 50, Duration.ofSeconds(5)));

  /**
   * Returns delays of 0 to 24 microseconds, so that the replica is replaced at each step of the
   * installation. Each event loop task takes one microsecond.
   */
  private static Stream<Duration> moments() {
    return IntStream.range(0, 25).mapToObj(micros -> Duration.ofNanos(micros * 1_000L));
  }

  @ParameterizedTest
  @MethodSource("moments")
  void replicaReplacedDuringInstallStaysTombstoned(Duration delay) {
    RegionTestCluster.Node late = cluster.followersOf(1).get(0);
    cluster.isolate(late);
    fillPastTheLog();

    replaceWhenTheSnapshotIsThere(late, delay);

    assertThat(phase(late, 1)).isEqualTo(RegionPhase.TOMBSTONE);
    assertThat(cluster.hasChunks(late)).isFalse();
  }

  @ParameterizedTest
  @MethodSource("moments")
  void destroysMergeSourceCoveredBySnapshotWhenReplicaIsReplacedDuringInstall(Duration delay) {
    Region left = cluster.split(1, "m").get(0);
    cluster.awaitReplicasEqual(left.getId());
    cluster.world.run(SECOND);
    RegionTestCluster.Node late =
        cluster.nodes.values().stream()
            .filter(node -> node != cluster.leaderOf(1) && node != cluster.leaderOf(left.getId()))
            .findFirst()
            .orElseThrow();
    cluster.pd.sendCommand(
        RegionHeartbeatResponse.newBuilder()
            .setRegionId(left.getId())
            .setMerge(Merge.newBuilder().setTarget(regionOfLeader()))
            .build());
    cluster.isolate(late);
    cluster.world.until("the merge", TIMEOUT, () -> regionOfLeader().getStartKey().isEmpty());
    fillPastTheLog();

    replaceWhenTheSnapshotIsThere(late, delay);

    assertThat(phase(late, 1)).isEqualTo(RegionPhase.TOMBSTONE);
    assertThat(phase(late, left.getId())).isEqualTo(RegionPhase.TOMBSTONE);
    assertThat(late.logs.load(left.getId())).isEmpty();
  }

  private Region regionOfLeader() {
    return cluster.leaderOf(1).regions().region(1).orElseThrow().region();
  }

  private void fillPastTheLog() {
    for (int i = 0; i < 120; i++) {
      cluster.mustPut(1, "z" + i, "v");
    }
    cluster.world.run(SECOND.multipliedBy(3));
  }

  private void replaceWhenTheSnapshotIsThere(RegionTestCluster.Node late, Duration delay) {
    boolean[] replaced = new boolean[1];
    cluster.tap(
        envelope -> {
          if (envelope.toStore() == late.id
              && envelope.groupId() == 1
              && envelope.message() instanceof Message.InstallSnapshot) {
            cluster.world.after(
                delay,
                () -> {
                  late.store.receiver().receive(fromANewerReplica(late));
                  cluster.isolate(late);
                  replaced[0] = true;
                });
          }
        });
    cluster.heal();
    cluster.world.until("the snapshot", TIMEOUT, () -> replaced[0]);
    cluster.world.run(SECOND.multipliedBy(2));
  }

  private static RaftEnvelope fromANewerReplica(RegionTestCluster.Node node) {
    long other = node.id % 3 + 1;
    return new RaftEnvelope(
        1, other, node.id, new Message.HeartbeatRequest(10 + other, 900, 1, 0, 1), Bytes.EMPTY);
  }

  private static RegionPhase phase(RegionTestCluster.Node node, long regionId) {
    return RegionRecords.regionState(node.engine, regionId)
        .map(RegionState::getPhase)
        .orElse(RegionPhase.UNSPECIFIED);
  }
}
