package io.arrowraft.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.lease.SchemaLease;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.CommitModes;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.fake.FakeCluster;
import io.arrowraft.kv.fake.FakeCluster.Fault;
import io.arrowraft.kv.fake.VirtualWorld;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.rows.LoadOptions;
import io.arrowraft.rows.RowPage;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.StoredRow;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.DataType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class TablesTest {
  private final VirtualWorld world = new VirtualWorld();
  private final FakeCluster cluster = new FakeCluster(world);
  private final AsyncClient client = TestClients.of(cluster);
  private final Tables tables = client.tables();

  private static final TableDefinition ORDERS =
      TableDefinition.named("shop.orders")
          .required("id", DataType.BIGINT)
          .required("total", DataType.decimal(15, 2))
          .column("placed", DataType.DATE)
          .column("note", DataType.STRING)
          .primaryKey("id")
          .build();

  @Test
  void tablesAreCreatedListedAndDropped() {
    TableSchema orders = world.await(tables.createTable(ORDERS));
    TableSchema lines =
        world.await(
            tables.createTable(
                TableDefinition.named("shop.lines").column("a", DataType.STRING).build()));
    assertThat(lines.tableId()).isNotEqualTo(orders.tableId());
    assertThat(world.await(tables.namespaces().list())).containsExactly("shop");
    assertThat(world.await(tables.tables()))
        .containsExactly(new TableName("shop", "lines"), new TableName("shop", "orders"));
    assertThat(world.await(tables.open("shop.orders")).schema()).isEqualTo(orders);
    insert(world.await(tables.open("shop.orders")), 50);
    world.await(tables.dropTable("shop.orders"));
    assertFails(() -> world.await(tables.open("shop.orders")), ErrorCode.UNKNOWN_TABLE);
    assertThat(world.await(tables.tables("shop"))).hasSize(1);
    world.await(tables.changes().resume());
    world.advance(SchemaLease.LENGTH.plusSeconds(1));
    cluster.passSafePoint(world.await(client.timestamp()));
    world.await(tables.changes().resume());
    Bytes start = Bytes.wrap(TableKeys.tablePrefix(orders.tableId()));
    assertThat(
            world
                .await(
                    world
                        .await(client.snapshot())
                        .scan(start, Bytes.wrap(TableKeys.tablePrefix(lines.tableId())), 99))
                .pairs())
        .isEmpty();
    assertFails(() -> world.await(tables.namespaces().drop("shop")), ErrorCode.NAMESPACE_NOT_EMPTY);
    world.await(tables.dropTable("shop.lines"));
    world.await(tables.namespaces().drop("shop"));
    assertFails(() -> world.await(tables.tables("shop")), ErrorCode.UNKNOWN_NAMESPACE);
  }

  @Test
  void storesNamespacePropertiesAndDropsNamespaceWithTables() {
    assertThat(world.await(tables.namespaces().create("shop", Map.of("comment", "sales"))))
        .isTrue();
    assertThat(world.await(tables.namespaces().create("shop"))).isFalse();
    world.await(tables.createTable(ORDERS));
    world.await(
        tables
            .namespaces()
            .alter("shop", Map.of("owner", Optional.of("ann"), "none", Optional.empty())));
    assertThat(world.await(tables.namespaces().properties("shop")))
        .isEqualTo(Map.of("comment", "sales", "owner", "ann"));
    world.await(
        tables.createTable(
            TableDefinition.named("shop.lines").column("a", DataType.STRING).build()));
    world.await(tables.dropNamespaceWithTables("shop"));
    assertThat(world.await(tables.namespaces().list())).isEmpty();
    assertThat(world.await(tables.tables())).isEmpty();
    assertThat(world.await(tables.changes().reclaims())).hasSize(2);
    assertFails(
        () -> world.await(tables.namespaces().properties("shop")), ErrorCode.UNKNOWN_NAMESPACE);
  }

  @Test
  void rejectsExplicitValueForAlwaysGeneratedKey() {
    world.await(
        tables.createTable(
            new TableDefinition(
                TableName.parse("shop.visits"),
                List.of(
                    new TableDefinition.ColumnDefinition("id", DataType.BIGINT, false),
                    new TableDefinition.ColumnDefinition("page", DataType.STRING, true)),
                List.of("id"),
                List.of(),
                new AutoId.Increment(true))));
    TableHandle visits = world.await(tables.open("shop.visits"));
    long id =
        world
            .await(visits.autoCommit().insert(Row.builder().set("page", "a").build()))
            .getLong("id");
    world.await(visits.autoCommit().upsert(Row.builder().set("id", id).set("page", "b").build()));
    Row chosen = Row.builder().set("id", 77L).set("page", "c").build();
    for (Function<Row, CompletableFuture<?>> write :
        List.<Function<Row, CompletableFuture<?>>>of(
            visits.autoCommit()::insert, visits.autoCommit()::upsert)) {
      assertThatThrownBy(() -> world.await(write.apply(chosen)))
          .hasMessageContaining("Column id of table shop.visits is always generated");
    }
  }

  /** TiDB uses table ids up to 2^48 - 1. The previous release allocated ids from 1. */
  @Test
  void allocatesTableIdsAboveTidbRange() {
    Bytes counter = MetaKeys.tableIds();
    world.await(
        client.retrying(
            transaction -> {
              transaction.put(counter, Bytes.wrap(new byte[] {1, 0, 0, 0, 0, 0, 0, 0, 41}));
              return CompletableFuture.completedFuture(null);
            }));

    assertThat(world.await(tables.createTable(ORDERS)).tableId()).isEqualTo(1L << 48);
    assertThat(
            world
                .await(
                    tables.createTable(
                        TableDefinition.named("shop.lines").column("a", DataType.STRING).build()))
                .tableId())
        .isEqualTo((1L << 48) + 1);
  }

  @Test
  void rejectsDuplicateTableName() {
    world.await(tables.createTable(ORDERS));
    assertFails(() -> world.await(tables.createTable(ORDERS)), ErrorCode.TABLE_EXISTS);
  }

  @Test
  void createsTableOnlyIfAbsent() {
    assertThat(world.await(tables.createTableIfAbsent(ORDERS))).isTrue();
    assertThat(world.await(tables.createTableIfAbsent(ORDERS))).isFalse();
  }

  @Test
  void allowsOnlyOneOfTwoConcurrentCreatesOfSameTable() {
    CompletableFuture<TableSchema> first = tables.createTable(ORDERS);
    CompletableFuture<TableSchema> second = TestClients.of(cluster).tables().createTable(ORDERS);
    List<Object> outcomes = new ArrayList<>();
    for (CompletableFuture<TableSchema> each : List.of(first, second)) {
      try {
        outcomes.add(world.await(each).tableName());
      } catch (ArrowraftException rejected) {
        outcomes.add(rejected.code());
      }
    }
    assertThat(outcomes).containsExactlyInAnyOrder(ORDERS.name(), ErrorCode.TABLE_EXISTS);
  }

  @Test
  void clusteredTableOrdersRowsByItsColumnsAndMovesUpdatedRows() {
    TableDefinition definition =
        TableDefinition.named("shop.visits")
            .column("page", DataType.STRING)
            .column("n", DataType.INTEGER)
            .clusterBy("page")
            .build();
    TableHandle visits = tables.handle(world.await(tables.createTable(definition)));
    for (Row row :
        List.of(visits.row("b", 1), visits.row(null, 2), visits.row("a", 3), visits.row("b", 4))) {
      world.await(visits.autoCommit().insert(row));
    }
    List<StoredRow> stored =
        world.await(visits.scan(world.await(client.snapshot()), RowQuery.all(), 10)).rows();
    assertThat(stored).map(each -> each.row().get("n")).containsExactly(2, 3, 1, 4);

    OptimisticTransaction transaction = world.await(client.begin());
    world.await(visits.updateAt(transaction, stored.get(0).rowKey(), visits.row("b", 2)));
    world.await(transaction.commit());
    assertThat(world.await(visits.scan(world.await(client.snapshot()), RowQuery.all(), 10)).rows())
        .map(each -> each.row().get("n"))
        .containsExactly(3, 1, 2, 4);
  }

  @Test
  void rejectsInvalidDefinitionsBeforeSending() {
    assertFails(() -> TableDefinition.named("nameless"), ErrorCode.INVALID_ARGUMENT);
    assertFails(
        () ->
            tables.createTable(
                TableDefinition.named("a.b").column("x", DataType.DATE).primaryKey("y").build()),
        ErrorCode.INVALID_SCHEMA);
    assertThat(cluster.calls("KvPrewrite")).isZero();
  }

  @Test
  void rowsAreInsertedReadUpdatedAndDeleted() {
    TableHandle orders = orders();
    Row row = orders.row(1L, new BigDecimal("9.50"), LocalDate.of(2024, 2, 29), null);
    transact(tx -> orders.insert(tx, row));
    Row read = world.await(orders.get(snapshot(), 1L)).orElseThrow();
    assertThat(read.getLong("ID")).isEqualTo(1);
    assertThat(read.getDecimal("total")).isEqualTo(new BigDecimal("9.50"));
    assertThat(read.getDate("placed")).isEqualTo(LocalDate.of(2024, 2, 29));
    assertThat(read.isNull("note")).isTrue();
    Row change = Row.builder().set("id", 1).set("note", "late").build();
    assertThat((Object) transact(tx -> orders.update(tx, change))).isEqualTo(true);
    Row changed = world.await(orders.get(snapshot(), 1L)).orElseThrow();
    assertThat(changed.getString("note")).isEqualTo("late");
    assertThat(changed.getDecimal("total")).isEqualTo(new BigDecimal("9.50"));
    assertThat((Object) transact(tx -> orders.delete(tx, 1L))).isEqualTo(true);
    assertThat((Object) transact(tx -> orders.delete(tx, 1L))).isEqualTo(false);
    assertThat((Object) transact(tx -> orders.update(tx, change))).isEqualTo(false);
    assertThat(world.await(orders.get(snapshot(), 1L))).isEmpty();
  }

  @Test
  void insertRejectsExistingKeyAndUpsertReplacesIt() {
    TableHandle orders = orders();
    insert(orders, 1);
    assertFails(() -> insert(orders, 1), ErrorCode.KEY_EXISTS);
    transact(
        tx -> {
          orders.upsert(tx, orders.row(0L, BigDecimal.TEN, null, "replaced"));
          return CompletableFuture.completedFuture(null);
        });
    assertThat(world.await(orders.get(snapshot(), 0L)).orElseThrow().getString("note"))
        .isEqualTo("replaced");
  }

  @Test
  void rejectsInvalidRowsWithColumnNameAndBuffersNothing() {
    TableHandle orders = orders();
    OptimisticTransaction transaction = world.await(client.begin());
    assertFails(
        () -> orders.insert(transaction, Row.builder().set("id", 1).set("totl", 1).build()),
        ErrorCode.UNKNOWN_COLUMN,
        "totl");
    assertFails(
        () -> orders.insert(transaction, Row.builder().set("id", 1).build()),
        ErrorCode.INVALID_VALUE,
        "total");
    assertFails(
        () -> orders.insert(transaction, orders.row(1L, "ten", null, null)),
        ErrorCode.INVALID_VALUE,
        "total");
    assertFails(
        () -> orders.insert(transaction, orders.row(1L, new BigDecimal("0.001"), null, null)),
        ErrorCode.INVALID_VALUE,
        "total");
    assertFails(() -> orders.row(1L), ErrorCode.INVALID_ARGUMENT);
    assertFails(() -> orders.get(transaction, "one"), ErrorCode.INVALID_VALUE, "id");
    assertThat(transaction.isReadOnly()).isTrue();
  }

  @Test
  void looksUpAndOrdersRowsByCompositeKey() {
    world.await(
        tables.createTable(
            TableDefinition.named("shop.lines")
                .required("order_id", DataType.BIGINT)
                .required("part", DataType.STRING)
                .column("count", DataType.INTEGER)
                .primaryKey("order_id", "part")
                .build()));
    TableHandle lines = world.await(tables.open("shop.lines"));
    transact(
        tx ->
            lines.insertAll(
                tx,
                List.of(
                    lines.row(2L, "a", 1),
                    lines.row(1L, "b", 2),
                    lines.row(-1L, "z", 3),
                    lines.row(1L, "a", 4))));
    assertThat(world.await(lines.get(snapshot(), 1L, "b")).orElseThrow().getLong("count"))
        .isEqualTo(2);
    assertThat(world.await(lines.scan(snapshot(), RowQuery.all(), 99)).rows())
        .extracting(stored -> stored.row().getLong("count"))
        .containsExactly(3L, 4L, 2L, 1L);
    assertThat(
            world
                .await(
                    lines.scan(snapshot(), RowQuery.all().atLeast(1L, "b").lessThan(2L, "b"), 99))
                .rows())
        .extracting(stored -> stored.row().getLong("count"))
        .containsExactly(2L, 1L);
  }

  @Test
  void rowsWithoutAPrimaryKeyGetHiddenIds() {
    world.await(
        tables.createTable(
            TableDefinition.named("shop.log").column("text", DataType.STRING).build()));
    TableHandle log = world.await(tables.open("shop.log"));
    TableHandle other = world.await(TestClients.of(cluster).tables().open("shop.log"));
    for (int i = 0; i < 3; i++) {
      transact(tx -> log.insertAll(tx, List.of(log.row("a"), log.row("a"))));
      transact(tx -> other.insert(tx, other.row("b")));
    }
    RowPage page = world.await(log.scan(snapshot(), RowQuery.all(), 4));
    List<StoredRow> rows = new ArrayList<>(page.rows());
    rows.addAll(
        world
            .await(log.scan(snapshot(), RowQuery.all().continuedAt(page.continuation()), 99))
            .rows());
    assertThat(rows).hasSize(9);
    transact(
        tx -> log.updateAt(tx, rows.get(0).rowKey(), Row.builder().set("text", "changed").build()));
    transact(tx -> log.deleteAt(tx, rows.get(1).rowKey()));
    assertThat(world.await(log.scan(snapshot(), RowQuery.all(), 99)).rows())
        .hasSize(8)
        .first()
        .extracting(stored -> stored.row().getString("text"))
        .isEqualTo("changed");
    assertFails(() -> log.get(snapshot(), 1L), ErrorCode.INVALID_ARGUMENT);
  }

  @Test
  void bulkLoadSplitsRowsIntoTransactions() {
    TableHandle orders = orders();
    cluster.splitAt(
        io.arrowraft.kv.region.KeySpace.TRANSACTIONAL.regionKey(
            Bytes.wrap(TableKeys.rowKey(orders.schema().tableId(), 500))));
    List<Long> progress = new ArrayList<>();
    long loaded =
        world.await(
            orders
                .bulk()
                .load(
                    rows(orders, 1000).iterator(),
                    new LoadOptions(100, 1 << 20, 3, 4096),
                    progress::add));
    assertThat(loaded).isEqualTo(1000);
    assertThat(progress).hasSize(10).isSorted().endsWith(1000L);
    world.await(client.transactions().idle());
    assertThat(world.await(orders.scan(snapshot(), RowQuery.all(), 5000)).rows()).hasSize(1000);
  }

  @Test
  void bulkLoadResolvesUnknownCommitOutcome() {
    TableHandle orders = orders();
    cluster.fault("KvCommit", Fault.LOSE_ANSWER);
    for (int i = 0; i < 5; i++) {
      cluster.fault("KvCommit", Fault.LOSE_REQUEST);
    }
    long loaded =
        world.await(
            orders.bulk().load(rows(orders, 10).iterator(), LoadOptions.defaults(), rows -> {}));
    assertThat(loaded).isEqualTo(10);
    assertThat(world.await(orders.scan(snapshot(), RowQuery.all(), 99)).rows()).hasSize(10);
  }

  /**
   * The first row of the load already exists because another transaction inserted it. The load must
   * not mistake that row for the result of its own lost prewrite.
   */
  @Test
  void bulkLoadReportsExistingRowAsDuplicateAfterLostPrewrite() {
    TableHandle orders = orders();
    insert(orders, 1);
    AsyncClient early =
        TestClients.of(
            cluster, ClientOptions.of(FakeCluster.PD_ADDRESS).withCommits(CommitModes.early()));
    TableHandle other = world.await(early.tables().open("shop.orders"));
    for (int i = 0; i < 99; i++) {
      cluster.fault("KvPrewrite", Fault.LOSE_REQUEST);
    }
    CompletableFuture<Long> load =
        other.bulk().load(rows(other, 10).iterator(), LoadOptions.defaults(), done -> {});
    world.advance(Duration.ofSeconds(22));
    cluster.clearFaults();
    assertFails(() -> world.await(load), ErrorCode.KEY_EXISTS, "orders");
    assertThat(world.await(orders.scan(snapshot(), RowQuery.all(), 99)).rows()).hasSize(1);
  }

  @Test
  void bulkLoadReportsColumnOfInvalidRow() {
    TableHandle orders = orders();
    List<Row> rows = rows(orders, 10);
    rows.set(7, orders.row(7L, "seven", null, null));
    assertFails(
        () -> world.await(orders.bulk().load(rows.iterator(), LoadOptions.defaults(), done -> {})),
        ErrorCode.INVALID_VALUE,
        "total");
  }

  @Test
  void bulkLoadsTableWithoutPrimaryKey() {
    world.await(
        tables.createTable(
            TableDefinition.named("shop.log").column("text", DataType.STRING).build()));
    TableHandle log = world.await(tables.open("shop.log"));
    List<Row> rows = IntStream.range(0, 300).mapToObj(i -> log.row("row " + i)).toList();
    world.await(
        log.bulk().load(rows.iterator(), new LoadOptions(50, 1 << 20, 4, 4096), done -> {}));
    assertThat(world.await(log.scan(snapshot(), RowQuery.all(), 999)).rows()).hasSize(300);
  }

  private TableHandle orders() {
    world.await(tables.createTable(ORDERS));
    return world.await(tables.open("shop.orders"));
  }

  private void insert(TableHandle orders, int count) {
    transact(tx -> orders.insertAll(tx, rows(orders, count)));
  }

  private static List<Row> rows(TableHandle orders, int count) {
    List<Row> rows = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      rows.add(orders.row((long) i, new BigDecimal(i + ".25"), LocalDate.of(2024, 1, 1), "n" + i));
    }
    return rows;
  }

  private <T> T transact(Function<OptimisticTransaction, CompletableFuture<T>> body) {
    return world.await(client.retrying(body));
  }

  private io.arrowraft.kv.txn.SnapshotReader snapshot() {
    return world.await(client.snapshot());
  }

  private static void assertFails(ThrowingCallable call, ErrorCode code, String... mentioned) {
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
