package io.arrowraft.kv.txn;

import static io.arrowraft.kv.txn.DistributedTransactionTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests keys that one task of a distributed transaction deletes and another task writes. */
class DeferredKeyWritesTest extends DistributedFixture {
  /**
   * Prewrites the given writes from a single write buffer.
   *
   * @param writes {@code -a} deletes key a; {@code a=1} stores a value once the key has been
   *     deleted
   */
  private CompletableFuture<Void> exchange(TaskWriteSet writeSet, String... writes) {
    OptimisticTransaction part = writeSet.part();
    for (String write : writes) {
      if (write.startsWith("-")) {
        part.delete(key(write.substring(1)));
      } else {
        String[] sides = write.split("=", 2);
        part.insertOnceDeleted(key(sides[0]), key(sides[1]));
      }
    }
    return writeSet.prewrite(part);
  }

  private void finished(DistributedTransaction of, int writeSet, long attempt, String... writes) {
    TaskWriteSet task = task(of, writeSet, attempt);
    world.await(exchange(task, writes));
    world.await(task.finish());
  }

  @Test
  void swapsKeysBetweenTwoTasks() {
    put("a", "1");
    put("b", "2");
    DistributedTransaction driver = begin(2);
    finished(driver, 0, 1, "-a", "b=1");
    finished(driver, 1, 1, "a=2", "-b");
    world.await(driver.commit());
    world.await(client.transactions().idle());
    assertThat(everything()).isEqualTo("a=2 b=1");
    assertThat(cluster.locks()).isZero();
  }

  @Test
  void swapsKeysWithinOneTask() {
    put("a", "1");
    put("b", "2");
    DistributedTransaction driver = begin(1);
    TaskWriteSet task = task(driver, 0, 1);
    world.await(exchange(task, "-a", "b=1", "a=3"));
    world.await(exchange(task, "-b"));
    world.await(task.finish());
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=3 b=1");
  }

  @Test
  void failsCommitWhenReusedKeyIsNotDeleted() {
    put("a", "1");
    DistributedTransaction driver = begin(2);
    finished(driver, 0, 1, "-a");
    finished(driver, 0, 2); // the write set is already finished
    finished(driver, 1, 1, "b=2");
    assertFails(ErrorCode.KEY_EXISTS, () -> world.await(driver.commit()));
    world.await(driver.rollback());
    assertThat(everything()).isEqualTo("a=1");
  }

  @Test
  void failsCommitWhenTaskRetryUndidDeleteOfReusedKey() {
    put("a", "1");
    DistributedTransaction driver = begin(2);
    world.await(exchange(task(driver, 0, 1), "-a"));
    finished(driver, 0, 2);
    finished(driver, 1, 1, "a=2");
    assertFails(ErrorCode.KEY_EXISTS, () -> world.await(driver.commit()));
  }

  @Test
  void failsCommitWhenTwoTasksReuseSameKey() {
    put("a", "1");
    DistributedTransaction driver = begin(3);
    finished(driver, 0, 1, "-a");
    finished(driver, 1, 1, "a=2");
    finished(driver, 2, 1, "a=2");
    assertFails(ErrorCode.KEY_EXISTS, () -> world.await(driver.commit()));
  }

  @Test
  void discardsDeferredWritesOfFailedAttempt() {
    put("a", "1");
    put("b", "2");
    DistributedTransaction driver = begin(2);
    TaskWriteSet lost = task(driver, 1, 1);
    world.await(exchange(lost, "a=lost"));
    world.await(exchange(lost, "b=lost"));
    finished(driver, 1, 2, "b=kept");
    finished(driver, 0, 1, "-a", "-b");
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("b=kept");
  }

  @Test
  void completesConcurrentCommitsDespiteLostRequests() {
    put("a", "1");
    put("b", "2");
    DistributedTransaction driver = begin(2);
    finished(driver, 0, 1, "-a", "b=1");
    finished(driver, 1, 1, "a=2", "-b");
    for (int request = 0; request < 6; request++) {
      cluster.fault("KvFlush", request % 2 == 0 ? Fault.LOSE_ANSWER : Fault.LOSE_REQUEST);
    }
    DistributedTransaction other = world.await(cluster.client().joinDistributed(driver.state()));
    CompletableFuture<?> first = driver.commit();
    world.await(other.commit());
    world.await(first);
    assertThat(everything()).isEqualTo("a=2 b=1");
  }

  @Test
  void allowsDuplicateDeletesButNotDuplicatePutsAcrossTasks() {
    put("a", "1");
    put("b", "1");
    DistributedTransaction driver = begin(2);
    finished(driver, 0, 1, "-a");
    finished(driver, 1, 1, "-a");
    DistributedTransaction second = begin(2);
    write(second, 0, 1, "b=2");
    TaskWriteSet task = task(second, 1, 1);
    assertFails(ErrorCode.KEY_EXISTS, () -> world.await(prewrite(task, "b=3")));
    world.await(driver.commit());
    assertThat(everything()).doesNotContain("a=");
  }

  @Test
  void nonDistributedTransactionMustDeleteKeyPassedToInsertOnceDeleted() {
    put("a", "1");
    OptimisticTransaction exchange = world.await(client.begin());
    exchange.insertOnceDeleted(key("a"), key("2"));
    exchange.delete(key("a"));
    world.await(exchange.commit());
    OptimisticTransaction keeps = world.await(client.begin());
    keeps.insertOnceDeleted(key("a"), key("3"));
    assertFails(ErrorCode.KEY_EXISTS, () -> world.await(keeps.commit()));
    assertThat(everything()).isEqualTo("a=2");
  }
}
