package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.spark.sql.DataFrameWriter;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the write options that Delta Lake defines, partial upserts and row counts. */
class SparkWriteOptionsIT extends StreamingTestBase {
  private Dataset<Row> sql(String text, String... tables) {
    return spark().sql(text.formatted((Object[]) tables));
  }

  private String table(String definition) {
    String table = newName();
    sql("CREATE TABLE c.%s " + definition, table);
    return table;
  }

  private String columns(String table) {
    return spark().table("c." + table).schema().catalogString();
  }

  private DataFrameWriter<Row> write(String select, String mode, String option, String value) {
    return sql(select)
        .write()
        .format("tikv")
        .option("catalog", "c")
        .mode(mode)
        .option(option, value);
  }

  private DataFrameWriter<Row> versioned(String select, String mode, long version) {
    return write(select, mode, "txnAppId", "app/1").option("txnVersion", version);
  }

  @Test
  void mergeSchemaAddsAndWidensThroughEachWriter() throws Exception {
    String t = table("(id INT PRIMARY KEY, n INT DEFAULT 7, d DECIMAL(4, 1))");
    write("SELECT 1 id, 'x' a", "append", "mergeSchema", "true").save(t);
    write("SELECT 2 ID, 5000000000 n, 1.25 d", "append", "mergeSchema", "true")
        .saveAsTable("c." + t);
    write("SELECT 3, 1, 2, 'y', true b", "append", "mergeSchema", "true").insertInto("c." + t);
    sql("SELECT 4 id, 4 e").writeTo("x." + t).option("mergeSchema", true).append();
    sql(
        "INSERT INTO x.%s WITH (mergeSchema = true) BY NAME SELECT id + 4 id, 5 f FROM x.%s WHERE id = 1",
        t, t);

    assertThat(columns(t))
        .isEqualTo("struct<id:int,n:bigint,d:decimal(5,2),a:string,b:boolean,e:int,f:int>");
    assertThat(rows(t))
        .containsExactly(
            "1 7 null x null null null",
            "2 5000000000 1.25 null null null null",
            "3 1 2.00 y true null null",
            "4 7 null null null 4 null",
            "5 7 null null null null 5");

    write("SELECT 9 id, 9 g", "overwrite", "mergeSchema", "true").saveAsTable("c." + t);
    assertThat(rows(t)).containsExactly("9 7 null null null null null 9");
  }

  @Test
  void mergeSchemaAddsStructFieldsAndFillsMissingOnes() throws Exception {
    String t = table("(id INT, s STRUCT<a: INT, b: INT>, l ARRAY<STRUCT<a: INT>>)");
    sql("SELECT 1 id, named_struct('c', 'x', 'a', 2L) s, array(named_struct('z', 3)) l")
        .writeTo("c." + t)
        .option("mergeSchema", true)
        .append();

    assertThat(columns(t))
        .isEqualTo("struct<id:int,s:struct<a:bigint,b:int,c:string>,l:array<struct<a:int,z:int>>>");
    assertThat(texts(sql("SELECT s.*, l[0].a, l[0].z FROM c.%s", t)))
        .containsExactly("2 null x null 3");
  }

  @Test
  void explainedOrRejectedWriteDoesNotAlterTable() {
    String t = table("(id INT PRIMARY KEY, n INT)");
    assertThat(
            sql("EXPLAIN INSERT INTO c.%s WITH (mergeSchema = true) SELECT 1, 2, 3 a", t)
                .first()
                .getString(0))
        .contains("AppendData");
    assertThat(
            sql("EXPLAIN INSERT WITH SCHEMA EVOLUTION INTO c.%s SELECT 1, 2, 3 a", t)
                .first()
                .getString(0))
        .contains("AppendData");
    assertFails(
        () -> write("SELECT 1 id, 1.5D n, 3 a", "append", "mergeSchema", "true").save(t), "DOUBLE");
    assertThatThrownBy(() -> write("SELECT 3 a", "append", "mergeSchema", "true").save(t))
        .hasMessageContaining("`id`");
    assertThat(open(t).schema().schemaVersion()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"c.", "x."})
  void streamMergesSchemaAndUpsertsSomeColumns(String catalog) throws Exception {
    String source = keyedTable();
    put(source, 1L, 10L);
    put(source, 2L, 20L);
    String t = table("(id BIGINT PRIMARY KEY, name STRING NOT NULL)");
    sql("INSERT INTO c.%s VALUES (1, 'a'), (2, 'b')", t);

    Dataset<Row> stream = spark().readStream().option("maxRowsPerTrigger", 1).table("c." + source);
    finish(once(stream).outputMode("update").option("mergeSchema", true).toTable(catalog + t));
    assertThat(lastBatch()).isEqualTo(1);
    assertThat(rows(t)).containsExactly("1 a 10", "2 b 20");
  }

  @Test
  @Tag("newest-spark")
  void overwriteSchemaReplacesColumnsAndKeepsKey() throws Exception {
    String t = table("(id INT PRIMARY KEY, n INT) COMMENT 'kept'");
    write("SELECT 1 id, 'x' n, 2 m", "overwrite", "overwriteSchema", "true").save(t);
    assertThat(rows(t)).containsExactly("1 x 2");
    sql("SELECT m id FROM c.%s", t)
        .writeTo("x." + t)
        .option("overwriteSchema", true)
        .overwrite(functions.lit(true));
    assertThat(rows(t)).containsExactly("2");
    assertFails(
        () ->
            sql("SELECT 3 id")
                .writeTo("c." + t)
                .option("overwriteSchema", true)
                .overwrite(functions.expr("id = 3")),
        "requires an overwrite of all rows");

    String source = keyedTable();
    put(source, 5L, 1L);
    finish(
        once(spark().readStream().table("c." + source).groupBy("id").count())
            .outputMode("complete")
            .option("overwriteSchema", true)
            .toTable("c." + t));
    assertThat(rows(t)).containsExactly("5 1");
    assertThat(open(t).schema().primaryKeyColumns()).hasSize(1);
    assertThat(open(t).schema().properties()).containsEntry("comment", "kept");
  }

  @Test
  void replaceWhereReplacesMatchingRowsAndRejectsOthers() {
    String t = table("(id INT PRIMARY KEY, city STRING)");
    sql("INSERT INTO c.%s VALUES (1, 'Ulm'), (2, 'Bonn'), (3, NULL)", t);
    write("SELECT 4 id, 'Ulm' city", "overwrite", "replaceWhere", "city RLIKE '^U'").save(t);
    write(
            "SELECT 'Kiel' city, 5 id",
            "overwrite",
            "replaceWhere",
            "length(nvl(city, '')) BETWEEN 4 AND 9")
        .saveAsTable("c." + t);
    assertThat(rows(t)).containsExactly("3 null", "4 Ulm", "5 Kiel");

    assertFails(
        () ->
            write("VALUES (6, 'Ulm'), (7, NULL)", "overwrite", "replaceWhere", "city = 'Ulm'")
                .insertInto("c." + t),
        "(city = null) does not match");
    assertFails(
        () -> write("VALUES (6, 'Ulm')", "append", "replaceWhere", "id = 6").insertInto("c." + t),
        "only to an overwrite");
    assertFails(
        () ->
            write("VALUES (6, 'Ulm')", "overwrite", "replaceWhere", "rand() < 2")
                .insertInto("c." + t),
        "non-deterministic");
    assertThat(rows(t)).containsExactly("3 null", "4 Ulm", "5 Kiel");

    String missing = newName();
    assertFails(
        () ->
            write("SELECT 1 id", "overwrite", "replaceWhere", "id = 2").saveAsTable("c." + missing),
        "does not match");
    assertThat(spark().catalog().tableExists("c." + missing)).isFalse();
  }

  @Test
  void replayedVersionIsSkippedByEveryKindOfWrite() throws Exception {
    String t = newName();
    versioned("SELECT 0 id", "append", 0).saveAsTable("c." + t);
    versioned("SELECT -1 id", "append", 0).saveAsTable("c." + t);
    versioned("SELECT 2 id", "append", 2).save(t);
    versioned("SELECT -1 id", "append", 1).insertInto("x." + t);
    versioned("SELECT -1 id", "overwrite", 2).save(t);
    versioned("SELECT -1 id", "overwrite", 2).saveAsTable("c." + t);
    assertThat(rows(t)).containsExactly("0", "2");

    versioned("SELECT 3 id", "overwrite", 3).save(t);
    versioned("SELECT -1 id", "append", 3).save(t);
    assertThat(rows(t)).containsExactly("3");

    String update = "UPDATE x.%s SET id = id + 1";
    var session = spark().newSession();
    Map.of(
            "spark.sql.catalog.x.pd.addresses",
                spark().conf().get("spark.sql.catalog.x.pd.addresses"),
            "spark.datasource.tikv.txnAppId", "app/1",
            "spark.datasource.tikv.txnVersion", "4")
        .forEach(session.conf()::set);
    assertThat(texts(session.sql(update.formatted(t)))).containsExactly("1");
    assertThat(texts(session.sql(update.formatted(t)))).containsExactly("0");

    sql("REPLACE TABLE c.%s (id INT)", t);
    String restored = restoreAs(backUp(client, t), newName());
    versioned("SELECT -1 id", "append", 4).save(restored);
    write("SELECT 5 id", "append", "txnAppId", "other").option("txnVersion", 0).save(restored);
    assertThat(rows(restored)).containsExactly("5");
    assertFails(() -> write("SELECT 5 id", "append", "txnAppId", "other").save(t), "Set both");
  }

  @Test
  void concurrentDuplicatesWriteOnce() throws Exception {
    String t = create(counters(newName()));
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      Runnable write = () -> versioned("SELECT 1L id", "append", 1).save(t);
      for (Future<?> done : List.of(threads.submit(write), threads.submit(write))) {
        try {
          done.get(2, TimeUnit.MINUTES);
        } catch (ExecutionException lost) {
          // A duplicate is skipped after the first write has committed, and rejected before that.
          assertThat(lost).hasMessageContaining("another write of application");
        }
      }
    } finally {
      threads.shutdownNow();
    }
    assertThat(rows(t)).containsExactly("1 null");
  }

  @Test
  @Tag("newest-spark")
  void partialUpsertKeepsOmittedColumns() throws Exception {
    String t =
        table(
            "(id INT PRIMARY KEY, name STRING NOT NULL, n INT DEFAULT 7, m INT) TBLPROPERTIES ('index.by_n' = 'n')");
    sql("INSERT INTO c.%s VALUES (1, 'a', 1, 1), (2, 'b', 2, 2)", t);
    sql("INSERT INTO c.%s WITH (upsert = true) (m, id) VALUES (NULL, 1)", t);
    sql("INSERT INTO x.%s WITH (upsert = true) (id, n) VALUES (2, DEFAULT)", t);
    sql("SELECT * FROM VALUES (1, 'c'), (3, 'd') v(id, name)")
        .writeTo("x." + t)
        .option("upsert", true)
        .append();
    sql("SELECT id, 2 * n k FROM c.%s WHERE id < 3", t)
        .writeTo("c." + t)
        .option("upsert", true)
        .option("mergeSchema", true)
        .append();
    assertFails(
        () -> write("SELECT 4 id, 4 m", "append", "upsert", "true").save(t), "name of table");

    assertThat(rows(t)).containsExactly("1 c 1 null 2", "2 b 7 2 14", "3 d 7 null null");
    assertThat(
            texts(
                spark().read().option("index", "by_n").table("c." + t).where("n = 7").select("id")))
        .containsExactly("2", "3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"c.", "x."})
  @Tag("newest-spark")
  void rowLevelOperationsReturnRowCounts(String catalog) {
    String t = catalog + table("(id INT PRIMARY KEY, n INT)");
    String merge =
        "MERGE INTO %s t USING (SELECT * FROM range(%s)) s ON t.id = s.id %s WHEN NOT MATCHED THEN INSERT (id) VALUES (s.id)";
    assertThat(texts(sql(merge, t, "3", ""))).containsExactly("3 0 0 3");
    Dataset<Row> counts =
        sql(
            merge,
            t,
            "7",
            "WHEN MATCHED AND t.id = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET n = 1");
    assertThat(counts.columns())
        .containsExactly(
            "num_affected_rows", "num_updated_rows", "num_deleted_rows", "num_inserted_rows");
    assertThat(texts(counts)).containsExactly("7 2 1 4");
    assertThat(sql("EXPLAIN DELETE FROM %s WHERE n = 1", t).first().getString(0))
        .contains("WriteDelta");
    assertThat(texts(sql("DELETE FROM %s WHERE n = 1", t))).containsExactly("2");
    assertThat(texts(sql("UPDATE %s SET n = 2 WHERE id > 9", t))).containsExactly("0");
  }

  @Test
  @Tag("nightly")
  void optionsApplyToAliasesAndToStatementsWithClausesAndParameters() throws Exception {
    String t =
        table(
            "(id INT PRIMARY KEY, a INT, b VARCHAR(3), twice INT GENERATED ALWAYS AS (a * 2), CONSTRAINT small CHECK (a < 9))");
    sql("INSERT INTO c.%s (id, a, b) VALUES (1, 1, 'x')", t);
    spark().table("c." + t).cache().count();
    spark()
        .sql(
            "WITH v AS (SELECT :id id, 'y' b, 3 c) INSERT INTO c.%s WITH (upsert = true, mergeSchema = true) BY NAME SELECT * FROM v"
                .formatted(t),
            Map.<String, Object>of("id", 1));
    assertThat(rows(t)).containsExactly("1 1 y 2 3");
    spark().catalog().clearCache();

    sql("CREATE TABLE upserted USING tikv OPTIONS (catalog 'c', table '%s', upsert 'true')", t);
    try {
      sql("INSERT INTO upserted (id, a) VALUES (1, 2)");
      sql("SELECT 1 id, 4 c").writeTo("upserted").append();
      assertThatThrownBy(() -> sql("INSERT INTO upserted (id, a) VALUES (1, 9)"))
          .hasMessageContaining("small");
    } finally {
      sql("DROP TABLE upserted");
    }
    assertThat(rows(t)).containsExactly("1 2 y 4 4");
    sql("INSERT INTO c.%s WITH (upsert = true) (id, a, b, c) VALUES (1, 4, 'z', 5)", t);
    assertThat(rows(t)).containsExactly("1 4 z 8 5");
    assertThat(
            texts(
                sql(
                    "WITH v AS (SELECT 1 id) UPDATE x.%s SET a = 3 WHERE id IN (SELECT id FROM v)",
                    t)))
        .containsExactly("1");
  }

  @Test
  @Tag("nightly")
  void optionsApplyToPartitionedTables() {
    String t = table("(day INT, n INT) PARTITIONED BY (day)");
    sql("INSERT INTO c.%s VALUES (1, 1), (2, 2), (3, 3)", t);
    for (int n : List.of(4, -1)) {
      versioned("SELECT 1 day, " + n + " n, 0 m", "overwrite", 1)
          .option("partitionOverwriteMode", "dynamic")
          .option("mergeSchema", true)
          .saveAsTable("c." + t);
    }
    write("SELECT 2 day, 5 n", "overwrite", "replaceWhere", "day = 2")
        .partitionBy("day")
        .saveAsTable("c." + t);
    assertFails(
        () ->
            write("SELECT 1 day, 1 n, 1 m", "overwrite", "overwriteSchema", "true")
                .option("partitionOverwriteMode", "dynamic")
                .insertInto("c." + t),
        "requires an overwrite of all rows");
    assertThat(rows(t)).containsExactly("1 4 0", "2 5 null", "3 3 null");
    write("SELECT 1 other", "overwrite", "overwriteSchema", "true").insertInto("c." + t);
    assertThat(rows(t)).containsExactly("1");
  }

  @Test
  void upsertThatCreatesItsTableWritesIdenticalRowsOnce() {
    String t = newName();
    String rows = "SELECT id %% 2 id, array(X'01') a, id %% %s n FROM range(0, 8, 1, 3)";
    assertFails(
        () ->
            write(rows.replace("%s", "4"), "append", "upsert", "true")
                .option("primary-key", "id")
                .saveAsTable("c." + t),
        "primary key (");
    write(rows.replace("%s", "2"), "append", "upsert", "true")
        .option("primary-key", "id")
        .saveAsTable("c." + t);
    assertThat(texts(sql("SELECT id, n FROM c.%s", t))).containsExactly("0 0", "1 1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"import = true", "import = false", "replaceWhere = 'id < 5'"})
  void overwriteWithUpsertWritesIdenticalRowsOnceOnEachPath(String path) {
    String t = keyedTable();
    put(t, 1L, 9L);
    String overwrite =
        "INSERT OVERWRITE c.%s WITH (upsert = true, %s) SELECT id %% 2, id %% %s FROM range(0, 8, 1, 3)";

    assertFails(() -> sql(overwrite, t, path, "4"), "primary key (");
    sql(overwrite, t, path, "2");
    assertThat(rows(t)).containsExactly("0 0", "1 1");
  }
}
