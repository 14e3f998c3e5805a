package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a scan can do beside filters and aggregates. */
class SparkScansTest extends SparkOverCluster {
  private static final String KEYS = "SELECT l_orderkey, l_linenumber FROM lineitem ";

  @BeforeEach
  void plainPlans() {
    compileNothing();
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
  void rowsInKeyOrderAreNotSortedAgain() {
    assertThat(plan(KEYS + "SORT BY 1, 2")).doesNotContain("Sort ");
    assertThat(rows(KEYS + "SORT BY 1, 2")).isEqualTo(rows(KEYS + "ORDER BY 1, 2"));
    assertThat(plan("SELECT l_linenumber FROM lineitem SORT BY 1")).contains("Sort ");
  }

  @Test
  void pageInKeyOrderIsCountedAcrossRegionsByOneTask() {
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
  void sampleFollowsFromSeedAndKeysAlone() {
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
