package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.AGE;
import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static io.arrowraft.catalog.SchemaChangeFixture.person;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a read uses the schema that was current at its timestamp. */
class SchemaAsOfTest {
  private static final TableName NAME = TableName.parse(PEOPLE);

  private final SchemaChangeFixture fixture = new SchemaChangeFixture();

  private TableSchema schema(Tables tables, SnapshotReader snapshot) {
    return fixture.world.await(tables.schema(snapshot, NAME));
  }

  @Test
  void readsOldTableAtOldSnapshotAfterDropAndRecreate() {
    long first = fixture.people(3).schema().tableId();
    Tables idle = TestClients.of(fixture.cluster).tables();
    fixture.world.await(idle.open(PEOPLE));
    fixture.world.advance(SchemaLease.LENGTH.multipliedBy(2));
    SnapshotReader old = fixture.snapshot();
    fixture.world.await(fixture.tables.dropTable(PEOPLE));
    SnapshotReader between = fixture.snapshot();
    Tables newcomer = TestClients.of(fixture.cluster).tables();
    for (Tables reader : List.of(fixture.tables, idle, newcomer)) {
      assertThat(schema(reader, old).tableId()).isEqualTo(first);
    }
    fixture.world.advance(SchemaLease.LENGTH.multipliedBy(2));
    long second = fixture.people(1).schema().tableId();
    for (Tables reader : List.of(fixture.tables, idle, newcomer)) {
      assertThat(schema(reader, old).tableId()).isEqualTo(first);
      assertThat(schema(reader, fixture.snapshot()).tableId()).isEqualTo(second);
      assertThat(
              fixture
                  .world
                  .await(reader.handle(schema(reader, old)).scan(old, RowQuery.all(), 9))
                  .rows())
          .hasSize(3);
    }
    assertFails(() -> schema(newcomer, between), ErrorCode.UNKNOWN_TABLE, PEOPLE);
  }

  @Test
  void returnsColumnsAsOfSnapshot() {
    fixture.people(1);
    SnapshotReader old = fixture.snapshot();
    fixture.finish(fixture.tables.alter().addColumn(PEOPLE, AGE));
    assertThat(schema(fixture.tables, old).column("age")).isEmpty();
    assertThat(schema(fixture.tables, fixture.snapshot()).column("age")).isPresent();
  }

  /**
   * A schema that was read while the table was closed to writes must not be used after the table id
   * has changed.
   */
  @Test
  void readsRowsWrittenImmediatelyAfterTruncate() {
    TableHandle people = fixture.people(3);
    TableHandle reader = fixture.world.await(TestClients.of(fixture.cluster).tables().open(PEOPLE));
    SchemaJob job = fixture.world.await(fixture.tables.alter().truncate(PEOPLE));
    long emptied = people.schema().tableId();
    while (fixture.reopened().schema().tableId() == emptied) {
      fixture.world.await(reader.scan(fixture.snapshot(), RowQuery.all(), 9));
      fixture.world.advance(Duration.ofMillis(50));
    }
    fixture.world.await(fixture.reopened().autoCommit().insert(person(7, "m7", "c7")));
    assertThat(fixture.world.await(reader.scan(fixture.snapshot(), RowQuery.all(), 9)).rows())
        .extracting(row -> row.row().getLong("id"))
        .containsExactly(7L);
    fixture.world.await(job.done());
  }
}
