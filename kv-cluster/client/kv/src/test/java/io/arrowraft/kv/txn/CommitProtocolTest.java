package io.arrowraft.kv.txn;

import static io.arrowraft.kv.txn.TransactionFixture.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.CommitModes;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.client.options.LockWaitPolicy;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.fake.CrashingConnections;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.errorpb.RegionNotFound;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Tests one-phase and async commit, and their fallback to two-phase commit. */
class CommitProtocolTest {
  private static final ClientOptions EARLY =
      ClientOptions.of(FakeCluster.PD_ADDRESS).withCommits(CommitModes.early());

  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final KvClient client = cluster.client(EARLY);

  @Test
  void commitsSingleRegionTransactionInOnePhase() {
    Timestamp committed = put("1", "a", "b");
    assertThat(cluster.calls("KvCommit")).isZero();
    assertThat(cluster.locks()).isZero();
    assertThat(world.await(client.snapshotAt(committed).get(key("b")))).contains(key("1"));
    assertThat(world.await(client.snapshotAt(committed.previous()).get(key("b")))).isEmpty();
  }

  @Test
  void acknowledgedAsyncCommitOfLostClientBlocksNoWaitLocksOnlyBriefly() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    CrashingConnections connections = cluster.connections();
    connections.crashAtFirst("KvCommit");
    PessimisticTransaction lost =
        world.await(cluster.client(connections, EARLY).beginPessimistic());
    world.await(lost.put(key("a"), key("1")));
    world.await(lost.put(key("b"), key("1")));
    world.await(lost.commit());
    long committedMillis = world.await(client.timestamp()).physicalMillis();

    PessimisticTransaction next = world.await(client.beginPessimistic());

    assertThat(world.await(next.batchGetForUpdate(List.of(key("a")), LockWaitPolicy.NOWAIT)))
        .containsEntry(key("a"), key("1"));
    assertThat(
            Duration.ofMillis(world.await(client.timestamp()).physicalMillis() - committedMillis))
        .isLessThan(LockTimes.defaults().managedTtl().dividedBy(2));
  }

  @Test
  void transactionThatEnablesOneRoundCommitNeedsNoCommitRequestWithinOneRegion() {
    KvClient twoPhase = cluster.client(ClientOptions.of(FakeCluster.PD_ADDRESS));
    for (String value : new String[] {"1", "2"}) {
      PessimisticTransaction transaction = world.await(twoPhase.beginPessimistic());
      transaction.enableOneRoundCommit();
      world.await(transaction.put(key("a"), key(value)));
      world.await(transaction.put(key("b"), key(value)));
      if (value.equals("2")) {
        cluster.before("KvPrewrite", () -> cluster.split(KeySpace.TRANSACTIONAL, "b"));
      }
      world.await(transaction.commit());
      world.await(twoPhase.transactions().idle());

      assertThat(cluster.calls("KvCommit")).isEqualTo(value.equals("1") ? 0 : 2);
      assertThat(cluster.locks()).isZero();
      assertThat(read("a") + read("b")).isEqualTo(value + value);
    }
  }

  @Test
  void usesAsyncCommitForMultiRegionTransaction() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    put("1", "a", "b");
    assertThat(cluster.calls("KvCommit")).isLessThan(2);
    assertThat(read("a") + read("b")).isEqualTo("11");
    world.await(client.transactions().idle());
    assertThat(cluster.locks()).isZero();
  }

  @Test
  void readsThroughLocksOfOwnAcknowledgedCommitWithoutWaiting() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    cluster.busyFor(CommitRequest.class::isInstance);
    Timestamp committed = put("1", "a", "b");

    assertThat(read("a") + read("b")).isEqualTo("11");
    assertThat(world.await(client.snapshotAt(committed.previous()).get(key("a")))).isEmpty();
    assertThat(cluster.locks()).isEqualTo(2);
    assertThat(cluster.calls("KvCheckTxnStatus")).isZero();
  }

  @Test
  void commitsAtomicallyWhenRegionSplitsDuringPrewrite() {
    world.await(client.snapshotAt(world.await(client.timestamp())).get(key("a")));
    cluster.before("KvPrewrite", () -> cluster.split(KeySpace.TRANSACTIONAL, "b"));
    put("1", "a", "b");
    world.await(client.transactions().idle());
    assertThat(cluster.locks()).isZero();
    assertThat(read("a") + read("b")).isEqualTo("11");
  }

  @Test
  void ordersCommitAfterPreviouslyAcknowledgedCommits() {
    OptimisticTransaction early = world.await(client.begin());
    early.put(key("a"), key("1"));
    Timestamp other = put("2", "b");
    assertThat(world.await(early.commit())).isGreaterThan(other);
  }

  @Test
  void fetchesOnlyStartTimestampWhenTransactionBodyCompletesImmediately() {
    Timestamp other = put("2", "b");
    Timestamp before = world.await(client.timestamp());
    Timestamp start =
        world.await(
            client.retrying(
                transaction -> {
                  transaction.put(key("a"), key("1"));
                  return CompletableFuture.completedFuture(transaction.timestamp());
                }));
    Timestamp after = world.await(client.timestamp());
    assertThat(after.logical() - before.logical()).isEqualTo(2);
    assertThat(start).isGreaterThan(other);
    assertThat(world.await(client.snapshotAt(start).get(key("a")))).isEmpty();
    assertThat(read("a")).isEqualTo("1");
    assertThat(cluster.calls("KvCommit")).isZero();
  }

  @Test
  void commitsInOnePhaseWhenTransactionBodyTakesFiveSeconds() {
    world.await(
        client.retrying(
            transaction -> {
              transaction.put(key("a"), key("1"));
              CompletableFuture<Void> late = new CompletableFuture<>();
              client
                  .transactions()
                  .calls()
                  .loop()
                  .schedule(Duration.ofSeconds(5), () -> late.complete(null));
              return late;
            }));
    assertThat(read("a")).isEqualTo("1");
    assertThat(cluster.calls("KvCommit")).isZero();
  }

  @Test
  void retriesOnePhaseCommitAfterLostResponse() {
    cluster.fault("KvPrewrite", Fault.LOSE_ANSWER);
    put("1", "a");
    assertThat(read("a")).isEqualTo("1");
    assertThat(cluster.calls("KvCommit")).isZero();
  }

  @Test
  void reportsUnknownOutcomeWhenAllOnePhaseResponsesAreLost() {
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.put(key("a"), key("1"));
    cluster.fault("KvPrewrite", Fault.LOSE_ANSWER);
    for (int i = 0; i < 50; i++) {
      cluster.fault("KvPrewrite", Fault.LOSE_REQUEST);
    }
    assertThatThrownBy(() -> world.await(transaction.commit()))
        .isInstanceOf(OutcomeUnknownException.class);
    cluster.clearFaults();
    assertThat(read("a")).isEqualTo("1");
    assertThat(cluster.calls("KvBatchRollback")).isZero();
  }

  @Test
  void reportsUnknownOutcomeWhenRegionLookupFailsAfterLostResponse() {
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.put(key("a"), key("1"));
    cluster.fault("KvPrewrite", Fault.LOSE_ANSWER);
    cluster.regionError(
        "KvPrewrite",
        Error.newBuilder().setRegionNotFound(RegionNotFound.newBuilder()).build(),
        cluster::stopPlacementDriver);
    assertThatThrownBy(() -> world.await(transaction.commit()))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.calls("KvPrewrite")).isEqualTo(2);
    assertThat(cluster.calls("KvBatchRollback")).isZero();
  }

  /**
   * Regression test for simulation seed 200642: a committed transaction was reported as aborted.
   */
  @Test
  void reportsUnknownOutcomeWhenSafePointPassesAfterLostResponse() {
    put("0", "a");
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.delete(key("a"));
    cluster.fault("KvPrewrite", Fault.LOSE_ANSWER);
    CompletableFuture<Timestamp> commit = transaction.commit();
    world.advance(Duration.ofMillis(100));
    cluster.collect(world.await(client.timestamp()));
    assertThatThrownBy(() -> world.await(commit)).isInstanceOf(OutcomeUnknownException.class);
    assertThat(read("a")).isNull();
    assertThat(cluster.calls("KvBatchRollback")).isZero();
  }

  /**
   * Key a is inserted and deleted, so it gets only an existence check. A conflict on that key does
   * not reveal whether the first prewrite committed.
   */
  @Test
  void detectsCommittedFirstAttemptWhenRetryIsRejected() {
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.insert(key("a"), key("passing"));
    transaction.delete(key("a"));
    transaction.put(key("b"), key("1"));
    cluster.fault("KvPrewrite", Fault.LOSE_ANSWER);
    CompletableFuture<Timestamp> commit = transaction.commit();
    world.advance(Duration.ofMillis(100));
    put("2", "a");
    Timestamp committed = world.await(commit);
    assertThat(read("a") + read("b")).isEqualTo("21");
    assertThat(world.await(client.snapshotAt(committed).get(key("b")))).contains(key("1"));
    assertThat(world.await(client.snapshotAt(committed.previous()).get(key("b")))).isEmpty();
  }

  @Test
  void abortsWhenFirstAttemptWasLostAndRetryIsRejected() {
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.insert(key("a"), key("passing"));
    transaction.delete(key("a"));
    transaction.put(key("b"), key("1"));
    cluster.fault("KvPrewrite", Fault.LOSE_REQUEST);
    CompletableFuture<Timestamp> commit = transaction.commit();
    world.advance(Duration.ofMillis(100));
    put("2", "a");
    assertThatThrownBy(() -> world.await(commit)).isInstanceOf(TransactionAbortedException.class);
    assertThat(read("b")).isNull();
  }

  @Test
  void returnsOriginalOnePhaseCommitTimestampWhenPrewriteIsRetriedAfterSplit() {
    CommitModes early = CommitModes.early();
    KvClient other =
        cluster.client(
            EARLY.withCommits(
                new CommitModes(
                    true,
                    false,
                    early.asyncKeysMax(),
                    early.asyncKeyBytesMax(),
                    early.laterAtMost())));
    OptimisticTransaction transaction = world.await(other.begin());
    transaction.put(key("a"), key("1"));
    transaction.put(key("b"), key("1"));
    cluster.fault("KvPrewrite", Fault.LOSE_ANSWER);
    cluster.before("KvPrewrite", () -> cluster.split(KeySpace.TRANSACTIONAL, "b"));
    Timestamp committed = world.await(transaction.commit());
    assertThat(world.await(other.snapshotAt(committed).get(key("b")))).contains(key("1"));
    assertThat(world.await(other.snapshotAt(committed.previous()).get(key("b")))).isEmpty();
  }

  @Test
  void ordersCommitAfterInnerTransactionAwaitedByTransactionBody() {
    AtomicReference<Timestamp> other = new AtomicReference<>();
    world.await(
        client.retrying(
            transaction -> {
              transaction.put(key("a"), key("1"));
              return client
                  .begin()
                  .thenCompose(
                      inner -> {
                        inner.put(key("b"), key("1"));
                        return inner.commit();
                      })
                  .thenAccept(other::set);
            }));
    assertThat(world.await(client.snapshotAt(other.get()).get(key("a")))).isEmpty();
    assertThat(read("a")).isEqualTo("1");
  }

  @Test
  void abortsOnConflictEvenAfterLostResponse() {
    OptimisticTransaction late = world.await(client.begin());
    late.put(key("a"), key("2"));
    put("1", "a");
    cluster.fault("KvPrewrite", Fault.LOSE_ANSWER);
    assertThatThrownBy(() -> world.await(late.commit()))
        .isInstanceOf(TransactionAbortedException.class);
  }

  @Test
  void fallsBackToTwoPhaseCommitWhenStoreTimestampExceedsMaxCommitTs() {
    Timestamp now = world.await(client.timestamp());
    Timestamp ahead = Timestamp.of(now.physicalMillis() + 5_000, 0);
    world.await(client.snapshotAt(ahead).get(key("a")));
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.put(key("b"), key("1"));
    world.await(transaction.commit());
    assertThat(cluster.calls("KvCommit")).isEqualTo(1);
    assertThat(read("b")).isEqualTo("1");
  }

  /**
   * Correctness rule 41: if one region falls back to two-phase commit, the transaction must not
   * count as committed asynchronously, because no other client could determine that outcome.
   */
  @Test
  void usesTwoPhaseCommitForAllRegionsWhenOneRegionRejectsAsyncCommit() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    Timestamp now = world.await(client.timestamp());
    cluster.before("KvPrewrite", () -> {});
    cluster.before(
        "KvPrewrite", () -> cluster.read("z", Timestamp.of(now.physicalMillis() + 60_000, 0)));
    for (int i = 0; i < 60; i++) {
      cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    }
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.put(key("a"), key("1"));
    transaction.put(key("b"), key("1"));

    assertThatThrownBy(() -> world.await(transaction.commit()))
        .isInstanceOf(OutcomeUnknownException.class);
    assertThat(cluster.locks()).isEqualTo(2);
  }

  @Test
  void recoversAsyncCommitOfCrashedClientFromSecondaries() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    CrashingConnections connections = cluster.connections();
    connections.crashAtFirst("KvCommit");
    KvClient other = cluster.client(connections, EARLY);
    OptimisticTransaction transaction = world.await(other.begin());
    transaction.put(key("a"), key("1"));
    transaction.put(key("b"), key("1"));
    world.await(transaction.commit());
    assertThat(cluster.locks()).isEqualTo(2);

    world.advance(Duration.ofSeconds(10));
    assertThat(read("b")).isEqualTo("1");
    assertThat(read("a")).isEqualTo("1");
    assertThat(cluster.locks()).isZero();
  }

  @Test
  void rollsBackPartiallyPrewrittenAsyncCommit() {
    cluster.split(KeySpace.TRANSACTIONAL, "b");
    cluster.before("KvPrewrite", () -> {});
    for (int i = 0; i < 60; i++) {
      cluster.fault("KvPrewrite", Fault.LOSE_REQUEST);
    }
    OptimisticTransaction transaction = world.await(client.begin());
    transaction.put(key("a"), key("1"));
    transaction.put(key("b"), key("1"));
    assertThatThrownBy(() -> world.await(transaction.commit()))
        .isInstanceOf(OutcomeUnknownException.class);
    cluster.clearFaults();
    world.advance(Duration.ofSeconds(10));
    assertThat(read("a")).isNull();
    assertThat(read("b")).isNull();
    assertThat(cluster.locks()).isZero();
  }

  private Timestamp put(String value, String... keys) {
    OptimisticTransaction transaction = world.await(client.begin());
    for (String each : keys) {
      transaction.put(key(each), key(value));
    }
    return world.await(transaction.commit());
  }

  private String read(String key) {
    return world
        .await(world.await(client.snapshot()).get(key(key)))
        .map(TransactionFixture::text)
        .orElse(null);
  }
}
