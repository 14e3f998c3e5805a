package io.arrowraft.sql.execute.route;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.arrowraft.client.data.Row;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.cluster.ConnectedReader;
import io.arrowraft.spark.planner.cluster.ReadableCluster;
import io.arrowraft.spark.planner.cluster.RowSizes;
import io.arrowraft.spark.planner.cluster.connection.SharedClients;
import io.arrowraft.spark.planner.options.TikvReadOptions;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.statistics.TableStatistics;
import io.arrowraft.spark.planner.statistics.analyze.StatisticsCollector;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Tests the collection of statistics, and the requests that planning makes. */
class StatisticsIT {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final int ROWS = 70_000;
  private static final String JOIN =
      "SELECT d4.kind, count(*) FROM facts JOIN d0 ON facts.parent = d0.id JOIN d1 ON d0.parent = d1.id JOIN d2 ON d1.parent = d2.id JOIN d3 ON d2.parent = d3.id JOIN d4 ON d3.parent = d4.id WHERE facts.kind < 3 GROUP BY d4.kind";

  private static TestSession sql;
  private static ReadableCluster cluster;

  @BeforeAll
  static void load() {
    sql = SqlFixture.session();
    cluster = ConnectedReader.at(sql.engine().context().location());
    create("facts", ROWS);
    int[] rows = {5_000, 1_500, 100, 25, 5};
    for (int i = 0; i < rows.length; i++) {
      create("d" + i, rows[i]);
    }
  }

  @AfterAll
  static void close() {
    sql.close();
  }

  private static void create(String table, int rows) {
    sql.run(
        "CREATE TABLE "
            + table
            + " (id BIGINT PRIMARY KEY, parent BIGINT, kind BIGINT, note BLOB)");
    insert(table, 0, rows, 1);
  }

  private static void insert(String table, int from, int to, int noteBytes) {
    List<String> columns = List.of("id", "parent", "kind", "note");
    var loader = SqlFixture.database().table(sql.namespace() + "." + table).loader();
    (to == ROWS ? loader.asSortedImport() : loader)
        .load(
            LongStream.range(from, to)
                .mapToObj(
                    id ->
                        Row.of(columns, new Object[] {id, id / 4, id % 10, new byte[noteBytes]})));
  }

  private static TableSchema schema(String table) {
    return cluster.table(new TableName(sql.namespace(), table)).orElseThrow();
  }

  private static TableStatistics stored(String table) {
    return cluster.statistics().reload(schema(table).tableId());
  }

  private static void plan(String query) {
    ((QueryResult) sql.session().execute(query)).rows().close();
  }

  private static void planJoinAndAwaitStatistics() {
    plan(JOIN);
    await("statistics", WAIT_TIMEOUT).until(() -> stored("facts").isLarge());
  }

  @Test
  void queryStartsTheAnalysisOfTheColumnsThatItReadsFromLargeTables() {
    planJoinAndAwaitStatistics();

    TableStatistics found = stored("facts");
    var columns = schema("facts").columns();
    assertThat(found.rows()).isEqualTo(ROWS);
    assertThat(found.of(columns.get(1)).orElseThrow().distinct())
        .isCloseTo(ROWS / 4, withinPercentage(3));
    assertThat(found.of(columns.get(2)).orElseThrow().distinct()).isEqualTo(10);
    assertThat(found.of(columns.get(3))).isEmpty();
    assertThat(stored("d0")).isEqualTo(TableStatistics.NONE);

    // The histogram of the key replaces a count of the range.
    sql.rows("ANALYZE TABLE facts");
    assertThat(sql.rows("EXPLAIN SELECT note FROM facts WHERE kind = 3 AND id >= 35000").get(0))
        .containsPattern("read about 3[3-6],... rows and return about 3,[2-7].. rows");
  }

  @Test
  void repeatedJoinIsPlannedWithoutRequestsToTheStores() {
    planJoinAndAwaitStatistics();
    MeterRegistry meters = new SimpleMeterRegistry();
    ((CompositeMeterRegistry) sql.engine().context().client().calls().environment().meters())
        .add(meters);
    // Lease renewals and expired caches add requests to some of the attempts.
    long[] least = {Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE};
    for (int attempt = 0; attempt < 10; attempt++) {
      long[] before = requests(meters);
      plan(JOIN);
      long[] after = requests(meters);
      Arrays.setAll(least, i -> Math.min(least[i], after[i] - before[i]));
    }
    assertThat(least).as("timestamps, reads, plans").containsExactly(1, 0, 0);
  }

  private static long[] requests(MeterRegistry meters) {
    return new long[] {
      count(meters, "arrowraft_client_timestamps_total"),
      count(meters, "arrowraft_client_requests_total"),
      SqlFixture.cluster().coprocessorCounters().requests()
    };
  }

  private static long count(MeterRegistry meters, String name) {
    return meters.get(name).counters().stream().mapToLong(counter -> (long) counter.count()).sum();
  }

  @Test
  void cachedCountIsDiscardedWhenTheRegionsReportGrowth() {
    create("growing", 3_000);
    TableSchema table = schema("growing");
    List<KeyRange> rows = List.of(TableKeys.tableRange(table.tableId()));
    long reported = RangeSize.reported(cluster.regions(rows)).bytes();
    assertThat(RowSizes.of(cluster, table, cluster.regions(rows)).rows()).isEqualTo(3_000);

    insert("growing", 3_000, 3_100, 100_000);
    await("a report", WAIT_TIMEOUT)
        .until(() -> RangeSize.reported(cluster.regions(rows)).bytes() > reported + 5_000_000);

    assertThat(RowSizes.of(cluster, table, cluster.regions(rows)).bytes()).isGreaterThan(5_000_000);
  }

  @Test
  void extrapolatesFromSomeOfTheRegions() {
    create("spread", 3_000);
    RouteComparison.split(sql, "spread", 1_000);
    RouteComparison.split(sql, "spread", 2_000);
    TableSchema table = schema("spread");
    await("the splits", WAIT_TIMEOUT)
        .until(() -> cluster.regions(List.of(TableKeys.tableRange(table.tableId()))).size() == 3);
    var connection = SharedClients.instance().to(sql.engine().context().location());

    TableStatistics found =
        new StatisticsCollector(
                connection.client(), connection.readers(), TikvReadOptions.defaults(), 1, 2)
            .collect(table, table.columns(), RangeSize.NOTHING);

    assertThat(found.rows()).isEqualTo(3_000);
    assertThat(table.columns().stream().map(column -> found.of(column).orElseThrow().distinct()))
        .satisfiesExactly(
            ids -> assertThat(ids).isEqualTo(3_000),
            parents -> assertThat(parents).isCloseTo(750, withinPercentage(3)),
            kinds -> assertThat(kinds).isEqualTo(10),
            notes -> assertThat(notes).isOne());
    assertThat(found.of(table.columns().get(0)).orElseThrow().histogram().max()).contains(2_999L);
  }

  @Test
  void analyzeSamplesATableWithAnyKeyWithoutSpark() {
    sql.run(
        "CREATE TABLE keyed (name VARCHAR(9), weight DOUBLE, at DATETIME, n INT UNSIGNED, PRIMARY KEY (name, weight))",
        "INSERT INTO keyed VALUES ('a', 1, '2026-01-01', 7), ('b', 2, NULL, 7), ('c', 3, '2026-01-02', 9)");
    var onSpark =
        sql.engine()
            .context()
            .meters()
            .get("arrowraft_sql_queries_total")
            .tag("route", "spark")
            .counter();
    double jobs = onSpark.count();

    assertThat(
            sql.rows("CALL system.analyze('keyed', 'at,n')").stream()
                .map(row -> row.replaceFirst("\\|[^|]*", "")))
        .endsWith("at|3|1|2|2026-01-01T00:00|2026-01-02T00:00|8|8|2", "n|3|0|2|7|9|8|8|2");
    sql.rows("ANALYZE TABLE keyed");
    assertThat(stored("keyed").columns()).hasSize(4);
    assertThat(onSpark.count()).isEqualTo(jobs);

    // Very wide rows reduce the sample to a fraction of the table.
    var connection = SharedClients.instance().to(sql.engine().context().location());
    TableSchema table = schema("keyed");
    assertThat(
            new StatisticsCollector(
                    connection.client(), connection.readers(), TikvReadOptions.defaults(), 1, 1)
                .collect(table, table.columns(), new RangeSize(1, 64 << 20, false))
                .columns())
        .hasSize(4);
  }
}
