package io.arrowraft.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.check.IndexFinding;
import io.arrowraft.catalog.check.StoredRows;
import io.arrowraft.cli.Commands;
import io.arrowraft.cli.OneStoreCluster;
import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.data.Row;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.table.DataType;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.RowExpression;
import io.arrowraft.table.TableConstraint;
import io.arrowraft.table.TableConstraint.ReferentialAction;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.IndexEntry;
import io.arrowraft.table.row.TableKeys;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CheckTableIT {
  private static final List<String> COLUMNS = List.of("id", "email", "city");

  private OneStoreCluster cluster;
  private Database database;
  private AsyncClient client;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = new OneStoreCluster(directory);
    database = Arrowraft.connect(cluster.pdAddress());
    client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()));
    database.catalog().createNamespace("shop");
  }

  @AfterAll
  void stop() {
    client.close();
    database.close();
    cluster.close();
  }

  @Test
  void findsAndRepairsMissingDanglingAndWrongEntriesOnSeveralPages() {
    TableSchema schema = create("shop.people", 1_200);
    assertThat(check(0, "shop.people")).contains("1200 rows", "The indexes match the rows.");

    delete(entry(schema, "by_upper_city", 3).key());
    delete(entry(schema, "by_email", 1_100).key());
    delete(rowKey(schema, 600));
    // The entry of row 7 points to row 8.
    put(entry(schema, "by_email", 7).key(), entry(schema, "by_email", 8).value());
    put(
        Bytes.wrap(TableKeys.indexPrefix(schema.tableId(), index(schema, "by_email").id())),
        Bytes.ofUtf8("?"));

    assertThat(check(3, "shop.people"))
        .contains(
            "missing: index by_upper_city has no entry for the row with primary key (3)",
            "dangling: index by_email has an entry for primary key (600), which has no row",
            "wrong: index by_email has an entry that does not match the row with primary key (8)",
            "Found 3 missing, 3 dangling, 1 wrong.");
    assertThat(check(0, "shop.people", "--rebuild")).contains("All were repaired.");
    assertThat(check(0, "shop.people"))
        .contains("by_email: 1199 entries", "by_upper_city: 1199 entries");
  }

  @Test
  void reportsDuplicateAndUnreadableRowsWithoutChangingThem() {
    TableSchema schema = create("shop.twins", 3);
    delete(entry(schema, "by_email", 1).key());
    database.table("shop.twins").insert(Row.of(COLUMNS, 9L, "e1", "c"));
    put(rowKey(schema, 2), Bytes.ofUtf8("?"));

    assertThat(check(3, "shop.twins", "--rebuild"))
        .contains(
            "duplicate: the row with primary key (1)",
            "unreadable: the row with primary key (2)",
            "Not repaired: 2.");
    assertThat(check(3, "shop.twins")).contains("4 rows", "by_upper_city: 4 entries");
  }

  @Test
  void repairConflictsWithConcurrentUpdateAndIgnoresOutdatedFinding() {
    TableSchema schema = create("shop.busy", 2);
    Bytes key = entry(schema, "by_upper_city", 1).key();
    delete(key);
    List<IndexFinding> findings =
        List.of(
            new IndexFinding(
                IndexFinding.Kind.MISSING, index(schema, "by_upper_city"), key, rowKey(schema, 1)));
    IndexRepair repair = new IndexRepair(client, schema);

    OptimisticTransaction transaction = client.await(client.begin());
    repair.repair(transaction, findings);
    database.table("shop.busy").update(Row.of(COLUMNS, 1L, "e1", "elsewhere"));
    assertThatThrownBy(() -> client.await(transaction.commit()))
        .isInstanceOf(TransactionAbortedException.class);

    assertThat(repair.repair(findings)).isEmpty();
    assertThat(check(0, "shop.busy")).contains("The indexes match the rows.");

    database.catalog().truncateTable("shop.busy");
    assertThatThrownBy(() -> repair.repair(findings)).hasMessageContaining("was changed");
  }

  private TableSchema create(String name, int rows) {
    database
        .catalog()
        .createTable(
            TableDefinition.named(name)
                .required("id", DataType.BIGINT)
                .column("email", DataType.STRING)
                .column("city", DataType.STRING)
                .generated(
                    "upper_city",
                    DataType.STRING,
                    RowExpression.function(
                        "spark.upper", DataType.STRING, RowExpression.column("city")))
                .primaryKey("id")
                .uniqueIndex("by_email", "email")
                .index("by_upper_city", "upper_city")
                .build());
    database
        .table(name)
        .insertAll(
            LongStream.range(0, rows)
                .mapToObj(id -> Row.of(COLUMNS, id, id % 100 == 50 ? null : "e" + id, "c" + id % 7))
                .toList());
    return database.catalog().schema(name);
  }

  @Test
  void findsRowsWithoutAParent() {
    TableSchema parents = create("shop.parents", 3);
    database
        .catalog()
        .createTable(
            TableDefinition.named("shop.children")
                .required("id", DataType.BIGINT)
                .primaryKey("id")
                .constraint(
                    TableConstraint.foreignKey(
                            "fk", List.of("id"), parents.tableName(), List.of("id"))
                        .enforced(ReferentialAction.RESTRICT, ReferentialAction.RESTRICT))
                .build());
    database
        .table("shop.children")
        .insertAll(List.of(Row.of(List.of("id"), 1L), Row.of(List.of("id"), 2L)));
    assertThat(check(0, "shop.children")).contains("Foreign key fk: 2 references");

    delete(rowKey(parents, 2));

    assertThat(check(3, "shop.children", "--rebuild"))
        .contains("orphan: the row with primary key (2) refers to (id) = (2)", "Found 1 orphans");
  }

  private String check(int exitCode, String... arguments) {
    return Commands.run(
        exitCode,
        Stream.concat(
                Stream.of("check", "table", "--pd=" + cluster.pdAddress()), Stream.of(arguments))
            .toArray(String[]::new));
  }

  private IndexEntry entry(TableSchema schema, String index, long id) {
    SnapshotReader snapshot = client.await(client.snapshot());
    return StoredRows.read(client, snapshot, schema, List.of(rowKey(schema, id)))
        .entry(index(schema, index), rowKey(schema, id))
        .orElseThrow();
  }

  private static IndexSchema index(TableSchema schema, String name) {
    return schema.indexes().stream()
        .filter(each -> each.name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private static Bytes rowKey(TableSchema schema, long id) {
    return Bytes.wrap(TableKeys.rowKey(schema.tableId(), id));
  }

  private void put(Bytes key, Bytes value) {
    OptimisticTransaction transaction = client.await(client.begin());
    transaction.put(key, value);
    client.await(transaction.commit());
  }

  private void delete(Bytes key) {
    OptimisticTransaction transaction = client.await(client.begin());
    transaction.delete(key);
    client.await(transaction.commit());
  }
}
