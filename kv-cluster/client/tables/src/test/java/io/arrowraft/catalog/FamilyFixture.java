package io.arrowraft.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableName;
import java.util.List;

/** Test fixture: tables with the columns {@code (id, parent, note)} that refer to each other. */
final class FamilyFixture {
  static final String KEY = "to_parent";

  final VirtualWorld world = new VirtualWorld();
  final FakeCluster cluster = new FakeCluster(world);
  final AsyncClient client = TestClients.of(cluster);

  static TableDefinition.Builder table(String name) {
    return TableDefinition.named(name)
        .required("id", DataType.BIGINT)
        .column("parent", DataType.BIGINT)
        .column("note", DataType.BIGINT)
        .primaryKey("id")
        .index("by_parent", "parent");
  }

  static ForeignKey keyTo(String parent, ReferentialAction action) {
    return TableConstraint.foreignKey(
            KEY, List.of("parent"), TableName.parse(parent), List.of("id"))
        .enforced(action, action);
  }

  static Row row(long id, Long parent) {
    return Row.builder().set("id", id).set("parent", parent).build();
  }

  TableHandle create(TableDefinition.Builder table) {
    TableDefinition definition = table.build();
    world.await(client.tables().createTable(definition));
    return world.await(client.tables().open(definition.name().toString()));
  }

  void insert(TableHandle table, long id, Long parent) {
    world.await(table.autoCommit().insert(row(id, parent)));
  }

  /** Returns the value of a column in each row. */
  List<Object> values(SnapshotReader snapshot, TableName table, String column) {
    Tables tables = client.tables();
    TableHandle handle = tables.handle(world.await(tables.schema(snapshot, table)));
    return world.await(handle.scan(snapshot, RowQuery.all(), 999)).rows().stream()
        .map(row -> row.row().get(column))
        .toList();
  }

  List<Object> values(TableHandle table, String column) {
    return values(world.await(client.snapshot()), table.schema().tableName(), column);
  }

  /** Asserts that each enforced key has a parent table, a back-reference and no orphans. */
  void assertKeysHold(String context) {
    List<TableName> names = world.await(client.tables().tables());
    SnapshotReader snapshot = world.await(client.snapshot());
    for (TableName name : names) {
      for (ForeignKey key : world.await(client.tables().schema(snapshot, name)).enforcedKeys()) {
        if (key.isPublic()) {
          String what = name + " -> " + key.parent() + " " + context;
          assertThat(names).as(what).contains(key.parent());
          if (!key.parent().equals(name)) {
            assertThat(world.await(BackReference.of(snapshot, key.parent())))
                .as(what)
                .containsKey(name);
          }
          List<Object> parents = values(snapshot, key.parent(), "id");
          assertThat(values(snapshot, name, "parent"))
              .as(what)
              .allMatch(parent -> parent == null || parents.contains(parent));
        }
      }
    }
  }
}
