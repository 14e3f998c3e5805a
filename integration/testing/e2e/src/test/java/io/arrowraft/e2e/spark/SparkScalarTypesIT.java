package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.rows.TableHandle;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Period;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.streaming.Trigger;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Tests CHAR, VARCHAR, intervals, VOID and collated strings in tables that Spark creates. */
class SparkScalarTypesIT extends ConcurrentCasesTestBase {
  @TempDir Path checkpoints;

  @TestFactory
  Stream<DynamicTest> types() {
    return runConcurrently(
        DynamicTest.dynamicTest("CHAR and VARCHAR", this::lengths),
        DynamicTest.dynamicTest("copies, views and streams of CHAR", this::derivedFromChars),
        DynamicTest.dynamicTest("intervals", this::intervals),
        DynamicTest.dynamicTest("stored expressions", this::storedExpressions),
        DynamicTest.dynamicTest("VOID", this::voids),
        DynamicTest.dynamicTest("collations", this::collations),
        DynamicTest.dynamicTest("default collations", this::defaultCollations));
  }

  private String scan(String query) {
    Dataset<Row> rows = sql(query);
    return SparkClusterTestBase.scansOf(rows).get(0).scan().description();
  }

  private void assertRejected(String statement, String message) {
    assertThatThrownBy(() -> sql(statement)).as(statement).hasMessageContaining(message);
  }

  private TableHandle open(String suffix) {
    return client.await(client.tables().open(name + suffix));
  }

  private void lengths() {
    sql(
        """
        CREATE TABLE $t_len (code CHAR(3) PRIMARY KEY, name VARCHAR(4) UNIQUE,
          state CHAR(2) DEFAULT 'x', s STRUCT<c: CHAR(2), tags: ARRAY<VARCHAR(1)>>)
        """);
    long created = client.await(client.timestamp()).value();
    sql("INSERT INTO $t_len (code, name, s) VALUES ('a', 'Ann     ', ('q', array('z')))");
    TableHandle table = open("_len");
    client.await(table.autoCommit().upsert(table.row("bb", "😀😀😀😀", "y", null)));
    assertThatThrownBy(
            () -> client.await(table.autoCommit().upsert(table.row("c", "Carla", "y", null))))
        .hasMessageContaining("VARCHAR(4) and cannot hold 'Carla'");
    assertRejected("INSERT INTO $t_len (code) VALUES ('long')", "EXCEED_LIMIT_LENGTH");
    assertRejected("INSERT INTO $t_len (code) VALUES ('a ')", "already has a row with primary key");

    assertRows(
        "SELECT concat_ws('|', code, name, state, s.c, '') FROM $t_len",
        "a  |Ann |x |q |",
        "bb |😀😀😀😀|y |");
    assertRows("SELECT length(name) FROM $t_len WHERE code = 'bb' AND state IN ('y', 'z')", "4");
    assertRows("SELECT count(*) FROM $t_len WHERE code = 'a      '", "1");
    assertThat(scan("SELECT name FROM $t_len WHERE code = 'bb'")).contains("(code = 'bb ')");
    assertThat(scan("SELECT state, count(*) FROM $t_len GROUP BY state"))
        .contains("group by [state]");
    assertRows(
        "SELECT _change_type FROM $t_len CHANGES FROM VERSION " + created + " WHERE code = 'a'",
        "insert");
    assertThat(texts("SHOW CREATE TABLE $t_len").get(0))
        .contains("code CHAR(3)", "name VARCHAR(4)", "ARRAY<VARCHAR(1)");
    assertThat(texts("DESCRIBE $t_len")).contains("name varchar(4) null");

    sql("UPDATE $t_len SET state = 'u', s.c = 'r' WHERE code = 'a'");
    sql("ALTER TABLE $t_len ALTER COLUMN name TYPE VARCHAR(5)");
    sql(
        """
        MERGE WITH SCHEMA EVOLUTION INTO $x_len t USING (SELECT 'c' AS code, 'Carla' AS name) s
        ON t.code = s.code WHEN NOT MATCHED THEN INSERT (code, name) VALUES (s.code, s.name)
        """);
    sql("DELETE FROM $t_len WHERE code = 'bb'");
    sql("INSERT INTO $t_len REPLACE WHERE code = 'c' VALUES ('c', 'Cleo', 'n', NULL)");
    assertRows(
        "SELECT concat_ws('|', code, name, state, s.c, '') FROM $t_len",
        "a  |Ann |u |r |",
        "c  |Cleo|n |");
    assertThat(schema(name + "_len").column("name").orElseThrow().declared().sql())
        .isEqualTo("VARCHAR(5)");
    sql("ALTER TABLE $t_len ALTER COLUMN name TYPE STRING");
    assertRejected("ALTER TABLE $t_len ALTER COLUMN name TYPE VARCHAR(9)", "name");
    sql("ANALYZE TABLE $t_len COMPUTE STATISTICS FOR ALL COLUMNS");
    sql("CREATE TABLE $t_len2 AS SELECT * FROM $t_len");
    assertRows("SELECT name FROM $t_len2 WHERE code = 'c'", "Cleo");
  }

  private void derivedFromChars() throws Exception {
    sql("CREATE TABLE $t_src (code CHAR(3) PRIMARY KEY, name VARCHAR(4))");
    long created = client.await(client.timestamp()).value();
    sql("INSERT INTO $t_src VALUES ('a', 'Ann'), ('b', 'Bob')");
    String source = "c." + name + "_src";
    spark().table(source).write().saveAsTable(source + "2");
    sql("INSERT OVERWRITE $t_src2 SELECT * FROM $t_src");
    sql("CREATE TABLE $t_counts AS SELECT name, count(*) AS n FROM $t_src GROUP BY name");
    sql("INSERT INTO $t_counts SELECT name, count(*) AS n FROM $t_counts GROUP BY name");
    sql("INSERT INTO $x_counts SELECT * FROM $x_counts");
    assertRows("SELECT name, sum(n) FROM $t_counts GROUP BY name", "Ann 4", "Bob 4");
    sql("CREATE VIEW $t_view AS SELECT * FROM $t_src2");
    assertRows("SELECT name FROM $t_view WHERE code = 'a'", "Ann");

    sql("CREATE TABLE $t_sink (code CHAR(4) PRIMARY KEY, name VARCHAR(3))");
    stream(sql("SELECT * FROM STREAM $t_src WHERE code = 'a'"), "first");
    Dataset<Row> changes = spark().readStream().option("startingVersion", created).changes(source);
    stream(changes.where("code = 'b'").select("code", "name"), "second");
    assertRows("SELECT code || name FROM $t_sink", "a   Ann", "b   Bob");
    Dataset<Row> tooLong =
        spark().readStream().table(source).selectExpr("'c' || code AS code", "name || '!' AS name");
    assertThatThrownBy(() -> stream(tooLong, "third"))
        .hasMessageContaining("VARCHAR(3) and cannot hold");
  }

  private void stream(Dataset<Row> rows, String checkpoint) throws Exception {
    rows.writeStream()
        .option("checkpointLocation", checkpoints.resolve(checkpoint).toString())
        .trigger(Trigger.AvailableNow())
        .toTable("c." + name + "_sink")
        .awaitTermination();
  }

  private void intervals() {
    sql(
        """
        CREATE TABLE $t_iv (wait INTERVAL DAY TO SECOND PRIMARY KEY, age INTERVAL YEAR TO MONTH,
          steps ARRAY<INTERVAL HOUR>) TBLPROPERTIES ('index.by_age' = 'age')
        """);
    long created = client.await(client.timestamp()).value();
    sql(
        "INSERT INTO $t_iv VALUES (INTERVAL '-0 0:0:1.5' DAY TO SECOND, INTERVAL '1-2' YEAR TO MONTH, array(INTERVAL 1 HOUR, NULL))");
    TableHandle table = open("_iv");
    client.await(
        table.autoCommit().upsert(table.row(Duration.ofDays(2), Period.ofYears(-1), List.of())));
    String first = "PT-1.5S P1Y2M ArraySeq(PT1H, null)";
    assertRows("SELECT * FROM $t_iv", first, "PT48H P-1Y ArraySeq()");
    assertRows(
        "SELECT wait, age, steps FROM $t_iv CHANGES FROM VERSION "
            + created
            + " WHERE size(steps) = 2",
        first);

    String byKey = "SELECT age FROM $t_iv WHERE wait > INTERVAL 1 DAY";
    assertRows(byKey, "P-1Y");
    assertThat(scan(byKey)).contains("(wait > 86400000000)");
    assertRows(
        "SELECT wait FROM $t_iv WITH (index = 'by_age') WHERE age IN (INTERVAL 14 MONTHS, INTERVAL '1-3' YEAR TO MONTH)",
        "PT-1.5S");
    assertRows("SELECT min(wait), max(age) FROM $t_iv", "PT-1.5S P1Y2M");
    assertRows("SELECT sum(age), avg(age), max(CAST(wait AS BIGINT)) FROM $t_iv", "P2M P1M 172800");
    assertRows(
        "SELECT count(*) FROM $t_iv WHERE CAST(age AS STRING) LIKE '%1-2%' AND -wait > wait", "1");
    sql("ALTER TABLE $t_iv ADD COLUMN grace INTERVAL MINUTE DEFAULT INTERVAL 5 MINUTES");
    sql("UPDATE $t_iv SET grace = grace + grace WHERE age < INTERVAL 0 MONTHS");
    sql("ANALYZE TABLE $t_iv COMPUTE STATISTICS FOR ALL COLUMNS");
    assertRows("SELECT grace, count(*) FROM $t_iv GROUP BY grace", "PT5M 1", "PT10M 1");
    assertRejected("CREATE TABLE $t_cal AS SELECT make_interval(1) AS i", "INTERVAL");
  }

  private void storedExpressions() {
    sql(
        """
        CREATE TABLE $t_exp (id CHAR(36) DEFAULT uuid() PRIMARY KEY, email STRING COLLATE UTF8_LCASE,
          folded STRING GENERATED ALWAYS AS (lower(CAST(email AS STRING))) UNIQUE,
          term INTERVAL MONTH CHECK (term > INTERVAL 1 MONTH))
        """);
    sql("INSERT INTO $t_exp (email, term) VALUES ('Ada', INTERVAL 2 MONTHS)");
    assertRows("SELECT length(trim(id)), folded FROM $t_exp", "36 ada");
    TableHandle table = open("_exp");
    assertThatThrownBy(
            () ->
                client.await(
                    table.autoCommit().upsert(table.row("x", "Bo", null, Period.ofMonths(1)))))
        .hasMessageContaining("INTERVAL '1' MONTH");
    assertRejected("ALTER TABLE $t_exp ADD CONSTRAINT named CHECK (email <> 'ADA')", "named");
    sql("CREATE TABLE $t_de (word STRING COLLATE de)");
    assertRejected(
        "ALTER TABLE $t_de ADD CONSTRAINT named CHECK (word <> 'x')",
        "does not accept collated strings");
    assertRejected("CREATE INDEX by_word ON $t_de (word)", "cannot be part of a key or an index");
  }

  private void voids() {
    sql(
        "CREATE TABLE $t_void AS SELECT 1 AS id, NULL AS note, array() AS tags, named_struct('n', NULL) AS s");
    sql("INSERT INTO $t_void VALUES (2, NULL, array(), NULL)");
    assertRows(
        "SELECT * FROM $t_void WHERE note IS NULL",
        "1 null ArraySeq() [null]",
        "2 null ArraySeq() null");
    assertRows("SELECT note, count(note), max(s.n) FROM $t_void GROUP BY note", "null 0 null");
    assertRejected("CREATE INDEX by_note ON $t_void (note)", "VOID column note cannot be part of");
    sql("ALTER TABLE $t_void ALTER COLUMN note TYPE STRING");
    sql("UPDATE $t_void SET note = 'set' WHERE id = 2");
    assertRows("SELECT id, note FROM $t_void", "1 null", "2 set");
  }

  private void collations() {
    sql(
        """
        CREATE TABLE $t_col (id INT PRIMARY KEY, name STRING COLLATE UTF8_LCASE, plain STRING,
          s STRUCT<n: VARCHAR(5) COLLATE UNICODE_CI>) TBLPROPERTIES ('index.by_plain' = 'plain')
        """);
    sql(
        "INSERT INTO $t_col SELECT id, n, n, named_struct('n', n) FROM VALUES (1, 'a'), (2, 'A'), (3, 'B'), (4, 'c') AS t(id, n)");
    sql("ANALYZE TABLE $t_col COMPUTE STATISTICS FOR ALL COLUMNS");
    for (String name :
        List.of(
            "name",
            "s.n",
            "plain COLLATE UTF8_LCASE",
            "CAST(plain AS STRING COLLATE UNICODE_CI)")) {
      String table =
          "(SELECT id, " + name + " AS n FROM $t_col WITH (`pushdown.join-keys.rows.min` = 1))";
      assertRows("SELECT id FROM " + table + " WHERE n = 'a' OR n IN ('C', 'x')", "1", "2", "4");
      assertRows("SELECT lower(min(n)), max(n), count(DISTINCT n) FROM " + table, "a c 3");
      assertRows("SELECT count(*) FROM " + table + " GROUP BY n", "2", "1", "1");
      assertRows("SELECT id FROM " + table + " ORDER BY n, id LIMIT 2", "1", "2");
      assertRows(
          "SELECT b.id FROM " + table + " a JOIN " + table + " b ON a.n = b.n WHERE a.id = 1",
          "1",
          "2");
    }
    sql("DELETE FROM $t_col WHERE name = 'a'");
    sql("INSERT INTO $t_col REPLACE WHERE name = 'b' VALUES (5, 'b', 'b', NULL)");
    assertRows("SELECT id FROM $t_col", "4", "5");
    sql("CREATE INDEX by_name ON $t_col (name)");
    assertRows("SELECT id FROM $t_col WHERE name = 'B'", "5");
    assertRejected(
        "ALTER TABLE $t_col ALTER COLUMN plain TYPE STRING COLLATE UNICODE",
        "its collation cannot be changed in place");
  }

  private void defaultCollations() {
    spark().conf().set("spark.sql.collation.schemaLevel.enabled", true);
    String namespace = "c." + name.replace('.', '_');
    sql("CREATE NAMESPACE " + namespace + " DEFAULT COLLATION UTF8_LCASE");
    String table = namespace + ".words";
    sql("CREATE TABLE " + table + "_ci (word STRING PRIMARY KEY)");
    sql("INSERT INTO " + table + "_ci VALUES ('a')");
    assertRejected("INSERT INTO " + table + "_ci VALUES ('A')", "already");
    sql("CREATE TABLE " + table + " (word STRING COLLATE UTF8_BINARY PRIMARY KEY, text STRING)");
    sql("ALTER TABLE " + table + " ADD COLUMN more VARCHAR(3)");
    sql("INSERT INTO " + table + " VALUES ('a', 'x', 'y'), ('A', 'X', 'Y')");
    assertRows("SELECT word FROM " + table + " WHERE text = 'x' AND more = 'y'", "a", "A");
    assertRows("SELECT text FROM " + table + " WHERE word = 'a'", "x");
    assertThat(texts("SHOW CREATE TABLE " + table).get(0))
        .contains("word STRING COLLATE UTF8_BINARY", "DEFAULT COLLATION UTF8_LCASE");
  }
}
