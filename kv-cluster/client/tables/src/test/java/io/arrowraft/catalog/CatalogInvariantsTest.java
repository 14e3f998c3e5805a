package io.arrowraft.catalog;

import static io.arrowraft.catalog.FamilyFixture.keyTo;
import static io.arrowraft.catalog.FamilyFixture.row;
import static io.arrowraft.catalog.FamilyFixture.table;
import static io.arrowraft.catalog.SchemaChangeFixture.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.change.SchemaChange;
import io.arrowraft.catalog.change.SchemaJob;
import io.arrowraft.catalog.name.NameMatching;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.SchemaEdit;
import io.arrowraft.table.TableConstraint.ForeignKey;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Applies random changes of the catalog from several clients, and checks its invariants after each.
 */
class CatalogInvariantsTest {
  private static final Set<ErrorCode> REJECTIONS =
      Set.of(
          ErrorCode.TABLE_EXISTS,
          ErrorCode.UNKNOWN_TABLE,
          ErrorCode.INVALID_SCHEMA,
          ErrorCode.INVALID_FOREIGN_KEY,
          ErrorCode.NO_PARENT_ROW,
          ErrorCode.ROW_IS_REFERENCED,
          ErrorCode.SCHEMA_CHANGE_FAILED);

  private final FamilyFixture fixture = new FamilyFixture();
  private final VirtualWorld world = fixture.world;
  private final List<AsyncClient> clients =
      List.of(TestClients.of(fixture.cluster), TestClients.of(fixture.cluster));
  private final List<Timestamp> history = new ArrayList<>();
  private final List<String> applied = new ArrayList<>();

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("catalog.seeds", 8));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void keepsForeignKeysValidAndEnforced(long seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 150; step++) {
      history.add(world.await(fixture.client.timestamp()));
      Tables tables = clients.get(random.nextInt(clients.size())).tables();
      String name = name(random);
      Operation operation = Operation.values()[random.nextInt(Operation.values().length)];
      try {
        world.await(start(operation, tables, name, random));
        applied.add(operation + " " + name);
      } catch (ArrowraftException rejected) {
        assertThat(rejected.code())
            .as("%s %s after %s: %s", operation, name, applied, rejected)
            .isIn(REJECTIONS);
      }
      fixture.assertKeysHold("after " + applied);
    }
    assertThat(applied).hasSizeGreaterThan(40);
    assertThat(world.await(fixture.client.tables().changes().active())).isEmpty();
  }

  private enum Operation {
    CREATE,
    CREATE_CHILD,
    DROP,
    RENAME,
    REPLACE,
    TRUNCATE,
    ADD_KEY,
    DROP_KEY,
    RESTORE,
    WRITE_PARENT,
    WRITE_CHILD,
    WRITE_ANOTHER_CHILD,
    DELETE
  }

  private static String name(Random random) {
    return "f.t" + random.nextInt(4);
  }

  private CompletableFuture<?> start(
      Operation operation, Tables tables, String name, Random random) {
    ForeignKey key = keyTo(name(random), ReferentialAction.values()[random.nextInt(4)]);
    TableAlterations alter = tables.alter();
    long id = random.nextInt(3);
    long parent = random.nextInt(3);
    return switch (operation) {
      case CREATE -> tables.createTable(table(name).build());
      case CREATE_CHILD -> tables.createTable(table(name).constraint(key).build());
      case DROP -> tables.dropTable(name);
      case RENAME ->
          tables
              .namespaces()
              .create("f")
              .thenCompose(exists -> alter.renameTable(name, name(random)))
              .thenCompose(SchemaJob::done);
      case REPLACE ->
          alter
              .replaceTable((id == 0 ? table(name) : table(name).constraint(key)).build())
              .thenCompose(SchemaJob::done);
      case TRUNCATE -> alter.truncate(name).thenCompose(SchemaJob::done);
      case ADD_KEY -> alter.addConstraint(name, key).thenCompose(SchemaJob::done);
      case DROP_KEY ->
          alter
              .edit(name, List.of(new SchemaEdit.DropConstraint(FamilyFixture.KEY)))
              .thenCompose(SchemaJob::done);
      case RESTORE ->
          tables
              .stages()
              .restore(
                  TableName.parse(name),
                  history.get(random.nextInt(history.size())),
                  Optional.empty(),
                  NameMatching.EXACT)
              .thenCompose(
                  restore -> restore.run().whenComplete((rows, failure) -> restore.close()));
      case WRITE_PARENT ->
          tables.open(name).thenCompose(table -> table.autoCommit().upsert(row(id, null)));
      case WRITE_CHILD, WRITE_ANOTHER_CHILD ->
          tables.open(name).thenCompose(table -> table.autoCommit().upsert(row(id, parent)));
      case DELETE -> tables.open(name).thenCompose(table -> table.autoCommit().delete(id));
    };
  }

  @Test
  void changesOfDifferentTablesAndNamespacesAllSucceed() {
    Tables tables = fixture.client.tables();

    List<CompletableFuture<?>> changes = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      String own = "n" + i;
      changes.add(tables.createTable(table("f.t" + i).build()));
      changes.add(
          tables
              .createTable(table(own + ".t").build())
              .thenCompose(created -> tables.dropNamespaceWithTables(own)));
    }
    changes.forEach(world::await);

    assertThat(world.await(tables.tables())).hasSize(30);
    assertThat(world.await(tables.namespaces().list())).containsExactly("f");
  }

  @Test
  void leavesNoTableInANamespaceThatIsDroppedConcurrently() {
    Tables tables = fixture.client.tables();
    for (int delay = 0; delay < 20; delay++) {
      String namespace = "n" + delay;
      fixture.create(table(namespace + ".old"));
      CompletableFuture<?> created =
          clients.get(0).tables().createTable(table(namespace + ".new").build());
      world.advance(Duration.ofNanos(delay * 200_000L));
      world.await(tables.dropNamespaceWithTables(namespace));
      world.await(created);

      List<String> namespaces = world.await(tables.namespaces().list());
      assertThat(world.await(tables.tables()))
          .allMatch(name -> namespaces.contains(name.namespace()));
    }
  }

  @Test
  void appliesAllActionsOfAnAlterationOrNone() {
    TableHandle table = fixture.create(table("f.t"));
    fixture.insert(table, 1, 5L);
    fixture.insert(table, 2, 5L);
    SchemaChange change =
        new SchemaChange.Alter(
            List.of(
                new SchemaChange.DropIndex("by_parent"),
                new SchemaChange.DropColumns(List.of("note")),
                new SchemaChange.AddColumns(List.of(Column.of(1, "added", DataType.STRING, true))),
                new SchemaChange.AddIndex("one_each", true, List.of("parent"))));
    Supplier<CompletableFuture<?>> alter =
        () ->
            fixture
                .client
                .tables()
                .changes()
                .submit(TableName.parse("f.t"), change)
                .thenCompose(SchemaJob::done);

    assertFails(() -> world.await(alter.get()), ErrorCode.SCHEMA_CHANGE_FAILED, "one_each");
    assertThat(names()).containsExactly("id", "parent", "note", "by_parent");

    world.await(table.autoCommit().delete(2L));
    world.await(alter.get());
    assertThat(names()).containsExactly("id", "parent", "added", "one_each");
  }

  private Stream<String> names() {
    TableSchema schema =
        world.await(
            fixture
                .client
                .tables()
                .schema(world.await(fixture.client.snapshot()), TableName.parse("f.t")));
    return Stream.concat(
        schema.columns().stream().map(Column::name),
        schema.indexes().stream().map(IndexSchema::name));
  }
}
