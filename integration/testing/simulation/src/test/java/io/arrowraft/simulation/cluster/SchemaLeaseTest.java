package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.LatestValue;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests, in simulated time, that a schema change waits for exactly the leases that are in use. */
class SchemaLeaseTest {
  private static final String TABLE = "shop.items";
  private static final Duration NO_WAIT = Duration.ofMillis(200);
  private static final Duration MOST_OF_LEASE = SchemaLease.LENGTH.minus(NO_WAIT);

  private final SimulatedWorld world = new SimulatedWorld(1, WorldOptions.calm());
  private final SimulatedCluster cluster = new SimulatedCluster(world, ClusterOptions.defaults());
  private final AsyncClient owner = cluster.clients().get(0).client();
  private final AsyncClient other = cluster.clients().get(1).client();

  @BeforeEach
  void createTable() {
    world.runFor(Duration.ofSeconds(20));
    await(create());
  }

  @Test
  void changesDoNotWaitForFinishedTransactionsOfOwnClient() {
    TableHandle table = await(owner.tables().open(TABLE));
    await(table.autoCommit().insert(table.row(1L, 1L)));

    assertThat(timeOf(addIndex())).isLessThan(NO_WAIT);
    assertThat(isIndexed(1)).isTrue();
    assertThat(timeOf(truncate())).isLessThan(NO_WAIT);
    await(table.autoCommit().insert(table.row(2L, 2L)));
    assertThat(isIndexed(2)).isTrue();
    assertThat(timeOf(recreate())).isLessThan(NO_WAIT);
  }

  @Test
  void changeDoesNotWaitForFailedTaskOfOwnClient() {
    TableHandle table = await(owner.tables().open(TABLE));
    await(table.autoCommit().insert(table.row(1L, 1L)));
    DistributedTransaction statement =
        await(owner.beginDistributed(await(owner.timestamp()), 1, List.of(table.range())));
    TaskWriteSet task = await(statement.writeSet(0, 1));
    OptimisticTransaction part = task.part();
    await(table.insert(part, table.row(1L, 2L)));
    assertThatThrownBy(() -> await(task.prewrite(part))).hasMessageContaining("already has a row");
    await(statement.rollback());

    assertThat(timeOf(addIndex())).isLessThan(NO_WAIT);
  }

  @Test
  void otherClientReleasesItsLeaseWhenItIsNotified() {
    TableHandle table = await(other.tables().open(TABLE));
    await(table.autoCommit().insert(table.row(1L, 1L)));
    assertThat(timeOf(addIndex())).isLessThan(NO_WAIT);
    await(table.autoCommit().insert(table.row(2L, 2L)));
    assertThat(isIndexed(2)).isTrue();
    assertThat(timeOf(recreate())).isLessThan(NO_WAIT);
  }

  @Test
  void changeWaitsOnceForLeaseOfUnresponsiveClient() {
    await(other.tables().open(TABLE));
    cluster.clients().get(1).crash(false);
    assertThat(timeOf(addIndex())).isBetween(MOST_OF_LEASE, SchemaLease.LENGTH.plus(NO_WAIT));
  }

  @Test
  void reuseOfNameWaitsForLeaseOfUnresponsiveClient() {
    await(other.tables().open(TABLE));
    cluster.clients().get(1).crash(false);

    assertThat(timeOf(recreate())).isGreaterThan(MOST_OF_LEASE);
  }

  @Test
  void changeWaitsForUnfinishedWriterOfOwnClient() {
    TableHandle table = await(owner.tables().open(TABLE));
    OptimisticTransaction writer = await(owner.begin());
    await(table.insert(writer, table.row(1L, 1L)));

    CompletableFuture<Void> added = addIndex();
    world.runFor(Duration.ofSeconds(1));
    await(writer.commit());
    await(added);

    assertThat(isIndexed(1)).isTrue();
  }

  @Test
  void transactionThatHasOnlyReadCannotCommitUnderRevokedLease() {
    TableHandle table = await(owner.tables().open(TABLE));
    OptimisticTransaction late = await(owner.begin());
    await(table.get(late, 1L));
    assertThat(timeOf(addIndex())).isLessThan(NO_WAIT);

    await(table.insert(late, table.row(1L, 1L)));

    assertThatThrownBy(() -> await(late.commit()))
        .hasCauseInstanceOf(TransactionAbortedException.class);
  }

  @Test
  void changeWaitsForLeaseThatRestartedPlacementDriverHasForgotten() {
    TableHandle table = await(other.tables().open(TABLE));
    cluster.placement().get(0).restartGracefully();
    await(addIndex());

    await(table.autoCommit().insert(table.row(1L, 1L)));

    assertThat(isIndexed(1)).isTrue();
  }

  @Test
  void indexContainsRowThatIsInsertedAtAnyPointOfItsCreation() {
    long id = 0;
    for (AsyncClient writer : List.of(owner, other)) {
      TableHandle table = await(writer.tables().open(TABLE));
      for (int millis = -6; millis < 60; millis += 3) {
        world.runFor(SchemaLease.LENGTH);
        CompletableFuture<Void> added = millis < 0 ? null : addIndex();
        world.runFor(Duration.ofMillis(Math.max(millis, 0)));
        CompletableFuture<?> inserted = table.autoCommit().insert(table.row(++id, id));
        world.runFor(Duration.ofMillis(Math.max(-millis, 0)));
        await(added == null ? addIndex() : added);
        await(inserted);

        assertThat(isIndexed(id)).as("insert after %d ms", millis).isTrue();
        await(owner.tables().alter().dropIndex(TABLE, "by_stock").thenCompose(SchemaJob::done));
      }
    }
  }

  @Test
  void readWithoutTimestampDetectsChangeAfterClockJumpEndsItsLease() {
    TableHandle table = await(other.tables().open(TABLE));
    await(table.autoCommit().insert(table.row(1L, 1L)));
    TableSchema old = table.schema();
    Supplier<CompletableFuture<LatestValue>> read =
        () -> other.transactions().getLatest(table.rowKey(1L), "");
    assertThat(await(table.getLatest(old, read)).value()).isPresent();

    for (SimulatedMachine member : cluster.placement()) {
      world.network().cut(member.node(), cluster.clients().get(1).node());
      member.node().skewWall(Duration.ofSeconds(5));
    }
    world.runFor(NO_WAIT);
    await(truncate());

    assertThat(table.isLeased(old)).as("by the reader's own clock").isTrue();
    assertThat(await(table.getLatest(old, read)).isKnown()).isFalse();
  }

  @Test
  void readWithoutTimestampEndsWithRevocationOrExpiryOfItsLease() {
    TableHandle table = await(other.tables().open(TABLE));
    Supplier<CompletableFuture<LatestValue>> read =
        () -> other.transactions().getLatest(table.rowKey(1L), "");
    await(table.autoCommit().insert(table.row(1L, 1L)));
    TableSchema old = table.schema();
    await(truncate());
    assertThat(await(table.getLatest(old, read)).isKnown()).isFalse();

    await(table.autoCommit().insert(table.row(1L, 2L)));
    assertThat(await(table.getLatest(table.schema(), read)).value()).isPresent();
    world.runFor(SchemaLease.LENGTH.plus(NO_WAIT));
    assertThat(await(table.getLatest(table.schema(), read)).isKnown()).isFalse();
  }

  private CompletableFuture<Void> truncate() {
    return owner.tables().alter().truncate(TABLE).thenCompose(SchemaJob::done);
  }

  private CompletableFuture<TableSchema> create() {
    return owner
        .tables()
        .createTable(
            TableDefinition.named(TABLE)
                .required("id", DataType.BIGINT)
                .column("stock", DataType.BIGINT)
                .primaryKey("id")
                .build());
  }

  private CompletableFuture<TableSchema> recreate() {
    return owner.tables().dropTable(TABLE).thenCompose(dropped -> create());
  }

  private CompletableFuture<Void> addIndex() {
    return owner
        .tables()
        .alter()
        .addIndex(TABLE, new TableDefinition.IndexDefinition("by_stock", true, List.of("stock")))
        .thenCompose(SchemaJob::done);
  }

  private boolean isIndexed(long stock) {
    TableHandle table = await(owner.tables().open(TABLE));
    return await(table.index("by_stock").get(await(owner.snapshot()), stock)).isPresent();
  }

  private Duration timeOf(CompletableFuture<?> operation) {
    long start = world.nowNanos();
    await(operation);
    return Duration.ofNanos(world.nowNanos() - start);
  }

  private <T> T await(CompletableFuture<T> operation) {
    assertThat(world.runUntil(operation::isDone, Duration.ofSeconds(60))).isTrue();
    return operation.join();
  }
}
