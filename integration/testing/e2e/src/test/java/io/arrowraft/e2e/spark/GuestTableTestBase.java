package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import io.arrowraft.testkit.SparkTestDefaults;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Base class that provides a Spark session in which each task may fail once, and a new table for
 * each test. The table has four guest rows, two regions and two indexes. Statements refer to it as
 * {@code $t}, or as {@code $x} in the transactional catalog.
 */
@ExtendWith(SharedTestCluster.Resolver.class)
@ExtendWith(SparkTestDefaults.class)
abstract class GuestTableTestBase extends JavaDataFrameSuiteBase {
  static final String[] INITIAL_ROWS = {"1 10 Oslo", "2 20 Oslo", "3 30 Roma", "4 40 Roma"};
  private static final AtomicInteger TABLES = new AtomicInteger();

  final String name = "party.guests" + TABLES.incrementAndGet();
  String pdAddress;
  AsyncClient client;
  TableHandle guests;

  @Override
  public SparkConf conf() {
    return new SparkConf()
        .setMaster("local[2,2]")
        .setAppName("guests")
        .set("spark.serializer", "org.apache.spark.serializer.KryoSerializer")
        .set("spark.driver.host", "127.0.0.1")
        .set("spark.sql.codegen.wholeStage", "false")
        .set("spark.sql.codegen.factoryMode", "NO_CODEGEN")
        .set("spark.datasource.tikv.partition.bytes", "1")
        .set("spark.sql.catalog.c", "io.arrowraft.spark.TikvCatalog")
        .set("spark.sql.catalog.x", "io.arrowraft.spark.TransactionalTikvCatalog");
  }

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeAll
  @AfterAll
  static void endSession() {
    runAfterClass();
  }

  @BeforeEach
  void createGuestTable(SharedTestCluster cluster) {
    runBefore();
    pdAddress = cluster.pdAddress();
    spark().conf().set("spark.sql.catalog.c.pd.addresses", pdAddress);
    spark().conf().set("spark.sql.catalog.x.pd.addresses", pdAddress);
    client = cluster.client();
    TableDefinition definition =
        TableDefinition.named(name)
            .required("id", DataType.BIGINT)
            .column("seat", DataType.BIGINT)
            .required("city", DataType.STRING, "Bern")
            .primaryKey("id")
            .uniqueIndex("by_seat", "seat")
            .index("by_city", "city")
            .build();
    guests = client.tables().handle(client.await(client.tables().createTable(definition)));
    client.await(client.split(KeySpace.TRANSACTIONAL, List.of(guests.rowKey(3L))));
    for (long id = 1; id <= 4; id++) {
      client.await(guests.autoCommit().upsert(guests.row(id, 10 * id, id < 3 ? "Oslo" : "Roma")));
    }
  }

  Dataset<Row> sql(String text) {
    return spark().sql(text.replace("$t", "c." + name).replace("$x", "x." + name));
  }

  List<String> texts(String query) {
    return sql(query).collectAsList().stream().map(row -> row.mkString(" ")).toList();
  }

  /**
   * Asserts that the table and each index contain exactly the expected rows, with no stray entries.
   */
  void assertGuests(String... expected) {
    assertThat(texts("SELECT * FROM $t")).containsExactlyInAnyOrder(expected);
    SnapshotReader now = client.await(client.snapshot());
    for (String index : List.of("by_seat", "by_city")) {
      assertThat(client.await(guests.scan(now, RowQuery.byIndex(index), 100)).rows())
          .map(
              found ->
                  found.row().get("id")
                      + " "
                      + found.row().get("seat")
                      + " "
                      + found.row().get("city"))
          .containsExactlyInAnyOrder(expected);
    }
    KeyRange keys = KeyRange.prefix(TableKeys.tablePrefix(guests.schema().tableId()));
    assertThat(client.await(now.scan(keys.start(), keys.end(), 100)).pairs())
        .hasSize(3 * expected.length);
  }

  void assertFails(String statement, String condition, String expectedMessage) {
    assertThatThrownBy(() -> sql(statement))
        .hasMessageContaining(expectedMessage)
        .isInstanceOfSatisfying(
            SparkThrowable.class, error -> assertThat(error.getCondition()).isEqualTo(condition));
  }
}
