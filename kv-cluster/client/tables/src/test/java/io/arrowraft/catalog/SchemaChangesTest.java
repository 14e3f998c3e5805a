package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.AGE;
import static io.arrowraft.catalog.SchemaChangeFixture.BY_CITY;
import static io.arrowraft.catalog.SchemaChangeFixture.BY_MAIL;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.keysOf;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.change.JobProgress;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SchemaChangesTest {
  private final SchemaChangeFixture fixture = new SchemaChangeFixture();
  private final Tables tables = fixture.tables;

  @Test
  void backfillsNewIndexFromExistingRows() {
    TableHandle people = fixture.people(700);
    SchemaJob job = fixture.world.await(tables.alter().addIndex(PEOPLE, BY_MAIL));
    List<SchemaState> states = new ArrayList<>();
    while (!job.done().isDone()) {
      SchemaState state = fixture.world.await(job.progress()).state();
      if (states.isEmpty() || states.get(states.size() - 1) != state) {
        states.add(state);
      }
      fixture.world.advance(Duration.ofMillis(5));
    }
    fixture.world.await(job.done());
    assertThat(states)
        .containsSubsequence(
            SchemaState.DELETE_ONLY,
            SchemaState.WRITE_ONLY,
            SchemaState.BACKFILL,
            SchemaState.PUBLIC);
    JobProgress progress = fixture.world.await(job.progress());
    assertThat(progress.phase()).isEqualTo("DONE");
    assertThat(progress.rowsDone()).isEqualTo(700);
    assertThat(progress.schemaVersion()).isEqualTo(5);
    assertThat(fixture.world.await(people.index("by_mail").get(fixture.snapshot(), "m33")))
        .map(row -> row.getLong("id"))
        .contains(33L);
    assertFails(
        () -> fixture.world.await(people.autoCommit().upsert(person(9_999, "m33", "x"))),
        ErrorCode.KEY_EXISTS,
        "by_mail");
    fixture.assertIndexesMatchRows();
    fixture.assertNoLeftovers();
  }

  @Test
  void rollsBackUniqueIndexWhenRowsHaveDuplicates() {
    TableHandle people = fixture.people(200);
    fixture.world.await(people.autoCommit().upsert(person(150, "m20", "x")));
    assertFails(
        () -> fixture.finish(tables.alter().addIndex(PEOPLE, BY_MAIL)),
        ErrorCode.SCHEMA_CHANGE_FAILED,
        "primary key (20)",
        "primary key (150)",
        "m20");
    TableHandle now = fixture.reopened();
    assertThat(now.schema().indexes()).isEmpty();
    fixture.assertEmpty(TableKeys.indexRange(now.schema().tableId(), 1));
    fixture.assertNoLeftovers();
    fixture.world.await(now.autoCommit().delete(150L));
    fixture.finish(tables.alter().addIndex(PEOPLE, BY_MAIL));
    assertThat(fixture.reopened().schema().index("by_mail").orElseThrow().id()).isEqualTo(2);
    fixture.assertIndexesMatchRows();
  }

  @Test
  void removesEntriesOfCancelledIndex() {
    TableHandle people = fixture.people(100);
    SchemaJob job = fixture.world.await(tables.alter().addIndex(PEOPLE, BY_CITY));
    while (fixture.world.await(job.progress()).state() != SchemaState.WRITE_ONLY) {
      fixture.world.advance(Duration.ofMillis(20));
    }
    fixture.world.await(people.autoCommit().upsert(person(101, "x", "y")));
    fixture.world.await(job.cancel());
    assertFails(() -> fixture.world.await(job.done()), ErrorCode.SCHEMA_CHANGE_FAILED, "cancelled");
    assertThat(fixture.reopened().schema().indexes()).isEmpty();
    fixture.assertEmpty(TableKeys.indexRange(people.schema().tableId(), 1));
    fixture.assertNoLeftovers();
    assertFails(
        () -> fixture.world.await(job.cancel()), ErrorCode.UNKNOWN_SCHEMA_CHANGE, "" + job.id());
  }

  @Test
  void removesEntriesOfDroppedIndex() {
    TableHandle people = fixture.people(100, BY_MAIL, BY_CITY);
    fixture.finish(tables.alter().dropIndex(PEOPLE, "by_mail"));
    assertFails(
        () -> fixture.world.await(people.index("by_mail").get(fixture.snapshot(), "m1")),
        ErrorCode.UNKNOWN_INDEX,
        "by_mail");
    fixture.assertEmpty(TableKeys.indexRange(people.schema().tableId(), 1));
    fixture.assertIndexesMatchRows();
    fixture.world.await(people.autoCommit().upsert(person(500, "m1", "c")));
    fixture.assertIndexesMatchRows();
    fixture.assertNoLeftovers();
  }

  @Test
  void returnsDefaultOfAddedColumnForExistingRows() {
    TableHandle people = fixture.people(3);
    fixture.finish(tables.alter().addColumn(PEOPLE, AGE));
    fixture.world.await(
        people.autoCommit().insert(Row.builder().set("id", 4L).set("age", 40).build()));
    Row change = Row.builder().set("id", 1L).set("city", "Ulm").build();
    fixture.world.await(people.autoCommit().update(change));
    assertThat(fixture.world.await(people.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .extracting(row -> row.row().getLong("age"))
        .containsExactly(18L, 18L, 18L, 40L);
    fixture.assertNoLeftovers();
  }

  @Test
  void removesDroppedColumnAndAllowsReusingItsName() {
    TableHandle people = fixture.people(3);
    fixture.finish(tables.alter().dropColumn(PEOPLE, "city"));
    assertFails(
        () -> fixture.world.await(people.autoCommit().insert(person(9, "x", "y"))),
        ErrorCode.UNKNOWN_COLUMN,
        "city");
    assertThat(fixture.world.await(people.get(fixture.snapshot(), 1L)).orElseThrow().columns())
        .containsExactly("id", "mail");
    fixture.finish(
        tables.alter().addColumn(PEOPLE, new ColumnDefinition("city", DataType.INTEGER, true)));
    Row found = fixture.world.await(people.get(fixture.snapshot(), 1L)).orElseThrow();
    assertThat(found.isNull("city")).isTrue();
  }

  @Test
  void keepsValuesOfRenamedColumn() {
    TableHandle people = fixture.people(3);
    fixture.finish(tables.alter().renameColumn(PEOPLE, "mail", "address"));
    Row found = fixture.world.await(people.get(fixture.snapshot(), 2L)).orElseThrow();
    assertThat(found.getString("address")).isEqualTo("m2");
    assertThat(found.has("mail")).isFalse();
  }

  @Test
  void addsAndDropsSeveralColumnsAtOnce() {
    TableHandle people = fixture.people(3);
    fixture.finish(
        tables
            .alter()
            .addColumns(
                PEOPLE, List.of(AGE, new ColumnDefinition("height", DataType.DOUBLE, true))));
    assertThat(fixture.reopened().schema().schemaVersion()).isEqualTo(4);
    fixture.finish(tables.alter().dropColumns(PEOPLE, List.of("city", "height")));
    assertThat(fixture.world.await(people.get(fixture.snapshot(), 1L)).orElseThrow().columns())
        .containsExactly("id", "mail", "age");
    fixture.assertNoLeftovers();
  }

  @Test
  void appliesChangedDefaultOnlyToNewRows() {
    TableHandle people = fixture.people(1);
    fixture.finish(tables.alter().addColumn(PEOPLE, AGE));
    fixture.finish(
        tables
            .alter()
            .edit(
                PEOPLE,
                List.of(
                    new SchemaEdit.DefaultValue("age", DataType.INTEGER, Optional.of(30)),
                    new SchemaEdit.CommentColumn("age", Optional.of("in years")))));
    fixture.world.await(people.autoCommit().insert(Row.builder().set("id", 2L).build()));
    assertThat(fixture.world.await(people.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .extracting(row -> row.row().getLong("age"))
        .containsExactly(18L, 30L);
  }

  @Test
  void acceptsValuesOfWidenedTypeOnlyAfterSchemaChangeCompletes() {
    TableHandle people = fixture.people(0);
    fixture.finish(tables.alter().addColumn(PEOPLE, AGE));
    Row old = Row.builder().set("id", 1L).set("age", 1L << 40).build();
    SchemaJob job =
        fixture.world.await(
            tables
                .alter()
                .edit(
                    PEOPLE,
                    List.of(
                        new SchemaEdit.WidenColumn("age", DataType.BIGINT),
                        new SchemaEdit.DropNotNull("age"))));
    while (fixture.world.await(job.progress()).schemaVersion() < 5) {
      fixture.world.advance(Duration.ofMillis(5));
    }
    TableHandle elsewhere =
        fixture.world.await(TestClients.of(fixture.cluster).tables().open(PEOPLE));
    assertThat(elsewhere.schema().column("age").orElseThrow().declared())
        .isEqualTo(DataType.BIGINT);
    assertFails(
        () -> fixture.world.await(elsewhere.autoCommit().insert(old)),
        ErrorCode.INVALID_VALUE,
        "is out of range");
    fixture.world.await(job.done());
    fixture.world.await(people.autoCommit().insert(old));
    fixture.world.await(
        people.autoCommit().insert(Row.builder().set("id", 2L).set("age", null).build()));
    assertThat(fixture.world.await(people.get(fixture.snapshot(), 1L)).orElseThrow().getLong("age"))
        .isEqualTo(1L << 40);
    fixture.assertNoLeftovers();
  }

  @Test
  void keepsRowsAndFreesOldNameWhenTableIsRenamed() {
    TableHandle people = fixture.people(3, BY_MAIL);
    SnapshotReader before = fixture.snapshot();
    fixture.finish(tables.alter().renameTable(PEOPLE, "shop.persons"));
    assertFails(() -> fixture.world.await(tables.open(PEOPLE)), ErrorCode.UNKNOWN_TABLE);
    TableHandle persons = fixture.world.await(tables.open("shop.persons"));
    assertThat(persons.schema().tableId()).isEqualTo(people.schema().tableId());
    assertThat(fixture.world.await(persons.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .hasSize(3);
    assertThat(fixture.world.await(tables.schema(before, people.schema().tableName())))
        .isEqualTo(people.schema());
    assertFails(
        () -> fixture.world.await(tables.alter().renameTable("shop.persons", "nowhere.persons")),
        ErrorCode.UNKNOWN_NAMESPACE);
    fixture.people(1);
    assertFails(
        () -> fixture.world.await(tables.alter().renameTable("shop.persons", PEOPLE)),
        ErrorCode.TABLE_EXISTS);
    fixture.world.await(persons.autoCommit().upsert(person(4, "m4", "c4")));
    assertThat(fixture.world.await(persons.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .hasSize(4);
    fixture.assertNoLeftovers();
  }

  /**
   * After a table is renamed and its old name is reused, a client with a stale schema must write to
   * the new table, not the renamed one.
   */
  @Test
  void writesToNewTableAfterNameOfRenamedTableIsReused() {
    fixture.people(1);
    TableHandle known = fixture.world.await(TestClients.of(fixture.cluster).tables().open(PEOPLE));
    fixture.finish(tables.alter().renameTable(PEOPLE, "shop.persons"));
    fixture.people(0);
    fixture.world.await(known.autoCommit().insert(person(7, "m7", "new")));
    assertThat(fixture.world.await(fixture.reopened().get(fixture.snapshot(), 7L))).isPresent();
  }

  @Test
  void truncateRemovesRowsAndAssignsNewTableId() {
    TableHandle people = fixture.people(300, BY_MAIL);
    long before = people.schema().tableId();
    fixture.finish(tables.alter().truncate(PEOPLE));
    assertThat(fixture.world.await(people.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .isEmpty();
    assertThat(people.schema().tableId()).isNotEqualTo(before);
    fixture.assertEmpty(keysOf(before));
    fixture.world.await(people.autoCommit().insert(person(1, "m1", "c1")));
    assertThat(fixture.world.await(people.index("by_mail").get(fixture.snapshot(), "m1")))
        .isPresent();
    fixture.assertIndexesMatchRows();
    fixture.assertNoLeftovers();
  }

  @Test
  void replaceCreatesEmptyTableAndKeepsOldSnapshotsReadable() {
    TableHandle people = fixture.people(300, BY_MAIL);
    TableSchema before = people.schema();
    SnapshotReader old = fixture.snapshot();
    fixture.finish(
        tables
            .alter()
            .replaceTable(
                TableDefinition.named(PEOPLE)
                    .required("name", DataType.STRING)
                    .column("height", DataType.DOUBLE)
                    .primaryKey("name")
                    .build()));
    TableHandle replaced = fixture.reopened();
    assertThat(replaced.schema().columns())
        .extracting(Column::name)
        .containsExactly("name", "height");
    assertThat(replaced.schema().tableId()).isNotEqualTo(before.tableId());
    assertThat(replaced.schema().schemaVersion()).isGreaterThan(before.schemaVersion());
    assertThat(fixture.world.await(replaced.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .isEmpty();
    assertThat(fixture.world.await(replaced.scan(old, RowQuery.all(), 9)).rows()).hasSize(9);
    assertThat(fixture.world.await(tables.schema(old, before.tableName()))).isEqualTo(before);
    fixture.assertEmpty(keysOf(before.tableId()));
    fixture.assertNoLeftovers();
  }

  @Test
  void rejectsReplacementWithInvalidSchema() {
    TableHandle people = fixture.people(3);
    assertFails(
        () ->
            fixture.world.await(
                tables
                    .alter()
                    .replaceTable(
                        TableDefinition.named(PEOPLE)
                            .column("name", DataType.STRING)
                            .primaryKey("name")
                            .build())),
        ErrorCode.INVALID_SCHEMA,
        "must not be nullable");
    assertThat(fixture.world.await(people.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .hasSize(3);
  }

  @Test
  void blocksWritersDuringTruncate() {
    TableHandle people = fixture.people(3);
    SchemaJob job = fixture.world.await(tables.alter().truncate(PEOPLE));
    while (fixture.world.await(job.progress()).state() != SchemaState.DELETE_ONLY) {
      fixture.world.advance(Duration.ofMillis(5));
    }
    TableHandle elsewhere =
        fixture.world.await(TestClients.of(fixture.cluster).tables().open(PEOPLE));
    fixture.world.await(elsewhere.autoCommit().insert(person(7, "m7", "c7")));
    fixture.world.await(job.done());
    assertThat(fixture.world.await(people.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .extracting(row -> row.row().getLong("id"))
        .containsExactly(7L);
  }

  @Test
  void runsChangesToOneTableSequentially() {
    fixture.people(50);
    List<CompletableFuture<Void>> done = new ArrayList<>();
    done.add(fixture.world.await(tables.alter().addIndex(PEOPLE, BY_MAIL)).done());
    Tables elsewhere = TestClients.of(fixture.cluster).tables();
    done.add(fixture.world.await(elsewhere.alter().addIndex(PEOPLE, BY_CITY)).done());
    done.add(fixture.world.await(tables.alter().addColumn(PEOPLE, AGE)).done());
    done.forEach(fixture.world::await);
    assertThat(fixture.reopened().schema().schemaVersion()).isEqualTo(1 + 4 + 4 + 3);
    fixture.assertIndexesMatchRows();
    fixture.assertNoLeftovers();
  }

  @Test
  void rejectsInvalidChangesOnSubmission() {
    fixture.people(3, BY_MAIL);
    assertFails(
        () -> fixture.world.await(tables.alter().addIndex(PEOPLE, BY_MAIL)),
        ErrorCode.INVALID_SCHEMA,
        "by_mail");
    assertFails(
        () -> fixture.world.await(tables.alter().dropColumn(PEOPLE, "mail")),
        ErrorCode.INVALID_SCHEMA,
        "by_mail");
    assertFails(
        () -> fixture.world.await(tables.alter().dropIndex(PEOPLE, "none")),
        ErrorCode.INVALID_SCHEMA,
        "none");
    assertFails(
        () ->
            fixture.world.await(
                tables.alter().addColumn(PEOPLE, new ColumnDefinition("c", DataType.DATE, false))),
        ErrorCode.INVALID_SCHEMA,
        "no default");
    assertFails(
        () -> fixture.world.await(tables.alter().dropIndex("shop.none", "x")),
        ErrorCode.UNKNOWN_TABLE);
    fixture.assertNoLeftovers();
  }

  @Test
  void failsChangeWhenTableIsDroppedConcurrently() {
    TableHandle people = fixture.people(100);
    SchemaJob job = fixture.world.await(tables.alter().addIndex(PEOPLE, BY_MAIL));
    fixture.world.advance(Duration.ofSeconds(3));
    fixture.world.await(tables.dropTable(PEOPLE));
    assertFails(() -> fixture.world.await(job.done()), ErrorCode.SCHEMA_CHANGE_FAILED, "dropped");
    fixture.world.await(tables.changes().resume());
    fixture.assertEmpty(keysOf(people.schema().tableId()));
    fixture.assertNoLeftovers();
  }
}
