package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.table.DataType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests scan features other than filter and aggregate pushdown. */
class SparkScansIT extends SparkClusterTestBase {
  private static final String KEYS = "SELECT l_orderkey, l_linenumber FROM lineitem ";

  @BeforeEach
  void plainPlans() {
    disableCodegen();
    set("spark.sql.adaptive.enabled", "false");
    linesWith(Map.of("batch.rows", "100"));
  }

  private void linesWith(Map<String, String> options) {
    read("tpch.lineitem", options).createOrReplaceTempView("lineitem");
  }

  private List<Row> rows(String query) {
    return spark().sql(query).collectAsList();
  }

  private String plan(String query) {
    return spark().sql(query).queryExecution().executedPlan().toString();
  }

  @Test
  void skipsSortForPrimaryKeyOrder() {
    assertThat(plan(KEYS + "SORT BY 1, 2")).doesNotContain("Sort ");
    assertThat(rows(KEYS + "SORT BY 1, 2")).isEqualTo(rows(KEYS + "ORDER BY 1, 2"));
    assertThat(plan("SELECT l_linenumber FROM lineitem SORT BY 1")).contains("Sort ");
  }

  @Test
  void pushesOffsetInKeyOrderIntoSingleTask() {
    String ordered = KEYS + "WHERE l_orderkey > 1300 ORDER BY 1, 2 ";
    List<Row> all = rows(ordered);

    assertThat(plan(ordered + "LIMIT 250 OFFSET 150"))
        .contains("pushed offset=150")
        .doesNotContain("TakeOrdered");
    assertThat(rows(ordered + "LIMIT 250 OFFSET 150")).isEqualTo(all.subList(150, 400));
    assertThat(rows(ordered + "LIMIT 9 OFFSET " + (all.size() - 2))).hasSize(2);
    assertThat(rows(KEYS + "WHERE l_orderkey > 1300 OFFSET 2000"))
        .isEqualTo(all.subList(2000, all.size()));
    assertThat(rows(KEYS + "LIMIT 5 OFFSET 2000")).hasSize(5);
    assertThat(plan(ordered + "DESC LIMIT 5 OFFSET 1")).doesNotContain("pushed offset");
  }

  @Test
  void joinFilteredByKeyInListNeedsNoShuffleWithPartitionByKey() {
    String pairs =
        "SELECT /*+ MERGE(a) */ a.l_tax, b.l_partkey FROM lineitem a JOIN lineitem b USING"
            + " (l_orderkey) WHERE l_orderkey IN (1, 3, 8, 5987)";
    List<Row> expected = rows(pairs);
    assertThat(plan(pairs)).contains("Exchange");

    linesWith(Map.of("partition.by-key", "true"));
    assertThat(plan(pairs)).doesNotContain("Exchange");
    assertThat(rows(pairs)).isNotEmpty().containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void exposesRegionIdAndCommitTimestampColumns() {
    assertThat(read("tpch.lineitem", Map.of()).select("_region_id").distinct().count())
        .isEqualTo(4);

    long committed =
        read("tpch.lineitem", Map.of())
            .where("l_orderkey = 2")
            .select("_commit_ts")
            .head()
            .getLong(0);
    for (long at : new long[] {committed - 1, committed}) {
      linesWith(Map.of("timestamp", Long.toString(at)));
      assertThat(rows(KEYS + "WHERE l_orderkey = 2")).hasSize(at == committed ? 1 : 0);
    }
  }

  @Test
  void mergesRegionAggregatesOnDriverDuringPlanning() {
    String totals =
        "SELECT count(*) + 1, min(l_shipdate), max(l_extendedprice), count(l_tax) FROM lineitem";
    String last = KEYS + "WHERE l_orderkey = (SELECT max(l_orderkey) FROM lineitem)";
    List<List<Row>> expected = List.of(rows(totals), rows(last));
    assertThat(plan(totals)).contains("BatchScan");

    linesWith(Map.of("columnar.headers.rows.min", "0"));
    assertThat(plan(totals)).startsWith("LocalTableScan");
    assertThat(plan(totals + " WHERE l_tax > 0")).contains("BatchScan");
    assertThat(List.of(rows(totals), rows(last))).isEqualTo(expected);
  }

  @Test
  void computesAggregatesWithoutJobOnceChunksExist() {
    AsyncClient client = cluster().client();
    TableDefinition definition =
        TableDefinition.named("scans.numbers")
            .required("id", DataType.BIGINT)
            .column("nothing", DataType.DATE)
            .primaryKey("id")
            .build();
    List<Object[]> numbers =
        LongStream.range(0, 10_000).mapToObj(id -> new Object[] {id, null}).toList();
    new TestTable(definition, numbers, List.<Object[]>of(new Object[] {9_990L})).load(client);
    read("scans.numbers", Map.of("columnar.headers.rows.min", "0"))
        .createOrReplaceTempView("numbers");
    String totals =
        "SELECT count(*), min(id), max(id) + 1, max(nothing), count(nothing) FROM numbers";
    String tenth = "SELECT id FROM numbers TABLESAMPLE (10 PERCENT) REPEATABLE (1)";

    assertThat(plan(totals)).contains("BatchScan");
    awaitCondition(
        "a result from chunk headers",
        Duration.ofSeconds(30),
        () -> {
          assertThat(rows(totals))
              .containsExactly(RowFactory.create(10_000L, 0L, 10_000L, null, 0L));
          return Optional.of(plan(totals)).filter(text -> !text.startsWith("LocalTableScan"));
        });

    TableHandle table = client.await(client.tables().open("scans.numbers"));
    client.await(table.autoCommit().upsert(table.row(-5L, null)));
    assertThat(rows(totals)).containsExactly(RowFactory.create(10_001L, -5L, 10_000L, null, 0L));
    List<Row> fromChunks = rows(tenth);
    read("scans.numbers", Map.of("columnar", "false")).createOrReplaceTempView("numbers");
    assertThat(rows(tenth)).isEqualTo(fromChunks);
  }

  /**
   * Regression test: if the task layout changed between evaluating the parts, as after a region
   * split, most of the test set ended up in the training set.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        KEYS + "WHERE l_comment RLIKE 'e++'",
        "SELECT l_orderkey, l_tax FROM lineitem",
        KEYS + "JOIN range(3000) ON id = l_orderkey"
      })
  void randomSplitIsCompleteAndDisjointRegardlessOfTasksAndCaching(String query) {
    double[] weights = {0.8, 0.2};
    Dataset<Row> all = spark().sql(query).cache();
    Dataset<Row> most = all.randomSplit(weights, 7)[0];
    List<Row> both = new ArrayList<>(most.collectAsList());
    all.unpersist();
    assertThat(most.count()).isEqualTo(both.size());
    most.createOrReplaceTempView("most");
    assertThat(rows("SELECT (SELECT count(*) FROM most)").get(0).getLong(0)).isEqualTo(both.size());
    assertThat(most.randomSplit(weights, 7)[1].count())
        .isBetween(both.size() / 7L, both.size() / 4L);

    linesWith(Map.of("partition.bytes", "1"));
    List<Row> others = spark().sql(query).randomSplit(weights, 7)[1].collectAsList();
    both.addAll(others);

    assertThat(others).hasSizeBetween(both.size() / 7, both.size() / 4);
    assertThat(both).containsExactlyInAnyOrderElementsOf(rows(query));
  }

  @Test
  void randomSplitOfKeyedRowsIsStableWhenOtherRowsAreRemoved() {
    double[] halves = {1, 1};
    List<Row> half =
        spark().sql(KEYS + "WHERE l_orderkey > 0").randomSplit(halves, 7)[0].collectAsList();

    assertThat(
            spark().sql(KEYS + "WHERE l_orderkey > 900").randomSplit(halves, 7)[0].collectAsList())
        .containsExactlyInAnyOrderElementsOf(
            half.stream().filter(row -> row.getLong(0) > 900).toList())
        .isNotEmpty();
  }

  @Test
  void sampleDependsOnlyOnSeedAndKeys() {
    String tenth = KEYS + "TABLESAMPLE (10 PERCENT) REPEATABLE ";
    Dataset<Row> query = spark().sql(tenth + "(7)");
    List<Row> sample = query.collectAsList();

    assertThat(metric(scanOf(query, "tpch.lineitem"), "rowsSent"))
        .isEqualTo(sample.size())
        .isBetween(520L, 680L);
    assertThat(rows(tenth + "(8)").stream().filter(sample::contains).count()).isBetween(30L, 90L);
    linesWith(Map.of("partition.bytes", "1", "columnar", "false"));
    assertThat(rows(tenth + "(7)")).isEqualTo(sample);
    assertThat(spark().sql(tenth + "(7)").count()).isEqualTo(sample.size());
  }
}
