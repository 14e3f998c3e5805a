package io.arrowraft.sql.expression.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import org.junit.jupiter.api.Test;

/** Tests forms of queries that Django and SQLAlchemy generate. */
class OrmQueriesTest {
  @Test
  void equalDocumentsFormOneGroup() {
    try (TestSession sql = SqlFixture.session()) {
      sql.run(
          "CREATE TABLE t (id INT PRIMARY KEY, j JSON)",
          """
          INSERT INTO t VALUES (1, '{"a": 1, "b": [2]}'), (2, '{"b": [2.0], "a": 1}'),
            (3, '{"a": "1"}'), (4, '["a", "1"]'), (5, 'null'), (6, NULL), (7, NULL)""");

      assertThat(sql.rows("SELECT min(id), count(*) FROM t GROUP BY j ORDER BY 1"))
          .containsExactly("1|2", "3|1", "4|1", "5|1", "6|2");
      assertThat(sql.rows("SELECT json_type(j -> '$.a'), count(*) FROM t GROUP BY j -> '$.a'"))
          .containsExactlyInAnyOrder("INTEGER|2", "STRING|1", "NULL|4");
      assertThat(sql.rows("SELECT count(*), count(j) FROM (SELECT DISTINCT j FROM t) d"))
          .containsExactly("5|4");
      assertThat(
              sql.rows("SELECT j FROM t WHERE id = 3 UNION SELECT j FROM t WHERE id IN (3, 6, 7)"))
          .containsExactlyInAnyOrder("{\"a\":\"1\"}", "NULL");
    }
  }

  @Test
  void shortCaseComparesAJsonBooleanWithTrue() {
    try (TestSession sql = SqlFixture.session()) {
      String choice =
          "CASE json_extract('[true, false, null]', '$[%d]') WHEN 'null' THEN 'n' WHEN true THEN 't' ELSE 'f' END";
      assertThat(sql.rows(String.join(", ", "SELECT " + choice, choice, choice).formatted(0, 1, 2)))
          .containsExactly("t|f|n");
    }
  }

  @Test
  void likeFollowsTheCollationOfItsColumn() {
    try (TestSession sql = SqlFixture.session()) {
      sql.run(
          "CREATE TABLE t (ai TEXT COLLATE utf8mb4_0900_ai_ci, ci TEXT COLLATE utf8mb4_0900_as_ci, plain TEXT COLLATE utf8mb4_0900_bin)",
          "INSERT INTO t VALUES ('Émma', 'Émma', 'Émma')");

      assertThat(
              sql.rows(
                  """
                  SELECT ai LIKE 'eM_a', ci LIKE '_MM%', plain LIKE 'em%' COLLATE utf8mb4_general_ci,
                    ai LIKE BINARY 'Ém%' FROM t"""))
          .containsExactly("true|true|true|true");
      assertThat(
              sql.rows(
                  """
                  SELECT ai LIKE 'x%', ci LIKE 'em%', plain LIKE '_MM%', ai LIKE BINARY '_MM%',
                    ai LIKE '_MM%' COLLATE utf8mb4_bin, ai COLLATE utf8mb4_bin LIKE '_MM%' FROM t"""))
          .containsExactly("false|false|false|false|false|false");
    }
  }
}
