package io.arrowraft.sql.dialect;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.sql.text.Dialect;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class BoundedCallTest {
  private final TestSession sql =
      SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace());

  @AfterEach
  void close() {
    sql.close();
  }

  @Test
  void rejectsHugeResultsBeforeBuildingThem() {
    for (String call :
        List.of(
            "repeat('x', 2000000000)",
            "space(2000000000)",
            "lpad('x', 2000000000, 'y')",
            "rpad(X'00', 2000000000)",
            "sequence(1, 2000000000)",
            "sequence(id, -2000000000)",
            "sequence(TIMESTAMP '2000-01-01', TIMESTAMP '2020-01-01', INTERVAL 1 SECOND)",
            "array_repeat(id, 2000000000)",
            "array_insert(array(1), 2000000000, 1)",
            "replace(repeat('x', 50000), 'x', repeat('y', 50000))",
            "regexp_replace(repeat('x', 50000), 'x', repeat('y', 50000))")) {
      sql.fails(SqlError.VALUE_TOO_LONG, "SELECT " + call + " FROM range(1)");
    }
  }

  @Test
  void stopsARegularExpressionThatBacktracks() {
    assertThat(
            sql.fails(
                SqlError.INVALID_ARGUMENT,
                "SELECT regexp_count(repeat('a', 100 + id), '(.*a){20}b') FROM range(1)"))
        .contains("steps");
  }

  @Test
  void matchesLikeWithoutBacktracking() {
    String pattern = "%a".repeat(20) + "%b";
    assertThat(sql.rows("SELECT repeat('a', 200) LIKE '" + pattern + "'")).containsExactly("false");
    assertThat(
            sql.rows(
                "SELECT id FROM range(2) WHERE concat(repeat('a', 200), repeat('b', id)) LIKE '"
                    + pattern
                    + "'"))
        .containsExactly("1");
    assertThat(
            sql.rows(
                "SELECT s LIKE p FROM VALUES ('abab', '%ab%ab'), ('ab', '%ab%b'), ('a.*b', 'a.*%'), ('axb', 'a.*%'), ('a%', '_\\\\%'), ('', '%%'), (NULL, '%') AS t(s, p)"))
        .containsExactly("true", "false", "true", "false", "true", "true", "NULL");
  }

  @Test
  void keepsTheResultsOfOrdinaryCalls() {
    assertThat(
            sql.rows(
                "SELECT regexp_replace(CAST(id AS STRING), '[01]', 'x'), count(*) FROM range(3) GROUP BY regexp_replace(CAST(id AS STRING), '[01]', 'x') ORDER BY 1"))
        .containsExactly("2|1", "x|2");
    assertThat(
            sql.rows(
                "SELECT sequence(id, 2), array_repeat(NULL, 1), split('a,b', ','), regexp_substr('ab', 'b'), 'A' ILIKE 'a', sequence(DATE '2020-01-01', DATE '2020-02-01', INTERVAL 1 MONTH), transform(array(1), x -> x + id) FROM range(1, 2)"))
        .containsExactly("[1, 2]|[null]|[a, b]|b|true|[2020-01-01, 2020-02-01]|[2]");
  }

  @Test
  void cancelsNestedHigherOrderFunctions() {
    sql.run("SET max_execution_time = 500");
    sql.fails(
        SqlError.STATEMENT_TIMEOUT,
        "SELECT exists(a, x -> exists(a, y -> exists(a, z -> x + y + z < 0))) FROM (SELECT sequence(id, 100000) AS a FROM range(1))");
  }
}
