package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.LockConflictException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.CrashingConnections;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.proto.kvrpcpb.PrimaryMismatch;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LockTest extends TransactionFixture {
  @Test
  void readerPushesMinCommitTsOfLiveWriterInsteadOfWaiting() {
    put("a", "old");
    OptimisticTransaction writer = begin();
    writer.put(key("a"), key("new"));
    cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    CompletableFuture<Timestamp> commit = writer.commit();
    world.advance(Duration.ofMillis(50));
    assertThat(cluster.locks()).isEqualTo(1);
    assertThat(read("a")).isEqualTo("old");
    Timestamp read = world.await(client.timestamp());
    assertThat(world.await(commit)).isGreaterThan(read);
    assertThat(read("a")).isEqualTo("new");
    assertThat(world.await(client.snapshotAt(read).get(key("a")))).contains(key("old"));
  }

  @Test
  void rollsBackExpiredLocksOfCrashedClient() {
    put("a", "old");
    crashBeforeCommit("a", "b");
    assertThat(cluster.locks()).isEqualTo(2);
    OptimisticTransaction next = begin();
    next.put(key("a"), key("new"));
    next.put(key("b"), key("new"));
    Timestamp start = next.timestamp();
    Timestamp committed = world.await(next.commit());
    assertThat(committed.physicalMillis() - start.physicalMillis()).isBetween(2000L, 6000L);
    assertThat(read("b")).isEqualTo("new");
    world.await(client.transactions().idle());
    assertThat(cluster.locks()).isZero();
  }

  @Test
  void readerCommitsSecondariesOfCommittedTransaction() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    OptimisticTransaction transaction = world.await(cluster.client().begin());
    transaction.put(key("a"), key("1"));
    transaction.put(key("b"), key("2"));
    for (int i = 0; i < 50; i++) {
      // The primary's commit succeeds, but the secondary's commit is always lost.
      cluster.fault("KvCommit", i == 0 ? null : Fault.LOSE_REQUEST);
    }
    world.await(transaction.commit());
    assertThat(cluster.locks()).isEqualTo(1);
    assertThat(read("b")).isEqualTo("2");
    assertThat(cluster.locks()).isZero();
  }

  @Test
  void leavesNoLocksAfterAbort() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    OptimisticTransaction loser = begin();
    loser.put(key("a"), key("1"));
    loser.put(key("b"), key("2"));
    put("b", "first");
    assertThatThrownBy(() -> world.await(loser.commit()))
        .isInstanceOf(TransactionAbortedException.class);
    world.await(client.transactions().idle());
    assertThat(cluster.locks()).isZero();
  }

  @Test
  void abortsCommitAfterAnotherTransactionRolledItBack() {
    OptimisticTransaction slow = begin();
    slow.put(key("a"), key("slow"));
    for (int i = 0; i < 2; i++) {
      cluster.fault("KvCommit", Fault.LOSE_REQUEST);
      cluster.fault("KvTxnHeartBeat", Fault.LOSE_REQUEST);
    }
    CompletableFuture<Timestamp> commit = slow.commit();
    world.advance(Duration.ofSeconds(4));
    put("a", "fast");
    assertThatThrownBy(() -> world.await(commit)).isInstanceOf(TransactionAbortedException.class);
    assertThat(read("a")).isEqualTo("fast");
  }

  @Test
  void extendsLockTtlByTransactionAge() {
    put("a", "old");
    OptimisticTransaction slow = begin();
    slow.put(key("a"), key("new"));
    world.advance(Duration.ofMinutes(1));
    cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    CompletableFuture<Timestamp> commit = slow.commit();
    world.advance(Duration.ofSeconds(1));
    assertThat(read("a")).isEqualTo("old");
    world.await(commit);
    assertThat(read("a")).isEqualTo("new");
  }

  @Test
  void heartbeatsKeepLongCommitAlive() {
    OptimisticTransaction large = begin();
    for (int i = 0; i < 10; i++) {
      large.put(key("k" + i), Bytes.wrap(new byte[5000]));
    }
    world.advance(Duration.ofSeconds(30));
    for (int i = 0; i < 3; i++) {
      cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    }
    CompletableFuture<Timestamp> commit = large.commit();
    world.advance(Duration.ofSeconds(11));
    assertThat(cluster.calls("KvTxnHeartBeat")).isPositive();
    assertThat(world.await(commit)).isGreaterThan(large.timestamp());
  }

  @Test
  void timesOutWaitingForLiveLock() {
    OptimisticTransaction holder = begin();
    for (int i = 0; i < 10; i++) {
      holder.put(key("k" + i), Bytes.wrap(new byte[5000]));
    }
    for (int i = 0; i < 50; i++) {
      cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    }
    CompletableFuture<Timestamp> held = holder.commit();
    world.advance(Duration.ofMillis(100));
    OptimisticTransaction waiter = begin();
    waiter.put(key("k1"), key("x"));
    assertThatThrownBy(() -> world.await(waiter.commit()))
        .isInstanceOf(LockConflictException.class);
    assertThatThrownBy(() -> world.await(held)).isInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void treatsReportedLockAsAliveEvenWithZeroTtl() {
    CheckTxnStatusResponse fresh =
        CheckTxnStatusResponse.newBuilder()
            .setLockTtl(0)
            .setLockInfo(LockInfo.newBuilder().setLockVersion(7))
            .build();
    assertThat(LockResolver.interpret(LockInfo.getDefaultInstance(), fresh))
        .isEqualTo(new TransactionStatus.Alive(false));
  }

  /**
   * Correctness rule 46: a key that is not the primary says nothing about the transaction's
   * outcome.
   */
  @Test
  void doesNotTreatPrimaryMismatchAsRollback() {
    CheckTxnStatusResponse mismatch =
        CheckTxnStatusResponse.newBuilder()
            .setError(
                KeyError.newBuilder()
                    .setPrimaryMismatch(
                        PrimaryMismatch.newBuilder()
                            .setLockInfo(LockInfo.newBuilder().setLockVersion(7))))
            .build();
    LockInfo prewritten = LockInfo.newBuilder().setLockType(Op.Put).build();
    assertThat(LockResolver.interpret(prewritten, mismatch))
        .isEqualTo(new TransactionStatus.Alive(false));
    LockInfo stale = LockInfo.newBuilder().setLockType(Op.PessimisticLock).build();
    assertThat(LockResolver.interpret(stale, mismatch))
        .as("the transaction has since chosen another primary")
        .isEqualTo(new TransactionStatus.Unlocked());
  }

  @Test
  void keepsLocksOfSingleKeyTransactionAliveWhileCommitRequestIsDelayed() {
    OptimisticTransaction slow = begin();
    slow.put(key("a"), key("1"));
    cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    CompletableFuture<Timestamp> committed = slow.commit();
    world.advance(Duration.ofSeconds(4));
    assertThat(read("a")).isNull();

    world.await(committed);
    assertThat(read("a")).isEqualTo("1");
  }

  @Test
  void closeWaitsForOperationsAndFailsThoseThatHang() {
    OptimisticTransaction transaction = begin();
    transaction.put(key("a"), key("1"));
    CompletableFuture<Timestamp> committed = transaction.commit();
    cluster.before("KvGet", () -> cluster.stop(2));
    for (int i = 0; i < 20; i++) {
      cluster.fault("KvGet", Fault.LOSE_REQUEST);
    }
    CompletableFuture<Optional<Bytes>> hanging =
        client.snapshotAt(transaction.timestamp()).get(key("a"));
    world.await(client.closeAsync());
    assertThat(world.await(committed)).isNotNull();
    assertThat(hanging).isCompletedExceptionally();
  }

  @Test
  void closeWaitsForSecondaryCommits() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    OptimisticTransaction transaction = begin();
    transaction.put(key("a"), key("1"));
    transaction.put(key("b"), key("2"));
    world.await(transaction.commit());
    world.await(client.closeAsync());
    assertThat(cluster.locks()).isZero();
  }

  private void crashBeforeCommit(String... keys) {
    CrashingConnections connections = cluster.connections();
    connections.crashAtFirst("KvCommit");
    KvClient other = cluster.client(connections, ClientOptions.of(FakeCluster.PD_ADDRESS));
    OptimisticTransaction transaction = world.await(other.begin());
    for (String each : keys) {
      transaction.put(key(each), key("lost"));
    }
    transaction.commit();
    world.advance(Duration.ofMillis(20));
  }
}
