package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.rows.TableHandle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.streaming.StreamingQuery;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Tests statements that write by bulk import. Each case uses its own tables. */
class SparkImportIT extends ConcurrentCasesTestBase {
  /**
   * A query with 16 tasks. The first task produces too much data to return to the driver and must
   * import it; the second produces few enough rows to return them.
   */
  private static final String MANY =
      "SELECT id, repeat('x', 6000) FROM range(0, 1600, 1, 16) WHERE id < 110";

  /** Actions that run in the middle of a statement, by table name. The tasks run in this JVM. */
  private static final Map<String, Runnable> MEANWHILE = new ConcurrentHashMap<>();

  @TestFactory
  Stream<DynamicTest> bulkImportStatements() {
    UDF1<String, Boolean> meanwhile =
        table -> {
          Optional.ofNullable(MEANWHILE.remove(table)).ifPresent(Runnable::run);
          return true;
        };
    spark().udf().register("meanwhile", meanwhile, DataTypes.BooleanType);
    return runConcurrently(
        dynamicTest("CREATE and REPLACE TABLE AS SELECT", this::createAndReplace),
        dynamicTest("overwrite and truncate", this::overwriteAndTruncate),
        dynamicTest(
            "save",
            () ->
                modes(
                    "saved",
                    writer -> writer.format("tikv").option("catalog", "c").save("imported.saved"))),
        dynamicTest(
            "saveAsTable", () -> modes("named", writer -> writer.saveAsTable("c.imported.named"))),
        dynamicTest(
            "imports into an empty table without breaking its change stream",
            this::intoAnEmptyTable),
        dynamicTest("keeps a row that is inserted during an import", this::concurrentInsert),
        dynamicTest("an overwrite does not undo an ALTER TABLE", this::concurrentAlterTable),
        dynamicTest("a task that fails and runs again writes once", this::retry),
        dynamicTest("identity values continue after an overwrite", this::identity));
  }

  private void createAndReplace() throws Exception {
    String keyed = " TABLE c.imported.made TBLPROPERTIES ('primary-key' = 'id') AS ";
    assertFails(
        "CREATE" + keyed + "SELECT id % 105 AS id, s FROM (" + MANY + ") r(id, s)",
        "TIKV_KEY_EXISTS",
        "primary key (0)");
    assertThat(spark().catalog().tableExists("c.imported.made")).isFalse();
    sql("CREATE" + keyed + "SELECT id FROM range(2)");
    assertFails(
        "REPLACE" + keyed + "SELECT 1 DIV id AS id FROM range(2)", "DIVIDE_BY_ZERO", "zero");
    sql("REPLACE TABLE x.imported.made AS SELECT id + 1 AS n, 'a' AS s FROM x.imported.made");
    assertRows("SELECT n, s FROM c.imported.made", "1 a", "2 a");
    spark().range(0).writeTo("c.imported.made").createOrReplace();
    assertRows("SELECT id FROM c.imported.made");
  }

  private void overwriteAndTruncate() {
    Dataset<Row> ofBefore = sql("TABLE $t");
    long before = client.await(client.timestamp()).value();
    assertFails("INSERT OVERWRITE $t SELECT id, 7, city FROM $t", "TIKV_KEY_EXISTS", "by_seat");
    assertGuests(INITIAL_ROWS);
    sql("INSERT OVERWRITE $x SELECT id + 1, seat, city FROM $x WHERE id < 3");
    assertGuests("2 10 Oslo", "3 20 Oslo");
    assertThat(ofBefore.count()).isEqualTo(2);
    sql("TRUNCATE TABLE $t");
    assertGuests();
    assertRows("SELECT * FROM $t VERSION AS OF " + before, INITIAL_ROWS);
  }

  private void modes(String table, Consumer<DataFrameWriter<Long>> save) {
    BiConsumer<Integer, SaveMode> write =
        (id, mode) ->
            save.accept(spark().range(id, id + 1L).write().option("primary-key", "id").mode(mode));
    write.accept(1, SaveMode.ErrorIfExists);
    assertThatThrownBy(() -> write.accept(2, SaveMode.ErrorIfExists))
        .hasMessageContaining("already exists");
    write.accept(3, SaveMode.Ignore);
    write.accept(4, SaveMode.Append);
    assertRows("TABLE c.imported." + table, "1", "4");
    write.accept(5, SaveMode.Overwrite);
    assertRows("TABLE c.imported." + table, "5");
    assertThat(schema("imported." + table).primaryKeyColumns()).hasSize(1);
  }

  private TableHandle empty(String table) {
    sql("CREATE TABLE c.imported." + table + " (id BIGINT PRIMARY KEY, s STRING)");
    return client.await(client.tables().open("imported." + table));
  }

  private void intoAnEmptyTable() throws Exception {
    TableHandle table = empty("filled");
    long id = table.schema().tableId();
    StreamingQuery stream =
        spark()
            .readStream()
            .option("startingVersion", client.await(client.timestamp()).value())
            .changes("c.imported.filled")
            .drop("s")
            .writeStream()
            .format("memory")
            .queryName("filled")
            .start();
    try {
      sql("INSERT INTO c.imported.filled VALUES (1, 'few')");
      assertThat(schema("imported.filled").tableId())
          .as("a small insert uses a transaction")
          .isEqualTo(id);
      client.await(table.autoCommit().delete(1L));
      sql("INSERT INTO c.imported.filled " + MANY);
      assertThat(schema("imported.filled").tableId()).isNotEqualTo(id);
      client.await(table.autoCommit().delete(2L));
      client.await(
          client
              .transactions()
              .after(Timestamp.of(client.await(client.timestamp()).physicalMillis() + 200, 0)));
      // The first call may return after a poll that started before it.
      stream.processAllAvailable();
      stream.processAllAvailable();
    } finally {
      stream.stop();
    }
    List<Row> commits =
        sql("SELECT _commit_version, concat(count(*), ' ', max(_change_type)) FROM filled GROUP BY"
                + " 1 ORDER BY 1")
            .collectAsList();
    assertThat(commits)
        .extracting(row -> row.getString(1))
        .containsExactly("1 insert", "1 delete", "110 insert", "1 delete");
    String asOf = "SELECT count(*) FROM c.imported.filled VERSION AS OF ";
    assertRows(asOf + (commits.get(2).getLong(0) - 1), "0");
    assertRows(asOf + commits.get(2).getLong(0), "110");
  }

  private void concurrentInsert() {
    TableHandle table = empty("shared");
    MEANWHILE.put("shared", () -> client.await(table.autoCommit().insert(table.row(500L, "mine"))));
    sql("INSERT INTO c.imported.shared " + MANY + " AND meanwhile('shared')");
    assertRows("SELECT count(*), max(id) FROM c.imported.shared", "111 500");
  }

  private void concurrentAlterTable() {
    empty("altered");
    MEANWHILE.put(
        "altered",
        () -> client.await(client.tables().alter().renameColumn("imported.altered", "s", "t")));
    assertFails(
        "INSERT OVERWRITE c.imported.altered SELECT id, 'a' FROM range(1) WHERE"
            + " meanwhile('altered')",
        "TIKV_CONFLICT",
        "was altered");
    assertRows("SELECT t FROM c.imported.altered");
  }

  /**
   * Tests the retry of an import task. The first attempt writes more rows than a writer buffers,
   * with different hidden row ids than the retry.
   */
  private void retry() {
    UDF1<Long, Integer> attempt =
        id -> {
          int number = TaskContext.get().attemptNumber();
          if (id == 259 && number == 0) {
            throw new IllegalStateException("a task fails");
          }
          return number;
        };
    spark().udf().register("attempt", attempt, DataTypes.IntegerType);
    sql(
        "CREATE TABLE c.imported.retried AS SELECT attempt(id) AS a, repeat('x', 100000 * (1 -"
            + " attempt(id))) AS s FROM range(0, 260, 1, 1)");
    assertRows("SELECT count(*), min(a) FROM c.imported.retried", "260 1");
  }

  private void identity() {
    sql("CREATE TABLE c.imported.counted (id INT GENERATED BY DEFAULT AS IDENTITY, s STRING)");
    sql("INSERT INTO c.imported.counted (s) VALUES ('gone')");
    sql("INSERT OVERWRITE c.imported.counted VALUES (DEFAULT, 'a'), (50000, 'b'), (DEFAULT, 'c')");
    sql("INSERT INTO c.imported.counted (s) VALUES ('d')");
    assertThat(texts("SELECT s FROM c.imported.counted WHERE id > 1 ORDER BY id"))
        .containsExactly("a", "b", "c", "d");
    sql("CREATE TABLE c.imported.copy AS SELECT * FROM c.imported.counted");
    assertThat(schema("imported.copy").columns().get(0).defaultValue()).isEmpty();
  }
}
