package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.kv.region.KeySpace;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that readers do not wait for the locks of a large finished transaction to be resolved. */
class LargeTransactionLocksTest extends TransactionFixture {
  private static final int KEYS = 1100;
  private static final int LOST = 1000;

  @Test
  void readsThroughCommittedLocksThatCannotBeResolved() {
    put("k0", "old");
    put("kept", "old");
    commitOnlyPrimary();
    lose("KvResolveLock");
    SnapshotReader snapshot = world.await(client.snapshot());

    assertThat(read("k1")).isEqualTo("new");
    assertThat(read("k0")).as("deleted").isNull();
    assertThat(world.await(snapshot.batchGet(List.of(key("k0"), key("k2"), key("kept")))))
        .containsOnlyKeys(key("k2"), key("kept"));
    assertThat(world.await(world.await(client.snapshot()).scan(key("k"), key("l"), 3)).pairs())
        .extracting(pair -> text(pair.key()))
        .containsExactly("k1", "k10", "k100");
    assertThat(cluster.locks()).isEqualTo(KEYS);
  }

  @Test
  void ignoresLocksWhenReadingBeforeCommitTimestamp() {
    put("k1", "old");
    OptimisticTransaction large = large();
    SnapshotReader between = world.await(client.snapshot());
    commitOnlyPrimary(large);
    lose("KvResolveLock");

    assertThat(world.await(between.get(key("k1")))).contains(key("old"));
    assertThat(world.await(between.get(key("k2")))).isEmpty();
    assertThat(cluster.locks()).isEqualTo(KEYS);
  }

  @Test
  void resolvesLocksInBackgroundAfterRead() {
    commitOnlyPrimary();

    assertThat(read("k1")).isEqualTo("new");
    world.advance(Duration.ofMillis(100));

    assertThat(cluster.locks()).isZero();
  }

  @Test
  void changeQueryWaitsForLockResolution() {
    Timestamp before = world.await(client.timestamp());
    Timestamp committed = commitOnlyPrimary();
    cluster.fault("KvResolveLock", Fault.LOSE_REQUEST);

    ChangePage page =
        world.await(
            client
                .transactions()
                .changes(ChangeRange.of(key("k1"), Bytes.EMPTY, before, committed)));

    assertThat(page.changes()).first().extracting(CommittedChange::commit).isEqualTo(committed);
    assertThat(cluster.locks()).isZero();
  }

  private OptimisticTransaction large() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    OptimisticTransaction large = world.await(cluster.client().begin());
    large.put(key("a"), key("primary"));
    large.delete(key("k0"));
    for (int i = 1; i < KEYS; i++) {
      large.put(key("k" + i), key("new"));
    }
    return large;
  }

  private Timestamp commitOnlyPrimary() {
    return commitOnlyPrimary(large());
  }

  private Timestamp commitOnlyPrimary(OptimisticTransaction large) {
    cluster.fault("KvCommit", null);
    lose("KvCommit");
    return world.await(large.commit());
  }

  private void lose(String method) {
    for (int i = 0; i < LOST; i++) {
      cluster.fault(method, Fault.LOSE_REQUEST);
    }
  }
}
