package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.Limits;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/**
 * Tests pessimistic transactions whose caller issues the next call without waiting for the previous
 * one.
 */
class UnawaitedCallsTest extends TransactionFixture {
  private PessimisticTransaction beginPessimistic() {
    return world.await(client.beginPessimistic());
  }

  private static void assertFails(ThrowingCallable call, ErrorCode code) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            ArrowraftException.class, failure -> assertThat(failure.code()).isEqualTo(code));
  }

  private void assertNoLocksRemain() {
    world.advance(Duration.ofSeconds(2));
    world.await(client.transactions().idle());
    assertThat(cluster.locks()).isZero();
  }

  // Commit.

  @Test
  void commitIncludesPendingPuts() {
    PessimisticTransaction transaction = beginPessimistic();
    transaction.put(key("a"), key("1"));
    transaction.put(key("b"), key("2"));
    world.await(transaction.commit());
    assertThat(read("a") + read("b")).isEqualTo("12");
    assertNoLocksRemain();
  }

  @Test
  void commitFailsWhenPendingWriteFails() {
    put("a", "old");
    PessimisticTransaction transaction = beginPessimistic();
    transaction.insert(key("a"), key("new"));
    transaction.put(key("b"), key("2"));
    CompletableFuture<Timestamp> commit = transaction.commit();
    assertFails(() -> world.await(commit), ErrorCode.KEY_EXISTS);
    assertThat(read("a")).isEqualTo("old");
    assertThat(read("b")).isNull();
    assertNoLocksRemain();
  }

  @Test
  void callsSeeEarlierPendingWrites() {
    PessimisticTransaction transaction = beginPessimistic();
    transaction.put(key("a"), key("1"));
    CompletableFuture<Optional<Bytes>> read = transaction.get(key("a"));
    CompletableFuture<Void> again = transaction.insert(key("a"), key("2"));
    CompletableFuture<Void> deleted = transaction.delete(key("a"));
    CompletableFuture<Optional<Bytes>> locked = transaction.getForUpdate(key("a"));
    assertThat(world.await(read)).contains(key("1"));
    assertFails(() -> world.await(again), ErrorCode.KEY_EXISTS);
    world.await(deleted);
    assertThat(world.await(locked)).isEmpty();
    world.await(transaction.commit());
    assertThat(read("a")).isNull();
  }

  @Test
  void rejectsSavepointWhileWriteIsPending() {
    PessimisticTransaction transaction = beginPessimistic();
    Savepoint before = transaction.savepoint();
    CompletableFuture<Savepoint> after =
        transaction.put(key("a"), key("1")).thenApply(done -> transaction.savepoint());
    assertFails(transaction::savepoint, ErrorCode.INVALID_ARGUMENT);
    assertFails(() -> transaction.rollbackTo(before), ErrorCode.INVALID_ARGUMENT);
    transaction.rollbackTo(world.await(after));
    world.await(transaction.commit());
    assertThat(read("a")).isEqualTo("1");
  }

  // Rollback.

  @Test
  void acquiresNoLockAfterRollbackDuringLockWait() {
    PessimisticTransaction holder = beginPessimistic();
    world.await(holder.put(key("b"), key("1")));
    PessimisticTransaction waiter = beginPessimistic();
    world.await(waiter.put(key("a"), key("2")));
    CompletableFuture<Optional<Bytes>> waiting = waiter.getForUpdate(key("b"));
    CompletableFuture<Void> next = waiter.put(key("c"), key("2"));
    world.advance(Duration.ofMillis(100));
    waiting.cancel(false);
    waiter.rollback();
    world.await(holder.commit());
    assertFails(() -> world.await(next), ErrorCode.TRANSACTION_FINISHED);
    assertNoLocksRemain();
    assertThat(read("a")).isNull();
  }

  @Test
  void releasesLockThatWasInFlightAtRollback() {
    PessimisticTransaction transaction = beginPessimistic();
    CompletableFuture<Void> put = transaction.put(key("a"), key("1"));
    while (cluster.locks() == 0) {
      world.advance(Duration.ofMillis(1));
    }
    transaction.rollback();
    assertFails(() -> world.await(put), ErrorCode.TRANSACTION_FINISHED);
    assertNoLocksRemain();
  }

  // Rejection and close.

  @Test
  void releasesLocksWhenCommitIsRejectedByOperationLimit() {
    KvClient busy = cluster.client(withOperations(3));
    PessimisticTransaction transaction = world.await(busy.beginPessimistic());
    world.await(transaction.put(key("a"), key("1")));
    for (int i = 0; i < 3; i++) {
      cluster.fault("KvGet", Fault.LOSE_REQUEST);
    }
    List<CompletableFuture<Optional<Bytes>>> reads =
        List.of(transaction.get(key("x")), transaction.get(key("y")), transaction.get(key("z")));
    assertFails(() -> world.await(transaction.commit()), ErrorCode.CLIENT_BUSY);
    reads.forEach(world::await);
    assertNoLocksRemain();
    assertThat(read("a")).isNull();
  }

  private static ClientOptions withOperations(int limit) {
    Limits limits = Limits.defaults();
    return ClientOptions.of(FakeCluster.PD_ADDRESS)
        .withLimits(
            new Limits(
                limits.keyBytesMax(),
                limits.valueBytesMax(),
                limits.batchBytesMax(),
                limits.batchKeysMax(),
                limits.scanRowsPerRequest(),
                limits.scanRowsMax(),
                limits.transactionBytesMax(),
                limits.requestsInFlightMax(),
                limits.regionsCachedMax(),
                limits.statusesCachedMax(),
                limits.backgroundCommitsMax(),
                limits.transactionAttemptsMax(),
                limit));
  }

  @Test
  void releasesLocksOfOpenTransactionsOnClose() {
    KvClient closing = cluster.client();
    PessimisticTransaction open = world.await(closing.beginPessimistic());
    world.await(open.put(key("a"), key("1")));
    PessimisticTransaction committing = world.await(closing.beginPessimistic());
    committing.put(key("b"), key("2"));
    CompletableFuture<Timestamp> commit = committing.commit();
    world.await(closing.closeAsync());
    assertThat(commit).isCompleted();
    assertThat(cluster.locks()).isZero();
    assertThat(read("b")).isEqualTo("2");
  }
}
