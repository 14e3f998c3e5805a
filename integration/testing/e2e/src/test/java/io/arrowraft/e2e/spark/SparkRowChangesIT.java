package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.AutoId;
import io.arrowraft.table.DataType;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.api.java.UDF1;
import org.apache.spark.sql.execution.ui.SQLAppStatusStore;
import org.apache.spark.sql.execution.ui.SQLExecutionUIData;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scala.jdk.javaapi.CollectionConverters;

/** Tests {@code UPDATE}, {@code DELETE}, {@code MERGE}, upserts and overwrites. */
class SparkRowChangesIT extends GuestTableTestBase {
  @Test
  void rowsAreUpdatedAndDeleted() {
    sql("UPDATE $t SET city = DEFAULT, seat = seat + 1 WHERE id >= 3");
    sql("DELETE FROM $t WHERE id IN (SELECT min(id) FROM $t)");
    assertGuests("2 20 Oslo", "3 31 Bern", "4 41 Bern");
  }

  @Test
  void swapsKeysBetweenRowsOfDifferentTasks() {
    sql("UPDATE $t SET id = 5 - id");
    assertGuests("1 40 Roma", "2 30 Roma", "3 20 Oslo", "4 10 Oslo");
    sql("UPDATE $t SET seat = 50 - seat");
    assertGuests("1 10 Roma", "2 20 Roma", "3 30 Oslo", "4 40 Oslo");
  }

  @Test
  void constraintViolationChangesNothing() {
    assertFails("UPDATE $t SET id = 4 WHERE id = 1", "TIKV_KEY_EXISTS", "primary key (4)");
    assertFails("UPDATE $t SET seat = 7 WHERE id IN (1, 4)", "TIKV_KEY_EXISTS", "by_seat, key (7)");
    assertFails("UPDATE $t SET city = nullif(city, 'Roma')", "NOT_NULL_ASSERT_VIOLATION", "city");
    assertGuests(INITIAL_ROWS);
  }

  @Test
  @Tag("newest-spark")
  void mergeUpdatesDeletesAndInserts() throws Exception {
    sql(
        """
        MERGE INTO $t t USING (VALUES (1, 11), (2, NULL), (5, 20) AS v(id, seat)) s ON t.id = s.id
        WHEN MATCHED AND s.seat IS NULL THEN DELETE
        WHEN MATCHED THEN UPDATE SET seat = s.seat
        WHEN NOT MATCHED THEN INSERT (id, seat) VALUES (s.id, s.seat)
        WHEN NOT MATCHED BY SOURCE AND t.id = 4 THEN UPDATE SET id = 2
        """);
    assertThat(metricValue("rows written")).isEqualTo(3);
    assertThat(metricValue("rows deleted")).isEqualTo(1);
    assertThat(metricValue("bytes written to stores")).isPositive();
    assertGuests("1 11 Oslo", "2 40 Roma", "3 30 Roma", "5 20 Bern");
  }

  @Test
  @Tag("nightly")
  void mergeAllowsDeleteButNotUpdateOfRowMatchedTwice() {
    String twice =
        "MERGE INTO $t t USING (VALUES 1, 1 AS v(id)) s ON t.id = s.id WHEN MATCHED THEN ";
    assertFails(twice + "UPDATE SET seat = 0", "MERGE_CARDINALITY_VIOLATION", "multiple rows");
    sql(twice + "DELETE");
    assertGuests("2 20 Oslo", "3 30 Roma", "4 40 Roma");
  }

  @Test
  void mergeWithSchemaEvolutionAddsColumn() {
    sql("CREATE TABLE c.party.evolving (id INT PRIMARY KEY)");
    sql(
        """
        MERGE WITH SCHEMA EVOLUTION INTO c.party.evolving t USING (SELECT 1 id, 'tea' drink) s
        ON t.id = s.id WHEN NOT MATCHED THEN INSERT *
        """);
    assertThat(sql("SELECT drink FROM c.party.evolving").first().getString(0)).isEqualTo("tea");
  }

  @Test
  void rejectsOversizedIndexValue() {
    assertFails(
        "UPDATE $t SET city = repeat('x', 20000)",
        "TIKV_INVALID_REQUEST",
        "an indexed value is too large");
    assertGuests(INITIAL_ROWS);
  }

  @Test
  void modifiesDuplicateRowsInTableWithoutKey() {
    client.await(
        client
            .tables()
            .createTable(
                TableDefinition.named("party.notes")
                    .column("text", DataType.STRING)
                    .column("_row_id", DataType.BIGINT)
                    .build()));
    sql("INSERT INTO c.party.notes VALUES ('a', 1), ('a', 1), ('b', 1), ('c', 1), ('d', 1)");
    sql("UPDATE c.party.notes SET text = 'A' WHERE text = 'a'");
    sql(
        """
        MERGE INTO c.party.notes t USING (VALUES 'b', 'e' AS v(text)) s ON t.text = s.text
        WHEN MATCHED THEN DELETE WHEN NOT MATCHED THEN INSERT (text) VALUES (s.text)
        """);
    sql("DELETE FROM c.party.notes WHERE text = 'c'");
    sql("INSERT INTO c.party.notes REPLACE WHERE text = 'd' VALUES ('D', 2)");
    assertThat(texts("SELECT * FROM c.party.notes"))
        .containsExactlyInAnyOrder("A 1", "A 1", "D 2", "e null");
    assertFails(
        "INSERT INTO c.party.notes WITH (upsert = true) VALUES ('a', 1)",
        "TIKV_INVALID_OPTION",
        "no primary key");
  }

  @Test
  @Tag("nightly")
  void alwaysGeneratedKeysCannotBeChangedOrSupplied() {
    TableDefinition plain =
        TableDefinition.named("party.tickets")
            .required("id", DataType.BIGINT)
            .column("owner", DataType.STRING)
            .primaryKey("id")
            .build();
    client.await(
        client
            .tables()
            .createTable(
                new TableDefinition(
                    plain.name(),
                    plain.columns(),
                    plain.primaryKey(),
                    List.of(),
                    new AutoId.Increment(true))));
    sql("INSERT INTO c.party.tickets (owner) VALUES ('a')");
    sql(
        """
        MERGE INTO c.party.tickets t USING (VALUES 'a', 'b' AS v(owner)) s ON t.owner = s.owner
        WHEN MATCHED THEN UPDATE SET owner = 'A'
        WHEN NOT MATCHED THEN INSERT (owner) VALUES (s.owner)
        """);
    sql("INSERT INTO c.party.tickets WITH (upsert = true) VALUES (2, 'B'), (DEFAULT, 'c')");
    assertFails(
        "UPDATE c.party.tickets SET id = 9 WHERE id = 1",
        "TIKV_INVALID_REQUEST",
        "is always generated");
    assertFails(
        "INSERT INTO c.party.tickets WITH (upsert = true) VALUES (9, 'x')",
        "TIKV_INVALID_REQUEST",
        "is always generated");
    assertThat(texts("SELECT * FROM c.party.tickets")).containsExactly("1 A", "2 B", "3 c");
  }

  /**
   * Another transaction commits after the statement reads the row and before any task attempt
   * writes it.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE $t SET seat = meanwhile(seat) + 1",
        "DELETE FROM $x WHERE meanwhile(seat) > 0",
        "INSERT INTO $t REPLACE WHERE id > 2 SELECT 9, meanwhile(id), 'Bern' FROM range(40, 41)"
      })
  void concurrentWriteCausesConflictInsteadOfLostUpdate(String statement) {
    String address = pdAddress;
    String table = name;
    UDF1<Long, Long> meanwhile =
        seat -> {
          if (seat == 40 && TaskContext.get().attemptNumber() == 0) {
            try (AsyncClient other = AsyncClient.connect(ClientOptions.of(address))) {
              TableHandle same = other.await(other.tables().open(table));
              other.await(same.autoCommit().upsert(same.row(4L, 40L, "Wien")));
            }
          }
          return seat;
        };
    spark().udf().register("meanwhile", meanwhile, DataTypes.LongType);
    spark().conf().set("spark.datasource.tikv.distribution", "none");
    try {
      assertFails(
          statement,
          "TIKV_CONFLICT",
          "table " + name + ": another transaction wrote primary key (4)");
    } finally {
      spark().conf().unset("spark.datasource.tikv.distribution");
    }
    assertGuests("1 10 Oslo", "2 20 Oslo", "3 30 Roma", "4 40 Wien");
  }

  /**
   * The task's first attempt fails after sending some writes, whose values differ from those of the
   * second attempt.
   */
  @Test
  @Tag("nightly")
  void retriedTaskUpdatesRowsOnce() {
    sql(
        "CREATE TABLE c.party.counts (id BIGINT NOT NULL, n INT, pad STRING) TBLPROPERTIES"
            + " ('primary-key' = 'id')");
    sql("INSERT INTO c.party.counts SELECT id, 0, '' FROM range(60)");
    UDF1<Long, Integer> attempt =
        id -> {
          int number = TaskContext.get().attemptNumber();
          if (id == 59 && number == 0) {
            throw new IllegalStateException("a task fails");
          }
          return number;
        };
    spark().udf().register("attempt", attempt, DataTypes.IntegerType);
    sql(
        "UPDATE c.party.counts SET n = n + 1, id = id + 100 - 99 * attempt(id), pad = repeat('x',"
            + " 160000 * (1 - attempt(id)))");
    assertThat(texts("SELECT count(*), min(id), max(id), sum(n) FROM c.party.counts"))
        .containsExactly("60 1 60 60");
  }

  @Test
  void upsertReplacesExistingRowsAndInsertsNewOnes() throws Exception {
    sql("VALUES (1, 40, 'Wien'), (4, 10, 'Roma'), (5, 50, 'Gent'), (5, 50, 'Gent')")
        .toDF("id", "seat", "city")
        .writeTo("c." + name)
        .option("upsert", true)
        .append();
    assertGuests("1 40 Wien", "2 20 Oslo", "3 30 Roma", "4 10 Roma", "5 50 Gent");
    assertFails(
        "INSERT INTO $t WITH (upsert = true) VALUES (1, 20, 'a')", "TIKV_KEY_EXISTS", "by_seat");
  }

  @Test
  void upsertRejectsDifferentRowsWithSameKey() {
    String upsert =
        "INSERT INTO %s WITH (upsert = true, distribution = '%s')"
            + " SELECT /*+ COALESCE(1) */ * FROM VALUES %s";
    String rows = "(5, 50, 'Gent'), (1, 11, 'Oslo'), (5, 50, 'Wien')";
    for (String distribution : List.of("auto", "hash", "none")) {
      assertFails(upsert.formatted("$t", distribution, rows), "TIKV_KEY_EXISTS", "primary key (5)");
    }
    assertGuests(INITIAL_ROWS);

    // This table has no index, and stores 0.0 and -0.0 under the same key.
    String plain = "c.party.measurements";
    sql("CREATE TABLE " + plain + " (k DOUBLE PRIMARY KEY, v INT)");
    assertFails(
        upsert.formatted(plain, "none", "(0D, 1), (1D, 1), (double('-0.0'), 2)"),
        "TIKV_KEY_EXISTS",
        "different rows");
    sql(upsert.formatted(plain, "none", "(2D, 1), (1D, 1), (2D, 1)"));
    assertThat(texts("TABLE " + plain)).containsExactlyInAnyOrder("1.0 1", "2.0 1");

    sql(
        "INSERT INTO $t WITH (upsert = true, distribution = 'none') (id, seat)"
            + " SELECT /*+ COALESCE(1) */ * FROM VALUES (1, 11), (5, 50), (1, 11)");
    assertThat(texts("SELECT seat FROM $t WHERE id IN (1, 5)")).containsOnly("11", "50");
  }

  @Test
  void distributesRowsAccordingToDistributionOption() {
    String insert =
        "EXPLAIN INSERT INTO $t WITH (distribution = '%s') SELECT id * 2, id, 'a' FROM range(9)";
    assertThat(texts(insert.formatted("auto")).get(0)).contains("rangepartitioning(id", "Sort [id");
    assertThat(texts(insert.formatted("hash")).get(0)).contains("hashpartitioning(id", "Sort [id");
    assertThat(texts(insert.formatted("none")).get(0))
        .contains("AppendData")
        .doesNotContain("Exchange", "Sort");
    assertFails(
        "INSERT INTO $t WITH (distribution = 'x') VALUES (7, 7, 'a')",
        "TIKV_INVALID_OPTION",
        "auto, range, hash or none");
  }

  @Test
  void overwriteDeletesOnlyRowsMatchingFilter() throws Exception {
    sql("INSERT INTO $t REPLACE WHERE city = 'Roma' VALUES (3, 40, 'Roma'), (5, NULL, 'Roma')");
    assertThat(metricValue("rows deleted")).isEqualTo(2);
    assertGuests("1 10 Oslo", "2 20 Oslo", "3 40 Roma", "5 null Roma");

    // Stores evaluate a part of this filter, and it is NULL for the last row.
    sql("SELECT * FROM $t LIMIT 0")
        .writeTo("c." + name)
        .overwrite(
            functions.expr(
                "id IN (1, 2, 5) AND (-seat % 20 <> 0 OR upper(city) LIKE 'X%') AND"
                    + " year(date_add(DATE '2026-01-01', int(id))) = 2026"));
    sql("INSERT INTO $t REPLACE WHERE false VALUES (6, 60, 'Gent')");
    assertFails(
        "INSERT INTO $t REPLACE WHERE id = 2 VALUES (3, 0, 'a')",
        "TIKV_KEY_EXISTS",
        "primary key (3)");
    assertFails(
        "INSERT INTO $t REPLACE WHERE id > 0 AND sin(id) > 2 VALUES (9, 0, 'a')",
        "TIKV_UNSUPPORTED",
        "SIN(");
    assertGuests("2 20 Oslo", "3 40 Roma", "5 null Roma", "6 60 Gent");
  }

  @Test
  @Tag("nightly")
  void dynamicOverwriteReplacesWholeTable() throws Exception {
    sql("SELECT * FROM $t WHERE id = 2").writeTo("c." + name).overwritePartitions();
    assertGuests("2 20 Oslo");
    sql("SELECT * FROM $t WHERE id > 9").writeTo("c." + name).overwritePartitions();
    assertGuests();
  }

  /** Covers aggregates pushed down by Spark and by the connector's optimizer rule. */
  @ParameterizedTest
  @ValueSource(strings = {"count(*)", "count(*) FILTER (WHERE seat > 0)"})
  void writesPushedAggregatesToKeyAndNotNullColumns(String count) {
    String totals = "SELECT city, " + count + " AS n FROM $t GROUP BY city";
    sql("CREATE TABLE $t_added (city STRING PRIMARY KEY, n BIGINT NOT NULL)");
    assertThat(texts("EXPLAIN INSERT INTO $t_added " + totals).get(0)).contains("group by [city]");

    sql("INSERT INTO $t_added " + totals);
    sql("INSERT INTO $x_added SELECT 'none', " + count + " FROM $x WHERE id > 3 AND id < 4");
    sql("CREATE TABLE $t_made TBLPROPERTIES ('primary-key' = 'city') AS " + totals);

    assertThat(texts("SELECT * FROM $t_added"))
        .containsExactlyInAnyOrder("Oslo 2", "Roma 2", "none 0");
    assertThat(texts("SELECT * FROM $t_made")).containsExactlyInAnyOrder("Oslo 2", "Roma 2");
  }

  /**
   * Regression test: sampling a table that was itself sampled with the same seed (commonly 42) used
   * to return all rows or none.
   */
  @Test
  void samplesOfTwoTablesWithSameSeedAreIndependent() {
    String keyed = " TBLPROPERTIES ('primary-key' = 'id') AS ";
    sql("CREATE TABLE $t_all" + keyed + "SELECT id FROM range(2000)");
    UnaryOperator<Dataset<Row>> sampled = rows -> rows.sample(0.5, 42);
    UnaryOperator<Dataset<Row>> split = rows -> rows.randomSplit(new double[] {1, 1}, 42)[1];

    for (UnaryOperator<Dataset<Row>> half : List.of(sampled, split)) {
      half.apply(sql("TABLE $t_all")).createOrReplaceTempView("half");
      sql("CREATE OR REPLACE TABLE $t_half" + keyed + "TABLE half");
      assertThat(half.apply(sql("TABLE $t_half")).count()).isBetween(400L, 600L);
    }
  }

  /**
   * Regression test: Spark's commit coordinator is notified late of a failed attempt, and used to
   * deny the commit of its retry.
   */
  @Test
  void failedEarlierAttemptDoesNotBlockTaskCommit() {
    UDF1<Long, Long> afterAnotherAttempt =
        seat -> {
          TaskContext task = TaskContext.get();
          SparkEnv.get()
              .outputCommitCoordinator()
              .canCommit(task.stageId(), task.stageAttemptNumber(), task.partitionId(), -1);
          return seat;
        };
    spark().udf().register("after_another", afterAnotherAttempt, DataTypes.LongType);

    sql(
        "INSERT INTO $t WITH (distribution = 'none')"
            + " SELECT id, after_another(10 * id), 'Gent' FROM range(5, 6)");

    assertGuests("1 10 Oslo", "2 20 Oslo", "3 30 Roma", "4 40 Roma", "5 50 Gent");
  }

  private long metricValue(String metric) throws Exception {
    spark().sparkContext().listenerBus().waitUntilEmpty();
    SQLAppStatusStore store = spark().sharedState().statusStore();
    SQLExecutionUIData last = store.executionsList().last();
    long id =
        CollectionConverters.asJava(last.metrics()).stream()
            .filter(each -> each.name().equals(metric))
            .findFirst()
            .orElseThrow()
            .accumulatorId();
    return Long.parseLong(store.executionMetrics(last.executionId()).apply(id));
  }

  @ParameterizedTest
  @ValueSource(strings = {"$t", "$x WHERE id IS NOT NULL", "$t WHERE 1 = 1"})
  void deleteOfAllRowsIsRecordedAsChanges(String rows) {
    long before = client.await(client.timestamp()).value();
    assertThat(texts("DELETE FROM " + rows)).containsExactly("4");
    assertGuests();
    assertThat(texts("SELECT _change_type FROM $t CHANGES FROM VERSION " + before))
        .containsExactly("delete", "delete", "delete", "delete");
  }

  /** Spark resolves a statement in more passes if it has to add casts. */
  @ParameterizedTest
  @CsvSource({"$t, id, 0", "$t, id, 0L", "$x, '', 0", "$t, '', 0L"})
  void statementsReadMetadataColumnsOfTheirTarget(String catalog, String key, String zero) {
    String table = catalog + "_meta";
    sql(
        "CREATE TABLE %s (id BIGINT, n BIGINT) TBLPROPERTIES ('primary-key' = '%s')"
            .formatted(table, key));
    sql("INSERT INTO " + table + " VALUES (1, 0), (2, 0), (3, 0), (4, 0), (5, 0)");
    String ts = texts("SELECT max(_commit_ts) FROM " + table).get(0);
    String isOld = "t._commit_ts > %s AND t._commit_ts <= %s".formatted(zero, ts);
    String hasRowId = key.isEmpty() ? " AND t._row_id IS NOT NULL" : "";
    String merge = "MERGE INTO " + table + " t USING ";

    sql(
        merge
            + "(SELECT * FROM VALUES (1L), (6L) v(id)) s ON t.id = s.id WHEN MATCHED AND "
            + isOld
            + hasRowId
            + " THEN UPDATE SET n = t._commit_ts WHEN NOT MATCHED THEN INSERT (id, n) VALUES (s.id, 6L)"
            + " WHEN NOT MATCHED BY SOURCE AND t.id = 2L AND _region_id > "
            + zero
            + " THEN DELETE");
    sql(
        merge
            + "(SELECT * FROM VALUES (3L, 3L), (6L, -6L), (7L, 7L) v(id, n)) s ON t.id = s.id AND ("
            + isOld
            + " OR s.id = 6L) WHEN NOT MATCHED THEN INSERT *");
    sql(
        merge
            + table
            + " s ON t.id = s.id AND t.id = 3L AND t._commit_ts = s._commit_ts"
            + " WHEN MATCHED THEN UPDATE SET n = (SELECT count(*) FROM range(3) r WHERE r.id < t._commit_ts)");
    sql("UPDATE " + table + " t SET n = _commit_ts WHERE id IN (4L, 6L) AND " + isOld);
    sql("DELETE FROM " + table + " t WHERE " + isOld + hasRowId);

    assertThat(texts("TABLE " + table))
        .containsExactlyInAnyOrder("1 " + ts, "3 3", "4 " + ts, "6 6", "7 7");
  }

  @Test
  void rejectsAssignmentsToMetadataColumns() {
    sql("CREATE TABLE $t_set (id INT, _region_id INT, s STRUCT<_commit_ts: INT>)");
    sql("INSERT INTO $t_set VALUES (1, 1, struct(1))");
    String merge = "MERGE INTO $t_set t USING (SELECT 2 id) o ON t.id = o.id WHEN ";
    for (String statement :
        List.of(
            "UPDATE $t_set SET _commit_ts = 5L",
            "UPDATE $x_set t SET id = 3, t._COMMIT_TS = 5",
            "WITH w AS (SELECT 1) UPDATE $t_set SET _row_id = 5L WHERE id IN (TABLE w)",
            merge + "MATCHED THEN UPDATE SET __region_id = 5L",
            merge + "NOT MATCHED THEN INSERT (id, _commit_ts) VALUES (2, 5L)",
            merge + "NOT MATCHED BY SOURCE THEN UPDATE SET t._commit_ts = 5L")) {
      assertThatThrownBy(() -> sql(statement), statement).hasMessageContaining("is read-only");
    }

    sql("UPDATE $t_set SET _region_id = 2, s._commit_ts = 3");
    assertThat(texts("SELECT id, _region_id, s._commit_ts FROM $t_set")).containsExactly("1 2 3");
  }

  @Test
  void mergeEvolvesTableWithCharAndVarcharColumns() {
    sql("CREATE TABLE $t_len (code CHAR(2) PRIMARY KEY, v VARCHAR(2), n INT)");
    sql("INSERT INTO $t_len VALUES ('a', 'x', 1)");
    String merge =
        "MERGE WITH SCHEMA EVOLUTION INTO $t_len t USING (SELECT %s) s ON t.code = s.code"
            + " WHEN MATCHED THEN UPDATE SET * WHEN NOT MATCHED THEN INSERT *";

    sql(merge.formatted("'a ' code, 'y' v, 2 added"));
    sql(merge.formatted("'b' code, 'z' v, 5000000000 n"));
    assertThatThrownBy(() -> sql(merge.formatted("'c' code, 'long' v, 3 other")))
        .hasMessageContaining("EXCEED_LIMIT_LENGTH");

    assertThat(texts("SELECT code, v, n, added FROM $t_len"))
        .containsExactlyInAnyOrder("a  y 1 2", "b  z 5000000000 null");
  }
}
