package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.BY_CITY;
import static io.arrowraft.catalog.SchemaChangeFixture.BY_MAIL;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.keysOf;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.change.JobProgress;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.catalog.reclaim.DeleteRangeTasks;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.fake.CrashingConnections;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.PausedConnections;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the parallel backfill of an index from several regions. */
class ParallelBackfillTest {
  private static final int ROWS = 8000;

  private final SchemaChangeFixture fixture = new SchemaChangeFixture();

  private TableHandle people(long... splits) {
    TableHandle people = fixture.people(ROWS);
    fixture.splitAt(people, splits);
    return people;
  }

  private void awaitBackfill(SchemaJob job, long rows) {
    JobProgress progress = fixture.world.await(job.progress());
    while (progress.state() != SchemaState.BACKFILL || progress.rowsDone() < rows) {
      fixture.world.advance(Duration.ofMillis(2));
      progress = fixture.world.await(job.progress());
    }
  }

  /** Returns the duration of the backfill in milliseconds, excluding the schema change steps. */
  private static long millis(long... splits) {
    ParallelBackfillTest test = new ParallelBackfillTest();
    test.people(splits);
    SchemaJob job = test.fixture.world.await(test.fixture.tables.alter().addIndex(PEOPLE, BY_MAIL));
    test.awaitBackfill(job, 1);
    long begun = test.fixture.world.wallMillis();
    while (test.fixture.world.await(job.progress()).rowsDone() < ROWS) {
      test.fixture.world.advance(Duration.ofMillis(1));
    }
    long taken = test.fixture.world.wallMillis() - begun;
    test.fixture.world.await(job.done());
    assertThat(test.fixture.world.await(job.progress()).rowsDone()).isEqualTo(ROWS);
    test.fixture.assertIndexesMatchRows();
    test.fixture.assertNoLeftovers();
    return taken;
  }

  @Test
  void backfillsRegionsInParallel() {
    assertThat(millis(1000, 2000, 3000, 4000, 5000, 6000, 7000)).isLessThan(millis() / 2);
  }

  @Test
  void detectsDuplicatesAcrossRegions() {
    TableHandle people = people(1000, 2000, 3000);
    fixture.world.await(people.autoCommit().upsert(person(3900, "m20", "x")));
    assertFails(
        () -> fixture.finish(fixture.tables.alter().addIndex(PEOPLE, BY_MAIL)),
        ErrorCode.SCHEMA_CHANGE_FAILED,
        "primary key (20)",
        "primary key (3900)",
        "m20");
    fixture.assertEmpty(TableKeys.indexRange(people.schema().tableId(), 1));
    fixture.assertNoLeftovers();
  }

  @Test
  void removesEntriesOfCancelledBackfill() {
    TableHandle people = people(1000, 2000, 3000);
    SchemaJob job = fixture.world.await(fixture.tables.alter().addIndex(PEOPLE, BY_MAIL));
    awaitBackfill(job, 300);
    fixture.world.await(job.cancel());
    assertFails(() -> fixture.world.await(job.done()), ErrorCode.SCHEMA_CHANGE_FAILED, "cancelled");
    assertThat(fixture.reopened().schema().indexes()).isEmpty();
    fixture.assertNoLeftovers();
    fixture.assertEmpty(TableKeys.indexRange(people.schema().tableId(), 1));
  }

  @Test
  void newOwnerResumesEachBackfillRangeFromSavedProgress() {
    people(1000, 2000, 3000);
    CrashingConnections connections = fixture.cluster.connections();
    AsyncClient owner =
        TestClients.of(fixture.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS));
    SchemaJob job = fixture.world.await(owner.tables().alter().addIndex(PEOPLE, BY_MAIL));
    awaitBackfill(job, 500);
    connections.crashAfterCalls(5);
    fixture.world.advance(Duration.ofSeconds(1));
    JobProgress left = fixture.world.await(fixture.tables.changes().progress(job.id()));
    assertThat(left.rowsDone()).isBetween(500L, ROWS - 1L);
    long scans = fixture.cluster.calls("KvScan");

    fixture.world.await(fixture.tables.changes().runToCompletion(job.id()));

    JobProgress done = fixture.world.await(fixture.tables.changes().progress(job.id()));
    assertThat(done.rowsDone()).as("no row is read twice").isEqualTo(ROWS);
    assertThat(fixture.cluster.calls("KvScan")).isGreaterThan(scans);
    fixture.assertIndexesMatchRows();
    fixture.assertNoLeftovers();
  }

  @Test
  void delayedBackfillBatchWritesNothingAfterTableIsDropped() {
    TableHandle people = fixture.people(200);
    PausedConnections connections = fixture.cluster.pausing();
    AsyncClient slow =
        TestClients.of(fixture.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS));
    SchemaJob job = fixture.world.await(slow.tables().alter().addIndex(PEOPLE, BY_CITY));
    while (fixture.world.await(fixture.tables.changes().progress(job.id())).state()
        != SchemaState.BACKFILL) {
      fixture.world.advance(Duration.ofMillis(1));
    }
    connections.pauseAt("KvPrewrite");
    fixture.world.advance(Duration.ofMillis(50));
    assertThat(connections.isPaused()).isTrue();
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    DeleteRangeTasks reclaims = new DeleteRangeTasks(fixture.client.transactions());
    fixture.world.await(reclaims.sweep());
    fixture.world.advance(SchemaLease.LENGTH.plusSeconds(1));
    fixture.cluster.passSafePoint(fixture.world.await(fixture.client.timestamp()));
    assertThat(fixture.world.await(reclaims.sweep())).isZero();

    connections.resume();
    fixture.world.advance(Duration.ofSeconds(30));

    assertFails(() -> fixture.world.await(job.done()), ErrorCode.SCHEMA_CHANGE_FAILED, "dropped");
    assertThat(fixture.stored(keysOf(people.schema().tableId()))).isZero();
    fixture.assertNoLeftovers();
  }
}
