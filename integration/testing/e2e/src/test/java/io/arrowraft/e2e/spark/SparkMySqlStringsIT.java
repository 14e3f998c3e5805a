package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Tests strings with a collation of MySQL, which keys apply and Spark's expressions do not. */
class SparkMySqlStringsIT extends ConcurrentCasesTestBase {
  private static final DataType TEXT = DataType.parse("VARCHAR(20) COLLATE UTF8MB4_GENERAL_CI");
  private static final String EXPLANATION =
      "Column k has the collation utf8mb4_general_ci, so strings that differ only in case";

  @TempDir Path checkpoint;

  @TestFactory
  Stream<DynamicTest> cases() {
    return runConcurrently(
        DynamicTest.dynamicTest("queries equal those on a plain copy", this::queries),
        DynamicTest.dynamicTest("plans equal those on binary columns", this::plans),
        DynamicTest.dynamicTest("other spellings are duplicates", this::duplicates),
        DynamicTest.dynamicTest("writes can respell a key", this::respelledKeys),
        DynamicTest.dynamicTest("streams keep the last spelling", this::streams),
        DynamicTest.dynamicTest("DDL keeps collations", this::ddl));
  }

  /** Returns the name of the new table in Spark. */
  private String create(String suffix, DataType text) {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named(name + suffix)
                    .required("k", text)
                    .column("v", text)
                    .column("n", DataType.INTEGER)
                    .primaryKey("k")
                    .index("by_v", "v")
                    .build()));
    return "c." + name + suffix;
  }

  private void queries() {
    String table = create("_q", TEXT);
    String rows =
        "VALUES ('ß', 'ss', 1), ('ss', 'ß', 2), ('_', 'SS ', 3), ('B', 's', 4), ('a', NULL, 5), ('1', 'Éa', 6), ('c', 'eA', 7)";
    sql("INSERT INTO $t_q " + rows);
    sql("ANALYZE TABLE $t_q COMPUTE STATISTICS FOR ALL COLUMNS");
    assertThat(texts("CALL c.system.statistics('" + name + "_q')"))
        .anyMatch(row -> row.contains("Éa") || row.contains("SS "));
    String join =
        "SELECT sum(a.n) FROM @ a JOIN @ b ON a.k = b.v WHERE b.k <> 'SS'"
            .replace("@", "(SELECT * FROM $t_q WITH ('pushdown.joins.rows.min' = 0))");
    assertThat(texts("EXPLAIN " + join).get(0)).contains("PushedPipeline");
    assertRows(join, "3");
    sql(rows).toDF("k", "v", "n").createOrReplaceTempView("plain");

    for (String query :
        List.of(
            "SELECT n FROM @ WHERE v = 'ss'",
            "SELECT count(*) FROM @ WHERE v IN ('ea', 's')",
            "SELECT k, count(*) FROM @ WHERE k IN ('b', 'B', 'A', 's') GROUP BY k",
            "SELECT n FROM @ WHERE v <> 's' AND k < 'a'",
            "SELECT n FROM @ WHERE v LIKE 'e%' OR v <=> 'ß'",
            "SELECT n FROM @ WHERE v ILIKE 's%'",
            "SELECT v, sum(n) FROM @ GROUP BY v HAVING sum(n) > 2",
            "SELECT count(DISTINCT k), min(v), max(k) FROM @",
            "SELECT k FROM @ ORDER BY k LIMIT 2 OFFSET 1",
            "SELECT a.n, b.n FROM @ a JOIN @ b ON a.k = b.v WHERE b.n < 5")) {
      List<String> expected = texts(query.replace("@", "plain"));
      for (String option :
          List.of(
              "'index' = 'by_v'", "'partition.by-key' = true, 'pushdown.join-keys.rows.min' = 1")) {
        String text = query.replace("@", "(SELECT * FROM " + table + " WITH (" + option + "))");
        assertThat(texts(text)).as(text).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  private void plans() {
    String collated = create("_p", TEXT);
    String binary = create("_b", DataType.varchar(20));
    for (String query :
        List.of(
            "SELECT sum(n) FROM @ WHERE v = 'paid'",
            "SELECT sum(n) FROM @ WHERE lower(v) = 'paid'",
            "SELECT sum(n) FROM @ WHERE v ILIKE 'P_id%'",
            "SELECT v, sum(n), max(k) FROM @ WHERE v > 'a' GROUP BY v",
            "SELECT n FROM @ ORDER BY v LIMIT 3")) {
      assertThat(pushedBy(query.replace("@", collated)))
          .as(query)
          .containsAnyOf("SUM(n)", "pushed order")
          .isEqualTo(pushedBy(query.replace("@", binary)));
    }
    sql("ALTER TABLE $t_p ADD CONSTRAINT one_v UNIQUE (v)");
    assertThat(texts("EXPLAIN SELECT n FROM $t_p WHERE v IN ('a', 'b')").get(0))
        .contains("index look-up one_v (2 entries");
  }

  private String pushedBy(String query) {
    return texts("EXPLAIN " + query)
        .get(0)
        .replaceFirst(
            "(?s).*(pushed filters=.*?pushed aggregates=\\[.*?](, pushed order=.*?])?).*", "$1");
  }

  private void duplicates() {
    String table = create("_d", TEXT);
    sql("INSERT INTO $t_d VALUES ('ada', 'x', 1), ('bob', 'x', 2)");
    String spellings = "VALUES ('EVE', 'x', 1), ('Zoe', 'x', 2), ('eve', 'x', 3)";
    for (String statement :
        List.of(
            "INSERT INTO $t_d VALUES ('ADA', 'y', 2)",
            "INSERT INTO $t_d " + spellings,
            "INSERT OVERWRITE $t_d " + spellings,
            "UPDATE $t_d SET k = 'Ada' WHERE k = 'bob'",
            "INSERT INTO $t_d REPLACE WHERE k = 'ADA' VALUES ('ADA', 'y', 2)",
            "MERGE INTO $t_d t USING (SELECT 'ADA' k, 'y' v, 2 n) s ON t.k = s.k WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *")) {
      assertThatThrownBy(() -> sql(statement), statement).hasMessageContaining(EXPLANATION);
    }
    Dataset<Row> input = sql(spellings).toDF("k", "v", "n");
    for (String distribution : List.of("none", "hash", "range")) {
      for (Dataset<Row> rows : List.of(input, input.coalesce(1))) {
        assertThatThrownBy(
                () ->
                    rows.writeTo(table)
                        .option("upsert", true)
                        .option("distribution", distribution)
                        .append(),
                distribution)
            .hasMessageContaining(EXPLANATION);
      }
    }
    assertRows("SELECT * FROM $t_d", "ada x 1", "bob x 2");
  }

  private void respelledKeys() throws Exception {
    String table = create("_r", TEXT);
    sql("INSERT INTO $t_r VALUES ('Masse', 'x', 1), ('Maße', 'Ursula Müller', 2)");
    sql("DELETE FROM $t_r WHERE k IN ('Masse', 'maße')");
    sql("UPDATE $t_r SET v = replace(v, 'ü', 'ue'), k = lower(k)");
    assertRows("SELECT * FROM $t_r", "maße Ursula Mueller 2");

    sql("SELECT 'MASE' AS k, 3 AS n").writeTo(table).option("upsert", true).append();
    assertRows("SELECT * FROM $t_r", "MASE Ursula Mueller 3");
    sql(
        "MERGE INTO $t_r t USING (SELECT 'Mase' k, 'y' v, 4 n) s ON t.k = s.k WHEN NOT MATCHED THEN INSERT * WHEN NOT MATCHED BY SOURCE THEN DELETE");
    assertRows("SELECT * FROM $t_r WITH ('index' = 'by_v')", "Mase y 4");
    sql("INSERT INTO $t_r REPLACE WHERE n = 4 VALUES ('mase', 'Y', 4)");
    assertRows("SELECT * FROM $t_r WITH ('index' = 'by_v')", "mase Y 4");
  }

  private void streams() throws Exception {
    String source = create("_s", TEXT);
    create("_sink", TEXT);
    long start = client.await(client.timestamp()).value();
    sql("INSERT INTO $t_s VALUES ('a', 'x', 1), ('b', 'x', 2), ('c', 'x', 3), ('d', 'x', 4)");
    long inserted = client.await(client.timestamp()).value();
    sql("UPDATE $t_s SET k = upper(k)");
    assertRows(
        "SELECT k, _change_type FROM $t_s CHANGES FROM VERSION " + inserted + " WHERE n = 1",
        "a delete",
        "A insert");

    // This sink has no catalog.
    spark()
        .readStream()
        .option("startingVersion", start)
        .changes(source)
        .select("k", "v", "n")
        .writeStream()
        .format("tikv")
        .option("pd.addresses", pdAddress)
        .option("table", name + "_sink")
        .option("upsert", true)
        .option("checkpointLocation", checkpoint.toString())
        .trigger(Trigger.AvailableNow())
        .start()
        .awaitTermination();
    assertRows("SELECT k FROM $t_sink", "A", "B", "C", "D");
  }

  private void ddl() {
    String table = create("_ddl", TEXT);
    sql(texts("SHOW CREATE TABLE $t_ddl").get(0).replace("_ddl", "_shown"));
    sql("CREATE TABLE $t_like LIKE $t_ddl");
    sql("SELECT 'a' AS k, 'b' AS v, 1 AS n").write().mode("overwrite").saveAsTable(table);
    for (String suffix : List.of("_shown", "_like", "_ddl")) {
      assertThat(schema(name + suffix).columns())
          .as(suffix)
          .map(Column::declared)
          .containsExactly(TEXT, TEXT, DataType.INTEGER);
    }
    sql("ALTER TABLE $t_ddl ALTER COLUMN v TYPE VARCHAR(30)");
    assertThat(schema(name + "_ddl").columns().get(1).declared().sql())
        .isEqualTo("VARCHAR(30) COLLATE UTF8MB4_GENERAL_CI");
    assertFails(
        "CREATE TABLE $t_bad (n INT) TBLPROPERTIES ('mysql.collation.n' = 'utf8mb4_bin')",
        "TIKV_INVALID_OPTION",
        "Name a string column");
  }
}
