package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.e2e.SharedTestCluster;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.RowQuery;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import io.arrowraft.testkit.SparkTestDefaults;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkThrowable;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests that Spark inserts are atomic per statement, even if tasks fail or are retried. */
@ExtendWith(SharedTestCluster.Resolver.class)
@ExtendWith(SparkTestDefaults.class)
class SparkWritesIT extends JavaDataFrameSuiteBase {
  private static final String PEOPLE = "written.people";

  private AsyncClient client;
  private TableHandle people;

  /** Configures two cores and allows each task to fail twice. */
  @Override
  public SparkConf conf() {
    return new SparkConf()
        .setMaster("local[2,3]")
        .setAppName("writes")
        // Use transactions instead of bulk import, even though the table is initially empty.
        .set("spark.datasource.tikv.import", "false")
        .set("spark.sql.session.timeZone", "UTC")
        .set("spark.sql.datetime.java8API.enabled", "true")
        .set("spark.sql.catalog.c", "io.arrowraft.spark.TikvCatalog");
  }

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  /** Stops the shared session, because other test classes do not allow task retries. */
  @BeforeAll
  @AfterAll
  static void endSession() {
    runAfterClass();
  }

  @BeforeEach
  void open(SharedTestCluster cluster) {
    runBefore();
    spark().conf().set("spark.sql.catalog.c.pd.addresses", cluster.pdAddress());
    client = cluster.client();
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(PEOPLE)
                    .required("id", DataType.BIGINT)
                    .required("mail", DataType.STRING)
                    .required("city", DataType.STRING, "Oslo")
                    .column("note", DataType.STRING)
                    .primaryKey("id")
                    .autoIncrement()
                    .uniqueIndex("by_mail", "mail")
                    .index("by_city", "city")
                    .build()));
    people = client.await(client.tables().open(PEOPLE));
  }

  @AfterEach
  void drop() {
    client.await(client.tables().dropTable(PEOPLE));
  }

  private Dataset<Row> sql(String text) {
    return spark().sql(text);
  }

  private long countOf(String condition) {
    return sql("SELECT count(*) FROM c." + PEOPLE + " WHERE " + condition).first().getLong(0);
  }

  private int inCity(String city) {
    return client
        .await(
            people.scan(
                client.await(client.snapshot()), RowQuery.byIndex("by_city").prefix(city), 1_000))
        .rows()
        .size();
  }

  @Test
  void valuesOfAllTypesMatchParquet(@TempDir Path directory) throws Exception {
    TestTable edges = EdgeCases.tables().get(0);
    List<TableDefinition.ColumnDefinition> columns = edges.definition().columns();
    TableDefinition.Builder copy = TableDefinition.named("written.edges").primaryKey("id");
    columns.forEach(
        column -> {
          if (column.nullable()) {
            copy.column(column.name(), column.type());
          } else {
            copy.required(column.name(), column.type());
          }
        });
    client.await(client.tables().createTable(copy.build()));
    String file = directory.resolve("edges").toString();
    edges.local(spark(), spark().table("c.written.edges").schema()).write().parquet(file);

    spark().read().parquet(file).writeTo("c.written.edges").append();

    List<Row> expected = spark().read().parquet(file).orderBy("id").collectAsList();
    assertThat(spark().table("c.written.edges").orderBy("id").collectAsList())
        .hasSameSizeAs(edges.rows())
        .isEqualTo(expected);
  }

  @Test
  void fillsOmittedColumnsAndMaintainsIndexes() {
    sql("INSERT INTO c." + PEOPLE + " (mail) VALUES ('a'), ('b')");
    sql("INSERT INTO c." + PEOPLE + " VALUES (1000000, 'c', 'Roma', 'chosen')");
    assertThat(sql("SELECT DISTINCT id FROM c." + PEOPLE + " WHERE id > 0").count()).isEqualTo(3);
    assertThat(inCity("Oslo")).isEqualTo(2);
    assertThat(inCity("Roma")).isEqualTo(1);
    assertThatThrownBy(() -> sql("INSERT INTO c." + PEOPLE + " (city) VALUES ('Oslo')"))
        .hasMessageContaining("`mail`");
  }

  @Test
  void tableWithoutKeyKeepsDuplicateRows() throws Exception {
    sql(
        "INSERT INTO c."
            + PEOPLE
            + " (mail, city) VALUES ('a', 'Oslo'), ('b', 'Oslo'), ('c', 'Roma')");
    sql("CREATE TABLE c.written.cities (city STRING, people BIGINT)");
    Dataset<Row> cities =
        spark().table("c." + PEOPLE).groupBy("city").count().toDF("city", "people");
    cities.writeTo("c.written.cities").append();
    cities.writeTo("c.written.cities").append();
    assertThat(sql("SELECT * FROM c.written.cities ORDER BY city").collectAsList())
        .extracting(row -> row.mkString(" "))
        .containsExactly("Oslo 2", "Oslo 2", "Roma 1", "Roma 1");
  }

  /**
   * The task's first attempt fails after sending most of its rows, which differ from those of the
   * second attempt.
   */
  @Test
  void retriedTaskWritesRowsOnce() {
    UDF1<Long, String> attempt =
        id -> {
          TaskContext task = TaskContext.get();
          if (id == 79 && task.attemptNumber() == 0) {
            throw new IllegalStateException("a task fails");
          }
          return "attempt " + task.attemptNumber();
        };
    spark().udf().register("attempt", attempt, DataTypes.StringType);
    sql(
        "INSERT INTO c."
            + PEOPLE
            + " SELECT id + 1, concat(attempt(id), ' ', id), attempt(id), repeat('x', 100000)"
            + " FROM range(0, 160, 1, 2)");
    assertThat(countOf("true")).isEqualTo(160);
    assertThat(inCity("attempt 1")).as("the first task").isEqualTo(80);
    assertThat(inCity("attempt 0")).as("the second task").isEqualTo(80);
    assertThat(countOf("mail LIKE 'attempt 1%'")).isEqualTo(80);
  }

  @Test
  void duplicateKeyRollsBackWholeStatement() {
    sql("INSERT INTO c." + PEOPLE + " VALUES (50, 'taken', 'Roma', NULL)");
    String rows =
        "INSERT INTO c." + PEOPLE + " SELECT id, %s, 'Oslo', NULL FROM range(1, 101, 1, 2)";
    assertKeyExists(rows.formatted("concat('m', id)"), "primary key (50)");
    String others =
        "INSERT INTO c." + PEOPLE + " SELECT id + 100, %s, 'Oslo', NULL FROM range(1, 101, 1, 2)";
    assertKeyExists(
        others.formatted("if(id = 99, 'taken', concat('m', id))"), "by_mail, key (taken)");
    // The duplicates come from two independent tasks of the same statement.
    assertKeyExists(others.formatted("concat('m', id % 50)"), "index by_mail, key (m");
    assertKeyExists(
        "INSERT INTO c."
            + PEOPLE
            + " SELECT 7, concat('m', id), 'Oslo', NULL FROM range(0, 2, 1, 2)",
        "primary key (7)");
    assertThat(countOf("true")).isEqualTo(1);
    assertThat(inCity("Oslo")).isZero();

    sql(others.formatted("concat('m', id)"));
    assertThat(countOf("true")).isEqualTo(101);
  }

  private void assertKeyExists(String statement, String key) {
    assertThatThrownBy(() -> sql(statement))
        .hasMessageContaining("Table " + PEOPLE)
        .hasMessageContaining(key)
        .hasMessageContaining("Remove the duplicate rows")
        .isInstanceOfSatisfying(
            SparkThrowable.class,
            error -> assertThat(error.getCondition()).isEqualTo("TIKV_KEY_EXISTS"));
  }

  @Test
  void readersSeeAllRowsOfAStatementOrNone() {
    Bytes middle = Bytes.wrap(TableKeys.rowKey(people.schema().tableId(), 500));
    client.await(client.split(KeySpace.TRANSACTIONAL, List.of(middle)));
    CompletableFuture<Void> written =
        CompletableFuture.runAsync(
            () -> {
              for (int statement = 0; statement < 5; statement++) {
                sql(
                    "INSERT INTO c."
                        + PEOPLE
                        + " SELECT id * 10 + 1 + %d, concat(id, ' %d'), 'Oslo', NULL FROM range(0, 100, 1, 2)"
                            .formatted(statement, statement));
              }
            });
    List<Long> seen = new ArrayList<>();
    while (!written.isDone()) {
      seen.add(countOf("true"));
    }
    written.join();
    assertThat(seen).isNotEmpty().allMatch(rows -> rows % 100 == 0).isSorted();
    assertThat(countOf("true")).isEqualTo(500);
  }
}
