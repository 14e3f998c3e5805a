package io.arrowraft.kv.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.CommitModes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests the commit side of correctness rule 52: no transaction commits at a timestamp above the
 * limit set by its {@code CommitFence}.
 */
class CommitFenceTest extends TransactionFixture {
  @Test
  void commitsAtLaterTimestampAfterExtendingFence() {
    OptimisticTransaction transaction = begin();
    Lease lease = lease(transaction);
    lease.mayBeExtended = true;
    transaction.put(key("a"), key("1"));

    Timestamp committed = world.await(transaction.commit());

    assertThat(lease.extensions).isOne();
    assertThat(committed.value()).isLessThanOrEqualTo(lease.newest).isGreaterThan(lease.begun);
    assertThat(read("a")).isEqualTo("1");
  }

  @Test
  void abortsBeforePrimaryCommitWhenFenceCannotBeExtended() {
    OptimisticTransaction transaction = begin();
    lease(transaction);
    transaction.put(key("a"), key("1"));

    assertIsAborted(transaction.commit());
    assertThat(cluster.calls("KvCommit")).isZero();
  }

  @Test
  void fallsBackToTwoPhaseCommitWhenStoreTimestampExceedsFence() {
    KvClient early =
        cluster.client(ClientOptions.of(FakeCluster.PD_ADDRESS).withCommits(CommitModes.early()));
    OptimisticTransaction transaction = world.await(early.begin());
    Lease lease = lease(transaction);
    lease.newest = Timestamp.of(transaction.timestamp().physicalMillis() + 100, 0).value();
    transaction.put(key("a"), key("1"));
    cluster.before("KvPrewrite", () -> cluster.read("z", new Timestamp(lease.newest + 1)));

    assertThat(world.await(transaction.commit()).value()).isLessThanOrEqualTo(lease.newest);
    assertThat(cluster.calls("KvCommit")).as("fell back to two-phase commit").isOne();
  }

  @Test
  void abortsWhenReaderPushesCommitPastFence() {
    OptimisticTransaction transaction = begin();
    Lease lease = lease(transaction);
    lease.newest = Long.MAX_VALUE;
    transaction.put(key("a"), key("1"));
    cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    CompletableFuture<Timestamp> commit = transaction.commit();
    world.advance(Duration.ofMillis(50));
    assertThat(cluster.locks()).isOne();
    lease.newest = world.await(client.timestamp()).value();
    assertThat(read("a")).isNull();

    assertIsAborted(commit);
    assertThat(lease.extensions).isOne();
  }

  /**
   * A distributed transaction checks its fences once its locks are in place, because later schema
   * changes wait for the locks.
   */
  @Test
  void abortsWriteSetWhoseFenceHasExpiredAfterPrewrite() {
    DistributedTransaction driver =
        world.await(
            client.beginDistributed(world.await(client.timestamp()), 1, List.of(KeyRange.ALL)));
    TaskWriteSet writeSet = world.await(driver.writeSet(0, 1));
    OptimisticTransaction part = writeSet.part();
    lease(part);
    part.put(key("a"), key("1"));

    assertIsAborted(writeSet.prewrite(part).thenCompose(done -> driver.commit()));
  }

  private void assertIsAborted(CompletableFuture<Timestamp> commit) {
    assertThatThrownBy(() -> world.await(commit))
        .isInstanceOfSatisfying(
            TransactionAbortedException.class,
            aborted -> assertThat(aborted.code()).isEqualTo(ErrorCode.SCHEMA_CHANGED));
    assertThat(read("a")).isNull();
  }

  /**
   * Adds a commit fence that allows no commit timestamp after the transaction's start timestamp.
   */
  private static Lease lease(OptimisticTransaction transaction) {
    long start = transaction.timestamp().value();
    return transaction.fence("table", Lease.class, () -> new Lease(start));
  }

  private static final class Lease implements CommitFence {
    private final long begun;
    private long newest;
    private boolean mayBeExtended;
    private int extensions;

    private Lease(long begun) {
      this.begun = begun;
      this.newest = begun;
    }

    @Override
    public long newestCommitTs() {
      return newest;
    }

    @Override
    public CompletableFuture<Void> extend() {
      extensions++;
      if (!mayBeExtended) {
        return CompletableFuture.failedFuture(
            new TransactionAbortedException(ErrorCode.SCHEMA_CHANGED, "the table has changed"));
      }
      newest = Long.MAX_VALUE;
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void beforeCommit() {}

    @Override
    public InvalidRequestException explain(InvalidRequestException keyExists) {
      return keyExists;
    }
  }
}
