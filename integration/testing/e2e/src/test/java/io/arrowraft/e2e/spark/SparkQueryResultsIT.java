package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that query results do not depend on what is pushed down to the stores. */
class SparkQueryResultsIT extends SparkClusterTestBase {
  private static final StructType RESULT_LINE =
      new StructType()
          .add("query", DataTypes.StringType)
          .add("line", DataTypes.IntegerType)
          .add("text", DataTypes.StringType);

  private static final List<String> QUERIES =
      List.of(
          Tpch.Q1,
          Tpch.Q6,
          "SELECT * FROM edges",
          "SELECT count(*), count(amount), min(s), max(s), min(day), max(day), min(moment),"
              + " max(moment), min(local), max(local), min(wide), max(wide), sum(n), avg(n),"
              + " sum(amount), avg(amount), min(b), max(tiny), sum(small), min(f) FROM edges",
          "SELECT s, count(*), sum(amount), avg(small), max(day) FROM edges GROUP BY s",
          "SELECT sum(ut), avg(un), min(ub), max(ub), sum(ub), count(ub), max(ut) FROM edges",
          "SELECT ub, count(*), min(un) FROM edges GROUP BY ub",
          "SELECT id, ut, un, ub FROM edges WHERE ut > 127 AND un > 2147483647",
          "SELECT id FROM edges WHERE ub = 18446744073709551615 OR ub > 9223372036854775807",
          "SELECT id FROM edges WHERE ut >= -5 AND ub < 256 AND ut IN (12, 16, 200)",
          "SELECT * FROM counts",
          "SELECT part, total FROM counts WHERE id = 18446744073709551615 AND part > 4294967291",
          "SELECT count(*), max(id), sum(part) FROM counts WHERE id > -1 AND id < 300",
          "SELECT b, day, count(*), min(moment) FROM edges GROUP BY b, day",
          "SELECT d, count(*) FROM edges GROUP BY d",
          "SELECT window.start, window.end, count(*) FROM edges GROUP BY window(moment, '7 hours')",
          "SELECT count(*), sum(amount), max(s) FROM edges WHERE id < 0",
          "SELECT s, count(*) FROM edges WHERE id < 0 GROUP BY s",
          "SELECT sum(big) FROM edges",
          "SELECT try_sum(big), sum(big % 1000) FROM edges WHERE id >= 100",
          "SELECT sum(n * 2 + small), sum(amount * amount), sum(amount * wide) FROM edges",
          "SELECT n / 2, n DIV 3, n % 5, -n, amount / 7, amount * 1.10 FROM edges WHERE id > 60",
          "SELECT id FROM edges WHERE s NOT IN ('a', NULL)",
          "SELECT id FROM edges WHERE s NOT IN ('a', 'Z')",
          "SELECT id FROM edges WHERE NOT (s <=> 'a') AND s <> 'Z'",
          "SELECT id, s <=> NULL FROM edges WHERE NOT (s = 'a') OR n IS NULL",
          "SELECT id FROM edges WHERE NOT (n > 3 AND amount < 10) AND NOT b",
          "SELECT id, length(s) FROM edges WHERE s = 'a ' OR s LIKE '%\\%' OR s LIKE 'é%'",
          "SELECT id FROM edges WHERE startswith(s, '_') OR contains(s, '%') OR endswith(s, ' ')",
          "SELECT id FROM edges WHERE d = 0.0D OR d > 1e299D",
          "SELECT max(d), min(d), count(d) FROM edges",
          "SELECT id FROM edges WHERE amount IN (1.40, 2.50, 80.60) OR amount BETWEEN -9 AND -5",
          "SELECT id FROM edges WHERE CAST(amount AS INT) = 3 OR CAST(s AS STRING) = 'Z'",
          "SELECT id FROM edges WHERE raw = X'0011' OR raw IS NULL AND id < 9",
          "SELECT id, moment FROM edges WHERE moment >= TIMESTAMP '2024-03-31 01:30:00'",
          "SELECT hour(moment), count(*), max(moment) FROM edges GROUP BY hour(moment)",
          "SELECT id FROM edges WHERE CAST(moment AS DATE) = DATE '2024-03-31'",
          "SELECT id, local FROM edges WHERE local < TIMESTAMP_NTZ '2024-03-31 02:30:00.000001'",
          "SELECT id, day FROM edges WHERE day <= DATE '1582-10-15' OR day = DATE '1970-01-01'",
          "SELECT id FROM edges WHERE moment > TIMESTAMP '9999-01-01 00:00:00'",
          "SELECT id FROM edges WHERE moment < TIMESTAMP '1677-01-01 00:00:00'",
          "SELECT id FROM edges WHERE local = TIMESTAMP_NTZ '9999-12-31 23:59:59'",
          "SELECT id FROM edges WHERE local IN (TIMESTAMP_NTZ '0001-01-01 00:00:00', NULL)",
          "SELECT id FROM edges WHERE raw IN (X'0011', NULL)",
          "SELECT id FROM edges WHERE raw IN (X'0011', X'0022') OR raw <=> NULL",
          "SELECT try_avg(wide * 1000000000000), try_avg(amount) FROM edges",
          "SELECT count(*) FROM (SELECT max(n), avg(amount) FROM edges)",
          "SELECT id FROM edges WHERE EXISTS (SELECT max(n) FROM edges) AND id < 3",
          "SELECT count(*) FROM (SELECT id FROM edges WHERE n > 0 LIMIT 7)",
          "SELECT count(DISTINCT s), count(DISTINCT n), sum(DISTINCT tiny) FROM edges",
          "SELECT sum(CASE WHEN s LIKE 'a%' THEN amount ELSE 0 END), count_if(b) FROM edges",
          "SELECT e.s, count(*), sum(c_acctbal) FROM edges e JOIN customer ON c_custkey = e.id"
              + " GROUP BY e.s",
          "SELECT id FROM edges WHERE amount > (SELECT avg(amount) FROM edges) AND id IN"
              + " (SELECT o_custkey FROM orders WHERE o_orderdate < DATE '1993-01-01')",
          "SELECT id FROM edges WHERE substring(s, -2, 1) = 'a' OR length(s) > 3 OR s || 'x' ="
              + " 'ax'",
          "SELECT id FROM edges WHERE bit_length(s) = 16 OR substring(s, 2) = 'b' OR (n & 3) = 1",
          "SELECT year(day), quarter(day), count(*), max(weekofyear(day)), min(dayofyear(day))"
              + " FROM edges GROUP BY year(day), quarter(day)",
          "SELECT max(coalesce(n, small, 0)), min(greatest(amount, 1.00, NULL)), sum(abs(n % 100)),"
              + " max(least(d, 0D)), min(least(s, 'b')), max(n ^ ~n), max(n | 8) FROM edges",
          "SELECT id FROM edges WHERE date_add(day, 3) > DATE '2000-01-01' AND dayofweek(day) > 2"
              + " AND datediff(day, DATE '1999-12-31') % 2 = 0 AND extract(YEAROFWEEK FROM day) >"
              + " 0",
          "SELECT * FROM pairs WHERE part = 'a ' AND number BETWEEN -1 AND 1",
          "SELECT part, sum(amount), count(*) FROM pairs WHERE part >= 'a' GROUP BY part",
          "SELECT sum(amount), avg(amount) FROM large");

  /**
   * Queries that hit an arithmetic error on some row in ANSI mode. The errors are in aggregates,
   * because filters that can fail are not pushed down.
   */
  private static final List<String> FAILING =
      List.of(
          "SELECT max(100D / d) FROM edges",
          "SELECT sum(amount / (amount - amount)) FROM edges",
          "SELECT b, max(id % n) FROM edges GROUP BY b",
          "SELECT sum(amount % (amount - amount)) FROM edges",
          "SELECT max(big * big) FROM edges",
          "SELECT sum(n * n * n * n * n * n) FROM edges",
          "SELECT min(tiny * tiny) FROM edges",
          "SELECT s, max(small + small + small) FROM edges GROUP BY s",
          "SELECT sum(wide * wide) FROM edges");

  @Test
  void pushedArithmeticRaisesSameErrorsAsSpark() {
    disableCodegen();
    viewsOfMemory();
    Map<String, String> expected = failures();
    assertThat(expected.values())
        .allMatch(failure -> failure.startsWith("org.apache.spark.SparkArithmeticException"));
    viewsOfCluster(PUSH_NOTHING);
    assertThat(failures()).isEqualTo(expected);
    viewsOfCluster(Map.of());
    assertThat(failures()).isEqualTo(expected);
    for (String query : FAILING) {
      assertThat(scanOf(spark().sql(query), "edge.edges").scan().description())
          .as(query)
          .containsPattern("pushed aggregates=\\[[^\\]]*[*/%+]");
    }
  }

  /** Returns the class, error condition and SQLSTATE of each query's exception. */
  private Map<String, String> failures() {
    Map<String, String> failures = new TreeMap<>();
    for (String query : FAILING) {
      try {
        failures.put(query, spark().sql(query).collectAsList().toString());
      } catch (RuntimeException thrown) {
        String known =
            thrown instanceof SparkThrowable spark
                ? spark.getCondition() + " " + spark.getSqlState()
                : thrown.toString();
        failures.put(query, thrown.getClass().getName() + " " + known);
      }
    }
    return failures;
  }

  @Test
  void resultsMatchInMemoryTables() {
    compareWithMemory("true", "America/New_York");
  }

  @Tag("nightly")
  @ParameterizedTest
  @CsvSource({"true,UTC", "false,Asia/Kolkata"})
  void resultsMatchInMemoryTablesWithOtherSettings(String ansi, String zone) {
    compareWithMemory(ansi, zone);
  }

  private void compareWithMemory(String ansi, String zone) {
    disableCodegen();
    set("spark.sql.ansi.enabled", ansi);
    set("spark.sql.session.timeZone", zone);
    viewsOfMemory();
    Dataset<Row> expected = results();
    viewsOfCluster(Map.of());
    assertDataFrameEquals(expected, results());
    viewsOfCluster(PUSH_NOTHING);
    assertDataFrameEquals(expected, results());
  }

  /** Returns the results or errors of all queries, line by line in a deterministic order. */
  private Dataset<Row> results() {
    List<Row> lines = new ArrayList<>();
    for (String query : QUERIES) {
      List<String> result = result(query);
      for (int i = 0; i < result.size(); i++) {
        lines.add(RowFactory.create(query, i, result.get(i)));
      }
    }
    return spark().createDataFrame(lines, RESULT_LINE);
  }

  private List<String> result(String query) {
    List<String> lines = new ArrayList<>();
    try {
      Dataset<Row> rows = spark().sql(query);
      lines.addAll(rows.collectAsList().stream().map(SparkQueryResultsIT::text).sorted().toList());
      lines.add(0, rows.schema().simpleString());
    } catch (RuntimeException failure) {
      lines.clear();
      lines.add("failed: " + condition(failure));
    }
    return lines;
  }

  /** Returns the error condition of a failure. */
  private static String condition(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof SparkThrowable known && known.getCondition() != null) {
        return known.getCondition();
      }
    }
    return failure.toString();
  }

  static String text(Row row) {
    List<String> values = new ArrayList<>();
    for (int i = 0; i < row.length(); i++) {
      Object value = row.get(i);
      values.add(
          value instanceof byte[] bytes
              ? java.util.HexFormat.of().formatHex(bytes)
              : value + (value == null ? "" : ":" + value.getClass().getSimpleName()));
    }
    return String.join(" | ", values);
  }

  @Test
  void referenceResultsAreNotAccidentallyEmptyOrErrors() {
    disableCodegen();
    viewsOfMemory();
    Map<String, List<String>> suspicious = new TreeMap<>();
    for (String query : QUERIES) {
      List<String> result = result(query);
      if (result.size() < 2) {
        suspicious.put(query, result);
      }
    }
    assertThat(suspicious)
        .containsOnly(
            Map.entry("SELECT sum(big) FROM edges", List.of("failed: ARITHMETIC_OVERFLOW")),
            Map.entry(
                "SELECT s, count(*) FROM edges WHERE id < 0 GROUP BY s",
                List.of("struct<s:string,count(1):bigint>")),
            Map.entry(
                "SELECT id FROM edges WHERE s NOT IN ('a', NULL)", List.of("struct<id:bigint>")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"true", "false"})
  void sumOfOneRegionMayExceedColumnType(String ansi) {
    set("spark.sql.ansi.enabled", ansi);
    viewsOfCluster(Map.of());
    Dataset<Row> sum = spark().sql("SELECT sum(amount) FROM large");
    assertThat(sum.head().getDecimal(0)).isEqualByComparingTo("76000000001.00");
    assertThat(
            scanOf(spark().sql("SELECT sum(amount) FROM large"), "edge.large").scan().description())
        .contains("pushed aggregates=[SUM(amount)");
  }

  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void decimalPrecisionAndOverflowFollowSessionSettings(String ansi, String precisionLoss) {
    set("spark.sql.ansi.enabled", ansi);
    set("spark.sql.decimalOperations.allowPrecisionLoss", precisionLoss);
    for (String query :
        List.of(
            "SELECT sum(amount * wide), sum(amount * amount * amount) FROM edges WHERE id < 50",
            "SELECT sum(l_extendedprice * (1 - l_discount) * (1 + l_tax)), avg(l_tax) FROM"
                + " lineitem",
            "SELECT try_sum(wide * 1000000000000), round(try_avg(big) / 1e9D) FROM edges",
            "SELECT sum(wide), avg(wide) FROM edges")) {
      viewsOfMemory();
      List<String> expected = result(query);
      viewsOfCluster(Map.of());
      assertThat(result(query)).as(query).isEqualTo(expected);
    }
  }

  @Test
  void countOverNoRowsIsZeroAndGroupedCountIsEmpty() {
    viewsOfCluster(Map.of());
    assertDataFrameEquals(
        spark().sql("SELECT 0L AS c, CAST(NULL AS BIGINT) AS s"),
        spark().sql("SELECT count(*) AS c, sum(n) AS s FROM edges WHERE id > 5 AND id < 6"));
    assertThat(
            spark()
                .sql("SELECT s, count(*) FROM edges WHERE id > 5 AND id < 6 GROUP BY s")
                .collectAsList())
        .isEmpty();
  }

  @Test
  void stringsKeepTrailingSpaces() {
    viewsOfCluster(Map.of());
    Dataset<Row> edges = spark().table("edges");
    assertThat(edges.schema().apply("s").dataType()).isEqualTo(DataTypes.StringType);
    assertThat(edges.schema().apply("s").metadata().toString()).isEqualTo("{}");
    assertThat(
            spark()
                .sql("SELECT s, count(*) FROM edges WHERE trim(s) = 'a' GROUP BY s ORDER BY s")
                .collectAsList()
                .toString())
        .isEqualTo("[[ a,10], [a,10], [a ,10]]");
    assertThat(spark().sql("SELECT count(*) FROM edges WHERE s = 'a'").head().getLong(0))
        .isEqualTo(10);
  }

  @Test
  void wideDecimalsKeepEveryDigit() {
    viewsOfCluster(Map.of());
    assertThat(spark().sql("SELECT wide FROM edges WHERE id = 1").head().getDecimal(0))
        .isEqualByComparingTo("12345678901234567890.123457");
  }
}
