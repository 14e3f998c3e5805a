package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that join keys are pushed down to the stores without changing query results. */
class SparkJoinKeysIT extends SparkClusterTestBase {
  private static final String FEW = "(SELECT * FROM orders WHERE o_orderdate < DATE '1992-03-01')";
  private static final String ON = " ON l_orderkey = o_orderkey";

  @BeforeEach
  void filterSmallTablesToo() {
    disableCodegen();
    set("spark.sql.adaptive.enabled", "false");
    sendKeys(true);
  }

  private void sendKeys(boolean send) {
    Map<String, String> options =
        Map.of("pushdown.join-keys", Boolean.toString(send), "pushdown.join-keys.rows.min", "1000");
    for (String table : List.of("customer", "orders", "lineitem")) {
      read("tpch." + table, options).createOrReplaceTempView(table);
    }
  }

  /** Runs a query, checks that its result is the same without join key pushdown, and returns it. */
  private Dataset<Row> checked(String text) {
    sendKeys(false);
    List<Row> expected = spark().sql(text).collectAsList();
    sendKeys(true);
    Dataset<Row> query = spark().sql(text);
    assertThat(query.collectAsList()).as(text).containsExactlyInAnyOrderElementsOf(expected);
    return query;
  }

  private BatchScanExec linesOf(String from) {
    return scanOf(checked("SELECT count(*), sum(l_quantity) FROM " + from), "tpch.lineitem");
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  @Tag("newest-spark")
  void passesJoinKeysFromCustomerThroughOrdersToLineitem(String adaptive) {
    set("spark.sql.adaptive.enabled", adaptive);
    Dataset<Row> query = checked(Tpch.Q3);

    BatchScanExec lines = scanOf(query, "tpch.lineitem");
    assertThat(lines.scan().description())
        .contains("join filters=[l_orderkey IN tpch.orders.o_orderkey]");
    assertThat(metric(lines, "joinKeys"))
        .isEqualTo(metric(scanOf(query, "tpch.orders"), "rowsSent"));
    assertThat(metric(lines, "rowsScanned")).isLessThan(1_000);
    assertThat(metric(lines, "rowsSent")).isBetween(1L, 30L);
  }

  /**
   * As in TPC-DS q64, a filter that is not pushed down makes Spark add dynamic pruning for every
   * join above it.
   */
  @Test
  void planSizeGrowsLinearlyWithJoinChain() {
    // Lower the row threshold for this view. The 1,500 orders are close to the usual threshold of
    // 1,000, and their estimated count changes when other tests split the shared cluster's regions.
    read("tpch.orders", Map.of("pushdown.join-keys.rows.min", "1"))
        .createOrReplaceTempView("all_orders");
    int joins = 8;
    StringBuilder chain =
        new StringBuilder(
            "SELECT count(*) FROM (SELECT * FROM all_orders WHERE o_comment RLIKE 'fur++') o");
    for (int i = 0; i < joins; i++) {
      chain.append(" JOIN all_orders o%d ON o%d.o_orderkey = o.o_custkey + %d".formatted(i, i, i));
      // Equal scans would share one broadcast, and get no dynamic pruning.
      chain.append(" AND o%d.o_custkey > -%d".formatted(i, i));
    }

    Dataset<Row> query = spark().sql(chain.toString());

    assertThat(query.collectAsList())
        .isEqualTo(checked(chain.toString().replace("all_orders", "orders")).collectAsList());
    assertThat(query.queryExecution().optimizedPlan().subqueriesAll().size()).isBetween(1, joins);
  }

  /**
   * Spark re-analyzes the optimized parts of a recursive query, which fails if they contain dynamic
   * pruning expressions.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT 1L UNION ALL SELECT o_orderkey + 1 FROM r JOIN orders ON o_orderkey = v WHERE v <"
            + " 4",
        "SELECT 1L UNION ALL SELECT v + 1 FROM r, orders, range(0, 99, 2) WHERE o_orderkey = id AND"
            + " v = id - 1",
        "SELECT min(o_orderkey) FROM orders JOIN range(9) ON o_orderkey = id UNION ALL SELECT v + 1"
            + " FROM r WHERE v < 3",
        "SELECT 1L UNION ALL SELECT v + 1 FROM r WHERE v < (SELECT count(*) FROM orders JOIN"
            + " range(4) ON o_orderkey = id)",
        "SELECT 1L UNION ALL SELECT v + 1 FROM r JOIN (SELECT o_orderkey k, count(*) FROM lineitem"
            + " JOIN "
            + FEW
            + ON
            + " GROUP BY 1 UNION ALL SELECT 1L, count(*) FROM lineitem) ON k = v"
      })
  void supportsJoinsInRecursiveQueries(String recursion) {
    Dataset<Row> query = checked("WITH RECURSIVE r(v) AS (" + recursion + ") SELECT * FROM r");

    assertThat(query.collectAsList()).hasSizeGreaterThan(1);
  }

  @Test
  void supportsJoinsInARecursiveSubquery() {
    checked(
        """
        SELECT (WITH RECURSIVE r(v) AS (
          SELECT o_orderkey FROM orders JOIN range(3) ON o_orderkey = id UNION ALL SELECT v + 1 FROM r WHERE v < 3)
        SELECT count(*) FROM r)""");
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void takesKeysOfLocalDataFromBroadcast(String adaptive) {
    set("spark.sql.adaptive.enabled", adaptive);
    BatchScanExec lines = linesOf("lineitem JOIN range(0, 6000, 5) ON l_orderkey = id");

    assertThat(metric(lines, "joinKeys")).isEqualTo(1_200);
    assertThat(metric(lines, "rowsSent")).isLessThan(1_500);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lineitem RIGHT JOIN " + FEW + " ON l_shipdate = o_orderdate",
        "lineitem SEMI JOIN " + FEW + " ON l_linenumber = o_custkey",
        "lineitem SEMI JOIN (SELECT l_comment c, l_tax t FROM lineitem WHERE l_orderkey < 3) ON"
            + " l_comment = c AND l_tax = t",
        "(SELECT l_orderkey, max(l_quantity) l_quantity FROM lineitem GROUP BY 1) JOIN " + FEW + ON
      })
  void filtersSideWhoseUnmatchedRowsAreDropped(String from) {
    assertThat(metric(linesOf(from), "joinKeys")).isPositive();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lineitem LEFT JOIN " + FEW + ON,
        "lineitem FULL JOIN " + FEW + ON,
        "lineitem ANTI JOIN " + FEW + ON,
        "(SELECT * FROM lineitem ORDER BY l_orderkey, l_linenumber LIMIT 900) JOIN " + FEW + ON,
        "(SELECT l_orderkey, rank() OVER (PARTITION BY l_tax ORDER BY l_partkey) l_quantity FROM"
            + " lineitem) JOIN "
            + FEW
            + ON,
        "(SELECT max(l_orderkey) l_orderkey, l_quantity FROM lineitem GROUP BY 2) JOIN " + FEW + ON
      })
  void doesNotFilterSideWhoseUnmatchedRowsAffectResult(String from) {
    BatchScanExec lines = scanOf(spark().sql("SELECT * FROM " + from), "tpch.lineitem");

    assertThat(lines.scan().description()).doesNotContain("join filters");
    assertThat(lines.runtimeFilters().size()).isZero();
  }

  @Test
  void skipsJoinFilterWithTooManyKeysAndReadsNoRegionWithZeroKeys() {
    BatchScanExec most = linesOf("lineitem JOIN orders" + ON + " WHERE o_orderstatus <> 'P'");
    assertThat(most.scan().description()).contains("join filters");
    assertThat(metric(most, "joinKeys")).isZero();

    assertThat(metric(linesOf("lineitem JOIN orders" + ON + " WHERE o_clerk = ''"), "regions"))
        .isZero();
  }

  @Test
  void reusesExchangeOnlyForEqualJoinKeys() {
    String part =
        "SELECT /*+ MERGE(lineitem) */ sum(l_tax) FROM lineitem JOIN orders"
            + ON
            + " WHERE o_custkey = ";
    Dataset<Row> query = checked(part + "1 UNION ALL " + part + "2 UNION ALL " + part + "1");

    assertThat(scansOf(query))
        .filteredOn(scan -> scan.table().name().endsWith("lineitem"))
        .hasSize(2);
  }

  @Test
  void mergeFiltersTargetBySourceKeys() {
    SparkSession session = ((org.apache.spark.sql.classic.SparkSession) spark()).cloneSession();
    session.conf().set("spark.sql.catalog.merging.pd.addresses", cluster().pdAddress());
    session.conf().set("spark.sql.catalog.merging.pushdown.join-keys.rows.min", "0");
    session.conf().set("spark.sql.catalog.merging", "io.arrowraft.spark.TikvCatalog");
    String merge =
        "EXPLAIN MERGE INTO merging.tpch.lineitem USING " + FEW + ON + " WHEN MATCHED THEN DELETE";

    assertThat(session.sql(merge).head().getString(0))
        .contains("join filters=[l_orderkey")
        .doesNotContain("dynamicpruning");
    assertThat(session.sql(merge + " WHEN NOT MATCHED BY SOURCE THEN DELETE").head().getString(0))
        .contains("BatchScan")
        .doesNotContain("join filters=[l_orderkey");
  }

  @Test
  void scalarSubqueryResultNarrowsKeyRange() {
    BatchScanExec lines =
        linesOf(
            "lineitem WHERE l_orderkey = (SELECT max(o_orderkey) FROM orders WHERE o_custkey = 1)");

    assertThat(metric(lines, "rowsScanned")).isBetween(1L, 7L);
  }

  @Test
  void unguardedArithmeticOnScalarSubqueryNarrowsKeyRange() {
    BatchScanExec lines =
        linesOf("lineitem WHERE l_orderkey < (SELECT min(o_orderkey) FROM orders) + 1");

    assertThat(metric(lines, "rowsScanned")).isBetween(1L, 7L);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$max < 9 AND l_partkey > $max + 1",
        "l_partkey < 0 AND l_orderkey < CAST($max AS INT)",
        "l_partkey < if(l_partkey < 0, $max * 2, 0)"
      })
  void scalarSubqueryResultDoesNotOverflowBehindItsGuard(String condition) {
    String max = "(SELECT max(id) + %d FROM range(1))".formatted(Long.MAX_VALUE);

    assertThat(
            spark()
                .sql("SELECT l_orderkey FROM lineitem WHERE " + condition.replace("$max", max))
                .collectAsList())
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"100 / $z", "100 % $z", "pmod(100, $z)", "CAST($x AS BIGINT)"})
  void scalarSubqueryResultDoesNotFailBehindItsGuard(String value) {
    String query =
        ("SELECT o_orderkey FROM orders WHERE o_orderkey = 1 AND ($z = 0 OR o_custkey > "
                + value
                + ")")
            .replace("$z", "(SELECT min(id) FROM range(1))")
            .replace("$x", "(SELECT 'x' || min(id) FROM range(1))");

    assertThat(spark().sql(query).collectAsList()).hasSize(1);
  }
}
