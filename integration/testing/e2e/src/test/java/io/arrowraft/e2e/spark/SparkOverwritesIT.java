package io.arrowraft.e2e.spark;

import static org.apache.spark.sql.functions.expr;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.Column;
import io.arrowraft.table.IndexSchema;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.types.DataTypes;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.ThrowingConsumer;

/** Tests statements that overwrite a table: concurrent writes, keys and empty inputs. */
class SparkOverwritesIT extends ConcurrentCasesTestBase {
  /** The concurrent write of each table. The SQL function {@code concurrently} runs it once. */
  private static final Map<String, Runnable> CONCURRENT = new ConcurrentHashMap<>();

  private static final AtomicInteger TABLES = new AtomicInteger();

  private static final String READ = "SELECT id, v + 1 AS v FROM $t WHERE concurrently('$n')";

  private static final String RECURSIVE_READ =
      "WITH RECURSIVE r(id, v) AS (SELECT 1L, 0L UNION ALL"
          + " SELECT r.id + 1, t.v FROM r JOIN $t t ON t.id = r.id) SELECT * FROM r";

  /** A table with the rows (1, 10) and (2, 20). In statements it is {@code $t} or {@code $x}. */
  private final class Target {
    final String name = "overwrites.t" + TABLES.incrementAndGet();
    final String inSpark = "c." + name;
    final SparkSession session = ((SparkSession) spark()).cloneSession();
    final TableHandle rows;

    Target() {
      run("CREATE TABLE $t (id BIGINT PRIMARY KEY, v BIGINT)");
      rows = client.await(client.tables().open(name));
      put(1, 10);
      put(2, 20);
    }

    Dataset<Row> run(String text) {
      return session.sql(
          text.replace("$t", inSpark).replace("$x", "x." + name).replace("$n", name));
    }

    void put(long id, long value) {
      client.await(rows.autoCommit().upsert(rows.row(id, value)));
    }

    void concurrently(Runnable write) {
      CONCURRENT.put(name, write);
    }

    void assertConflict(ThrowingCallable statement, String... expectedRows) {
      assertThatThrownBy(statement)
          .hasMessageContaining(name)
          .isInstanceOfSatisfying(
              SparkThrowable.class,
              error -> assertThat(error.getCondition()).isEqualTo("TIKV_CONFLICT"));
      assertHas(expectedRows);
    }

    /** Asserts the table's rows, reading through catalog {@code x}, which has no cached data. */
    void assertHas(String... expectedRows) {
      assertRows("TABLE x." + name, expectedRows);
    }
  }

  @BeforeEach
  void registerFunction() {
    UDF1<String, Boolean> concurrently =
        table -> {
          Optional.ofNullable(CONCURRENT.remove(table)).ifPresent(Runnable::run);
          return true;
        };
    spark().udf().register("concurrently", concurrently, DataTypes.BooleanType);
  }

  @TestFactory
  Stream<DynamicTest> overwriteStatementsDetectConflictsAndPreserveKeys() {
    return runConcurrently(
        conflictsWithInsert("INSERT OVERWRITE $t " + READ),
        conflictsWithInsert("INSERT OVERWRITE $x " + READ.replace("$t", "$x")),
        conflictsWithInsert("INSERT OVERWRITE $t " + READ.replace("$t", "$x")),
        conflictsWithInsert("INSERT OVERWRITE $t WITH (import = false) " + READ),
        conflictsWithInsert("INSERT INTO $t REPLACE WHERE id > 0 " + READ),
        conflictsWithInsert("CREATE OR REPLACE TABLE $t AS " + READ),
        conflictsWithInsert("WITH s AS (" + READ + ") INSERT OVERWRITE $t TABLE s"),
        conflictsWithInsert(
            "INSERT OVERWRITE $t SELECT 1, (SELECT max(v) FROM $t) FROM range(1)"
                + " WHERE concurrently('$n')"),
        conflictsWithInsert("INSERT OVERWRITE $t " + RECURSIVE_READ + " WHERE concurrently('$n')"),
        conflictsWithInsert(
            "through a view",
            t -> {
              t.run("CREATE TEMPORARY VIEW same AS " + READ);
              t.run("INSERT OVERWRITE $t TABLE same");
            }),
        conflictsWithInsert(
            "through another address of the cluster",
            t ->
                t.session
                    .read()
                    .format("tikv")
                    .option("catalog", "alias")
                    .option("pd.addresses", pdAddress.replace("127.0.0.1", "localhost"))
                    .load(t.name)
                    .filter("concurrently('" + t.name + "')")
                    .writeTo(t.inSpark)
                    .overwrite(expr("true"))),
        conflictsWithInsert(
            "saveAsTable", t -> t.run(READ).write().mode("overwrite").saveAsTable(t.inSpark)),
        conflictsWithInsert(
            "insertInto", t -> t.run(READ).write().mode("overwrite").insertInto(t.inSpark)),
        conflictsWithInsert(
            "overwritePartitions", t -> t.run(READ).writeTo(t.inSpark).overwritePartitions()),
        test("a concurrent DELETE conflicts", this::conflictsWithDelete),
        test("a concurrent TRUNCATE conflicts", this::conflictsWithTruncate),
        test("a concurrent DROP TABLE is not undone", this::conflictsWithDrop),
        test("an overwrite bypasses a stale cache", this::bypassesStaleCache),
        test("a filter does not bring back a deleted row", this::bypassesStaleCacheByFilter),
        test("REPLACE TABLE bypasses a stale cache", this::replaceBypassesStaleCache),
        test("a write outside the filter does not conflict", this::allowsWriteOutsideFilter),
        test("time travel restores an earlier version", this::allowsTimeTravel),
        test("an empty dynamic overwrite empties the table", this::emptyDynamicOverwrite),
        dynamicTest("saveAsTable keeps keys", () -> keepsKeys("plain", writer -> {})),
        dynamicTest(
            "saveAsTable with a format keeps keys",
            () -> keepsKeys("formatted", writer -> writer.format("tikv"))),
        test("an option of saveAsTable replaces the key", this::optionReplacesKey),
        test("createOrReplace defines the whole table", this::createOrReplaceKeepsNothing),
        test("REPLACE TABLE defines the whole table", this::replaceKeepsNothing));
  }

  private DynamicTest test(String title, ThrowingConsumer<Target> body) {
    Target target = new Target();
    return dynamicTest(title, () -> body.accept(target));
  }

  private DynamicTest conflictsWithInsert(String statement) {
    return conflictsWithInsert(statement, t -> t.run(statement));
  }

  private DynamicTest conflictsWithInsert(String title, ThrowingConsumer<Target> overwrite) {
    return test(
        "a concurrent INSERT conflicts: " + title,
        t -> {
          t.concurrently(() -> t.put(3, 30));
          t.assertConflict(() -> overwrite.accept(t), "1 10", "2 20", "3 30");
          t.put(4, 40);
        });
  }

  private void conflictsWithDelete(Target t) {
    t.concurrently(() -> client.await(t.rows.autoCommit().delete(2L)));
    t.assertConflict(() -> t.run("INSERT OVERWRITE $t " + READ), "1 10");
    t.run("INSERT OVERWRITE $t " + READ);
    t.assertHas("1 11");
  }

  private void conflictsWithTruncate(Target t) {
    t.concurrently(
        () -> client.await(client.await(client.tables().alter().truncate(t.name)).done()));
    t.assertConflict(() -> t.run("INSERT OVERWRITE $t " + READ));
  }

  private void conflictsWithDrop(Target t) {
    t.concurrently(() -> client.await(client.tables().dropTable(t.name)));
    assertThatThrownBy(() -> t.run("CREATE OR REPLACE TABLE $t AS " + READ))
        .hasMessageContaining("modified after the statement read it");
    assertThat(spark().catalog().tableExists(t.inSpark)).isFalse();
  }

  private void bypassesStaleCache(Target t) throws Exception {
    Dataset<Row> cached = t.run("SELECT id, v + 1 AS v FROM $t").cache();
    assertThat(cached.count()).isEqualTo(2);
    t.put(3, 30);
    cached.writeTo(t.inSpark).overwrite(expr("true"));
    t.assertHas("1 11", "2 21", "3 31");
  }

  private void bypassesStaleCacheByFilter(Target t) {
    t.run("CACHE TABLE $t");
    client.await(t.rows.autoCommit().delete(2L));
    t.run("INSERT INTO $t REPLACE WHERE id > 0 TABLE $t");
    t.assertHas("1 10");
  }

  /** Spark itself drops only the caches that use the name of the replaced table. */
  private void replaceBypassesStaleCache(Target t) {
    Dataset<Row> cached = t.run("SELECT id, v + 1 AS v FROM $x").cache();
    assertThat(cached.count()).isEqualTo(2);
    t.put(3, 30);
    cached.write().mode("overwrite").saveAsTable(t.inSpark);
    cached.unpersist();
    t.assertHas("1 11", "2 21", "3 31");
  }

  private void allowsWriteOutsideFilter(Target t) {
    t.concurrently(() -> t.put(3, 30));
    t.run("INSERT INTO $t REPLACE WHERE id < 3 " + READ);
    t.assertHas("1 11", "2 21", "3 30");
  }

  private void allowsTimeTravel(Target t) {
    long before = client.await(client.timestamp()).value();
    t.put(3, 30);
    t.run("INSERT OVERWRITE $t SELECT * FROM $t VERSION AS OF " + before);
    t.assertHas("1 10", "2 20");
  }

  private void emptyDynamicOverwrite(Target t) {
    t.session.conf().set("spark.sql.sources.partitionOverwriteMode", "dynamic");
    t.run("INSERT OVERWRITE $t SELECT id, id FROM range(0)");
    t.assertHas();
  }

  private void keepsKeys(String suffix, Consumer<DataFrameWriter<Row>> configure) {
    String table = "overwrites.keys_" + suffix;
    sql(
        "CREATE TABLE c."
            + table
            + " (id BIGINT GENERATED BY DEFAULT AS IDENTITY, mail STRING, city STRING, age INT)"
            + " TBLPROPERTIES ('unique.by_mail' = 'mail', 'index.by_city' = 'city',"
            + " 'index.by_age' = 'city,age')");
    DataFrameWriter<Row> writer =
        sql("SELECT 'Oslo' AS CITY, 7L AS id, 'a@b' AS mail").write().mode("overwrite");
    configure.accept(writer);
    writer.saveAsTable("c." + table);

    assertThat(schema(table).primaryKeyColumns()).map(Column::name).containsExactly("id");
    assertThat(schema(table).autoId()).isEqualTo(AutoId.INCREMENT);
    assertThat(schema(table).indexes())
        .map(IndexSchema::name)
        .containsExactlyInAnyOrder("by_mail", "by_city");
    assertRows("SELECT id FROM c." + table + " WITH (index = 'by_city') WHERE city = 'Oslo'", "7");
    assertFails("INSERT INTO c." + table + " VALUES ('', 8, 'a@b')", "TIKV_KEY_EXISTS", "by_mail");
  }

  private void optionReplacesKey(Target t) {
    t.run("TABLE $t").write().option("primary-key", "v").mode("overwrite").saveAsTable(t.inSpark);
    assertThat(schema(t.name).primaryKeyColumns()).map(Column::name).containsExactly("v");
    t.run("SELECT id FROM $t").write().mode("overwrite").saveAsTable(t.inSpark);
    assertThat(schema(t.name).primaryKeyColumns()).isEmpty();
    t.assertHas("1", "2");
  }

  private void createOrReplaceKeepsNothing(Target t) throws Exception {
    t.run("SELECT 1L AS id, v FROM $t").writeTo(t.inSpark).createOrReplace();
    t.assertHas("1 10", "1 20");
  }

  private void replaceKeepsNothing(Target t) {
    t.run("REPLACE TABLE $t AS SELECT 1L AS id, v FROM $t");
    t.assertHas("1 10", "1 20");
  }
}
