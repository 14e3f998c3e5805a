package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Tests index scans, cost-based index selection, and Spark's use of table statistics. */
class SparkIndexesIT extends ConcurrentCasesTestBase {
  @TestFactory
  Stream<DynamicTest> indexesAndStatistics() {
    return runConcurrently(
        dynamicTest("index scans return the same rows as table scans", () -> compare(1, 12)),
        dynamicTest(
            "keys and indexes with MySQL's types return the rows of a copy",
            () -> compareMySql(1, 2, 4)),
        dynamicTest("chooses access paths by cost and joins by statistics", this::chooseByCost),
        dynamicTest(
            "uses an index only at timestamps at which it is public",
            this::readIndexWithTimeTravel),
        dynamicTest("an import collects statistics", this::analyzeAfterImport),
        dynamicTest(
            "statistics survive a rename and are cleared by truncation",
            this::statisticsLifecycle));
  }

  @Test
  @Tag("nightly")
  void randomIndexScansMatchTableScansInLongRun() {
    compare(Long.getLong("seed", 2), Integer.getInteger("queries", 300));
  }

  @Test
  @Tag("nightly")
  void mysqlKeysAndIndexesReturnRowsOfCopyInLongRun() {
    compareMySql(
        Long.getLong("seed", 2),
        MySqlTestColumn.INDEXABLE.size(),
        Integer.getInteger("queries", 64));
  }

  private void compareMySql(long seed, int tables, int queriesOfTable) {
    SparkSession session = ((org.apache.spark.sql.classic.SparkSession) spark()).cloneSession();
    JdbcMapping.configure(session);
    for (int number = 0; number < tables; number++) {
      String key = MySqlTestColumn.INDEXABLE.get(number).columnName();
      String table = name + "_" + key;
      RandomIndexedTable random = new RandomIndexedTable(client, table, seed + number, key, "id");
      Dataset<Row> all = session.table("c." + table);
      session.createDataFrame(all.collectAsList(), all.schema()).createOrReplaceTempView("copy");
      List<RandomIndexedTable.Query> queries = new ArrayList<>(random.keyQueries());
      for (int i = 0; i < queriesOfTable; i++) {
        queries.add(random.query(number * queriesOfTable + i));
      }
      for (RandomIndexedTable.Query query : queries) {
        String sql =
            query.sql().formatted("c." + table + " WITH (index = '" + query.index() + "')");
        assertThat(exactly(session.sql(sql)))
            .as("seed %d: %s", seed, sql)
            .containsExactlyElementsOf(exactly(session.sql(query.sql().formatted("copy"))));
      }
    }
  }

  private void compare(long seed, int queries) {
    for (String[] key : new String[][] {{}, {"id"}, {"k", "id"}}) {
      String table = name + "_key" + key.length;
      RandomIndexedTable random = new RandomIndexedTable(client, table, 3 * seed + key.length, key);
      if (key.length == 2) {
        assertThat(texts("CALL c.system.analyze('" + table + "')")).hasSize(16);
      }
      Set<Boolean> lookedUp = new TreeSet<>();
      for (int i = 0; i < queries; i++) {
        RandomIndexedTable.Query query = random.query(i);
        String indexed =
            query.sql().formatted("c." + table + " WITH (index = '" + query.index() + "')");
        Dataset<Row> found = sql(indexed);
        assertThat(exactly(found))
            .as("seed %d: %s", seed, indexed)
            .isEqualTo(
                exactly(sql(query.sql().formatted("c." + table + " WITH (index = 'none')"))));
        if (metric(found, "indexEntries") > 0) {
          lookedUp.add(metric(found, "rowsLookedUp") > 0);
        }
        assertThat(found.queryExecution().optimizedPlan().stats().sizeInBytes().toLong())
            .isLessThan(1 << 20);
      }
      assertThat(lookedUp).containsExactly(false, true);
    }
  }

  private void chooseByCost() {
    sql(
        "CREATE TABLE c.costs.orders TBLPROPERTIES ('primary-key' = 'id', 'index.by_buyer' ="
            + " 'buyer') AS SELECT id, if(id % 2 = 0, 0, id % 2000) AS buyer, id % 500 AS shop FROM"
            + " range(20000)");
    String rare = "SELECT sum(shop) FROM c.costs.orders WHERE buyer = 7";
    String frequent = "SELECT sum(shop) FROM c.costs.orders WHERE buyer = 0";
    assertRead(rare, "70", "index look-up by_buyer (10 entries", 10, 10);
    assertRead(frequent, "2490000", "table scan", 0, 0);
    assertRead(
        frequent.replace("WHERE", "WITH (index = 'by_buyer') WHERE"),
        "2490000",
        "index look-up",
        10_000,
        10_000);
    assertRead(
        "SELECT count(id) FROM c.costs.orders WHERE buyer BETWEEN 1 AND 200",
        "1000",
        "covering index by_buyer (1000 entries",
        1_000,
        0);
    assertRead(
        "SELECT count(shop) FROM c.costs.orders WHERE buyer = 8", "0", "index look-up", 0, 0);

    // Index entries are not in primary key order, so Spark must sort them.
    assertThat(
            sql("SELECT id FROM c.costs.orders WHERE buyer IN (3, 5) SORT BY id")
                .collectAsList()
                .stream()
                .map(row -> row.getLong(0)))
        .hasSize(20)
        .isSorted();
    assertRows(
        "SELECT /*+ MERGE(a) */ count(*) FROM c.costs.orders a JOIN range(20000) USING (id)"
            + " WHERE buyer BETWEEN 1 AND 200",
        "1000");

    SparkSession session = spark().newSession();
    session.conf().set("spark.sql.catalog.c.pd.addresses", pdAddress);
    session.conf().set("spark.sql.autoBroadcastJoinThreshold", "8k");
    String join =
        "SELECT a.buyer FROM c.costs.orders a JOIN c.costs.orders b USING (id) WHERE b.shop = 3";
    assertThat(session.sql(join).queryExecution().sparkPlan().toString())
        .doesNotContain("BroadcastHashJoin");
    sql("ANALYZE TABLE c.costs.orders COMPUTE STATISTICS FOR ALL COLUMNS");
    assertThat(session.sql(join).queryExecution().sparkPlan().toString())
        .contains("BroadcastHashJoin");
    session.conf().set("spark.sql.cbo.enabled", "true");
    assertThat(session.sql("EXPLAIN COST " + join).first().getString(0))
        .as("about 40 rows")
        .containsPattern("Join Inner.*rowCount=[2-7][0-9][)]");

    assertRead(rare, "70", "index look-up by_buyer", 10, 10);
    assertThat(texts("EXPLAIN " + frequent).get(0))
        .contains("rejected=[index look-up by_buyer (10000 entries");
  }

  private void readIndexWithTimeTravel() {
    long before = client.await(client.timestamp()).value();
    for (String change :
        List.of(
            "UPDATE $t SET seat = 21, city = 'Ulm' WHERE seat = 20",
            "DELETE FROM $t WHERE seat = 40")) {
      assertThat(texts("EXPLAIN " + change).get(0)).containsPattern("access=[a-z -]+ by_seat");
      sql(change);
    }
    assertGuests("1 10 Oslo", "2 21 Ulm", "3 30 Roma");
    sql("DROP INDEX by_seat ON $t");
    assertRead(
        "SELECT city FROM $t VERSION AS OF " + before + " WHERE seat = 20",
        "Oslo",
        "index look-up by_seat",
        1,
        1);
    assertThat(texts("EXPLAIN SELECT city FROM $t WHERE seat = 21").get(0))
        .doesNotContain("by_seat");
  }

  private void statisticsLifecycle() {
    sql("CREATE TABLE c.costs.people (id INT PRIMARY KEY, city STRING)");
    sql("INSERT INTO c.costs.people VALUES (1, 'Ulm'), (2, 'Ulm'), (3, 'Bremen'), (4, NULL)");
    String analyze = "ANALYZE TABLE c.costs.people COMPUTE STATISTICS ";
    sql(analyze + "NOSCAN");
    sql("EXPLAIN " + analyze);
    assertThat(statistics("people")).isEmpty();
    assertFails(
        analyze + "FOR COLUMNS town", "TIKV_INVALID_REQUEST", "column 'town' does not exist");
    sql(analyze);
    sql(analyze + "FOR COLUMNS city");
    assertThat(texts("DESCRIBE EXTENDED c.costs.people city"))
        .contains("distinct_count 2", "num_nulls 1");
    sql("ALTER TABLE c.costs.people RENAME TO costs.folk");
    assertThat(statistics("folk"))
        .hasSize(3)
        .endsWith("id 4 0 4 1 4 4 4 4", "city 4 1 2 Bremen Ulm 4 6 2");
    sql("TRUNCATE TABLE c.costs.folk");
    assertThat(statistics("folk")).isEmpty();
  }

  private void analyzeAfterImport() {
    sql("CREATE TABLE c.loaded.sales AS SELECT id % 50 AS shop, 'x' AS note FROM range(70000)");
    awaitCondition(
        "statistics",
        Duration.ofMinutes(1),
        () ->
            Optional.of("none")
                .filter(none -> texts("CALL c.system.statistics('loaded.sales')").isEmpty()));
    assertThat(sql("CALL c.system.statistics('loaded.sales')").collectAsList())
        .extracting(row -> row.get(0) + " " + row.get(2) + " " + row.get(4))
        .containsExactly("null 70000 null", "shop 70000 50");
  }

  private List<String> statistics(String table) {
    return sql("CALL c.system.statistics('costs." + table + "')")
        .drop("analyzed_at")
        .collectAsList()
        .stream()
        .map(row -> row.mkString(" "))
        .toList();
  }

  private void assertRead(
      String text, String expected, String access, long entries, long lookedUp) {
    Dataset<Row> query = sql(text);
    assertThat(exactly(query)).as(text).containsExactly("[" + expected + "]");
    assertThat(SparkClusterTestBase.scansOf(query).get(0).scan().description())
        .contains("access=" + access);
    assertThat(List.of(metric(query, "indexEntries"), metric(query, "rowsLookedUp")))
        .as(text)
        .containsExactly(entries, lookedUp);
  }

  private static long metric(Dataset<Row> query, String metric) {
    return SparkClusterTestBase.scansOf(query).stream()
        .mapToLong(scan -> SparkClusterTestBase.metric(scan, metric))
        .sum();
  }

  /** Returns the rows as sorted strings, which distinguish -0.0 from 0.0. */
  private static List<String> exactly(Dataset<Row> query) {
    return query.collectAsList().stream()
        .map(
            row -> Arrays.deepToString(IntStream.range(0, row.size()).mapToObj(row::get).toArray()))
        .sorted()
        .toList();
  }
}
