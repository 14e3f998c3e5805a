package io.arrowraft.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.holdenkarau.spark.testing.JavaDataFrameSuiteBase;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.cluster.ExtensionsMarker;
import io.arrowraft.spark.planner.columnar.ReadTask;
import io.arrowraft.spark.planner.scan.TikvInputPartition;
import io.arrowraft.testkit.SparkTestDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.spark.sql.AnalysisException;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.execution.SparkPlan;
import org.apache.spark.sql.execution.datasources.v2.BatchScanExec;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import scala.jdk.javaapi.CollectionConverters;

@ExtendWith(SparkTestDefaults.class)
class TikvSparkTest extends JavaDataFrameSuiteBase {
  private static final String PRICING =
      """
      SELECT flag, sum(quantity), sum(price), sum(price * (1 - discount)),
        sum(price * (1 - discount) * (1 + tax)), avg(quantity), avg(discount), count(*),
        count(pieces), min(shipped), max(price), sum(pieces)
      FROM shop.shop.lines WHERE shipped <= DATE '1996-03-01' GROUP BY flag ORDER BY flag
      """;
  private static final String REVENUE =
      """
      SELECT sum(price * discount) FROM shop.shop.lines
      WHERE shipped >= DATE '1994-01-01' AND shipped < DATE '1995-01-01'
        AND discount BETWEEN 0.05 AND 0.07 AND quantity < 24
      """;

  private static final String SEVERAL_TABLES =
      """
      SELECT count(*) FROM shop.shop.lines l JOIN shop.shop.customers c ON l.order_id = c.id
      WHERE price > (SELECT avg(amount) / 1000000000 FROM shop.shop.large)
        AND order_id IN (SELECT id FROM shop.shop.customers WHERE name = 'customer 1')
      """;

  private FakeTikvCluster cluster;

  @Override
  public boolean enableHiveSupport() {
    return false;
  }

  @BeforeEach
  void open() {
    runBefore();
    cluster = FakeTikvCluster.at("fake:2379");
    ShopTables.open(cluster);
    cluster.tasks.clear();
    spark().conf().set("spark.sql.catalog.shop.pd.addresses", "fake:2379");
    spark().conf().set("spark.sql.catalog.shop", FakeCatalog.class.getName());
    spark().conf().set("spark.sql.catalog.shop.partition.bytes", "1");
    spark().conf().set("spark.sql.shuffle.partitions", "1");
    spark().conf().set("spark.sql.ansi.enabled", "true");
    codegen(true);
    pushDown(true);
  }

  @AfterAll
  static void stop() {
    runAfterClass();
  }

  private void codegen(boolean enabled) {
    spark().conf().set("spark.sql.codegen.wholeStage", Boolean.toString(enabled));
    spark().conf().set("spark.sql.codegen.factoryMode", enabled ? "FALLBACK" : "NO_CODEGEN");
  }

  private void pushDown(boolean enabled) {
    for (String what : List.of("filters", "aggregates", "limit")) {
      spark().conf().set("spark.sql.catalog.shop.pushdown." + what, Boolean.toString(enabled));
    }
    // A catalog reads its options only when it is created.
    spark().sessionState().catalogManager().reset();
  }

  private BatchScanExec scanOf(Dataset<Row> query) {
    return scansOf(query.queryExecution().executedPlan()).get(0);
  }

  private static List<BatchScanExec> scansOf(SparkPlan plan) {
    List<BatchScanExec> scans = new ArrayList<>();
    if (plan instanceof BatchScanExec scan) {
      scans.add(scan);
    }
    if (plan instanceof org.apache.spark.sql.execution.adaptive.AdaptiveSparkPlanExec adaptive) {
      scans.addAll(scansOf(adaptive.executedPlan()));
    }
    if (plan instanceof org.apache.spark.sql.execution.adaptive.QueryStageExec stage) {
      scans.addAll(scansOf(stage.plan()));
    }
    for (SparkPlan child : CollectionConverters.asJava(plan.children())) {
      scans.addAll(scansOf(child));
    }
    return scans;
  }

  @ParameterizedTest
  @CsvSource({"true,Asia/Tokyo", "false,America/New_York"})
  void resultsDoNotDependOnPushdown(String ansi, String zone) {
    // Code generation would dominate the run time of this many queries.
    codegen(false);
    spark().conf().set("spark.sql.ansi.enabled", ansi);
    spark().conf().set("spark.sql.session.timeZone", zone);
    for (String query :
        List.of(
            PRICING,
            REVENUE,
            "SELECT count(*), count(quantity), min(flag), max(pieces) FROM shop.shop.lines",
            "SELECT count(*) FROM shop.shop.lines WHERE price < 0",
            "SELECT sum(price) FROM shop.shop.lines WHERE price < 0",
            "SELECT * FROM shop.shop.lines WHERE order_id = 7 OR pieces IS NULL",
            "SELECT line FROM shop.shop.lines WHERE flag NOT IN ('A', NULL)",
            "SELECT line, flag FROM shop.shop.lines WHERE NOT (flag <=> 'A') AND flag <> 'N'",
            "SELECT order_id FROM shop.shop.lines WHERE order_id BETWEEN 3 AND 5 AND line > 1",
            "SELECT sum(amount), avg(amount), count(amount) FROM shop.shop.large",
            "SELECT sum(CASE WHEN flag LIKE 'A%' THEN price ELSE 0 END) FROM shop.shop.lines",
            "SELECT name, count(*) FROM shop.shop.lines JOIN shop.shop.customers c"
                + " ON c.id = order_id WHERE name > 'customer 3' GROUP BY name",
            "SELECT line, pieces FROM shop.shop.lines"
                + " ORDER BY pieces NULLS LAST, price DESC, order_id, line LIMIT 70",
            "SELECT flag, count(*) n FROM shop.shop.lines GROUP BY flag ORDER BY n, flag LIMIT 2",
            "SELECT count(DISTINCT flag), round(stddev(price), 8) FROM shop.shop.lines")) {
      pushDown(true);
      Dataset<Row> pushed = spark().sql(query);
      List<Row> rows = pushed.collectAsList();
      pushDown(false);
      Dataset<Row> expected = spark().sql(query);
      assertThat(pushed.schema()).as(query).isEqualTo(expected.schema());
      assertThat(rows).as(query).containsExactlyInAnyOrderElementsOf(expected.collectAsList());
    }
  }

  @Test
  void pricingSummaryIsAggregatedInTheStores() {
    Dataset<Row> query = spark().sql(PRICING);
    query.collectAsList();
    BatchScanExec scan = scanOf(query);
    assertThat(scan.scan().description())
        .contains("pushed aggregates=[SUM(quantity)")
        .contains("columns=[quantity, price, discount, tax, flag, shipped, pieces]")
        .contains("(shipped <= DATE '1996-03-01')]")
        .contains("read timestamp=")
        .contains("regions=5");
    assertThat(query.queryExecution().toString()).contains("tikv shop.lines columns=");
    assertThat(metric(scan, "rowsScanned")).isEqualTo(400);
    assertThat(metric(scan, "rowsSent")).isLessThanOrEqualTo(4 * 5);
    assertThat(metric(scan, "regions")).isEqualTo(5);
    assertThat(metric(scan, "readTimestamp")).isEqualTo(cluster.tasks.get(0).timestamp());
  }

  @Test
  void revenueIsFilteredAndAggregatedInTheStores() {
    Dataset<Row> query = spark().sql(REVENUE);
    query.collectAsList();
    BatchScanExec scan = scanOf(query);
    assertThat(scan.scan().description()).contains("pushed aggregates=[SUM(price * discount)]");
    assertThat(metric(scan, "rowsSent")).isEqualTo(5);
    assertThat(query.queryExecution().optimizedPlan().toString()).doesNotContain("Filter");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "id = 9223372036854775808                       | 2",
        "id = 1 AND part > 2147483647                   | 1",
        "id IN (1, 18446744073709551615, NULL)          | 4",
        "id > 9223372036854775807                       | 4",
        "id <= 9223372036854775807 AND id >= 1          | 4",
        "id < 0.5                                       | 2",
        "id = -1                                        | 0",
        "id > -1                                        | 10",
        "id > 18446744073709551615                      | 0",
        "id = 18446744073709551616                      | 0",
        "id = NULL                                      | 0"
      })
  void filtersOnUnsignedKeyNarrowScan(String filter, long rows) {
    Dataset<Row> query = spark().sql("SELECT part FROM shop.shop.counts WHERE " + filter);
    assertThat(query.collectAsList()).hasSize((int) rows);
    assertThat(scansOf(query.queryExecution().executedPlan()))
        .allSatisfy(scan -> assertThat(metric(scan, "rowsScanned")).isEqualTo(rows));
  }

  private static long metric(BatchScanExec scan, String name) {
    return CollectionConverters.asJava(scan.metrics()).get(name).value();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void sumIsExactWhenPartialSumsExceedInputType(String ansi) {
    spark().conf().set("spark.sql.ansi.enabled", ansi);
    Row sums = spark().sql("SELECT sum(amount) FROM shop.shop.large").head();
    assertThat(sums.getDecimal(0)).isEqualByComparingTo("199999999999.80");
  }

  @Test
  void bigintSumOverflowBehavesAsInSpark() {
    assertThat(spark().sql("SELECT sum(big) FROM shop.shop.large WHERE id < 2").head().getLong(0))
        .isZero();
    assertThatThrownBy(
            () -> spark().sql("SELECT sum(big) FROM shop.shop.large WHERE id % 2 = 0").collect())
        .hasMessageContaining("OVERFLOW");
    assertThat(
            spark()
                .sql("SELECT try_sum(big) FROM shop.shop.large WHERE id IN (0, 2)")
                .head()
                .isNullAt(0))
        .isTrue();
  }

  @Test
  void averageOfLongsMatchesSparkWithoutOverflow() {
    String query = "SELECT avg(big), try_avg(big - 1) FROM shop.shop.large WHERE id IN (0, 2, 3)";
    Dataset<Row> pushed = spark().sql(query);
    List<Row> averages = pushed.collectAsList();
    assertThat(scanOf(pushed).scan().description()).contains("pushed aggregates=[SUM(");
    pushDown(false);
    assertThat(spark().sql(query).collectAsList()).isEqualTo(averages);
    pushDown(true);
    Dataset<Row> ofIntegers = spark().sql("SELECT avg(pieces) FROM shop.shop.lines");
    ofIntegers.collectAsList();
    assertThat(scanOf(ofIntegers).scan().description()).contains("pushed aggregates=[SUM(");
  }

  @Test
  void overflowingDecimalAverageFailsAndTryAvgReturnsNull() {
    assertThat(spark().sql("SELECT try_avg(wide) FROM shop.shop.large").head().isNullAt(0))
        .isTrue();
    assertThatThrownBy(() -> spark().sql("SELECT avg(wide) FROM shop.shop.large").collect())
        .hasMessageContaining("OVERFLOW");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "SELECT count(*) FROM (SELECT max(price) FROM shop.shop.lines)                     | 1",
        "SELECT count(*) FROM shop.shop.lines WHERE EXISTS (SELECT max(id) FROM shop.shop.large)"
            + " | 400",
        "SELECT count(*) FROM (SELECT sum(line), avg(price) FROM shop.shop.lines WHERE line < 0)"
            + " | 1"
      })
  void unusedGlobalAggregateStillReturnsOneRow(String query, long rows) {
    assertThat(spark().sql(query).head().getLong(0)).isEqualTo(rows);
  }

  @Test
  void allTablesAndSubqueriesShareOneTimestamp() {
    spark().sql(SEVERAL_TABLES).collectAsList();
    assertThat(timestamps()).hasSize(1);
    assertThat(cluster.tasks.stream().map(task -> task.plan().length).distinct().count())
        .isGreaterThan(2);
  }

  @Test
  void separatelyLoadedDatasetsShareTimestampWhenJoined() {
    Dataset<Row> lines = spark().table("shop.shop.lines");
    cluster.timestamp();
    Dataset<Row> customers = spark().table("shop.shop.customers");
    lines.join(customers, lines.col("order_id").equalTo(customers.col("id"))).count();
    assertThat(timestamps()).hasSize(1);
  }

  @Test
  void eachQueryGetsNewTimestamp() {
    Dataset<Row> lines = spark().table("shop.shop.lines");
    lines.count();
    lines.count();
    assertThat(timestamps()).hasSize(2);
  }

  @Test
  void laterQueriesUseCachedTable() {
    Dataset<Row> customers = spark().table("shop.shop.customers").cache();
    try {
      customers.collectAsList();
      int before = cluster.tasks.size();
      assertThat(spark().table("shop.shop.customers").filter("id < 10").count()).isEqualTo(10);
      assertThat(cluster.tasks).hasSize(before);
    } finally {
      customers.unpersist();
    }
  }

  private TreeSet<Long> timestamps() {
    return cluster.tasks.stream()
        .map(ReadTask::timestamp)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  @Test
  void readsPastTimestampAndRejectsFutureOne() {
    long old = cluster.timestamp();
    spark()
        .read()
        .format("tikv")
        .options(Map.of("timestamp", "" + old, "catalog", "shop", "table", "shop.lines"))
        .load()
        .count();
    spark().sql("SELECT count(*) FROM shop.shop.lines VERSION AS OF " + old).collectAsList();
    assertThat(timestamps()).containsExactly(old);
    assertThatThrownBy(
            () ->
                spark()
                    .sql("SELECT * FROM shop.shop.lines VERSION AS OF " + Long.MAX_VALUE)
                    .collectAsList())
        .hasMessageContaining("is in the future");
  }

  @Test
  void waitsForTimestampInNearFuture() {
    cluster.tick = Timestamps.LOGICAL_COUNT;
    try {
      long soon = Timestamps.physicalMillis(cluster.timestamp()) + 3;
      String query = "SELECT count(*) FROM shop.shop.lines TIMESTAMP AS OF timestamp_millis(%d)";
      assertThat(spark().sql(query.formatted(soon)).head().getLong(0)).isEqualTo(400);
      assertThat(timestamps()).containsExactly(Timestamps.lastOf(soon));
      assertThatThrownBy(() -> spark().sql(query.formatted(soon + 60_000)).head())
          .hasMessageContaining("is in the future");
    } finally {
      cluster.tick = 1;
    }
  }

  @Test
  void sessionWithoutExtensionsUsesOneTimestampPerQuery() {
    SparkSession old = sessionWithoutExtensions();
    for (int i = 1; i < 3; i++) {
      old.sql(SEVERAL_TABLES).collectAsList();
      assertThat(timestamps()).hasSize(i);
    }
  }

  /** Regression test: Spark pushes {@code count(DISTINCT 1)} down as COUNT(*). */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "count(DISTINCT 1)",
        "count(DISTINCT k), count(*)",
        "count(DISTINCT 1), count(DISTINCT line)",
        "count(k), count(nothing), avg(nothing)",
        "sum(2), avg(2), min(k)",
        "sum(DISTINCT 2), count(*)",
        "avg(DISTINCT 2)",
        "max(DISTINCT k)"
      })
  void aggregatesOfConstantsMatchSpark(String aggregates) {
    codegen(false);
    SparkSession old = sessionWithoutExtensions();
    String rows = " FROM (SELECT *, 'x' k, CAST(NULL AS INT) nothing FROM shop.shop.lines) ";
    for (String rest :
        List.of("", "WHERE price < 0", "GROUP BY flag", "WHERE price < 0 GROUP BY k")) {
      String query = "SELECT " + aggregates + rows + rest;
      pushDown(false);
      List<Row> expected = spark().sql(query).collectAsList();
      pushDown(true);
      for (SparkSession session : List.of(spark(), old)) {
        assertThat(session.sql(query).collectAsList())
            .as("%s, in a late session: %s", query, ExtensionsMarker.isMissingFrom(session))
            .containsExactlyInAnyOrderElementsOf(expected);
      }
    }
  }

  @Test
  void sessionWithoutExtensionsPushesDownCount() {
    Dataset<Row> count =
        sessionWithoutExtensions().sql("SELECT flag, count(*) FROM shop.shop.lines GROUP BY 1");

    assertThat(scanOf(count).scan().description()).contains("[COUNT(*)] group by [flag]");
  }

  /**
   * Creates a session without the connector's extensions, as if the jar had been added with ADD
   * JAR.
   */
  private SparkSession sessionWithoutExtensions() {
    String load = "spark.sql.extensions.test.loadFromCp";
    spark().sparkContext().conf().set(load, "false");
    try {
      SparkSession old =
          new org.apache.spark.sql.classic.SparkSession(
              spark().sparkContext(), new java.util.HashMap<>());
      old.conf().set("spark.sql.catalog.shop.pd.addresses", "fake:2379");
      old.conf().set("spark.sql.catalog.shop", FakeCatalog.class.getName());
      old.conf().set("spark.sql.shuffle.partitions", "1");
      return old;
    } finally {
      spark().sparkContext().conf().remove(load);
      SparkSession.setActiveSession(spark());
    }
  }

  @Test
  void sessionOptionsApplyToCatalogTables() {
    String setting = "spark.datasource.tikv.pushdown.filters";
    spark().conf().set(setting, "false");
    try {
      assertThat(scanOf(spark().table("shop.shop.lines").filter("line = 1")).scan().description())
          .contains("pushed filters=[]");
      assertThat(
              scanOf(
                      spark()
                          .read()
                          .option("pushdown.filters", "true")
                          .table("shop.shop.lines")
                          .filter("line = 1"))
                  .scan()
                  .description())
          .contains("line = 1");
    } finally {
      spark().conf().unset(setting);
    }
  }

  @Test
  void loadsTableFromPathArgument() {
    assertThat(spark().read().format("tikv").option("catalog", "shop").load("shop.lines").count())
        .isEqualTo(spark().table("shop.shop.lines").count());
    spark()
        .sql(
            "CREATE OR REPLACE TEMPORARY VIEW lines USING tikv"
                + " OPTIONS (catalog 'shop', path 'shop.lines')");
    assertThat(spark().table("lines").count()).isEqualTo(spark().table("shop.shop.lines").count());
  }

  @Test
  void pdAddressesOptionCanBeOmittedWithExactlyOneCatalog() {
    CaseInsensitiveStringMap none = CaseInsensitiveStringMap.empty();
    TikvSource source = new TikvSource();
    assertThatThrownBy(() -> source.extractCatalog(none)).hasMessageContaining("pd.addresses");
    spark().conf().set("spark.sql.catalog.first.pd.addresses", "a:1");
    spark().conf().set("spark.sql.catalog.first", TikvCatalog.class.getName());
    assertThat(source.extractCatalog(none)).isEqualTo("first");
    spark().conf().set("spark.sql.catalog.second", TikvCatalog.class.getName());
    assertThatThrownBy(() -> source.extractCatalog(none)).hasMessageContaining("pd.addresses");
    spark().conf().unset("spark.sql.catalog.first");
    spark().conf().unset("spark.sql.catalog.second");
  }

  @Test
  void smallSideOfAJoinIsBroadcast() {
    Dataset<Row> query =
        spark()
            .sql(
                "SELECT l.flag, c.name FROM shop.shop.lines l"
                    + " JOIN shop.shop.customers c ON l.order_id = c.id");
    assertThat(query.queryExecution().sparkPlan().toString()).contains("BroadcastHashJoin");
  }

  @Test
  void tasksKnowHostsOfTheirRegionsButPreferNoneInLocalMode() {
    Dataset<Row> query = spark().table("shop.shop.lines");
    BatchScanExec scan = scanOf(query);
    assertThat(CollectionConverters.asJava(scan.inputPartitions()))
        .hasSize(5)
        .allSatisfy(
            partition -> {
              assertThat(((TikvInputPartition) partition).hosts()).containsExactly("127.0.0.1");
              assertThat(partition.preferredLocations()).isEmpty();
            });
  }

  @Test
  void pushesDownLimitAndTopN() {
    Dataset<Row> query = spark().sql("SELECT order_id FROM shop.shop.lines LIMIT 3");
    assertThat(query.collectAsList()).hasSize(3);
    assertThat(scanOf(query).scan().description()).contains("pushed limit=3");
    Dataset<Row> first =
        spark().sql("SELECT line FROM shop.shop.lines ORDER BY price DESC, pieces LIMIT 3");
    assertThat(first.collectAsList()).hasSize(3);
    assertThat(scanOf(first).scan().description())
        .contains("pushed order=[price DESC NULLS LAST, pieces ASC NULLS FIRST], pushed limit=3");
    assertThat(metric(scanOf(first), "rowsSent")).isEqualTo(3 * 5);
  }

  @Test
  void catalogListsNamespacesAndTables() {
    assertThat(spark().sql("SHOW NAMESPACES IN shop").collectAsList().toString()).contains("shop");
    assertThat(
            spark().sql("SHOW TABLES IN shop.shop").collectAsList().stream()
                .map(row -> row.getString(1)))
        .containsExactlyInAnyOrder("lines", "customers", "large", "counts");
    assertThatThrownBy(
            () -> spark().sql("ALTER TABLE shop.shop.lines ADD COLUMN more MAP<VARIANT, INT>"))
        .hasMessageContaining("key of a MAP cannot contain a MAP or a VARIANT");
  }

  @Test
  void createsAndDropsTables() {
    spark()
        .sql(
            "CREATE TABLE shop.shop.fresh (id BIGINT NOT NULL, amount DECIMAL(12,2), name STRING)"
                + " TBLPROPERTIES ('primary-key' = 'id')");
    assertThat(spark().table("shop.shop.fresh").schema().simpleString())
        .isEqualTo("struct<id:bigint,amount:decimal(12,2),name:string>");
    assertThat(spark().table("shop.shop.fresh").count()).isZero();
    spark().sql("DROP TABLE shop.shop.fresh");
    assertThatThrownBy(() -> spark().table("shop.shop.fresh")).hasMessageContaining("fresh");
    assertThatThrownBy(
            () -> spark().sql("CREATE TABLE shop.shop.nested (a ARRAY<INT> PRIMARY KEY)"))
        .hasMessageContaining("ARRAY column a cannot be part of a key");
  }

  @Test
  void countOverEmptyKeyRangeIsZero() {
    assertThat(
            spark()
                .sql("SELECT count(*), sum(id) FROM shop.shop.large WHERE id > 5 AND id < 6")
                .head()
                .mkString(","))
        .isEqualTo("0,null");
  }

  @Test
  void reportsUnknownTablesAndOptions() {
    assertThatThrownBy(() -> spark().table("shop.shop.nothing"))
        .isInstanceOf(AnalysisException.class)
        .hasMessageContaining("nothing");
    assertThatThrownBy(
            () ->
                spark()
                    .read()
                    .format("tikv")
                    .option("pd.addresses", "fake:2379")
                    .option("tables", "shop.lines")
                    .load())
        .hasMessageContaining("Unknown option 'tables'");
    assertThatThrownBy(() -> spark().read().format("tikv").option("table", "shop.lines").load())
        .hasMessageContaining("'pd.addresses' is required");
  }
}
