package io.arrowraft.spark.extensions.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.spark.RuleTestBase;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.optimizer.PushDownRule;
import io.arrowraft.table.Column;
import io.arrowraft.table.DataType;
import io.arrowraft.table.MySqlType;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.plans.logical.Aggregate;
import org.apache.spark.sql.catalyst.plans.logical.Filter;
import org.apache.spark.sql.catalyst.plans.logical.LocalRelation;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.catalyst.plans.logical.Sort;
import org.apache.spark.sql.classic.SparkSession;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@link PushDownRule}, and {@link ChunkHeaderAggregateRule} on the pushed aggregates. */
class PushDownRuleTest extends RuleTestBase {
  private LogicalPlan pushed(String sql) {
    return applied(new PushDownRule(), input(sql));
  }

  @Test
  void pushesLikeFilterAndPrunesColumnUsedOnlyByFilter() {
    String sql = "SELECT id FROM customers WHERE name LIKE '%a_b%'";
    assertThat(Trees.nodes(input(sql), Filter.class)).hasSize(1);

    LogicalPlan plan = pushed(sql);

    assertThat(Trees.nodes(plan, Filter.class)).isEmpty();
    assertThat(scanOf("customers", plan)).contains("LIKE(name");
    assertThat(scans(plan).get(0).readSchema().fieldNames()).containsExactly("id");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "name RLIKE '^[a-c]+$'",
        "regexp_extract(name, '@(.+)') = 'a'",
        "regexp_replace(name, '[0-9]', '') = 'a'",
        "split_part(name, '/', -1) = 'a'",
        "substring_index(name, '/', 2) = 'a'",
        "instr(name, 'a') < locate('b', name, 2)",
        "concat_ws('-', replace(name, 'a'), hex(id)) = 'a'",
        "left(name, 2) = right(name, 2)",
        "name ILIKE '%a_b'"
      })
  void pushesFiltersWithStringFunctions(String condition) {
    assertThat(Trees.nodes(pushed("SELECT id FROM customers WHERE " + condition), Filter.class))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get_json_object(name, '$.a[0]') = 'x'",
        "id div 25 = 1",
        "CAST(id > 1 AS INT) < id",
        "rint(id / 3) = 2",
        "7 IN (id, length(name))"
      })
  void pushesFiltersWithJsonAndNumericFunctions(String condition) {
    assertThat(Trees.nodes(pushed("SELECT id FROM customers WHERE " + condition), Filter.class))
        .isEmpty();
  }

  @Test
  void readsGetJsonObjectOnAMySqlColumnAsAColumn() {
    Column props =
        Column.of(2, "props", DataType.VARIANT, true)
            .withMySqlType(Optional.of(new MySqlType("json", List.of(), false)));
    TableSchema events =
        TableSchema.builder(20, TableName.parse("shop.events"))
            .required("id", DataType.BIGINT)
            .column(props)
            .primaryKey("id")
            .build();
    cluster.add(events, List.of(), 1, 200L << 20);
    option("pushdown.driver.regions.max", "0");
    String device = "SELECT get_json_object(props, '$.device')";

    assertThat(scanOf("events", plan(device + ", count(*) FROM events GROUP BY 1").optimizedPlan()))
        .contains("columns=[props:$.device]", "group by [");
    assertThat(scanOf("events", plan(device + " FROM events").optimizedPlan()))
        .contains("columns=[props:$.device]");
  }

  @Test
  void leavesOnlyUnsupportedConjunctsInSparkFilter() {
    LogicalPlan plan = pushed("SELECT id FROM customers WHERE name LIKE '%a_b%' AND sin(id) > 0");

    assertThat(Trees.nodes(plan, Filter.class))
        .map(filter -> Trees.sql(filter.condition()))
        .containsExactly("(SIN(CAST(id AS DOUBLE)) > 0.0)");
    assertThat(scanOf("customers", plan)).contains("LIKE(name", "not pushed=[(SIN(");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT id FROM customers WHERE %s",
        "SELECT id FROM customers TABLESAMPLE (50 PERCENT) WHERE %s",
        "UPDATE customers SET name = 'x' WHERE %s",
        "DELETE FROM customers WHERE %s",
        "MERGE INTO customers USING (SELECT id AS k FROM range(3)) ON id = k AND %s WHEN MATCHED THEN DELETE"
      })
  void keepsTheOrderOfConjunctsThatSparkEvaluates(String statement) {
    String conjuncts =
        "name RLIKE '^1++' AND id > 5 AND CAST(name AS INT) > 1 AND length(name) < 9";

    LogicalPlan plan = plan(statement.formatted(conjuncts)).optimizedPlan();

    assertThat(Trees.nodes(plan, Filter.class))
        .map(filter -> Trees.sql(filter.condition()))
        .contains("(RLIKE(name, '^1++') AND (CAST(name AS INT) > 1))");
    assertThat(scanOf("customers", plan)).contains("(id > 5)", "CHAR_LENGTH(name)");
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
  void plansFilterWithAConstantThatFailsInAConditionalBranch() {
    SparkSession.setActiveSession(session);
    LogicalPlan plan = pushed("SELECT id FROM customers WHERE if(id >= 0, id, 1 % 0) > 1");

    assertThat(Trees.nodes(plan, Filter.class)).hasSize(1);
  }

  @Test
  void pushesRankLimitButNoFilterOnTheRankedRows() {
    String sql =
        "SELECT line FROM (SELECT *, rank() OVER (PARTITION BY flag ORDER BY price DESC) AS n FROM lines) WHERE n < 3 AND pieces > 1";

    assertThat(scanOf("lines", plan(sql).optimizedPlan()))
        .contains(
            "pushed filters=[]",
            "pushed rank limit=[RANK() OVER (PARTITION BY flag ORDER BY price DESC",
            ") <= 2]");
  }

  @Test
  void doesNotPushAFilterBelowARandomProjection() {
    LogicalPlan plan =
        pushed("SELECT r FROM (SELECT name, rand() AS r FROM customers) WHERE name LIKE '%a_b%'");

    assertThat(scanOf("customers", plan)).doesNotContain("LIKE(");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          count(*) FILTER (WHERE pieces > 0) | COUNT(CASE
          count(DISTINCT pieces)             | group by [pieces]
          bit_xor(pieces)                    | BIT_XOR(pieces)
          approx_count_distinct(pieces)      | HLL_SKETCH(
          stddev(pieces)                     | MOMENTS(
          max_by(flag, pieces)               | MAX_BY(flag, pieces)
          """)
  void splitsAnAggregateBetweenStoresAndSpark(String aggregate, String inStores) {

    String sql = "SELECT " + aggregate + " FROM lines";
    assertThat(scanOf("lines", input(sql))).contains("pushed aggregates=[]");

    LogicalPlan plan = pushed(sql);

    assertThat(scanOf("lines", plan)).contains(inStores);
    assertThat(Trees.nodes(plan, Aggregate.class)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bit_xor(pieces) FROM lines WHERE sin(pieces) > 0 | a preceding filter is evaluated by Spark
          median(pieces) FROM lines GROUP BY ROLLUP (flag) | stores do not support percentile
          """)
  void explainShowsWhyAggregateWasNotPushedDown(String query, String reason) {
    assertThat(scanOf("lines", pushed("SELECT " + query))).contains("pushed aggregates=[]", reason);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "window, count(*), sum(price) FROM timed GROUP BY window(at, '1 day')",
        "window.start, flag, count(DISTINCT pieces) FROM timed GROUP BY window(at, '7 hours'), flag",
        "window.end, count(*), avg(price), count(DISTINCT pieces) FROM timed GROUP BY window(at, '3 hours', '1 hour')",
        "date_trunc('week', at), count(*) FROM timed WHERE at + INTERVAL 1 MONTH > '1970-02-02' GROUP BY 1",
        "date_format(at, 'yyyy-MM-dd HH:00'), max(price) FROM timed GROUP BY 1",
        "timestamp(from_unixtime(unix_timestamp(at) - unix_timestamp(at) % 86400)), count(*) FROM timed GROUP BY 1"
      })
  void groupsByTimeBucketsInTheStores(String query) {
    session.conf().set("spark.sql.session.timeZone", "Europe/Berlin");
    session.conf().set("spark.sql.shuffle.partitions", 1);
    String sql =
        "WITH timed AS (SELECT *, timestamp_micros(order_id % 1000 * 3000000000) AS at FROM lines) SELECT "
            + query;
    assertThat(scanOf("lines", plan(sql).optimizedPlan())).contains("group by [");
    List<Row> groups = session.sql(sql).collectAsList();
    option("pushdown.aggregates", "false");
    assertThat(groups)
        .isNotEmpty()
        .containsExactlyInAnyOrderElementsOf(session.sql(sql).collectAsList());
  }

  @Test
  void scalarSubqueriesOverTheSameRowsShareAScan() {
    String sql =
        """
        SELECT (SELECT count(*) FROM lines WHERE line = 1), (SELECT avg(price) FROM lines WHERE line = 1),
          (SELECT count(*) FILTER (WHERE tax > 0) + 1 FROM lines WHERE line = 1),
          (SELECT count(*) FROM lines WHERE line = 2), (SELECT count(DISTINCT tax) FROM lines WHERE line = 2),
          (SELECT max(sin(tax)) FROM lines), (SELECT min(sin(tax) * pieces) FROM lines)""";

    assertThat(scansThatRun("lines", sql))
        .hasSize(4)
        .filteredOn(scan -> scan.contains("pushed aggregates=[],"))
        .hasSize(1);
    applied(new MergeSubqueriesRule(), pushed(sql));
    session.conf().set("spark.sql.shuffle.partitions", 1);
    List<Row> merged = session.sql(sql).collectAsList();
    session.conf().set("spark.sql.optimizer.excludedRules", MergeSubqueriesRule.class.getName());
    assertThat(scansThatRun("lines", sql)).hasSize(7);
    assertThat(merged).isEqualTo(session.sql(sql).collectAsList());
  }

  @Test
  void doesNotMergeSubqueriesThatNarrowTheKeyRange() {
    option("pushdown.join-keys.rows.min", "0");
    session.conf().set("spark.sql.adaptive.enabled", false);
    Dataset<Row> query =
        session.sql(
            "SELECT line FROM lines WHERE order_id BETWEEN (SELECT min(id) FROM large) AND (SELECT max(id) FROM large)");

    assertThat(query.collectAsList()).hasSize(80);
    assertThat(Trees.nodes(query.queryExecution().executedPlan(), BatchScanExec.class))
        .map(scan -> scan.metrics().apply("rowsScanned").value())
        .containsExactly(80L);
  }

  @Test
  void pushesTopNAfterPushedFilterAndKeepsSparkSort() {
    LogicalPlan plan =
        pushed("SELECT * FROM customers WHERE name LIKE '%a_b%' ORDER BY name DESC LIMIT 3");

    assertThat(scanOf("customers", plan)).contains("pushed order=[name DESC", "pushed limit=3");
    assertThat(Trees.nodes(plan, Sort.class)).hasSize(1);
  }

  @Test
  void doesNotPushTopNBelowAFilterThatStaysInSpark() {
    LogicalPlan plan = pushed("SELECT * FROM customers WHERE sin(id) > 0 ORDER BY name LIMIT 3");

    assertThat(scanOf("customers", plan)).doesNotContain("pushed limit");
  }

  @Test
  void computesWholeTableAggregatesFromChunkHeaders() {
    option("columnar.headers.rows.min", "0");

    String sql = "SELECT count(*), min(pieces), max(pieces) FROM lines";

    // The rule abandons a read after one second, which a cold JVM on a busy machine can exceed.
    LogicalPlan plan =
        Stream.generate(() -> applied(new ChunkHeaderAggregateRule(), pushed(sql)))
            .limit(10)
            .filter(LocalRelation.class::isInstance)
            .findFirst()
            .orElseThrow();

    assertThat(((LocalRelation) plan).data().head().toSeq(plan.schema()).mkString(" "))
        .isEqualTo("400 -199 198");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "count(*) FROM lines WHERE pieces > 0",
        "count(*) FROM lines GROUP BY flag",
        "sum(pieces) FROM lines",
        "max(flag) FROM lines"
      })
  void keepsScanWhenChunkHeadersAreInsufficient(String query) {
    option("columnar.headers.rows.min", "0");
    LogicalPlan plan = pushed("SELECT " + query);

    assertThat(new ChunkHeaderAggregateRule().apply(plan)).isSameAs(plan);
  }
}
