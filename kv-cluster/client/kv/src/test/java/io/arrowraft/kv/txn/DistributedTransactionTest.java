package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.region.KeySpace;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class DistributedTransactionTest extends DistributedFixture {
  @Test
  void commitsWritesOfThreeClientsFromFourthClient() {
    cluster.split(KeySpace.TRANSACTIONAL, "c", "e");
    DistributedTransaction driver = begin(3);
    write(driver, 0, 1, "a=1", "b=1");
    write(driver, 1, 1, "c=2", "d=2");
    write(driver, 2, 1, "e=3", "f=3");
    assertThat(everything()).as("before the commit").isEmpty();

    DistributedTransaction fourth = world.await(cluster.client().joinDistributed(driver.state()));
    Timestamp committed = world.await(fourth.commit());

    assertThat(committed).isGreaterThan(driver.timestamp());
    assertThat(everything()).isEqualTo("a=1 b=1 c=2 d=2 e=3 f=3");
    driver.close();
  }

  @Test
  void resolvesLocksInAllRegionsWithoutKeyList() {
    cluster.split(KeySpace.TRANSACTIONAL, "c", "e");
    DistributedTransaction driver = begin(1);
    write(driver, 0, 1, "a=1", "b=1", "c=1", "d=1", "e=1", "f=1");
    world.await(driver.commit());
    world.await(client.transactions().idle());

    assertThat(cluster.locks()).isZero();
    assertThat(cluster.calls("KvCommit"))
        .as("only the primary key is committed explicitly")
        .isOne();
  }

  @Test
  void readersDoNotWaitForLongRunningTransaction() {
    put("a", "old");
    DistributedTransaction driver = begin(1);
    write(driver, 0, 1, "a=new");
    world.advance(Duration.ofHours(3));

    Timestamp before = world.await(client.timestamp());
    assertThat(read("a")).isEqualTo("old");
    assertThat(world.await(client.timestamp()).physicalMillis() - before.physicalMillis())
        .isLessThan(100);
    assertThat(world.await(driver.commit())).isGreaterThan(before);
    assertThat(read("a")).isEqualTo("new");
  }

  @Test
  void rollsBackTransactionOfCrashedDriverOnConflict() {
    DistributedTransaction driver = begin(2);
    write(driver, 0, 1, "a=lost");
    driver.close(); // simulates a crash: only stops the heartbeats
    world.advance(Duration.ofMinutes(1));

    put("a", "next");
    assertThat(everything()).isEqualTo("a=next");
    assertFails(ErrorCode.TRANSACTION_ABORTED, () -> write(driver, 1, 1, "b=late"));
    assertFails(ErrorCode.TRANSACTION_ABORTED, () -> world.await(driver.commit()));
    assertThat(everything()).isEqualTo("a=next");
  }

  @Test
  void timesOutWriterBlockedByLockOfLiveDistributedTransaction() {
    DistributedTransaction driver = begin(1);
    write(driver, 0, 1, "a=1");
    assertThatThrownBy(() -> put("a", "2")).isInstanceOf(LockConflictException.class);
  }

  @Test
  void failsPrewriteOnConflictWithNewerCommit() {
    DistributedTransaction driver = begin(1);
    put("b", "newer");
    TaskWriteSet task = task(driver, 0, 1);
    assertThatThrownBy(() -> world.await(prewrite(task, "a=1", "b=1")))
        .isInstanceOfSatisfying(
            TransactionAbortedException.class,
            lost -> {
              assertThat(lost.code()).isEqualTo(ErrorCode.WRITE_CONFLICT);
              assertThat(lost.key()).contains(key("b"));
            });
    world.await(driver.rollback());
    world.await(client.transactions().idle());
    assertThat(everything()).isEqualTo("b=newer");
    assertThat(cluster.locks()).isZero();
  }

  @Test
  void rejectsDuplicateInsertFromAnyTask() {
    DistributedTransaction driver = begin(3);
    TaskWriteSet first = task(driver, 1, 1);
    world.await(insert(first, "a"));
    assertFails(ErrorCode.KEY_EXISTS, () -> world.await(insert(first, "a")));
    for (int writeSet : new int[] {0, 2}) {
      TaskWriteSet other = task(driver, writeSet, 1);
      assertFails(ErrorCode.KEY_EXISTS, () -> world.await(insert(other, "a")));
    }
  }

  @Test
  void rejectsCommitUntilAllTasksHaveFinished() {
    DistributedTransaction driver = begin(2);
    write(driver, 0, 1, "a=1");
    world.await(prewrite(task(driver, 1, 1), "b=1"));
    assertThatThrownBy(() -> world.await(driver.commit())).hasMessageContaining("Task 1");
    assertThat(everything()).isEmpty();

    write(driver, 1, 2, "b=2");
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=1 b=2");
  }

  @Test
  void returnsCommitTimestampWhenCommitIsRepeatedAfterLostResponse() {
    DistributedTransaction driver = begin(1);
    write(driver, 0, 1, "a=1");
    cluster.fault("KvCommit", Fault.LOSE_ANSWER);
    for (int i = 0; i < 500; i++) {
      cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    }
    CompletableFuture<Timestamp> unanswered = driver.commit();
    world.advance(client.options().timeouts().stall());
    assertThatThrownBy(() -> world.await(unanswered)).isInstanceOf(OutcomeUnknownException.class);

    Timestamp committed = world.await(driver.commit());
    assertThat(world.await(client.snapshotAt(committed).get(key("a")))).contains(key("1"));
    assertThat(world.await(client.snapshotAt(committed.previous()).get(key("a")))).isEmpty();
  }

  @Test
  void rejectsWritesAndCommitAfterRollback() {
    DistributedTransaction driver = begin(1);
    TaskWriteSet task = task(driver, 0, 1);
    world.await(prewrite(task, "a=1"));
    world.await(driver.rollback());
    CompletableFuture<Void> late = prewrite(task, "b=1").thenCompose(done -> task.finish());
    assertThatThrownBy(() -> world.await(late)).isInstanceOf(ArrowraftException.class);
    assertFails(ErrorCode.TRANSACTION_ABORTED, () -> world.await(driver.commit()));
    assertThat(everything()).isEmpty();
  }

  @Test
  void rejectsInvalidArguments() {
    DistributedTransaction driver = begin(1);
    TaskWriteSet task = task(driver, 0, 1);
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> task(driver, 1, 1));
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> prewrite(task, "zz=1"));
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> task.prewrite(begin()));
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> task.part().commit());
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> client.joinDistributed(new byte[] {9}));
    assertFails(ErrorCode.INVALID_ARGUMENT, () -> client.joinDistributed(new byte[] {1, 0}));
  }

  static void assertFails(ErrorCode code, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            ArrowraftException.class, failed -> assertThat(failed.code()).isEqualTo(code));
  }
}
