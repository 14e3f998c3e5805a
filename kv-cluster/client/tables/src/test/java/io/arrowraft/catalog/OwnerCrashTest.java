package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.AGE;
import static io.arrowraft.catalog.SchemaChangeFixture.BY_MAIL;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.keysOf;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.kv.fake.CrashingConnections;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/**
 * Crashes the owner of a schema change after each of its requests in turn, and checks that another
 * client completes the change.
 */
class OwnerCrashTest {
  @Test
  void completesAddIndexAfterOwnerCrash() {
    crashAtEveryRequest(
        tables -> tables.alter().addIndex(PEOPLE, BY_MAIL),
        (fixture, people) -> {
          assertThat(fixture.reopened().schema().index("by_mail").orElseThrow().state().reads())
              .isTrue();
        });
  }

  @Test
  void rollsBackViolatedUniqueIndexAfterOwnerCrash() {
    crashAtEveryRequest(
        tables ->
            tables
                .alter()
                .addIndex(
                    PEOPLE,
                    new TableDefinition.IndexDefinition(
                        "by_city", true, java.util.List.of("city"))),
        (fixture, people) -> {
          assertThat(fixture.reopened().schema().index("by_city")).isEmpty();
          fixture.assertEmpty(TableKeys.indexRange(people.schema().tableId(), 2));
        });
  }

  @Test
  void completesDropIndexAfterOwnerCrash() {
    crashAtEveryRequest(
        tables -> tables.alter().dropIndex(PEOPLE, "old"),
        (fixture, people) -> {
          assertThat(fixture.reopened().schema().index("old")).isEmpty();
          fixture.assertEmpty(TableKeys.indexRange(people.schema().tableId(), 1));
        });
  }

  @Test
  void completesAddColumnAfterOwnerCrash() {
    crashAtEveryRequest(
        tables -> tables.alter().addColumn(PEOPLE, AGE),
        (fixture, people) ->
            assertThat(
                    fixture
                        .world
                        .await(people.get(fixture.snapshot(), 1L))
                        .orElseThrow()
                        .getLong("age"))
                .isEqualTo(18));
  }

  @Test
  void completesSetNotNullAfterOwnerCrash() {
    crashAtEveryRequest(
        tables -> tables.alter().setNotNull(PEOPLE, "mail"),
        (fixture, people) -> {
          TableSchema schema = fixture.reopened().schema();
          assertThat(schema.column("mail").orElseThrow().nullable()).isFalse();
          assertThat(schema.constraints()).isEmpty();
        });
  }

  @Test
  void rollsBackViolatedCheckAfterOwnerCrash() {
    crashAtEveryRequest(
        tables ->
            tables
                .alter()
                .addConstraint(
                    PEOPLE, TableConstraint.check("first", RowExpression.column("id").equalTo(1))),
        (fixture, people) -> assertThat(fixture.reopened().schema().constraints()).isEmpty());
  }

  @Test
  void completesTruncateAfterOwnerCrash() {
    crashAtEveryRequest(
        tables -> tables.alter().truncate(PEOPLE),
        (fixture, people) -> {
          // An owner that crashes after it has reserved an id leaves a gap.
          assertThat(fixture.reopened().schema().tableId())
              .isBetween((1L << 48) + 1, (1L << 48) + 2);
          fixture.assertEmpty(keysOf(1L << 48));
        });
  }

  /**
   * Regression test for simulation seed 210371: after the client running a truncate crashed, writes
   * stayed blocked until another client explicitly resumed the truncate.
   */
  @Test
  void blockedWriterResumesAbandonedTruncate() {
    SchemaChangeFixture fixture = new SchemaChangeFixture();
    TableHandle people = fixture.people(3);
    CrashingConnections connections = fixture.cluster.connections();
    Tables owner =
        TestClients.of(fixture.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS))
            .tables();
    long job = fixture.world.await(owner.alter().truncate(PEOPLE)).id();
    while (fixture.world.await(fixture.tables.changes().progress(job)).state()
        != SchemaState.DELETE_ONLY) {
      fixture.world.advance(Duration.ofMillis(5));
    }
    connections.crashAfterCalls(1);
    TableHandle elsewhere =
        fixture.world.await(TestClients.of(fixture.cluster).tables().open(PEOPLE));
    // The write fails until the crashed owner's lease has expired.
    assertThatThrownBy(
            () -> fixture.world.await(elsewhere.autoCommit().insert(person(7, "m7", "c7"))))
        .isInstanceOf(TransactionAbortedException.class);
    fixture.world.advance(Duration.ofSeconds(10));
    fixture.world.await(elsewhere.autoCommit().insert(person(7, "m7", "c7")));
    assertThat(fixture.world.await(people.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .extracting(row -> row.row().getLong("id"))
        .containsExactly(7L);
  }

  private static void crashAtEveryRequest(
      Function<Tables, CompletableFuture<SchemaJob>> change,
      BiConsumer<SchemaChangeFixture, TableHandle> check) {
    boolean survived = false;
    int crashes = 0;
    for (int calls = 1; !survived; calls++) {
      SchemaChangeFixture fixture = new SchemaChangeFixture();
      TableHandle people =
          fixture.people(
              20, new TableDefinition.IndexDefinition("old", false, java.util.List.of("city")));
      fixture.splitAt(people, 8, 15);
      CrashingConnections connections = fixture.cluster.connections();
      Tables owner =
          TestClients.of(fixture.cluster, connections, ClientOptions.of(FakeCluster.PD_ADDRESS))
              .tables();
      connections.crashAfterCalls(calls);
      boolean recorded = runChange(fixture, owner, change);
      survived = !connections.isDead();
      crashes += survived ? 0 : 1;
      fixture.world.advance(Duration.ofSeconds(1));
      boolean waiting = !fixture.world.await(fixture.tables.changes().active()).isEmpty();
      fixture.world.await(fixture.tables.changes().resume());
      fixture.world.await(fixture.client.transactions().idle());
      fixture.assertNoLeftovers();
      fixture.assertIndexesMatchRows();
      if (survived || recorded || waiting) {
        check.accept(fixture, people);
      }
      fixture.world.await(people.autoCommit().upsert(person(1, "m1", "still works")));
      fixture.assertIndexesMatchRows();
    }
    assertThat(crashes).isGreaterThan(20);
  }

  /**
   * Submits a schema change and waits for it. Returns whether the submission was acknowledged
   * before the owner crashed.
   */
  private static boolean runChange(
      SchemaChangeFixture fixture,
      Tables owner,
      Function<Tables, CompletableFuture<SchemaJob>> change) {
    SchemaJob job;
    try {
      job = fixture.world.await(change.apply(owner));
    } catch (ArrowraftException died) {
      return false;
    }
    try {
      fixture.world.await(job.done());
    } catch (ArrowraftException crashedOrRolledBack) {
      assertThat(crashedOrRolledBack).hasMessageNotContaining("NullPointer");
    }
    return true;
  }
}
