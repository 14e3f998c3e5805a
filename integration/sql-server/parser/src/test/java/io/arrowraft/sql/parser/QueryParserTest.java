package io.arrowraft.sql.parser;

import static io.arrowraft.sql.parser.ParsedSql.query;
import static io.arrowraft.sql.parser.ParsedSql.select;
import static io.arrowraft.sql.parser.ParsedSql.statement;
import static io.arrowraft.sql.parser.ParsedSql.table;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.query.From;
import io.arrowraft.sql.parser.tree.query.JoinCriteria;
import io.arrowraft.sql.parser.tree.query.LockingClause;
import io.arrowraft.sql.parser.tree.query.Query;
import io.arrowraft.sql.parser.tree.query.SelectStatement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryParserTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          TABLE a UNION TABLE b INTERSECT TABLE c; TABLE a UNION (TABLE b INTERSECT TABLE c)
          TABLE a UNION TABLE b UNION ALL TABLE c; (TABLE a UNION DISTINCT TABLE b) UNION ALL TABLE c
          TABLE a UNION TABLE b LIMIT 1; (TABLE a UNION TABLE b) LIMIT 1
          TABLE a UNION TABLE b FOR UPDATE; TABLE a UNION (TABLE b FOR UPDATE)
          (SELECT a FROM t) ORDER BY b; SELECT a FROM t ORDER BY b ASC
          TABLE a LIMIT 1, 2; TABLE a LIMIT 2 OFFSET 1
          TABLE a LIMIT 18446744073709551615; TABLE a
          SELECT 1 FROM a, b JOIN c ON x; SELECT 1 FROM a CROSS JOIN (b JOIN c ON x)
          SELECT 1 FROM a JOIN b JOIN c ON x; SELECT 1 FROM (a, b) JOIN c ON x
          SELECT 1 FROM a JOIN b JOIN c ON x ON y; SELECT 1 FROM a JOIN (b JOIN c ON x) ON y
          SELECT 1 FROM t FORCE INDEX FOR ORDER BY (i); SELECT 1 FROM t AS t
          SELECT SQL_NO_CACHE 1 FROM DUAL; SELECT 1
          """)
  void givesEquivalentQueriesTheSameTree(String sql, String equivalent) {
    assertThat(query(sql)).isEqualTo(query(equivalent));
  }

  @Test
  void collectsARunOfOneSetOperator() {
    assertThat(query("TABLE a UNION ALL TABLE b UNION ALL TABLE c"))
        .isEqualTo(
            new Query.SetOperation(
                Query.SetOperator.UNION,
                /* all= */ true,
                List.of(query("TABLE a"), query("TABLE b"), query("TABLE c"))));
  }

  @Test
  void derivesLabelsFromTheText() {
    assertThat(select("SELECT t.a, 'b', null, 1 +2, 3 c, 4 AS 'd e'").items())
        .extracting(item -> ((Query.SingleColumn) item).label())
        .containsExactly("a", "b", "NULL", "1 +2", "c", "d e");
  }

  @Test
  void namesTheCriteriaOfAJoin() {
    assertThat(select("SELECT 1 FROM a LEFT OUTER JOIN b USING (id)").from())
        .isEqualTo(
            new From.Join(
                From.JoinKind.LEFT, table("a"), table("b"), new JoinCriteria.Using(List.of("id"))));
  }

  @Test
  void parsesTableReferencesThatTheEngineRejects() {
    assertThat(select("SELECT 1 FROM t PARTITION (p0, p1) x").from())
        .isEqualTo(new From.Table(QualifiedName.of("t"), "x", List.of("p0", "p1"), null, null));
    assertThat(select("SELECT 1 FROM JSON_TABLE('[]', '$' COLUMNS (n FOR ORDINALITY)) j").from())
        .isEqualTo(new From.JsonTable("j"));
  }

  @Test
  void parsesLockingClauses() {
    assertThat(select("TABLE t FOR SHARE OF shop.t WAIT 5").trailing().locks())
        .containsExactly(
            new LockingClause(
                LockingClause.Strength.SHARE,
                List.of("t"),
                Optional.of(Duration.ofSeconds(5)),
                /* skipLocked= */ false));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "SELECT a INTO @X FROM t FOR UPDATE",
        "SELECT a FROM t INTO @x FOR UPDATE",
        "SELECT a FROM t FOR UPDATE INTO @x"
      })
  void acceptsIntoInThreePlaces(String sql) {
    assertThat(statement(sql))
        .isEqualTo(new SelectStatement(query("SELECT a FROM t FOR UPDATE"), List.of("@x")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          SELECT 1 FROM (SELECT 1); ALIAS_REQUIRED
          SELECT 1 FROM a LEFT JOIN b; SYNTAX
          SELECT (SELECT 1 INTO @x); SYNTAX
          SELECT 1 LIMIT 1.5; SYNTAX
          SELECT 1 WINDOW w AS (), W AS (); INVALID_WINDOW
          """)
  void rejectsInvalidQueries(String sql, SqlError error) {
    assertThatThrownBy(() -> query(sql))
        .isInstanceOfSatisfying(
            SqlException.class, failure -> assertThat(failure.error()).isEqualTo(error));
  }
}
