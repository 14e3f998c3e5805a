package io.arrowraft.kv.txn;

import static io.arrowraft.kv.txn.TransactionFixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.region.KeySpace;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the timestamps at which the statements of a pessimistic transaction lock keys. */
class LockTimestampTest {
  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final KvClient client = cluster.client();
  private PessimisticTransaction transaction;

  @BeforeEach
  void runFirstStatement() {
    cluster.split(KeySpace.TRANSACTIONAL, "c");
    commit("c", "old");
    transaction = world.await(client.beginPessimistic());
    world.await(transaction.getForUpdate(key("a")));
  }

  @Test
  void laterStatementsFetchNoTimestamp() {
    Timestamp before = world.await(client.timestamp());
    world.await(transaction.insert(key("b"), key("new")));
    assertThat(world.await(transaction.getForUpdate(key("c")))).contains(key("old"));

    assertThat(world.await(client.timestamp()).logical()).isEqualTo(before.logical() + 1);
  }

  @Test
  void readsValueThatWasCommittedAfterThePreviousStatement() {
    commit("c", "new");

    assertThat(world.await(transaction.batchGetForUpdate(List.of(key("b"), key("c")))))
        .isEqualTo(Map.of(key("c"), key("new")));
  }

  @Test
  void rejectsInsertOfKeyThatWasCommittedAfterThePreviousStatement() {
    commit("b", "new");

    assertThatThrownBy(() -> world.await(transaction.insert(key("b"), key("mine"))))
        .isInstanceOf(InvalidRequestException.class);
  }

  @Test
  void delayedReleaseOfFailedStatementKeepsTheLockOfTheNextStatement() {
    cluster.fault("KVPessimisticRollback", Fault.LOSE_REQUEST);
    assertThatThrownBy(() -> world.await(transaction.insert(key("c"), key("mine"))))
        .isInstanceOf(InvalidRequestException.class);

    world.await(transaction.getForUpdate(key("c")));
    world.await(client.transactions().idle());

    assertThat(cluster.calls("KVPessimisticRollback")).isGreaterThan(1);
    assertThat(cluster.locks()).isEqualTo(2);
  }

  private void commit(String key, String value) {
    OptimisticTransaction other = world.await(client.begin());
    other.put(key(key), key(value));
    world.await(other.commit());
  }
}
