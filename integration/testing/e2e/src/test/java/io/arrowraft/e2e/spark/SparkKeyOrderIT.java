package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares pushed HAVING and joins in aligned key ranges with Spark on generated rows. The tables
 * have column chunks with later changes, and are split at random keys both before a query is
 * planned and between planning and execution.
 */
class SparkKeyOrderIT extends ParquetComparisonTestBase {
  private static final int LINES = 4_000;

  private static final String SUBSET_OF_KEYS =
      "spark.sql.sources.v2.bucketing.allowJoinKeysSubsetOfPartitionKeys.enabled";

  private static final String SHUFFLE_ONE_SIDE = "spark.sql.sources.v2.bucketing.shuffle.enabled";
  private static final String HAVING =
      "SELECT k, sum(q) s FROM lines GROUP BY k HAVING sum(q) > 300";

  private static final String ABOVE_BROADCAST =
      """
      SELECT k, v, s, c FROM (
        SELECT /*+ BROADCAST(heads) */ k, v, s FROM (SELECT k, sum(q) s FROM lines GROUP BY k) JOIN heads USING (k)
      ) JOIN (SELECT k, count(b) c FROM lines GROUP BY k) USING (k)""";
  private static final List<String> JOINS =
      List.of(
          "SELECT h.k, v, n, q FROM heads h JOIN lines l ON h.k = l.k",
          "SELECT h.k, v, n, q FROM heads h FULL JOIN lines l ON h.k = l.k AND q > v",
          "SELECT k, n FROM lines LEFT ANTI JOIN heads USING (k)",
          "SELECT a.k, a.n, b.q FROM lines a LEFT JOIN lines b ON a.n = b.n AND a.k = b.k AND b.q > a.b");

  private static final List<String> MORE_JOINS =
      List.of(
          "SELECT k, v FROM heads LEFT SEMI JOIN lines USING (k)",
          "SELECT l.k, v, n FROM heads h RIGHT JOIN lines l ON h.k = l.k",
          "SELECT h.k, count(a.q + b.q) FROM heads h JOIN lines a ON h.k = a.k JOIN lines b ON h.k = b.k GROUP BY h.k");

  private static final List<String> AGGREGATES =
      List.of(
          "SELECT k, n % 2, count(*) FROM lines GROUP BY n % 2, k HAVING count(q) < 2 AND min(b) > 5",
          "SELECT k FROM lines WHERE b > 9 GROUP BY k HAVING sum(q) IS NULL OR max(b) - sum(n) < 50",
          "SELECT k, avg(q) FROM lines GROUP BY k HAVING avg(q) < 20 AND avg(b) > 30",
          "SELECT k FROM lines GROUP BY k HAVING count(DISTINCT b % 3) = 1 AND count(*) > 2");

  private Random random;
  private SparkSession stored;
  private SparkSession plain;
  private List<Row> lineKeys;

  @Override
  Map<String, String> settings() {
    return Map.of("columnar.min-scan-rows", "1");
  }

  @Test
  @Tag("newest-spark")
  void matchesSparkWithIntegerKeys() {
    check("CAST(%s - 500 AS BIGINT)", 1, JOINS, AGGREGATES.subList(0, 1));
  }

  @Tag("nightly")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CAST(%s - 500 AS INT)",
        "concat('key é', %s)",
        "date_add(DATE '1965-01-01', CAST(%s AS INT))",
        "CAST((%s - 500) / 4 AS DECIMAL(18, 2))"
      })
  void matchesSparkWithOtherKeyTypes(String key) {
    List<String> joins = new ArrayList<>(JOINS);
    joins.addAll(MORE_JOINS);
    check(key, Long.getLong("seed", key.hashCode()), joins, AGGREGATES);
  }

  /** Changes each setting after a join was cached, checkpointed, or only declared as cached. */
  @Test
  @Tag("nightly")
  void storedJoinsAreIndependentOfLaterBucketingSettings() {
    random = new Random(1);
    create("CAST(%s AS BIGINT)", 1);
    String join = "SELECT k, n FROM lines JOIN lines b USING (k, n)";
    plain.sql(join).createOrReplaceTempView("joined");
    String window = "SELECT k, n, row_number() OVER (PARTITION BY n ORDER BY k) r FROM joined";
    Map<String, List<String>> expected = new LinkedHashMap<>();
    for (String query :
        List.of(
            window,
            "SELECT (SELECT max(r) FROM (" + window + "))",
            "SELECT n, count(*) FROM joined a JOIN joined b USING (k, n) GROUP BY n",
            "SELECT k, n, v FROM joined JOIN (SELECT k, v, int(v % 4) n FROM heads) USING (k, n)")) {
      expected.put(query, sorted(plain.sql(query)));
    }
    List<Executable> checks = new ArrayList<>();
    for (String settings :
        List.of(
            "enabled",
            "pushPartValues.enabled",
            "partiallyClusteredDistribution.enabled",
            "shuffle.enabled",
            "allowJoinKeysSubsetOfPartitionKeys.enabled",
            "allowCompatibleTransforms.enabled partition.filter.enabled sorting.enabled")) {
      for (String storage : List.of("cache", "lazy cache", "checkpoint")) {
        checks.add(
            () -> {
              stored.conf().set("spark.sql.adaptive.enabled", random.nextBoolean());
              Dataset<Row> kept =
                  storage.equals("checkpoint")
                      ? stored.sql(join).localCheckpoint()
                      : stored.sql(join).cache();
              if (storage.equals("cache")) {
                kept.count();
              }
              kept.createOrReplaceTempView("joined");
              invert(settings);
              try {
                expected.forEach(
                    (query, rows) ->
                        assertThat(sorted(stored.sql(query)))
                            .as("%s, %s: %s", settings, storage, query)
                            .isEqualTo(rows));
              } finally {
                invert(settings);
                kept.unpersist();
              }
            });
      }
    }
    assertAll(checks);
  }

  private void invert(String bucketingSettings) {
    for (String setting : List.of(bucketingSettings.split(" ", -1))) {
      String name = "spark.sql.sources.v2.bucketing." + setting;
      stored.conf().set(name, !Boolean.parseBoolean(stored.conf().get(name)));
    }
  }

  private void check(String key, long seed, List<String> joins, List<String> aggregates) {
    random = new Random(seed);
    create(key, seed);

    Dataset<Row> having = checked(HAVING);
    assertThat(planOf(having)).contains("pushed having=").doesNotContain("hashpartitioning");
    assertThat(total(having, "rowsSent")).isLessThan(LINES / 20);
    assertThat(total(having, "rowsFromChunks")).isPositive();

    for (String join : joins) {
      assertThat(planOf(checked(join)))
          .as(join)
          .contains("aligned key ranges=", "SortMergeJoin")
          .doesNotContain("hashpartitioning", "Sort [", "aligned key ranges=1,");
    }
    for (String aggregate : aggregates) {
      checked(aggregate);
    }

    // Most ranges of the filtered side are empty.
    checked(
        "SELECT h.k, n FROM heads h FULL JOIN (SELECT * FROM lines WHERE k < "
            + key.formatted("300")
            + ") l ON h.k = l.k");

    // A window over the second key column needs a shuffle, whatever Spark is allowed to assume.
    stored.conf().set(SUBSET_OF_KEYS, true);
    checked(
        "SELECT k, n, row_number() OVER (PARTITION BY n ORDER BY k) FROM lines JOIN lines b USING (k, n)");
    stored.conf().unset(SUBSET_OF_KEYS);
    checkStoredJoins();
    // Spark 4.1 fails if a storage-partitioned join has a broadcast join below it.
    assertThat(planOf(checked(ABOVE_BROADCAST))).contains("BroadcastHashJoin", "hashpartitioning");

    stored.conf().set("spark.sql.autoBroadcastJoinThreshold", "10MB");
    assertThat(planOf(stored.sql(JOINS.get(0))))
        .contains("BroadcastHashJoin")
        .doesNotContain("aligned");

    stored = onCluster(Map.of("pushdown.join-keys.rows.min", "0"));
    Dataset<Row> filtered =
        checked("SELECT k, n FROM lines WHERE k IN (SELECT k FROM (" + HAVING + "))");
    assertThat(planOf(filtered)).contains("join filters=");
    assertThat(total(filtered, "rowsSent")).isLessThan(LINES / 4);

    stored.conf().set("spark.sql.autoBroadcastJoinThreshold", -1);
    // Both sides have a filter, so the one with the smaller estimate sends its keys.
    String selective = JOINS.get(0) + " WHERE v < 15 AND b < 15";
    Dataset<Row> both = checked(selective);
    assertThat(planOf(both))
        .contains("join filters=", "aligned key ranges=")
        .doesNotContain("hashpartitioning", "Sort [");
    assertThat(total(both, "joinKeys")).isPositive();
    stored = onCluster(Map.of("pushdown.join-keys", "false"));
    assertThat(total(both, "rowsSent")).isLessThan(total(checked(selective), "rowsSent"));
  }

  /** Changes Spark's settings after an aligned join has been cached or checkpointed. */
  private void checkStoredJoins() {
    String join = "SELECT k, n FROM lines JOIN lines b USING (k, n)";
    plain.sql(join).createOrReplaceTempView("joined");
    for (boolean checkpoint : List.of(false, true)) {
      stored.conf().set("spark.sql.adaptive.enabled", !checkpoint);
      Dataset<Row> kept =
          checkpoint ? stored.sql(join).localCheckpoint() : stored.sql(join).cache();
      assertThat(kept.count()).isPositive();
      kept.createOrReplaceTempView("joined");
      stored.conf().set(SUBSET_OF_KEYS, true);
      checked("SELECT k, n, row_number() OVER (PARTITION BY n ORDER BY k) FROM joined");
      stored.conf().unset(SUBSET_OF_KEYS);
      stored.conf().set(SHUFFLE_ONE_SIDE, true);
      checked(
          "SELECT k, n, v FROM joined JOIN (SELECT k, v, int(v % 4) n FROM heads) USING (k, n)");
      stored.conf().unset(SHUFFLE_ONE_SIDE);
      kept.unpersist();
    }
  }

  private void create(String key, long seed) {
    client().await(client().tables().namespaces().create(NAMESPACE));
    stored = onCluster(Map.of("pushdown.join-keys", "false", "partition.bytes", "1"));
    stored.conf().set("spark.sql.autoBroadcastJoinThreshold", -1);
    plain = newSession();
    String heads =
        "SELECT %s k, pmod(hash(id, %d), 100) v FROM range(100, 1100) WHERE id %% 7 > 0"
            .formatted(key.formatted("id"), seed);
    String lines =
        """
        SELECT %s k, CAST(id %% 4 AS INT) n, CAST(nullif(pmod(hash(id, %d), 100), 7) AS DECIMAL(9, 2)) q,
          pmod(xxhash64(id), 100) b FROM range(%d) WHERE id div 4 %% 11 > 0"""
            .formatted(key.formatted("(id div 4)"), seed, LINES);
    stored.sql("CREATE TABLE heads TBLPROPERTIES ('primary-key' = 'k') AS " + heads);
    stored.sql("CREATE TABLE lines TBLPROPERTIES ('primary-key' = 'k,n') AS " + lines);
    String added = "SELECT k, n + 4 n, q, b FROM (" + lines + ") WHERE b = 3";

    plain.sql(heads).createOrReplaceTempView("heads");
    plain
        .sql(
            "SELECT k, n, CAST(if(b = 1, q + 9, q) AS DECIMAL(9, 2)) q, b FROM (%s) WHERE b <> 2 UNION ALL %s"
                .formatted(lines, added))
        .createOrReplaceTempView("lines");
    lineKeys = plain.sql("SELECT k, n FROM lines").collectAsList();
    for (int i = 0; i < 3; i++) {
      split("heads");
      split("lines");
    }
    awaitChunks(stored, "lines");
    stored.sql("UPDATE lines SET q = q + 9 WHERE b = 1");
    stored.sql("DELETE FROM lines WHERE b = 2");
    stored.sql("INSERT INTO lines " + added);
  }

  /** Splits a table at a random row key, or at a truncated one. */
  private void split(String table) {
    TableSchema schema = client().await(client().tables().open(NAMESPACE + "." + table)).schema();
    Row row = lineKeys.get(random.nextInt(lineKeys.size()));
    Object[] values =
        Arrays.copyOf(new Object[] {row.get(0), row.get(1)}, schema.primaryKeyColumns().size());
    byte[] key = TableKeys.rowKey(schema, values, 0);
    int length =
        key.length
            - (random.nextInt(4) == 0 ? random.nextInt(key.length - TableKeys.PREFIX_LENGTH) : 0);
    client()
        .await(
            client()
                .split(KeySpace.TRANSACTIONAL, List.of(Bytes.wrap(Arrays.copyOf(key, length)))));
  }

  private Dataset<Row> checked(String sql) {
    stored.conf().set("spark.sql.adaptive.enabled", random.nextInt(4) > 0);
    Dataset<Row> query = stored.sql(sql);
    query.queryExecution().executedPlan();
    split(random.nextBoolean() ? "lines" : "heads");
    List<String> expected = sorted(plain.sql(sql));
    assertThat(sorted(query)).as(sql).isNotEmpty().isEqualTo(expected);
    return query;
  }

  private static List<String> sorted(Dataset<Row> query) {
    return query.collectAsList().stream().map(Row::toString).sorted().toList();
  }

  private static String planOf(Dataset<Row> query) {
    return query.queryExecution().executedPlan().toString();
  }
}
