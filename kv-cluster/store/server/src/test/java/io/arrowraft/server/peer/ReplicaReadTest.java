package io.arrowraft.server.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.server.apply.RegionFixture;
import io.arrowraft.server.region.ReadBlockedException;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.ReplicaReads;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.mvcc.ReadView;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Tests follower reads (correctness rules 4, 5 and 37). */
class ReplicaReadTest {
  private static final Bytes KEY = Bytes.ofUtf8("k");

  private final RegionTestCluster cluster = RegionTestCluster.started(1, RegionConfig.defaults());

  ReplicaReadTest() {
    // Wait until the followers know the leader.
    cluster.leaderOf(1);
    cluster.world.run(Duration.ofSeconds(1));
  }

  @Test
  void memoryLockOfTheLeaderBlocksAReadOfAFollower() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    try (MemoryLocks.Held held =
        leader.memoryLocks.hold(KEY, seen -> lock(90, Math.max(95, seen + 1)))) {
      LockInfo met = blocked(read(follower(), keys(ReadView.at(100))));

      assertThat(met.getLockVersion()).isEqualTo(held.lock().startTs());
      assertThat(met.getKey().toStringUtf8()).isEqualTo("k");
      assertThat(blocked(read(follower(), all(ReadView.at(100)))).getLockVersion()).isEqualTo(90);
      // The lock does not block reads below its minimum commit timestamp, reads that list it as
      // resolved, or reads of other keys.
      finish(read(follower(), keys(ReadView.at(94))));
      ReadView resolved = new ReadView(100, ReadView.Isolation.SNAPSHOT, Set.of(90L), Set.of());
      finish(read(follower(), keys(resolved)));
      finish(
          read(
              follower(), ReplicaReads.describeKeys(List.of(Bytes.ofUtf8("x")), ReadView.at(100))));
    }
    finish(read(follower(), keys(ReadView.at(100))));
  }

  @Test
  void followerReadRaisesLeaderMaxTimestamp() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);

    finish(read(follower(), keys(ReadView.at(777))));

    assertThat(leader.memoryLocks.maxTimestamp()).isEqualTo(777);
  }

  @Test
  void checksLeaderMemoryLocksBeforeConfirmingReadIndex() {
    // A memory lock is released when its write is applied. If a read does not see the lock, its
    // read index therefore includes the write.
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    for (int round = 0; round < 30; round++) {
      MemoryLocks.Held held =
          leader.memoryLocks.hold(KEY, seen -> lock(90, Math.max(95, seen + 1)));
      String value = "v" + round;
      cluster.put(leader, 1, "k", value).whenComplete((none, failure) -> held.close());
      RegionSnapshot snapshot = null;
      while (snapshot == null) {
        try {
          snapshot = cluster.world.await(read(follower(), keys(ReadView.at(1000 + round))));
        } catch (CompletionException lockMet) {
          assertThat(lockMet).hasCauseInstanceOf(ReadBlockedException.class);
        }
      }
      try (RegionSnapshot served = snapshot) {
        assertThat(new String(served.data().get(ColumnFamily.RAW, RegionFixture.bytes("k")), UTF_8))
            .isEqualTo(value);
      }
    }
  }

  @Test
  void replicaReadOnLeaderSkipsReadIndexLockCheck() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);

    finish(read(leader, keys(ReadView.at(5))));

    assertThat(leader.memoryLocks.maxTimestamp())
        .as("a read-index lock check would have raised the max timestamp")
        .isZero();
  }

  /**
   * Regression test for seed 90005. A follower served a write that the leader had not applied
   * because the leader's disk was stalled. A later read on the leader must not return older data.
   * MVCC reads get this guarantee from locks; raw reads must be linearizable.
   */
  @Test
  void linearizableLeaderReadSeesWritesAppliedOnFollowers() {
    RegionTestCluster.Node leader = cluster.leaderOf(1);
    cluster.mustPut(1, "k", "old");
    cluster.awaitReplicasEqual(1);
    leader.logs.stall();
    CompletionStage<Void> put = cluster.put(leader, 1, "k", "new");
    cluster.world.until(
        "the write applied on the follower",
        Duration.ofSeconds(5),
        () -> hasValue(follower(), "new"));

    RegionContext plain = cluster.request(leader, 1);
    assertThat(leader.regions().snapshot(plain).toCompletableFuture()).isCompleted();
    CompletionStage<RegionSnapshot> read = leader.regions().snapshot(plain.linearizably());
    cluster.world.run(Duration.ofMillis(300));
    assertThat(read.toCompletableFuture()).isNotDone();

    leader.logs.resume();
    try (RegionSnapshot snapshot = cluster.world.await(read)) {
      assertThat(snapshot.data().get(ColumnFamily.RAW, RegionFixture.bytes("k")))
          .asString(UTF_8)
          .isEqualTo("new");
    }
    cluster.world.await(put);
  }

  private static boolean hasValue(RegionTestCluster.Node node, String value) {
    byte[] found = node.engine.get(ColumnFamily.RAW, RegionFixture.bytes("k"));
    return found != null && value.equals(new String(found, UTF_8));
  }

  @Test
  void isolatedFollowerRejectsReplicaRead() {
    RegionTestCluster.Node cut = follower();
    RegionContext request = replica(cut);
    cluster.isolate(cut);
    cluster.mustPut(1, "k", "new");

    assertThatThrownBy(
            () -> cluster.world.await(cut.regions().snapshot(request, keys(ReadView.at(5)))))
        .isInstanceOf(RegionErrorException.class);
  }

  private RegionTestCluster.Node follower() {
    return cluster.followersOf(1).get(0);
  }

  private RegionContext replica(RegionTestCluster.Node node) {
    RegionContext plain = cluster.request(node, 1);
    return new RegionContext(1, plain.epoch(), plain.peer(), 0, true, plain.deadline());
  }

  private CompletionStage<RegionSnapshot> read(RegionTestCluster.Node node, byte[] lockCheck) {
    return node.regions().snapshot(replica(node), lockCheck);
  }

  private void finish(CompletionStage<RegionSnapshot> read) {
    cluster.world.await(read).close();
  }

  private LockInfo blocked(CompletionStage<RegionSnapshot> read) {
    try {
      finish(read);
    } catch (CompletionException thrown) {
      if (thrown.getCause() instanceof ReadBlockedException blocked) {
        return ReplicaReads.lockIn(blocked.guardResponse());
      }
      throw thrown;
    }
    throw new AssertionError("the read was not blocked");
  }

  private static byte[] keys(ReadView view) {
    return ReplicaReads.describeKeys(List.of(KEY), view);
  }

  private static byte[] all(ReadView view) {
    return ReplicaReads.describeRanges(List.of(KeyRange.ALL), view);
  }

  private static Lock lock(long start, long minCommit) {
    return Lock.twoPhase(LockType.PUT, KEY, start, 3_000, Bytes.ofUtf8("v"), 1, minCommit);
  }
}
