package io.arrowraft.e2e.spark;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.table.DataType;
import io.arrowraft.table.Variant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.SparkThrowable;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that queries on VARIANT columns give the same rows and errors as on whole variants in
 * Parquet files, and that the stores execute what they should.
 */
class SparkVariantIT extends ParquetComparisonTestBase {
  private static final String INVALID_CAST = "INVALID_VARIANT_CAST";

  /** Field n is a number or a numeric string in sales, and text or an object in other events. */
  private static final String DATA =
      """
      SELECT id, kind, v, named_struct('tag', 't' || id % 3, 'v', v) AS s FROM (
        SELECT id, if(id % 5 = 0, 'note', 'sale') AS kind,
          CASE WHEN id % 29 = 0 THEN NULL WHEN id % 31 = 0 THEN parse_json('null') ELSE
            parse_json('{"kind": "' || if(id % 5 = 0, 'note', 'sale') || '", "n": ' ||
              CASE WHEN id % 10 = 0 THEN '"many"' WHEN id % 5 = 0 THEN '{"x": 1.50}'
                WHEN id % 7 = 0 THEN 'null' WHEN id % 3 = 0 THEN '"' || id || '"' ELSE string(id) END ||
              ', "price": ' || id || '.25, "user": {"id": ' || id % 4 || ', "tags": ["a", "b' || id % 2 ||
              '"]}, "at": "2024-05-' || (10 + id % 9) ||
              CASE WHEN id % 4 = 0 THEN ' 23:30' WHEN id % 4 = 1 THEN 'T23:30:00' ELSE 'T23:30:00Z' END ||
              '"}') END AS v
        FROM range(0, 300, 1, 1))
      """;

  /**
   * A query, and parts of the description of its first scan.
   *
   * @param fails whether the query fails because of a cast
   */
  private record Case(String sql, boolean fails, List<String> scan) {}

  private static Case rows(String sql, String... scan) {
    return new Case(sql, false, List.of(scan));
  }

  private static Case error(String sql) {
    return new Case(sql, true, List.of());
  }

  private static final List<Case> CASES =
      List.of(
          rows(
              "SELECT v:user.id::int, sum(v:price::decimal(9,2)), count(v:n) FROM events GROUP BY 1",
              "aggregates=[SUM(STRICT(v:$.price::DECIMAL(9,2), "),
          rows(
              "SELECT sum(v:n::bigint), max(v:n::int) FROM events WHERE v:kind::string = 'sale'",
              "(v:$.kind::STRING = 'sale')",
              "aggregates=[SUM("),
          rows(
              "SELECT count(*) FROM events WHERE kind = 'sale' AND v:n::int > 100",
              "aggregates=[COUNT(*)]"),
          rows(
              "SELECT sum(CASE WHEN kind = 'sale' THEN v:n::int END), sum(coalesce(try_variant_get(v, '$.n', 'int'), -1)), max(v:n::int) FILTER (WHERE id % 5 = 1) FROM events",
              "aggregates=[SUM("),
          rows(
              "SELECT id FROM events WHERE kind = 'note' OR v:n::int < 20",
              "columns=[id, kind, v:$.n"),
          rows(
              "SELECT id FROM events WHERE kind RLIKE '^s++' AND v:n::int BETWEEN 10 AND 50",
              "recheck of"),
          rows(
              "SELECT id, if(kind = 'sale', v:n::int, -1), v:n::string, v:n, v:n IS NULL, is_variant_null(v:n) FROM events",
              "columns=[id, kind, v:$.n::INTEGER, v:$.n::INTEGER remainder, v:$.n::STRING, v:$.n]"),
          rows("SELECT * FROM events WHERE try_cast(v:n AS int) = 12", "(v:$.n::INTEGER = 12)"),
          rows(
              "SELECT id, v:at::timestamp, v:at::date FROM events WHERE v:at::timestamp >= TIMESTAMP '2024-05-17 20:00:00'",
              "v:$.at::TIMESTAMP remainder IS NOT NULL"),
          rows(
              "SELECT v:at::date, avg(v:price::double), median(v:user.id::int) FROM events GROUP BY 1",
              "v:$.price::DOUBLE"),
          rows(
              "SELECT tag, count(*) FROM events, LATERAL explode(v:user.tags::array<string>) AS t(tag) GROUP BY 1",
              "v:$.user.tags]"),
          rows(
              "SELECT min(variant_get(s.v, '$.user.tags[1]', 'string')) FROM events WHERE s.tag = 't1'",
              "MIN(s.v:$.user.tags[1]::STRING)"),
          rows(
              "SELECT id, v:user FROM events ORDER BY try_variant_get(v, '$.n', 'int') DESC, id LIMIT 3",
              "pushed limit=3",
              "v:$.user,"),
          rows(
              "SELECT e.v:user.id::int, sum(o.v:n::int) FROM events e LEFT JOIN events o ON e.v:user.id::int = o.id AND o.kind = 'sale' GROUP BY 1",
              "columns=[v:$.user.id::INTEGER, v:$.user.id::INTEGER remainder]"),
          rows(
              "SELECT id, v:kind::string FROM events WHERE id > (SELECT median(v:price::double) FROM events)",
              "columns=[id, v:$.kind::STRING]"),
          rows("SELECT count(DISTINCT v::string), count(v) FROM events", "v:$::STRING"),
          // Spark stops before the row with id 10, whose cast fails.
          rows("SELECT id FROM events WHERE id > 5 AND v:n::int > 0 LIMIT 1", "recheck of"),
          rows(
              "SELECT id FROM events WHERE kind = 'sale' AND v:n::int > 7 ORDER BY id LIMIT 2",
              "STRICT(",
              "pushed limit=2"),
          rows(
              "SELECT first(v:n::int, true) > 0 FROM events WHERE id BETWEEN 1 AND 20",
              "aggregates=[]"),
          error("SELECT sum(v:n::int) FROM events"),
          error("SELECT count(*) FROM events WHERE v:n::int > 1000"),
          error("SELECT id FROM events WHERE kind RLIKE '^n++' AND v:n::int > 1000"),
          error("SELECT v:n::int FROM events"),
          error("SELECT id FROM events WHERE v:kind::date > DATE '2024-01-01'"));

  private SparkSession events;

  @Override
  Map<String, String> settings() {
    return Map.of("columnar.min-scan-rows", "64", "columnar.max-chunk-rows", "128");
  }

  @BeforeEach
  void createTable() {
    client()
        .await(
            client()
                .tables()
                .createTable(
                    TableDefinition.named(NAMESPACE + ".events")
                        .required("id", DataType.BIGINT)
                        .column("kind", DataType.STRING)
                        .column("v", DataType.VARIANT)
                        .column("s", DataType.parse("STRUCT<tag: STRING, v: VARIANT>"))
                        .primaryKey("id")
                        .build()));
    events = onCluster(Map.of());
    events.sql("INSERT INTO events " + DATA);
  }

  @Test
  @Tag("newest-spark")
  void queriesGiveTheSameRowsAndErrorsAsWithoutPushdown() {
    SparkSession plain = newSession();
    plain.conf().set("spark.sql.variant.pushVariantIntoScan", false);
    String files = directory.resolve("events").toString();
    plain.sql(DATA).write().parquet(files);
    plain.read().parquet(files).createOrReplaceTempView("events");
    for (SparkSession session : List.of(plain, events)) {
      session.conf().set("spark.sql.session.timeZone", "America/Los_Angeles");
    }
    SoftAssertions all = new SoftAssertions();
    for (Case each : CASES) {
      all.assertThatCode(() -> check(each, plain)).as(each.sql()).doesNotThrowAnyException();
    }
    all.assertAll();
  }

  private void check(Case query, SparkSession plain) {
    List<String> expected = outcome(plain.sql(query.sql()));
    assertThat(expected).isNotEmpty();
    assertThat(expected.equals(List.of(INVALID_CAST))).as("fails").isEqualTo(query.fails());
    Dataset<Row> actual = events.sql(query.sql());
    assertThat(outcome(actual)).isEqualTo(expected);
    for (String part : query.scan()) {
      assertThat(SparkClusterTestBase.scansOf(actual).get(0).scan().description()).contains(part);
    }
  }

  /** Returns the sorted rows of a query, or the error condition of a failed cast. */
  private static List<String> outcome(Dataset<Row> query) {
    try {
      return query.collectAsList().stream().map(Row::toString).sorted().toList();
    } catch (RuntimeException e) {
      if (e instanceof SparkThrowable error && INVALID_CAST.equals(error.getCondition())) {
        return List.of(INVALID_CAST);
      }
      throw e;
    }
  }

  @Test
  void warmWaitsForLastChunkOfSmallTable() {
    Row warm = events.sql("CALL system.warm('" + NAMESPACE + ".events', 'kind')").head();

    assertThat(warm.<Long>getAs("rows_in_chunks")).isPositive().isEqualTo(warm.getAs("num_rows"));
  }

  @Test
  void pathsGetChunksThatReflectDefaultsAndLaterWrites() {
    events.conf().set("spark.sql.codegen.wholeStage", true);
    events.conf().set("spark.sql.codegen.factoryMode", "FALLBACK");
    events.sql("ALTER TABLE events ADD COLUMN w VARIANT DEFAULT parse_json('{\"a\": [\"old\"]}')");
    String sql =
        "SELECT w:a[0]::string, w:a, v:n::int FROM events WHERE kind = 'sale' AND v:n::int < 3";
    awaitFromChunks(sql, "[old,[\"old\"],1]", "[old,[\"old\"],2]");

    events.sql("UPDATE events SET w = parse_json('{\"a\": [7]}') WHERE try_cast(v:n AS int) = 1");
    events.sql("DELETE FROM events WHERE kind = 'sale' AND v:n::int = 2");
    var table = client().await(client().tables().open(NAMESPACE + ".events"));
    Variant written = Variant.parseJson("{\"n\": \"-4\"}");
    client().await(table.autoCommit().upsert(table.row(3L, "sale", written, null, null)));
    awaitFromChunks(sql, "[7,[7],1]", "[null,null,-4]");
  }

  private void awaitFromChunks(String sql, String... expected) {
    awaitCondition(
        "chunks of the variant paths",
        Duration.ofMinutes(2),
        () -> {
          Dataset<Row> query = events.sql(sql);
          assertThat(outcome(query)).containsExactly(expected);
          return total(query, "rowsFromChunks") > 0 ? Optional.empty() : Optional.of("none");
        });
  }
}
