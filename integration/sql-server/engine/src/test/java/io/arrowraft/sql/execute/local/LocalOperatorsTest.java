package io.arrowraft.sql.execute.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the behaviour of operators that is specific to Spark SQL or to this executor. */
class LocalOperatorsTest {
  private static TestSession sql;

  @BeforeAll
  static void open() {
    sql = LocalSessions.open(Dialect.SPARK, SqlFixture.newNamespace());
  }

  @AfterAll
  static void close() {
    sql.close();
  }

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiter = '#',
      quoteCharacter = '"',
      textBlock =
          """
          2;2;1 # SELECT count(*) FROM VALUES (0d), (-0d), (double('NaN')), (double('NaN')), (NULL) t(x) GROUP BY x
          2;1 # SELECT count(*) FROM VALUES (X'01'), (X'01'), (X'02') t(x) GROUP BY x
          2|2 # SELECT count(DISTINCT x COLLATE UTF8_LCASE), count(*) - 1 FROM VALUES ('a'), ('A'), ('b') t(x)
          2;1 # SELECT count(*) FROM VALUES (array(struct(X'01', 0d))), (array(struct(X'01', -0d))), (array()) t(x) GROUP BY x
          a|A # SELECT x, y FROM VALUES ('a'), ('b') s(x) JOIN VALUES ('A'), ('c') t(y) ON x COLLATE UNICODE_CI = y
          [0, 1, 2, 0]|2,1,0|0.5|3 # SELECT collect_list(id % 3), listagg(DISTINCT string(id % 3), ',') WITHIN GROUP (ORDER BY string(id % 3) DESC), median(id % 3), approx_count_distinct(id % 3) FROM range(4)
          1|0|7;1|1|8;2|NULL|NULL # SELECT k, p, e FROM VALUES (1, array(7, 8)), (2, array()) t(k, a) LATERAL VIEW OUTER posexplode(a) x AS p, e
          [1, 2];[2, 3] # SELECT transform(array(1, 2), x -> x + id) FROM range(2)
          9;6;3 # SELECT id FROM range(9, 0, -3)
          NULL|3;1|3;1|NULL;3|NULL # SELECT lag(v) IGNORE NULLS OVER w, lead(v) IGNORE NULLS OVER w FROM VALUES (1, 1), (2, NULL), (3, 3), (4, NULL) t(k, v) WINDOW w AS (ORDER BY k)
          1;2;1 # SELECT count(*) OVER (ORDER BY d RANGE INTERVAL 2 DAYS PRECEDING) FROM VALUES (DATE '2024-02-28'), (DATE '2024-03-01'), (DATE '2024-03-04') t(d)
          [0];[0, 1] # SELECT collect_list(id) OVER (ORDER BY id) FROM range(2)
          50 # WITH r AS (SELECT id, rand() x FROM range(50)) SELECT count(*) FROM r a JOIN r b ON a.x = b.x
          1;2;3 # WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c) SELECT n FROM c LIMIT 3
          NULL;true # SELECT x FROM (SELECT id IN (1, 2, 3, 4, 5, 6, 7, 8, NULL) x FROM range(2))
          false;true # SELECT 2 IN (count(*), 3, 4, 5, 6, 7, 8, 9) FROM range(3) GROUP BY id > 0
          1|7;2|9 # SELECT k, (SELECT v FROM VALUES (1, 5, 2), (1, 7, 1), (2, 9, 3) b(k, v, o) WHERE b.k = a.k ORDER BY o LIMIT 1) FROM VALUES (1L), (2L) a(k)
          0|4;1|5 # SELECT a.id, z.id FROM range(2) a, LATERAL (SELECT id FROM range(9) b WHERE b.id % 2 = a.id ORDER BY id LIMIT 1 OFFSET 2) z ORDER BY 1
          0|0;1|1;2|NULL # SELECT id, (SELECT k - 1 FROM VALUES (1), (1), (2) b(k) WHERE k = id + 1 LIMIT 1) FROM range(3)
          NULL # SELECT (SELECT id FROM range(3) WHERE id > 5)
          0 # SELECT id FROM range(1000000000000) LIMIT 1
          """)
  void returnsSparksResult(String expected, String query) {
    // The second execution reuses the operators of the first.
    assertThat(sql.rows(query)).containsExactly(expected.split(";"));
    assertThat(sql.rows(query)).containsExactly(expected.split(";"));
  }

  @Test
  void rejectsAScalarSubqueryWithSeveralRows() {
    sql.fails(SqlError.SUBQUERY_TOO_MANY_ROWS, "SELECT (SELECT id FROM range(2))");
    for (int rows : List.of(9, 3000)) {
      sql.fails(
          SqlError.SUBQUERY_TOO_MANY_ROWS,
          "SELECT (SELECT b.id FROM range(%d) b WHERE b.id %% 3 = a.id) FROM range(2) a LIMIT 1"
              .formatted(rows));
    }
  }

  @Test
  void evaluatesAFallibleJoinConditionOnlyAfterTheJoinsThatGuardIt() {
    sql.run(
        "CREATE TABLE setting (id INT PRIMARY KEY, kind INT, text STRING)",
        "CREATE TABLE numeric_kind (kind INT)",
        "CREATE TABLE item (id INT PRIMARY KEY)",
        "INSERT INTO setting VALUES (1, 1, '5'), (2, 2, 'x')",
        "INSERT INTO numeric_kind VALUES (1)",
        "INSERT INTO item VALUES (5)");
    for (String condition :
        List.of(
            "i.id = int(s.text)",
            "i.id = s.id + 4 + (s.kind - 1) * 2147483647",
            "i.id = 5 DIV (2 - s.kind)")) {
      assertThat(
              sql.rows(
                  "SELECT i.id FROM setting s JOIN numeric_kind k ON k.kind = s.kind JOIN item i ON "
                      + condition
                      + " WHERE s.id IN (1, 2)"))
          .containsExactly("5");
    }
  }

  @Test
  void limitsTheDepthOfRecursion() {
    String query =
        "WITH RECURSIVE c(n) %s AS (SELECT 1 UNION ALL SELECT n + 1 FROM c WHERE n < %d) SELECT max(n) FROM c";
    assertThat(sql.rows(query.formatted("", 1000))).containsExactly("1000");
    sql.fails(SqlError.RECURSION_LIMIT, query.formatted("", 1001));
    assertThat(sql.rows(query.formatted("MAX RECURSION LEVEL 2000", 1001))).containsExactly("1001");
  }

  @Test
  void drawsNewRandomValuesInEveryExecutionUnlessTheyHaveASeed() {
    String query = "SELECT uuid(), rand(), rand(5)";
    try (TestSession other = sql.another()) {
      // An open result keeps its operators, so the other session compiles its own.
      QueryResult open = (QueryResult) sql.session().execute(query);
      List<String[]> rows =
          Stream.of(other.rows(query), other.rows(query), TestSession.text(open))
              .map(result -> result.get(0).split("\\|"))
              .toList();
      assertThat(rows.stream().map(row -> row[0])).doesNotHaveDuplicates();
      assertThat(rows.stream().map(row -> row[1])).doesNotHaveDuplicates();
      assertThat(rows.stream().map(row -> row[2]).distinct()).hasSize(1);
    }
  }

  @Test
  void failsOnlyTheQueriesThatBufferTooMuch() {
    var settings = SqlFixture.settings().with(SqlSettings.STATEMENT_MEMORY, 1L << 20);
    try (SqlEngine engine = SqlEngine.start(settings, new SimpleMeterRegistry());
        TestSession small =
            LocalSessions.local(SqlFixture.session(engine, Dialect.SPARK, sql.namespace()))) {
      for (String query :
          List.of(
              "SELECT id FROM # ORDER BY -id",
              "SELECT id, count(*) FROM # GROUP BY id",
              "SELECT count(DISTINCT id) FROM #",
              "SELECT collect_list(id) FROM #",
              "SELECT sum(id) OVER () FROM #",
              "SELECT count(*) FROM # a JOIN # b ON a.id = b.id")) {
        small.fails(SqlError.MEMORY_LIMIT, query.replace("#", "range(50000)"));
      }
      for (String query :
          List.of(
              "SELECT id FROM # ORDER BY -id LIMIT 1",
              "SELECT max(id) FROM #",
              "SELECT max(a.id) FROM # a JOIN range(2) b ON a.id % 2 = b.id",
              "SELECT max(a.id) FROM range(2) b LEFT JOIN # a ON a.id % 2 = b.id")) {
        assertThat(small.rows(query.replace("#", "range(50000)"))).containsExactly("49999");
      }
    }
  }
}
