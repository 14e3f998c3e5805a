package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.BY_CITY;
import static io.arrowraft.catalog.SchemaChangeFixture.BY_MAIL;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.CommitModes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.PausedConnections;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests correctness rule 52: no transaction commits with a schema that has been superseded. */
class SchemaFenceTest {
  private final SchemaChangeFixture fixture = new SchemaChangeFixture();
  private final PausedConnections connections = fixture.cluster.pausing();

  private AsyncClient writer(CommitModes commits) {
    return TestClients.of(
        fixture.cluster,
        connections,
        ClientOptions.of(FakeCluster.PD_ADDRESS).withCommits(commits));
  }

  /** Begins a transaction that inserts row 500, using the schema without the index. */
  private OptimisticTransaction begun(AsyncClient writer) {
    TableHandle people = fixture.world.await(writer.tables().open(PEOPLE));
    OptimisticTransaction transaction = fixture.world.await(writer.begin());
    fixture.world.await(people.insert(transaction, person(500, "m500", "late")));
    return transaction;
  }

  /**
   * Starts a commit, pauses it at the given request until an index has been added, and then resumes
   * it.
   */
  private CompletableFuture<Timestamp> commitAcrossSchemaChange(
      CommitModes commits, String request, TableDefinition.IndexDefinition index) {
    fixture.people(20);
    OptimisticTransaction transaction = begun(writer(commits));
    connections.pauseAt(request);
    CompletableFuture<Timestamp> commit = transaction.commit();
    fixture.finish(fixture.tables.alter().addIndex(PEOPLE, index));
    assertThat(connections.isPaused()).isTrue();
    connections.resume();
    return commit;
  }

  private void assertRowWasNotWritten() {
    fixture.world.await(fixture.client.transactions().idle());
    assertThat(fixture.world.await(fixture.reopened().get(fixture.snapshot(), 500L))).isEmpty();
    fixture.assertIndexesMatchRows();
  }

  @Test
  void abortsWriterPausedBeforePrewriteAcrossSchemaChange() {
    CompletableFuture<Timestamp> commit =
        commitAcrossSchemaChange(CommitModes.twoPhase(), "KvPrewrite", BY_CITY);
    assertFails(() -> fixture.world.await(commit), ErrorCode.SCHEMA_CHANGED, "version 1");
    assertRowWasNotWritten();
  }

  @Test
  void abortsWriterPausedBeforeCommitAcrossSchemaChange() {
    CompletableFuture<Timestamp> commit =
        commitAcrossSchemaChange(CommitModes.twoPhase(), "KvCommit", BY_CITY);
    assertFails(() -> fixture.world.await(commit), ErrorCode.TRANSACTION_ABORTED);
    assertRowWasNotWritten();
  }

  @Test
  void changeThatReadsNoRowsAlsoDecidesWriterPausedBeforeCommit() {
    fixture.people(20);
    OptimisticTransaction transaction = begun(writer(CommitModes.twoPhase()));
    connections.pauseAt("KvCommit");
    CompletableFuture<Timestamp> commit = transaction.commit();
    fixture.finish(fixture.tables.alter().addColumn(PEOPLE, SchemaChangeFixture.AGE));
    assertThat(connections.isPaused()).isTrue();
    connections.resume();

    assertFails(() -> fixture.world.await(commit), ErrorCode.TRANSACTION_ABORTED);
    assertRowWasNotWritten();
  }

  @Test
  void abortsDelayedOnePhaseCommitAfterSchemaLeaseExpires() {
    CompletableFuture<Timestamp> commit =
        commitAcrossSchemaChange(CommitModes.early(), "KvPrewrite", BY_MAIL);
    assertFails(() -> fixture.world.await(commit), ErrorCode.SCHEMA_CHANGED);
    assertRowWasNotWritten();
  }

  @Test
  void schemaChangeWaitsForWriterWhoseSchemaLeaseIsStillValid() {
    fixture.people(20);
    AsyncClient writer = writer(CommitModes.early());
    OptimisticTransaction transaction = begun(writer);
    var job = fixture.world.await(fixture.tables.alter().addIndex(PEOPLE, BY_CITY));
    fixture.world.advance(Duration.ofMillis(200));
    fixture.world.await(transaction.commit());
    fixture.world.await(job.done());
    assertThat(fixture.world.await(fixture.reopened().get(fixture.snapshot(), 500L))).isPresent();
    fixture.assertIndexesMatchRows();
  }

  @Test
  void commitsLongTransactionWhenSchemaIsUnchanged() {
    fixture.people(20);
    OptimisticTransaction transaction = begun(writer(CommitModes.early()));
    fixture.world.advance(Duration.ofMinutes(1));
    fixture.world.await(transaction.commit());
    OptimisticTransaction other = begunUpdate(writer(CommitModes.twoPhase()));
    fixture.world.advance(Duration.ofMinutes(1));
    fixture.world.await(other.commit());
    fixture.assertIndexesMatchRows();
  }

  private OptimisticTransaction begunUpdate(AsyncClient writer) {
    TableHandle people = fixture.world.await(writer.tables().open(PEOPLE));
    OptimisticTransaction transaction = fixture.world.await(writer.begin());
    fixture.world.await(people.upsert(transaction, person(500, "again", "late")));
    return transaction;
  }

  @Test
  void autoCommitRetriesWriteWithNewSchemaAfterConcurrentAddIndex() {
    fixture.people(20);
    AsyncClient writer = writer(CommitModes.twoPhase());
    TableHandle people = fixture.world.await(writer.tables().open(PEOPLE));
    connections.pauseAt("KvPrewrite");
    CompletableFuture<Row> added = people.autoCommit().insert(person(500, "m500", "late"));
    fixture.finish(fixture.tables.alter().addIndex(PEOPLE, BY_CITY));
    connections.resume();
    fixture.world.await(added);
    assertThat(
            fixture
                .world
                .await(
                    people.scan(fixture.snapshot(), RowQuery.byIndex("by_city").prefix("late"), 9))
                .rows())
        .hasSize(1);
    fixture.assertIndexesMatchRows();
  }

  @Test
  void failsBulkLoadWhenSchemaChanges() {
    fixture.people(5);
    AsyncClient writer = writer(CommitModes.twoPhase());
    TableHandle people = fixture.world.await(writer.tables().open(PEOPLE));
    connections.pauseAt("KvPrewrite");
    CompletableFuture<Long> load =
        people
            .bulk()
            .load(
                List.of(person(500, "m500", "late")).iterator(),
                LoadOptions.defaults(),
                done -> {});
    fixture.finish(fixture.tables.alter().addIndex(PEOPLE, BY_CITY));
    connections.resume();
    assertFails(() -> fixture.world.await(load), ErrorCode.SCHEMA_CHANGED, "load");
    assertRowWasNotWritten();
  }

  @Test
  void rejectsCommitToDroppedTable() {
    fixture.people(5);
    OptimisticTransaction transaction = begun(writer(CommitModes.twoPhase()));
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    fixture.world.advance(SchemaLease.LENGTH.plusSeconds(1));
    assertFails(
        () -> fixture.world.await(transaction.commit()), ErrorCode.SCHEMA_CHANGED, "dropped");
  }

  @Test
  void readsOldSnapshotWithOldSchema() {
    TableHandle people = fixture.people(5, BY_MAIL);
    var past = fixture.snapshot();
    fixture.finish(fixture.tables.alter().dropColumn(PEOPLE, "city"));
    assertThat(fixture.world.await(people.get(fixture.snapshot(), 1L)).orElseThrow().columns())
        .isEqualTo(List.of("id", "mail"));
    assertThat(fixture.world.await(people.get(past, 1L)).orElseThrow().columns())
        .isEqualTo(List.of("id", "mail", "city"));
  }

  @Test
  void writesToNewTableAfterDropAndRecreate() {
    fixture.people(5);
    AsyncClient writer = writer(CommitModes.early());
    TableHandle known = fixture.world.await(writer.tables().open(PEOPLE));
    fixture.world.await(known.autoCommit().insert(person(6, "m6", "old")));
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    fixture.people(0);

    fixture.world.await(known.autoCommit().insert(person(7, "m7", "new")));

    assertThat(fixture.world.await(fixture.reopened().get(fixture.snapshot(), 7L))).isPresent();
    assertThat(
            fixture
                .world
                .await(fixture.reopened().scan(fixture.snapshot(), RowQuery.all(), 9))
                .rows())
        .hasSize(1);
  }

  @Test
  void reusesNameImmediatelyAfterLeaseOfDroppedTableExpires() {
    fixture.people(0);
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    fixture.world.advance(SchemaLease.LENGTH.multipliedBy(2));
    long begun = fixture.world.wallMillis();
    fixture.people(0);
    assertThat(fixture.world.wallMillis() - begun).isLessThan(SchemaLease.LENGTH.toMillis() / 2);
  }

  @Test
  void changesSchemaWithoutWaitingForAnOpenPessimisticTransaction() {
    fixture.people(5, BY_MAIL);
    AsyncClient writer = writer(CommitModes.twoPhase());
    TableHandle people = fixture.world.await(writer.tables().open(PEOPLE));
    PessimisticTransaction transaction = fixture.world.await(writer.beginPessimistic());
    // The locks fill more than one page of the lock scan.
    for (int id = 500; id < 1600; id++) {
      fixture.world.await(people.upsert(transaction, person(id, "m" + id, "late")));
    }

    fixture.finish(fixture.tables.alter().dropIndex(PEOPLE, "by_mail"));

    assertThat(fixture.cluster.locks()).isGreaterThan(1024);
    assertFails(() -> fixture.world.await(transaction.commit()), ErrorCode.SCHEMA_CHANGED);
  }

  /**
   * A dropped index is no longer maintained, so a missing entry does not prove that the row is
   * absent.
   */
  @Test
  void failsCommitAfterLockingReadThroughDroppedIndex() {
    fixture.people(5, BY_MAIL);
    AsyncClient reader = writer(CommitModes.twoPhase());
    TableHandle people = fixture.world.await(reader.tables().open(PEOPLE));
    PessimisticTransaction transaction = fixture.world.await(reader.beginPessimistic());
    assertThat(fixture.world.await(people.get(transaction, 1L))).isPresent();
    fixture.finish(fixture.tables.alter().dropIndex(PEOPLE, "by_mail"));
    fixture.world.await(fixture.reopened().autoCommit().upsert(person(1, "moved", "x")));

    assertThat(fixture.world.await(people.index("by_mail").getForUpdate(transaction, "moved")))
        .isEmpty();
    assertFails(() -> fixture.world.await(transaction.commit()), ErrorCode.SCHEMA_CHANGED);
    fixture.world.await(reader.transactions().idle());
    assertThat(fixture.cluster.locks()).isZero();
  }
}
