package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.Partitioning;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Tests {@code PARTITIONED BY}, {@code CLUSTER BY} and overwrites of partitions. */
class SparkPartitionsIT extends ConcurrentCasesTestBase {
  private static final String ROWS =
      "(1, 'a', 1), (2, 'a', 1), (3, 'a', 2), (4, 'b', 1), (5, NULL, 1), (6, 'b', NULL)";

  @TestFactory
  Stream<DynamicTest> partitions() {
    return runConcurrently(
        dynamicTest("prunes key ranges and moves updated rows", this::leadingKeyColumns),
        dynamicTest("indexes the columns if there is a primary key", this::index),
        dynamicTest("reports the clause", this::reported),
        dynamicTest("partitions by a generated column", this::generatedColumn),
        dynamicTest("overwrites partitions without a primary key", () -> overwrites("plain", "")),
        dynamicTest(
            "overwrites partitions with a primary key", () -> overwrites("keyed", "PRIMARY KEY")),
        dynamicTest(
            "rejects one of two concurrent overwrites of a partition", this::concurrentOverwrites));
  }

  private void leadingKeyColumns() {
    String t = "c.parts.moved";
    sql(
        "CREATE TABLE "
            + t
            + " (id INT UNIQUE, p STRING, q INT) CLUSTER BY (p, q) TBLPROPERTIES ('index.by_q' = 'q')");
    sql("INSERT INTO " + t + " VALUES " + ROWS);
    long before = client.await(client.timestamp()).value();
    assertScans(2, "SELECT id FROM " + t + " WHERE p = 'a' AND q = 1");
    assertScans(1, "SELECT id FROM " + t + " WHERE p IS NULL");
    assertRows("SELECT id FROM " + t + " WHERE p < 'b'", "1", "2", "3");
    sql("UPDATE " + t + " SET p = NULL WHERE id = 1");
    assertRows(
        "SELECT _change_type, p FROM " + t + " CHANGES FROM VERSION " + before,
        "delete a",
        "insert null");
    sql(
        "MERGE INTO "
            + t
            + " t USING (SELECT * FROM VALUES (5, 'c'), (7, 'c') v(id, p)) s ON t.id = s.id WHEN MATCHED THEN UPDATE SET p = s.p WHEN NOT MATCHED THEN INSERT (id, p, q) VALUES (s.id, s.p, 1)");
    sql("DELETE FROM " + t + " WHERE q IS NULL OR id = 3");
    TableHandle table = client.await(client.tables().open("parts.moved"));
    client.await(table.autoCommit().insert(table.row(8, "a", 1)));
    for (String index : List.of("none", "by_q")) {
      assertRows(
          "SELECT * FROM " + t + " WITH ('index' = '" + index + "') WHERE q = 1",
          "1 null 1",
          "2 a 1",
          "4 b 1",
          "5 c 1",
          "7 c 1",
          "8 a 1");
      assertRows(
          "SELECT count(DISTINCT _row_id) FROM "
              + t
              + " WITH ('index' = '"
              + index
              + "') WHERE q = 1",
          "6");
    }
    assertRows("SELECT count(*) FROM " + t + " TABLESAMPLE (100 PERCENT)", "6");
    assertFails("ALTER TABLE " + t + " CLUSTER BY (q)", "TIKV_UNSUPPORTED", "REPLACE TABLE");
    assertFails("ALTER TABLE " + t + " DROP COLUMN p", "TIKV_INVALID_REQUEST", "clustering column");
  }

  private void assertScans(long expectedRows, String query) {
    Dataset<Row> rows = sql(query);
    rows.collectAsList();
    assertThat(
            SparkClusterTestBase.metric(SparkClusterTestBase.scansOf(rows).get(0), "rowsScanned"))
        .as(rows.queryExecution().executedPlan().toString())
        .isEqualTo(expectedRows);
  }

  private void generatedColumn() throws Exception {
    String t = "c.parts.generated";
    sql(
        "CREATE TABLE "
            + t
            + " (n INT, odd INT GENERATED ALWAYS AS (n % 2), tag CHAR(3) DEFAULT 'a') PARTITIONED BY (odd, tag)");
    sql("INSERT INTO " + t + " (n) VALUES (1), (2)");
    sql("SELECT 3 n").writeTo(t).overwritePartitions();
    assertRows("SELECT n FROM " + t, "2", "3");
    sql("UPDATE " + t + " SET n = 4 WHERE n = 3");
    assertRows("SELECT n FROM " + t + " WHERE odd = 0", "2", "4");
    sql("INSERT OVERWRITE " + t + " PARTITION (odd = 0, tag = 'a') (n) VALUES (6)");
    assertRows("SELECT n FROM " + t, "6");
    sql("ALTER TABLE " + t + " DROP PARTITION (odd = 0, tag = 'a')");
    assertRows("SELECT n FROM " + t);
  }

  private void index() {
    sql("CREATE TABLE c.parts.prefix (a INT, b INT, PRIMARY KEY (a, b)) CLUSTER BY (a)");
    assertThat(schema("parts.prefix").indexes()).isEmpty();
    sql("ALTER TABLE c.parts.prefix CLUSTER BY (b)");
    assertThat(schema("parts.prefix").index("clustering").orElseThrow().columnIds())
        .containsExactly(2L);
    assertThat(texts("DESCRIBE c.parts.prefix"))
        .endsWith("# col_name data_type comment", "b int null");
    sql("ALTER TABLE c.parts.prefix CLUSTER BY NONE");
    assertThat(schema("parts.prefix").indexes()).isEmpty();
    assertThat(schema("parts.prefix").properties()).isEmpty();
  }

  private void reported() throws Exception {
    Dataset<Row> rows = sql("SELECT * FROM VALUES " + ROWS + " AS v(id, p, q)");
    rows.write().partitionBy("p").saveAsTable("c.parts.saved");
    rows.write()
        .partitionBy("p")
        .option("distribution", "range")
        .mode("append")
        .saveAsTable("c.parts.saved");
    assertRows("SELECT count(*) FROM c.parts.saved WHERE p = 'b'", "4");
    rows.write().mode("overwrite").saveAsTable("c.parts.saved");
    sql("ALTER TABLE c.parts.saved RENAME COLUMN p TO `the p`");
    assertRows("SHOW PARTITIONS c.parts.saved", "the p=a", "the p=b", "the p=null");
    assertRows("SHOW PARTITIONS c.parts.saved PARTITION (`the p` = 'b')", "the p=b");
    sql("ALTER TABLE c.parts.saved DROP PARTITION (`the p` = 'b'), PARTITION (`the p` = NULL)");
    assertRows("SELECT id FROM c.parts.saved", "1", "2", "3");
    assertFails(
        "ALTER TABLE c.parts.saved ADD PARTITION (`the p` = 'b')", "TIKV_UNSUPPORTED", "INSERT");
    sql("CREATE TABLE c.parts.clustered (a INT PRIMARY KEY, b DATE) CLUSTER BY (b)");
    for (String table : List.of("parts.saved", "parts.clustered")) {
      sql(texts("SHOW CREATE TABLE c." + table).get(0).replace(table, table + "_again"));
      sql("CREATE TABLE c." + table + "_alike LIKE c." + table);
      for (String copy : List.of("_again", "_alike")) {
        assertThat(schema(table + copy).primaryKey()).isEqualTo(schema(table).primaryKey());
        assertThat(schema(table + copy).indexes()).isEqualTo(schema(table).indexes());
        assertThat(Partitioning.of(schema(table + copy).properties()))
            .isPresent()
            .isEqualTo(Partitioning.of(schema(table).properties()));
      }
    }
  }

  private void overwrites(String name, String key) throws Exception {
    String t = "c.parts." + name;
    sql("CREATE TABLE " + t + " (id INT " + key + ", p STRING, q INT) PARTITIONED BY (p, q)");
    sql("INSERT INTO " + t + " VALUES " + ROWS);
    sql("SELECT * FROM VALUES (1, 'a', 2), (2, 'a', 1), (7, 'b', NULL), (8, NULL, 2) v(id, p, q)")
        .writeTo(t)
        .overwritePartitions();
    assertRows("SELECT * FROM " + t, "1 a 2", "2 a 1", "4 b 1", "5 null 1", "7 b null", "8 null 2");
    sql("SELECT * FROM " + t + " WHERE id > 99").writeTo(t).overwritePartitions();
    sql("INSERT OVERWRITE " + t + " PARTITION (p = 'a', q) VALUES (9, 3)");
    assertRows("SELECT id FROM " + t, "4", "5", "7", "8", "9");

    SparkSession dynamic = spark().newSession();
    dynamic.conf().set("spark.sql.catalog.x.pd.addresses", pdAddress);
    dynamic.conf().set("spark.sql.sources.partitionOverwriteMode", "dynamic");
    dynamic.sql(
        "INSERT OVERWRITE x.parts.%1$s SELECT id * 10, p, q FROM x.parts.%1$s WHERE q = 1"
            .formatted(name));
    assertRows("SELECT id FROM " + t, "40", "50", "7", "8", "9");
    sql("SELECT 11 id, 'a' p, 3 q")
        .write()
        .format("tikv")
        .option("catalog", "c")
        .option("partitionOverwriteMode", "dynamic")
        .mode("overwrite")
        .save("parts." + name);
    assertRows("SELECT id FROM " + t, "40", "50", "7", "8", "11");
    sql("SELECT 12 id, 'a' p, 3 q")
        .write()
        .option("partitionOverwriteMode", "dynamic")
        .mode("overwrite")
        .saveAsTable(t);
    assertRows("SELECT id FROM " + t, "40", "50", "7", "8", "12");
    sql("TRUNCATE TABLE x.parts." + name + " PARTITION (p = 'b')");
    assertRows("SELECT id FROM " + t, "50", "8", "12");
  }

  /** Another overwrite commits while the statement's task runs. The partitions have no rows yet. */
  private void concurrentOverwrites() throws Exception {
    String t = "c.parts.raced";
    sql("CREATE TABLE " + t + " (id INT, p INT) PARTITIONED BY (p)");
    overwriteAround("INSERT OVERWRITE " + t + " PARTITION (p = 1) VALUES (10)", t, 2);
    assertThatThrownBy(
            () -> overwriteAround("INSERT OVERWRITE " + t + " PARTITION (p = 3) VALUES (30)", t, 3))
        .hasMessageContaining("another transaction wrote partition (3)");
    assertRows("SELECT * FROM " + t, "10 1", "0 2", "30 3");
  }

  private static final BlockingQueue<Boolean> STARTED = new LinkedBlockingQueue<>();
  private static final BlockingQueue<Boolean> RESUMED = new LinkedBlockingQueue<>();

  private void overwriteAround(String other, String table, int partition) throws Exception {
    UDF1<Long, Integer> paused =
        id -> {
          STARTED.add(true);
          return RESUMED.poll(5, TimeUnit.MINUTES) == null ? null : id.intValue();
        };
    FutureTask<Void> interleaved =
        new FutureTask<>(
            () -> {
              try {
                assertThat(STARTED.poll(5, TimeUnit.MINUTES)).isTrue();
                sql(other);
              } finally {
                RESUMED.add(true);
              }
              return null;
            });
    new Thread(interleaved).start();
    try {
      spark()
          .range(0, 1, 1, 1)
          .select(
              functions.udf(paused, DataTypes.IntegerType).apply(functions.col("id")).as("id"),
              functions.lit(partition).as("p"))
          .writeTo(table)
          .overwritePartitions();
    } finally {
      interleaved.get(5, TimeUnit.MINUTES);
    }
  }
}
