package io.arrowraft.catalog;

import static io.arrowraft.catalog.SchemaChangeFixture.PEOPLE;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TaskWriteSet;
import io.arrowraft.rows.RowEdit;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.SchemaEdit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Values, row keys and commits stay bound to the columns and the table that they were built for.
 */
class SchemaBindingTest {
  private final SchemaChangeFixture fixture = new SchemaChangeFixture();
  private final VirtualWorld world = fixture.world;
  private final Tables tables = fixture.tables;
  private final TableHandle people = fixture.people(2);

  private void edit(SchemaEdit... edits) {
    fixture.finish(tables.alter().edit(PEOPLE, List.of(edits)));
    fixture.reopened();
  }

  private void moveMailAfterCity() {
    edit(new SchemaEdit.MoveColumn("mail", Optional.of("city")));
  }

  private void swapNames() {
    edit(
        new SchemaEdit.RenameColumn("mail", "other"),
        new SchemaEdit.RenameColumn("city", "mail"),
        new SchemaEdit.RenameColumn("other", "city"));
  }

  private Row stored(long id) {
    return world.await(people.get(fixture.snapshot(), id)).orElseThrow();
  }

  @Test
  void rejectsPositionalValuesAfterColumnsWereReordered() {
    moveMailAfterCity();
    assertFails(() -> people.row(3L, "m3", "c3"), ErrorCode.SCHEMA_CHANGED, "Reopen the table");
    world.await(people.autoCommit().insert(fixture.reopened().row(3L, "c3", "m3")));
    assertThat(stored(3)).hasToString("{id=3, city=c3, mail=m3}");
  }

  @Test
  void rejectsPositionalValuesAfterAColumnWasReplaced() {
    fixture.finish(tables.alter().dropColumn(PEOPLE, "mail"));
    fixture.finish(
        tables.alter().addColumn(PEOPLE, new ColumnDefinition("note", DataType.STRING, true)));
    fixture.reopened();
    assertFails(() -> people.row(3L, "m3", "c3"), ErrorCode.SCHEMA_CHANGED);
  }

  @Test
  void rowsBuiltBeforeColumnNamesAreSwappedWriteToOriginalColumns() {
    Row built = people.row(3L, "m3", "c3");
    Row read = stored(1);
    Row projected =
        world
            .await(people.scan(fixture.snapshot(), RowQuery.all().select(List.of("id", "mail")), 9))
            .rows()
            .get(1)
            .row();
    swapNames();
    world.await(people.autoCommit().insert(built));
    world.await(people.autoCommit().upsert(read));
    world.await(people.autoCommit().update(projected));
    assertThat(stored(1)).hasToString("{id=1, city=m1, mail=c1}");
    assertThat(stored(2)).hasToString("{id=2, city=m2, mail=c2}");
    assertThat(stored(3)).hasToString("{id=3, city=m3, mail=c3}");
  }

  @Test
  void rejectsRowWhoseColumnWasDroppedAndReAdded() {
    Row read = stored(1);
    fixture.finish(tables.alter().dropColumn(PEOPLE, "city"));
    fixture.finish(
        tables.alter().addColumn(PEOPLE, new ColumnDefinition("city", DataType.STRING, true)));
    assertFails(
        () -> world.await(people.autoCommit().upsert(read)), ErrorCode.UNKNOWN_COLUMN, "city");
  }

  @Test
  void rejectsRowKeysOfATruncatedTable() {
    Bytes key = people.rowKey(1L);
    fixture.finish(tables.alter().truncate(PEOPLE));
    OptimisticTransaction transaction = world.await(fixture.client.begin());
    Row change = Row.builder().set("city", "Ulm").build();
    assertFails(
        () -> world.await(people.updateAt(transaction, key, change)), ErrorCode.SCHEMA_CHANGED);
    assertFails(() -> world.await(people.deleteAt(transaction, key)), ErrorCode.SCHEMA_CHANGED);
    assertFails(
        () -> world.await(people.edit(transaction, List.of(new RowEdit.Delete(key)))),
        ErrorCode.SCHEMA_CHANGED);
    assertFails(
        () ->
            world.await(
                people.scan(fixture.snapshot(), RowQuery.all().continuedAt(Optional.of(key)), 9)),
        ErrorCode.SCHEMA_CHANGED);
  }

  @Test
  void handlePinnedToSchemaVersionRejectsWritesAfterSchemaChange() {
    TableHandle pinned = world.await(tables.openPinned(people.schema()));
    OptimisticTransaction before = world.await(fixture.client.begin());
    moveMailAfterCity();
    Row row = pinned.row(3L, "m3", "c3");
    assertThat(row).hasToString("{id=3, mail=m3, city=c3}");
    world.await(pinned.insert(before, row));
    assertFails(() -> world.await(before.commit()), ErrorCode.SCHEMA_CHANGED);
    assertFails(() -> world.await(pinned.autoCommit().insert(row)), ErrorCode.SCHEMA_CHANGED);
    assertFails(() -> world.await(tables.openPinned(pinned.schema())), ErrorCode.SCHEMA_CHANGED);
  }

  /** Returns a distributed transaction whose only write set has finished. */
  private DistributedTransaction readyToCommit() {
    DistributedTransaction all =
        world.await(
            fixture.client.beginDistributed(
                world.await(fixture.client.timestamp()),
                1,
                List.of(SchemaChangeFixture.keysOf(people.schema().tableId()))));
    all.keepAlive();
    TaskWriteSet writeSet = world.await(all.writeSet(0, 1));
    OptimisticTransaction part = writeSet.part();
    world.await(people.insert(part, people.row(3L, "m3", "c3")));
    world.await(writeSet.prewrite(part));
    world.await(writeSet.finish());
    return all;
  }

  @Test
  void failsDistributedCommitAfterTableIsDropped() {
    DistributedTransaction all = readyToCommit();
    world.await(tables.dropTable(PEOPLE));
    assertFails(() -> world.await(all.commit()), ErrorCode.SCHEMA_CHANGED, PEOPLE);
    world.await(fixture.client.transactions().idle());
    assertThat(fixture.cluster.locks()).isZero();
  }

  @Test
  void failsDistributedCommitInAnotherProcessAfterTableIsRecreated() {
    DistributedTransaction all = readyToCommit();
    world.await(tables.dropTable(PEOPLE));
    world.advance(SchemaLease.LENGTH.multipliedBy(2).plusSeconds(1));
    world.await(tables.changes().reclaim());
    fixture.people(0);
    DistributedTransaction other =
        world.await(TestClients.of(fixture.cluster).joinDistributed(all.state()));
    assertFails(() -> world.await(other.commit()), ErrorCode.SCHEMA_CHANGED, PEOPLE);
  }

  @Test
  void failsNonDistributedCommitAfterTableIsRecreated() {
    OptimisticTransaction transaction = world.await(fixture.client.begin());
    world.await(people.insert(transaction, people.row(3L, "m3", "c3")));
    world.await(tables.dropTable(PEOPLE));
    fixture.people(0);
    assertFails(() -> world.await(transaction.commit()), ErrorCode.SCHEMA_CHANGED);
  }
}
