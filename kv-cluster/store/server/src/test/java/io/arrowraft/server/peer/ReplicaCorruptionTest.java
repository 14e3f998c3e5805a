package io.arrowraft.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.eraftpb.ConfChangeType;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pdpb.ChangePeer;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.store.RegionPhase;
import io.arrowraft.proto.store.RegionState;
import io.arrowraft.raft.core.Message;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.state.RegionRecords;
import io.arrowraft.server.state.Tombstones;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.CorruptDataException;
import io.arrowraft.storage.engine.WriteBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests that corruption, wherever it is detected, disables only one replica. That replica stops
 * voting and serving requests and is replaced, while the store keeps running (correctness rule 55).
 * The simulation fails the test if a store stops.
 */
class ReplicaCorruptionTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final RegionTestCluster cluster =
      RegionTestCluster.started(
          4, RegionConfig.defaults().withLog(SECOND, 10, 50, Duration.ofSeconds(5)));

  @Test
  void replicaThatLostItsHardStateNeverVotesAgain() {
    fill(10);
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    RegionTestCluster.Node forgetful = cluster.followersOf(1).get(0);
    List<Message> responses = new ArrayList<>();
    cluster.crash(forgetful);
    cluster.crash(leader);
    forgetful.logs.loseState(1);
    cluster.tap(
        envelope -> {
          if (envelope.groupId() == 1 && envelope.message().from() == 10 + forgetful.id) {
            responses.add(envelope.message());
          }
        });

    cluster.start(forgetful);
    cluster.world.run(Duration.ofSeconds(10));

    // The third replica keeps requesting votes, and one more vote would elect it.
    assertThat(responses).isEmpty();
    untilDisabled(forgetful, 1);
    cluster.restart(forgetful);
    untilDisabled(forgetful, 1);

    cluster.start(leader);
    cluster.mustPut(1, "after", "v");
    untilReplaced(forgetful);
    assertThat(responses).isEmpty();
  }

  @Test
  void replacesReplicaWithUnreadableUnappliedEntry() {
    fill(10);
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    long last = follower.regions().region(1).orElseThrow().appliedIndex();
    follower.life.end();
    // All unsynced writes are lost, so the log must be reapplied.
    follower.engine = follower.engine.crash(new DiscardAllRandom());
    follower.logs.loseEntry(1, last);

    cluster.start(follower);
    untilDisabled(follower, 1);

    cluster.mustPut(1, "after", "v");
    untilReplaced(follower);
  }

  @Test
  void doesNotOpenReplicaWithCorruptLastLogEntry() {
    fill(10);
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    long last = follower.regions().region(1).orElseThrow().appliedIndex();
    follower.engine.sync();
    cluster.crash(follower);
    follower.logs.loseEntry(1, last);

    cluster.start(follower);

    untilDisabled(follower, 1);
    untilReplaced(follower);
  }

  @Test
  void corruptionDuringApplyDisablesOnlyAffectedReplica() {
    fill(10);
    RegionTestCluster.Node follower = cluster.followersOf(1).get(0);
    long neighbour = cluster.split(1, "a").get(0).getId();
    cluster.awaitReplicasEqual(neighbour);
    // Corrupt the region state record that the next split reads to check whether its new region
    // already exists on this store.
    follower.damage(
        ColumnFamily.RAFT, record(neighbour + 1), new byte[] {RegionRecordsKeys.REGION + 1});

    long child = cluster.split(1, "m").get(0).getId();
    untilDisabled(follower, 1);

    cluster.mustPut(neighbour, "0", "goes on");
    cluster.awaitReplicasEqual(neighbour);
    assertThat(cluster.get(cluster.leaderOf(child), child, "k5")).contains("v5");
    assertThat(follower.regions().region(child)).isEmpty();
    follower.repair();
    untilReplaced(follower);
    cluster.awaitReplicasEqual(child);
  }

  @Test
  void leaderTransfersLeadershipWhenSnapshotDataIsCorrupt() {
    fill(100);
    RegionTestCluster.Node corrupt = cluster.leaderOf(1);
    corrupt.damage(ColumnFamily.RAW, RegionFixture.bytes("k5"), RegionFixture.bytes("k6"));
    RegionTestCluster.Node fourth = cluster.addStore(4);

    addPeer(fourth, 14);
    cluster.world.until(
        "the fourth replica",
        Duration.ofSeconds(30),
        () -> fourth.regions().region(1).map(view -> view.appliedIndex() > 0).orElse(false));

    assertThat(cluster.leaderOf(1)).isNotSameAs(corrupt);
    cluster.world.until(
        "the corrupt replica removed",
        Duration.ofSeconds(30),
        () ->
            peers().stream().noneMatch(peer -> peer.getStoreId() == corrupt.id)
                && corrupt.store.takeStatistics().corruptRegions().isEmpty());
    cluster.awaitReplicasEqual(
        1,
        cluster.nodes.values().stream()
            .filter(n -> n != corrupt)
            .toArray(RegionTestCluster.Node[]::new));
  }

  @Test
  void replicaWhoseHalfInstalledSnapshotCannotBeReadIsReplaced() {
    RegionTestCluster.Node away = cluster.followersOf(1).get(0);
    cluster.isolate(away);
    fill(200);
    cluster.world.run(Duration.ofSeconds(10));
    cluster.heal();
    cluster.world.until(
        "a snapshot about to be installed",
        Duration.ofSeconds(30),
        () ->
            RegionRecords.regionState(away.engine, 1)
                .map(state -> state.getPhase() == RegionPhase.APPLYING)
                .orElse(false));
    byte[] chunks = ByteBuffer.allocate(10).put(record(1)).put((byte) 3).array();
    away.damage(ColumnFamily.RAFT, chunks, record(2));

    cluster.restart(away);

    untilDisabled(away, 1);
    cluster.restart(away);
    untilDisabled(away, 1);
    away.repair();
    untilReplaced(away);
  }

  @Test
  void doesNotMergeCorruptSourceIntoLocalTarget() {
    fill(10);
    cluster.mustPut(1, "z", "right");
    long left = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(left);
    cluster.world.run(SECOND);
    RegionTestCluster.Node corrupt =
        cluster.nodes.values().stream()
            .filter(n -> n != cluster.leaderOf(1) && n != cluster.leaderOf(left))
            .findFirst()
            .orElseThrow();
    // This store can now learn of the merge only from the target's log.
    corrupt.regions().reportCorrupt(left, "a read failed");
    cluster.world.until(
        "the source replica disabled", SECOND, () -> corrupt.regions().region(left).isEmpty());

    cluster.pd.sendMerge(left, view(1).region());

    untilDisabled(corrupt, 1);
    cluster.world.until(
        "the merge",
        Duration.ofSeconds(10),
        () -> view(1).region().getStartKey().isEmpty() && view(1).region().getEndKey().isEmpty());
    assertThat(cluster.get(cluster.leaderOf(1), 1, "k5")).contains("v5");
    untilReplaced(corrupt);
    cluster.world.until(
        "the source replica destroyed",
        Duration.ofSeconds(30),
        () -> corrupt.store.takeStatistics().corruptRegions().isEmpty());
    RegionState end = RegionRecords.regionState(corrupt.engine, left).orElseThrow();
    assertThat(end.getPhase()).isEqualTo(RegionPhase.TOMBSTONE);
    cluster.awaitReplicasEqual(1);
  }

  /**
   * A corrupt replica never applies its remaining log entries, so the store must destroy it without
   * waiting for them. Otherwise no other replica could use its key range until the store restarts.
   */
  @Test
  void destroysCorruptReplicaAfterItsRegionIsMerged() {
    fill(10);
    cluster.mustPut(1, "z", "right");
    List<Region> made = cluster.split(1, "m", "t");
    long left = made.get(0).getId();
    long middle = made.get(1).getId();
    cluster.awaitReplicasEqual(left);
    cluster.awaitReplicasEqual(middle);
    cluster.world.run(SECOND);
    RegionTestCluster.Node corrupt =
        cluster.nodes.values().stream()
            .filter(n -> n != cluster.leaderOf(middle) && n != cluster.leaderOf(left))
            .findFirst()
            .orElseThrow();
    corrupt.regions().reportCorrupt(left, "a read failed");
    cluster.world.until(
        "the source replica disabled", SECOND, () -> corrupt.regions().region(left).isEmpty());
    cluster.pd.sendMerge(left, view(middle).region());
    untilDisabled(corrupt, middle);

    cluster.pd.sendMerge(middle, view(1).region());

    cluster.world.until(
        "the merge", Duration.ofSeconds(10), () -> view(1).region().getStartKey().isEmpty());
    cluster.world.until(
        "the corrupt replicas destroyed",
        Duration.ofMinutes(2),
        () -> corrupt.store.takeStatistics().corruptRegions().isEmpty());
    addPeer(corrupt, 900);
    cluster.awaitReplicasEqual(1);
  }

  /**
   * Only the target region's leader can propose the merge, and the corrupt source replica cannot be
   * replaced during the merge. The target's leader must therefore move to a store with an intact
   * source replica.
   */
  @Test
  void movesTargetLeaderOffStoreWithCorruptSource() {
    fill(10);
    cluster.mustPut(1, "z", "right");
    long left = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(left);
    cluster.world.run(SECOND);
    RegionTestCluster.Node corrupt = cluster.leaderOf(1);
    RegionTestCluster.Node other = cluster.followersOf(1).get(0);
    cluster.pd.sendTransferLeader(left, cluster.request(other, left).peer());
    cluster.world.until(
        "the transfer", SECOND.multipliedBy(10), () -> cluster.leaderOf(left) == other);
    cluster.world.run(SECOND);
    corrupt.regions().reportCorrupt(left, "a read failed");

    cluster.pd.sendMerge(left, view(1).region());

    cluster.world.until(
        "the merge", Duration.ofSeconds(10), () -> view(1).region().getStartKey().isEmpty());
    untilReplaced(corrupt);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "k5")).contains("v5");
  }

  /**
   * A target replica whose merge source no longer exists must be replaced. Otherwise it would wait
   * for the source forever and never apply later log entries.
   */
  @Test
  void replacesTargetReplicaWhoseSourceWasDestroyedBeforeMergeWasApplied() {
    fill(10);
    cluster.mustPut(1, "z", "right");
    long left = cluster.split(1, "m").get(0).getId();
    cluster.awaitReplicasEqual(left);
    cluster.world.run(SECOND);
    RegionTestCluster.Node behind = cluster.followersOf(1).get(0);
    cluster.block(behind, 1);
    cluster.pd.sendMerge(left, view(1).region());
    cluster.world.until(
        "the merge", Duration.ofSeconds(10), () -> view(1).region().getStartKey().isEmpty());
    cluster.crash(behind);
    RegionState source = RegionRecords.regionState(behind.engine, left).orElseThrow();
    WriteBatch end = new WriteBatch();
    Tombstones.write(end, source.getRegion(), source.getRegion(), source.getPeerId());
    behind.engine.write(end, true);

    cluster.start(behind);
    cluster.unblock();

    untilDisabled(behind, 1);
    untilReplaced(behind);
    assertThat(cluster.get(cluster.leaderOf(1), 1, "k5")).contains("v5");
  }

  @Test
  void disablesReplicaWhenReadSnapshotCannotBeOpened() {
    fill(10);
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    leader.damage(ColumnFamily.RAFT, record(1), record(2));

    assertThat(leader.regions().snapshot(cluster.request(leader, 1)).toCompletableFuture())
        .isCompletedExceptionally();
    untilDisabled(leader, 1);

    assertThat(cluster.get(cluster.leaderOf(1), 1, "k5")).contains("v5");
    leader.repair();
    untilReplaced(leader);
  }

  @Test
  void treatsCorruptionNotConfinedToOneReplicaAsStoreWide() {
    byte[] none = {};
    assertThat(
            CorruptReplicas.isOfOneReplica(CorruptDataException.withoutLocation("a write", null)))
        .isFalse();
    assertThat(isOfOneReplica(ColumnFamily.RAFT, record(1), record(3))).isFalse();
    assertThat(isOfOneReplica(ColumnFamily.RAFT, record(1), none)).isFalse();
    assertThat(isOfOneReplica(ColumnFamily.RAFT, new byte[] {1}, new byte[] {2})).isFalse();
    assertThat(isOfOneReplica(ColumnFamily.RAFT, record(1), record(2))).isTrue();
    assertThat(isOfOneReplica(ColumnFamily.WRITE, none, none)).isTrue();
    assertThat(CorruptReplicas.isOfOneReplica(CorruptDataException.ofGroup(1, "its log"))).isTrue();
  }

  private static boolean isOfOneReplica(ColumnFamily family, byte[] start, byte[] end) {
    return CorruptReplicas.isOfOneReplica(
        CorruptDataException.at(
            new CorruptDataException.CorruptRange(family, start, end), "a read failed", null));
  }

  /** Makes a simulated crash discard all unsynced writes. */
  private static final class DiscardAllRandom extends Random {
    private static final long serialVersionUID = 1L;

    @Override
    public int nextInt(int bound) {
      return 0;
    }
  }

  /** Key prefixes of the store's local records. */
  private static final class RegionRecordsKeys {
    private static final byte REGION = 3;
  }

  private static byte[] record(long regionId) {
    return ByteBuffer.allocate(9).put(RegionRecordsKeys.REGION).putLong(regionId).array();
  }

  private void fill(int keys) {
    for (int i = 0; i < keys; i++) {
      cluster.mustPut(1, "k" + i, "v" + i);
    }
  }

  private static boolean isDisabled(RegionTestCluster.Node node, long regionId) {
    return node.regions().region(regionId).isEmpty()
        && node.store.takeStatistics().corruptRegions().contains(regionId);
  }

  private void untilDisabled(RegionTestCluster.Node node, long regionId) {
    cluster.world.until(
        "replica of region " + regionId + " disabled",
        SECOND.multipliedBy(20),
        () -> isDisabled(node, regionId));
  }

  /**
   * Waits for the corrupt replica of region 1 to be removed, then adds a new one on the same store.
   */
  private void untilReplaced(RegionTestCluster.Node node) {
    cluster.world.until(
        "the corrupt replica removed",
        Duration.ofSeconds(30),
        () -> peers().stream().noneMatch(peer -> peer.getStoreId() == node.id));
    addPeer(node, 900);
    cluster.world.until(
        "a new replica",
        Duration.ofSeconds(30),
        () -> node.regions().region(1).map(view -> view.peer().getId() == 900).orElse(false));
    cluster.awaitReplicasEqual(1);
    assertThat(node.store.takeStatistics().corruptRegions()).doesNotContain(1L);
  }

  private RegionView view(long regionId) {
    return cluster.leaderOf(regionId).regions().region(regionId).orElseThrow();
  }

  private List<Peer> peers() {
    return view(1).region().getPeersList();
  }

  private void addPeer(RegionTestCluster.Node node, long peerId) {
    for (int attempt = 0; attempt < 20; attempt++) {
      if (peers().stream().anyMatch(peer -> peer.getId() == peerId)) {
        return;
      }
      cluster.pd.sendCommand(
          RegionHeartbeatResponse.newBuilder()
              .setRegionId(1)
              .setRegionEpoch(view(1).region().getRegionEpoch())
              .setChangePeer(
                  ChangePeer.newBuilder()
                      .setPeer(Peer.newBuilder().setId(peerId).setStoreId(node.id))
                      .setChangeType(ConfChangeType.AddNode))
              .build());
      cluster.world.run(SECOND);
    }
    throw new AssertionError("peer " + peerId + " was not added");
  }
}
