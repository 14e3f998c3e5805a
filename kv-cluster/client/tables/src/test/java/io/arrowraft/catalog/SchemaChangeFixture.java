package io.arrowraft.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.data.TableDefinition.ColumnDefinition;
import io.arrowraft.client.data.TableDefinition.IndexDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Test fixture: a fake cluster with a {@code people} table whose schema the tests change. */
final class SchemaChangeFixture {
  static final String PEOPLE = "shop.people";
  static final IndexDefinition BY_MAIL = new IndexDefinition("by_mail", true, List.of("mail"));
  static final IndexDefinition BY_CITY = new IndexDefinition("by_city", false, List.of("city"));
  static final ColumnDefinition AGE =
      new ColumnDefinition("age", DataType.INTEGER, false, Optional.of(18));

  final VirtualWorld world = new VirtualWorld();
  final FakeCluster cluster = new FakeCluster(world);
  final AsyncClient client = TestClients.of(cluster);
  final Tables tables = client.tables();
  private final IndexConsistencyCheck audit = new IndexConsistencyCheck(world);

  /** Creates the table with ids 1 to {@code rows}, each with a unique mail address. */
  TableHandle people(int rows, IndexDefinition... indexes) {
    world.await(
        tables.createTable(
            new TableDefinition(
                io.arrowraft.table.TableName.parse(PEOPLE),
                List.of(
                    new ColumnDefinition("id", DataType.BIGINT, false),
                    new ColumnDefinition("mail", DataType.STRING, true),
                    new ColumnDefinition("city", DataType.STRING, true)),
                List.of("id"),
                List.of(indexes),
                io.arrowraft.table.AutoId.NONE)));
    TableHandle people = world.await(tables.open(PEOPLE));
    List<Row> all =
        LongStream.rangeClosed(1, rows).mapToObj(id -> person(id, "m" + id, "c" + id % 7)).toList();
    if (rows > 0) {
      world.await(people.autoCommit().insertAll(all));
    }
    world.await(client.transactions().idle());
    return people;
  }

  /** Splits regions at the rows with the given ids. */
  void splitAt(TableHandle table, long... ids) {
    for (long id : ids) {
      cluster.splitAt(
          KeySpace.TRANSACTIONAL.regionKey(
              Bytes.wrap(TableKeys.rowKey(table.schema().tableId(), id))));
    }
  }

  static Row person(long id, String mail, String city) {
    return Row.builder().set("id", id).set("mail", mail).set("city", city).build();
  }

  void finish(CompletableFuture<SchemaJob> submitted) {
    world.await(world.await(submitted).done());
  }

  SnapshotReader snapshot() {
    return world.await(client.snapshot());
  }

  /** Reopens the table with its current schema. */
  TableHandle reopened() {
    return world.await(tables.open(PEOPLE));
  }

  /** Asserts that every index matches the rows exactly, at one timestamp. */
  void assertIndexesMatchRows() {
    SnapshotReader snapshot = snapshot();
    var schema = world.await(tables.schema(snapshot, io.arrowraft.table.TableName.parse(PEOPLE)));
    for (var index : schema.indexes()) {
      IndexConsistencyCheck.Comparison found = audit.compare(snapshot, schema, index.name());
      assertThat(found.stored()).as(index.name()).isEqualTo(found.expected());
    }
  }

  /** Runs garbage collection and asserts that the range is empty. */
  void assertEmpty(KeyRange range) {
    collectGarbage();
    assertThat(audit.all(snapshot(), range)).isEmpty();
  }

  /** Returns the number of keys stored in a range, regardless of any schema. */
  int stored(KeyRange range) {
    return audit.all(snapshot(), range).size();
  }

  static KeyRange keysOf(long tableId) {
    return KeyRange.prefix(TableKeys.tablePrefix(tableId));
  }

  /**
   * Asserts that no schema change is active and that nothing remains to be reclaimed after garbage
   * collection.
   */
  void assertNoLeftovers() {
    assertThat(world.await(tables.changes().active())).isEmpty();
    Bytes parts = MetaKeys.fillParts();
    assertThat(world.await(snapshot().scan(parts, MetaKeys.endOf(parts), 9)).pairs()).isEmpty();
    collectGarbage();
    assertThat(world.await(tables.changes().reclaims())).isEmpty();
  }

  /** Advances the GC safe point past all previous operations and reclaims the dropped ranges. */
  void collectGarbage() {
    world.await(tables.changes().resume());
    world.advance(SchemaLease.LENGTH.plusMillis(10));
    cluster.passSafePoint(world.await(client.timestamp()));
    world.await(tables.changes().resume());
  }

  static void assertFails(ThrowingCallable call, ErrorCode code, String... mentioned) {
    assertThatThrownBy(call)
        .isInstanceOf(ArrowraftException.class)
        .satisfies(
            failure -> {
              assertThat(((ArrowraftException) failure).code()).isEqualTo(code);
              for (String each : mentioned) {
                assertThat(failure.getMessage()).contains(each);
              }
            });
  }
}
