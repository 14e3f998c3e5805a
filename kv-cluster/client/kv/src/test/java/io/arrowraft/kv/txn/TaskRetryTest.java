package io.arrowraft.kv.txn;

import static io.arrowraft.kv.txn.DistributedTransactionTest.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.PausedConnections;
import io.arrowraft.proto.kvrpcpb.CommandPri;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests tasks of a distributed transaction that are attempted several times: exactly one attempt
 * commits, and no write of the other attempts does.
 */
class TaskRetryTest extends DistributedFixture {
  @Test
  void ignoresAttemptAfterWriteSetHasFinished() {
    DistributedTransaction driver = begin(1);
    write(driver, 0, 1, "a=first", "b=first");
    TaskWriteSet again = task(driver, 0, 2);
    assertThat(again.isFinished()).isTrue();
    world.await(prewrite(again, "a=second", "c=second"));
    world.await(again.finish());

    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=first b=first");
  }

  @Test
  void sendsRowsWithLowPriorityAndCommitsWithNormalPriority() {
    DistributedTransaction driver = begin(1);
    TaskWriteSet task = task(driver, 0, 1);
    cluster.priorities().clear();
    world.await(prewrite(task, "a=first"));
    assertThat(cluster.priorities()).contains(CommandPri.Low);
    world.await(task.finish());

    cluster.priorities().clear();
    world.await(driver.commit());
    assertThat(cluster.priorities()).containsExactly(CommandPri.Normal);
  }

  @Test
  void discardsWritesOfFailedAttempt() {
    put("b", "before");
    DistributedTransaction driver = begin(1);
    TaskWriteSet lost = task(driver, 0, 1);
    world.await(prewrite(lost, "a=lost", "b=lost"));
    world.await(prewrite(lost, "c=lost"));
    write(driver, 0, 2, "a=kept", "d=kept");

    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=kept b=before d=kept");
  }

  @Test
  void failsSupersededAttemptAndDiscardsItsWrites() {
    DistributedTransaction driver = begin(1);
    TaskWriteSet slow = task(driver, 0, 1);
    world.await(prewrite(slow, "a=slow"));
    TaskWriteSet fast = task(driver, 0, 2);
    assertFails(ErrorCode.SHARE_TAKEN_OVER, () -> world.await(prewrite(slow, "b=slow")));
    world.await(prewrite(fast, "c=quick"));
    world.await(fast.finish());

    world.await(driver.commit());
    assertThat(everything()).isEqualTo("c=quick");
  }

  /**
   * Late writes can come from an executor that was presumed dead but only paused, or from a queued
   * request.
   */
  @Test
  void discardsLateWritesOfSupersededAttempt() {
    DistributedTransaction driver = begin(1);
    PausedConnections sleeping = cluster.pausing();
    CompletableFuture<Void> late = sleepBeforeWriting(sleeping, driver, "a=late", "b=late");
    write(driver, 0, 2, "a=kept");
    sleeping.resume();
    world.await(late);

    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=kept");
  }

  @Test
  void discardsWritesThatArriveAfterCommit() {
    DistributedTransaction driver = begin(1);
    PausedConnections sleeping = cluster.pausing();
    CompletableFuture<Void> late = sleepBeforeWriting(sleeping, driver, "a=late", "b=late");
    write(driver, 0, 2, "a=kept");
    world.await(driver.commit());
    world.await(client.transactions().idle());
    sleeping.resume();
    world.await(late);

    assertThat(everything()).isEqualTo("a=kept");
    assertThat(cluster.locks()).isZero();
    assertFails(ErrorCode.TRANSACTION_FINISHED, () -> task(driver, 0, 3));
  }

  private CompletableFuture<Void> sleepBeforeWriting(
      PausedConnections connections, DistributedTransaction driver, String... pairs) {
    TaskWriteSet sleeper =
        task(cluster.client(connections, ClientOptions.of(FakeCluster.PD_ADDRESS)), driver, 0, 1);
    // Pause after the attempt has logged its keys and before it locks them.
    cluster.before("KvBufferBatchGet", () -> connections.pauseAt("KvFlush"));
    CompletableFuture<Void> late = prewrite(sleeper, pairs);
    world.advance(Duration.ofMillis(100));
    assertThat(connections.isPaused()).isTrue();
    return late;
  }

  @Test
  void reportsTakeoverInsteadOfDuplicateKeyToSupersededAttempt() {
    DistributedTransaction driver = begin(1);
    PausedConnections sleeping = cluster.pausing();
    TaskWriteSet lost =
        task(cluster.client(sleeping, ClientOptions.of(FakeCluster.PD_ADDRESS)), driver, 0, 1);
    cluster.before("KvBufferBatchGet", () -> sleeping.pauseAt("KvFlush"));
    CompletableFuture<Void> late = insert(lost, "a");
    world.advance(Duration.ofMillis(100));
    world.await(insert(task(driver, 0, 2), "a"));
    sleeping.resume();
    assertFails(ErrorCode.SHARE_TAKEN_OVER, () -> world.await(late));
  }

  @Test
  void takeoverDoesNotAffectKeysOfOtherTasks() {
    DistributedTransaction driver = begin(2);
    TaskWriteSet first = task(driver, 0, 1);
    world.await(insert(first, "a"));
    for (long attempt = 1; attempt < 4; attempt++) {
      TaskWriteSet again = task(driver, 1, attempt);
      assertFails(ErrorCode.KEY_EXISTS, () -> world.await(insert(again, "a")));
    }
    TaskWriteSet other = task(driver, 1, 4);
    world.await(insert(other, "b"));
    world.await(other.finish());
    world.await(first.finish());

    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=1 b=1");
  }

  @Test
  void allowsKeyOfFailedAttemptToMoveToAnotherTask() {
    DistributedTransaction driver = begin(2);
    for (int writeSet : new int[] {0, 1}) {
      world.await(insert(task(driver, writeSet, 1), writeSet == 0 ? "a" : "b"));
    }
    TaskWriteSet[] next = {task(driver, 0, 2), task(driver, 1, 2)};
    world.await(insert(next[0], "b"));
    world.await(insert(next[1], "a"));
    world.await(next[0].finish());
    world.await(next[1].finish());

    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=1 b=1");
  }

  @Test
  void completesWriteSetWhoseAttemptCrashedWhileFinishing() {
    DistributedTransaction driver = begin(1);
    PausedConnections dying = cluster.pausing();
    TaskWriteSet first =
        task(cluster.client(dying, ClientOptions.of(FakeCluster.PD_ADDRESS)), driver, 0, 1);
    world.await(prewrite(first, "a=first"));
    cluster.before("KvBufferBatchGet", () -> dying.pauseAt("KvFlush"));
    CompletableFuture<Void> never = first.finish();
    world.advance(Duration.ofMillis(100));
    assertThat(never).isNotDone();
    write(driver, 0, 2, "a=second");

    world.await(driver.commit());
    assertThat(everything()).as("no log entries remain").isEqualTo("a=first");
  }

  @Test
  void taskCommitsDespiteLostFlushAndReadResponses() {
    DistributedTransaction driver = begin(1);
    TaskWriteSet task = task(driver, 0, 1);
    cluster.fault("KvFlush", Fault.LOSE_ANSWER);
    cluster.fault("KvBufferBatchGet", Fault.LOSE_ANSWER);
    world.await(prewrite(task, "a=1", "b=1"));
    cluster.fault("KvFlush", Fault.LOSE_ANSWER);
    world.await(task.finish());
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=1 b=1");
  }

  @Test
  void insertFailsOnExistingKeyThatFailedAttemptHadLocked() {
    put("a", "there");
    DistributedTransaction driver = begin(1);
    world.await(prewrite(task(driver, 0, 1), "a=lost"));
    TaskWriteSet next = task(driver, 0, 2);
    OptimisticTransaction part = next.part();
    part.insert(key("a"), key("new"));
    assertFails(ErrorCode.KEY_EXISTS, () -> world.await(next.prewrite(part)));
  }

  @Test
  void lockOnlyMutationDoesNotUndoEarlierPutOfSameTask() {
    DistributedTransaction driver = begin(1);
    TaskWriteSet task = task(driver, 0, 1);
    world.await(prewrite(task, "a=1"));
    OptimisticTransaction part = task.part();
    part.lock(key("a"));
    part.lock(key("b"));
    world.await(task.prewrite(part));
    world.await(task.finish());
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=1");
  }

  @Test
  void abandonFreesKeysForOtherTasks() {
    DistributedTransaction driver = begin(2);
    TaskWriteSet failed = task(driver, 0, 1);
    world.await(insert(failed, "a"));
    world.await(failed.abandon());
    assertFails(ErrorCode.TRANSACTION_FINISHED, () -> world.await(failed.finish()));
    TaskWriteSet other = task(driver, 1, 1);
    world.await(insert(other, "a"));
    world.await(other.finish());
    write(driver, 0, 2);
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=1");
  }

  @Test
  void abandonDoesNotUndoLaterOrFinishedAttempt() {
    DistributedTransaction driver = begin(1);
    TaskWriteSet slow = task(driver, 0, 1);
    TaskWriteSet later = task(driver, 0, 2);
    world.await(prewrite(later, "a=1"));
    world.await(slow.abandon());
    world.await(later.finish());
    world.await(later.abandon());
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=1");
  }

  @Test
  void repeatedAttemptOfFinishedTaskSucceedsOnlyWithSameInputDigest() {
    DistributedTransaction driver = begin(1);
    PausedConnections dying = cluster.pausing();
    TaskWriteSet first =
        task(cluster.client(dying, ClientOptions.of(FakeCluster.PD_ADDRESS)), driver, 0, 1);
    world.await(prewrite(first, "a=first"));
    cluster.before("KvBufferBatchGet", () -> dying.pauseAt("KvFlush"));
    CompletableFuture<Void> never = first.finish(7);
    world.advance(Duration.ofMillis(100));
    assertThat(never).isNotDone();

    assertFails(ErrorCode.TRANSACTION_ABORTED, () -> world.await(task(driver, 0, 2).finish(8)));
    world.await(task(driver, 0, 3).finish(7));
    world.await(driver.commit());
    assertThat(everything()).isEqualTo("a=first");
  }
}
