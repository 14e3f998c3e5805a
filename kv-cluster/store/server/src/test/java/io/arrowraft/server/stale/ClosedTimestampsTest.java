package io.arrowraft.server.stale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.peer.RegionConfig;
import io.arrowraft.server.peer.RegionTestCluster;
import io.arrowraft.server.peer.RegionTestCluster.Node;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionSnapshot;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.server.txn.TimestampSync;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when a replica may serve a stale read (correctness rule 77). */
class ClosedTimestampsTest {
  private static final Duration ROUNDS = Duration.ofSeconds(3);

  private final RegionTestCluster cluster = RegionTestCluster.started(1, RegionConfig.defaults());
  private final Map<Long, TimestampCloser> closers = new TreeMap<>();
  private final Map<Long, MemoryLocks> locks = new TreeMap<>();
  private final Set<Long> unreachable = new TreeSet<>();
  private Node leader;
  private Node follower;
  private long issued;
  private int raftMessages;

  @BeforeEach
  void start() {
    cluster.mustPut(1, "a", "1");
    leader = cluster.leaderOf(1);
    follower = cluster.followersOf(1).get(0);
    for (Node node : cluster.nodes.values()) {
      locks.put(node.id, new MemoryLocks());
      TimestampSync sync = new TimestampSync(node.regions(), locks.get(node.id), this::timestamp);
      closers.put(
          node.id, new TimestampCloser(node.regions(), locks.get(node.id), sync, loop(node)));
    }
    cluster.tap(envelope -> raftMessages += envelope.groupId() == 1 ? 1 : 0);
  }

  private EventLoop loop(Node node) {
    return cluster.world.environment(node.life).loops().newLoop("closed-timestamps");
  }

  private CompletableFuture<Long> timestamp() {
    return CompletableFuture.completedFuture(++issued);
  }

  private void startRounds(Node node) {
    ClosedTimestamps.Links links =
        new ClosedTimestamps.Links(
            0,
            this::timestamp,
            (store, request) ->
                unreachable.contains(store)
                    ? new CompletableFuture<>()
                    : closers.get(store).close(request));
    new ClosedTimestamps(node.regions(), closers.get(node.id), links, loop(node), cluster.world)
        .list(0);
  }

  /** Returns whether a replica serves a timestamp from now after a few rounds, without waiting. */
  private boolean closesLaterTimestamp(Node node) {
    long now = ++issued;
    cluster.world.run(ROUNDS);
    return serves(node, now);
  }

  private boolean serves(Node node, long timestamp) {
    RegionContext stale =
        cluster
            .request(node, 1)
            .staleAt(Context.newBuilder().setStaleRead(true).build(), timestamp);
    CompletableFuture<RegionSnapshot> read = node.regions().snapshot(stale).toCompletableFuture();
    read.thenAccept(RegionSnapshot::close);
    return read.isDone() && !read.isCompletedExceptionally();
  }

  @Test
  void hibernatingReplicasServeClosedTimestampsWithoutRaftMessages() {
    cluster.world.run(Duration.ofSeconds(10));
    raftMessages = 0;
    startRounds(follower);
    startRounds(leader);

    assertThat(closesLaterTimestamp(follower)).isTrue();
    assertThat(closesLaterTimestamp(leader)).isTrue();
    assertThat(raftMessages).isZero();
    assertThat(locks.get(leader.id).maxTimestamp()).isPositive();
    assertThat(serves(follower, ++issued)).isFalse();
  }

  /** TiKV's clients set the flag without listing closed timestamps, so no round runs for them. */
  @Test
  void followerRedirectsAStaleReadThatIsNotClosedUnlessItIsAlsoAReplicaRead() {
    assertThatThrownBy(staleRead(follower, false)::join)
        .isInstanceOfSatisfying(
            RegionErrorException.class,
            rejected ->
                assertThat(rejected.error().getNotLeader().getLeader().getStoreId())
                    .isEqualTo(leader.id));
    assertThat(staleRead(leader, false)).isCompleted();
    assertThat(staleRead(follower, true)).isCompleted();
  }

  private CompletableFuture<Void> staleRead(Node node, boolean replicaRead) {
    RegionContext address = cluster.request(node, 1);
    Context context =
        Context.newBuilder()
            .setRegionId(1)
            .setRegionEpoch(address.epoch())
            .setPeer(address.peer())
            .setStaleRead(true)
            .setReplicaRead(replicaRead)
            .build();
    RegionContext request =
        RegionContext.of(context, address.deadline()).staleAt(context, ++issued);
    CompletableFuture<Void> read =
        node.regions().snapshot(request).thenAccept(RegionSnapshot::close).toCompletableFuture();
    cluster.world.run(Duration.ofSeconds(1));
    assertThat(read).isDone();
    return read;
  }

  @Test
  void leaderWithoutLeaseNeedsAllVoters() {
    unreachable.add(cluster.followersOf(1).get(1).id);
    startRounds(follower);
    cluster.mustPut(1, "a", "2");
    assertThat(closesLaterTimestamp(follower)).as("with a lease").isTrue();

    cluster.world.run(Duration.ofSeconds(10));
    assertThat(closesLaterTimestamp(follower)).isFalse();
  }

  @Test
  void laggingReplicaKeepsItsEarlierTimestamp() {
    startRounds(follower);
    long before = ++issued;
    cluster.world.run(ROUNDS);
    cluster.isolate(follower);
    cluster.mustPut(1, "a", "2");

    assertThat(closesLaterTimestamp(follower)).isFalse();
    assertThat(serves(follower, before)).isTrue();
    cluster.heal();
    cluster.awaitReplicasEqual(1);
    assertThat(closesLaterTimestamp(follower)).isTrue();
  }

  @Test
  void commitThatIsBeingReplicatedDelaysTheTimestamp() {
    Bytes key = Bytes.ofUtf8("k");
    startRounds(follower);
    MemoryLocks.Held held =
        locks
            .get(leader.id)
            .hold(key, max -> Lock.twoPhase(LockType.PUT, key, 1, 3_000, key, 1, max + 1));

    assertThat(closesLaterTimestamp(follower)).isFalse();
    held.close();
    assertThat(closesLaterTimestamp(follower)).isTrue();
  }

  @Test
  void timestampDoesNotApplyToAnotherRange() {
    startRounds(follower);
    long before = ++issued;
    cluster.world.run(ROUNDS);
    unreachable.add(leader.id);
    cluster.split(1, "m");
    cluster.awaitReplicasEqual(1);

    assertThat(serves(follower, before)).isFalse();
  }
}
