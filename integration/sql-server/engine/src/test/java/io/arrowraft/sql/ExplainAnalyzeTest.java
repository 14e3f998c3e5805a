package io.arrowraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExplainAnalyzeTest {
  private static final String JOIN =
      "SELECT g.name, count(*) FROM t JOIN g ON g.id = t.g WHERE t.v < 5 GROUP BY g.name ORDER BY 1";

  private final TestSession sql = SqlFixture.session();

  @BeforeEach
  void createTables() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, g INT, v INT, KEY by_g (g))",
        "CREATE TABLE g (id INT PRIMARY KEY, name VARCHAR(9))",
        "INSERT INTO t SELECT id, id % 4, id % 10 FROM range(200)",
        "INSERT INTO g VALUES (0, 'a'), (1, 'a'), (2, 'b')");
  }

  @AfterEach
  void close() {
    sql.close();
  }

  /** Returns the plan without its times. */
  private static List<String> analyze(TestSession session, String statement) {
    return session.rows("EXPLAIN ANALYZE " + statement).stream()
        .map(line -> line.replaceAll(" ?\\w*time=[\\d.]+ms| from_chunks=\\d+", "").strip())
        .toList();
  }

  private static void assertLine(List<String> plan, String start, String values) {
    assertThat(plan)
        .anyMatch(line -> line.startsWith(start) && line.endsWith(values), start + values);
  }

  @ParameterizedTest
  @EnumSource(Dialect.class)
  void countsRowsAndRoundTripsOfLocalOperators(Dialect dialect) {
    try (TestSession session = SqlFixture.session(sql.engine(), dialect, sql.namespace())) {
      for (int i = 0; i < 2; i++) {
        List<String> plan = analyze(session, "SELECT id FROM t WHERE g = 1 AND v = 5");
        assertLine(plan, "Filter", "(rows=10)");
        assertLine(plan, "Range scan t by index by_g", "(rows=50 round_trips=2)");
        assertThat(plan).endsWith("Total (rows=10)");
      }
      assertLine(
          analyze(session, "SELECT v FROM t WHERE id = 3"), "Get t", "(rows=1 round_trips=1)");
      assertThat(session.rows("EXPLAIN SELECT v FROM t WHERE id = 3"))
          .noneMatch(line -> line.contains("rows="));
    }
  }

  @Test
  void sumsTheExecutionsOfASubqueryForEachRow() {
    List<String> plan =
        analyze(sql, "SELECT (SELECT max(v + g.id) FROM t WHERE t.id = g.id) FROM g");
    assertLine(plan, "Get t", "(rows=3 round_trips=3 loops=3)");
  }

  @Test
  void countsTheWorkOfTheStoresAndOfVectorizedOperators() {
    sql.run("SET arrowraft_route = 'coprocessor'");
    assertLine(
        analyze(sql, "SELECT id FROM t WHERE v = 5"),
        "Coprocessor scan",
        "(rows=20 requests=1 scanned=200)");
    List<String> plan = analyze(sql, JOIN);
    assertLine(plan, "Vectorized final aggregate", "(rows=2)");
    assertLine(plan, "Coprocessor partial aggregate", "(rows=2)");
    assertLine(plan, "Coprocessor scan", "requests=1 scanned=200 sent=2)");
    assertLine(plan, "Coprocessor scan", "(rows=3 requests=1 scanned=3)");
    String selfJoin = "SELECT a.id FROM t a JOIN t b ON a.v = b.id AND a.id + b.g < 100";
    assertLine(
        analyze(sql, selfJoin),
        "Vectorized inner join",
        "(rows=" + sql.rows(selfJoin).size() + ")");
  }

  @Test
  void reportsTheMetricsOfSpark() {
    sql.run("SET arrowraft_route = 'spark'");
    List<String> plan = analyze(sql, JOIN);
    assertLine(plan, "BatchScan", "(rows=3 requests=1 scanned=3)");
    assertLine(plan, "SortMergeJoin", "(rows=80)");
    assertThat(plan).endsWith("Total (rows=2)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "coprocessor"})
  void returnsAsManyRowsAsTheQuery(String route) {
    sql.run("SET arrowraft_route = '" + route + "'");
    for (String query :
        List.of(
            JOIN,
            "SELECT 1",
            "SELECT * FROM t LIMIT 0",
            "SELECT * FROM t ORDER BY v LIMIT 7",
            "SELECT * FROM t WHERE g NOT IN (SELECT id FROM g) AND v > (SELECT max(id) FROM g)",
            "SELECT * FROM (SELECT g, rank() OVER (ORDER BY v) r FROM t) w JOIN g ON g.id = w.g WHERE r = 1",
            "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5) SELECT * FROM n",
            "SELECT v FROM t UNION SELECT id FROM g")) {
      assertThat(analyze(sql, query)).endsWith("Total (rows=" + sql.rows(query).size() + ")");
    }
  }

  @Test
  void appliesAndCommitsDml() {
    List<String> plan = analyze(sql, "UPDATE t SET v = -1 WHERE g = 1");
    assertLine(plan, "Update", "(rows=50)");
    assertLine(plan, "Lock rows", "round_trips=1)");
    assertThat(plan).endsWith("Locks (keys=50 round_trips=1)", "Commit ()", "Total (rows=50)");
    assertThat(sql.rows("SELECT row_count()")).containsExactly("50");
    assertThat(analyze(sql, "INSERT INTO g VALUES (7, 'x'), (8, 'y')"))
        .endsWith("Locks (keys=0 round_trips=0)", "Commit ()", "Total (rows=2)");
    sql.fails(SqlError.DUPLICATE_KEY, "EXPLAIN ANALYZE INSERT INTO g VALUES (9, 'z'), (8, 'y')");
    assertThat(
            analyze(
                sql,
                "INSERT INTO g SELECT id, 'u' FROM t WHERE id < 4 ON DUPLICATE KEY UPDATE name = 'w'"))
        .endsWith("Total (rows=7)");
    try (TestSession other = sql.another()) {
      assertThat(other.rows("SELECT count(*) FROM t WHERE v = -1")).containsExactly("50");
      assertThat(other.rows("SELECT max(id) FROM g")).containsExactly("8");
    }
  }

  @Test
  void joinsTheOpenTransactionAndKeepsItsLocks() {
    sql.run("BEGIN");
    assertThat(analyze(sql, "SELECT * FROM g WHERE id IN (0, 1) FOR UPDATE"))
        .endsWith("Locks (keys=2 round_trips=1)", "Total (rows=2)");
    assertThat(analyze(sql, "DELETE FROM g WHERE id = 2"))
        .endsWith("Locks (keys=1 round_trips=1)", "Total (rows=1)");
    try (TestSession other = sql.another()) {
      assertThat(other.rows("SELECT id FROM g FOR UPDATE SKIP LOCKED")).isEmpty();
    }
    sql.run("ROLLBACK");
    assertThat(sql.rows("SELECT count(*) FROM g")).containsExactly("3");
  }

  @Test
  void rejectsDmlWhereTheStatementItselfIsRejected() {
    sql.run("START TRANSACTION READ ONLY");
    sql.fails(SqlError.READ_ONLY_TRANSACTION, "EXPLAIN ANALYZE DELETE FROM g");
    sql.run("ROLLBACK");
    sql.session().rejectWrites("No writes.");
    sql.fails(SqlError.UNSUPPORTED, "DESCRIBE ANALYZE DELETE FROM g");
    assertThat(sql.rows("SELECT count(*) FROM g")).containsExactly("3");
  }
}
