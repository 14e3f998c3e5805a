package io.arrowraft.sql.execute.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class UpdateAndDeleteTest extends WriteFixture {
  private static final String ALL = "SELECT * FROM t ORDER BY id";

  @BeforeEach
  void createTable() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT DEFAULT 5, KEY (a))",
        "INSERT INTO t VALUES (1, 10, 1), (2, 20, 2), (3, 30, 3)");
  }

  @Test
  void distinguishesChangedFromMatchedRows() {
    assertCounts("UPDATE t SET b = 2 WHERE id <= 2", 1, 2);
    assertCounts("UPDATE t AS x SET x.b = DEFAULT WHERE x.id = 3", 1, 1);
    assertCounts("UPDATE t SET b = 0 WHERE id = 9", 0, 0);
    assertCounts("DELETE FROM t x WHERE x.a = 10", 1, 1);
    assertCounts("DELETE FROM t WHERE 1 = 0", 0, 0);
    assertRows(ALL, "2|20|2", "3|30|5");
  }

  @Test
  void updateIsVisibleAfterAReadAheadOfTheClock() {
    long now = SqlFixture.database().snapshot().timestamp().value();
    String soon =
        "SELECT b FROM t VERSION AS OF "
            + Timestamps.lastOf(Timestamps.physicalMillis(now) + 300)
            + " WHERE id = 1";
    assertRows(soon, "1");

    sql.run("UPDATE t SET b = 7 WHERE id = 1");

    assertRows("SELECT b FROM t WHERE id = 1", "7");
    assertRows(soon, "1");
    sql.fails(SqlError.INVALID_ARGUMENT, "SELECT * FROM t TIMESTAMP AS OF '2200-01-01'");
  }

  @Test
  void changesNothingIfAClauseIsIncomplete() {
    sql.fails(SqlError.SYNTAX, "DELETE FROM t WHERE");
    sql.fails(SqlError.SYNTAX, "DELETE FROM t LIMIT");
    sql.fails(SqlError.SYNTAX, "DELETE FROM t WHERE ORDER BY id");
    sql.fails(SqlError.SYNTAX, "UPDATE t SET a = 0 WHERE");
    assertRows(ALL, "1|10|1", "2|20|2", "3|30|3");
  }

  @Test
  void filtersByOneColumnInParentheses() {
    sql.run(
        "CREATE TABLE f (flag BIT(1))",
        "INSERT INTO f VALUES (true), (false)",
        "CREATE VIEW v AS SELECT count(*) AS n FROM f WHERE (flag)");

    assertRows("SELECT * FROM v", "1");
    assertThat(sql.rows("SHOW CREATE VIEW v").get(0)).contains("WHERE (flag)");
    assertCounts("DELETE FROM f WHERE (flag)", 1, 1);
  }

  @Test
  void explainsRejectedValuesWithRemediesThatTheServerOffers() {
    sql.run("CREATE TABLE u (d DECIMAL(3, 1), j JSON)");

    assertThat(sql.fails(SqlError.OUT_OF_RANGE, "INSERT INTO u (d) VALUES (99.95)"))
        .doesNotContain("spark.sql");
    sql.fails(SqlError.INVALID_JSON, "INSERT INTO u (j) VALUES ('[1e400]')");
  }

  @Test
  void evaluatesAssignmentsFromLeftToRightOnlyInMySqlsDialect() {
    sql.run("UPDATE t SET a = a + 1, b = a, a = a * 2 WHERE id = 1");
    sql.run("UPDATE t SET a = rand() * 1e9, b = a WHERE id = 3");
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      spark.run("UPDATE t SET a = b, b = a WHERE id = 2");
      spark.fails(SqlError.DUPLICATE_COLUMN, "UPDATE t SET a = 1, a = 2");
    }
    assertRows("SELECT * FROM t WHERE a <> b ORDER BY id", "1|22|11", "2|2|20");
    sql.run("UPDATE t SET a = (SELECT max(id) FROM t u WHERE u.id < t.id), b = a WHERE id = 3");
    assertRows("SELECT * FROM t WHERE id = 3", "3|2|2");
    sql.run("UPDATE t SET a = 1, b = (SELECT max(u.b) FROM t u WHERE u.id = t.a) WHERE id = 3");
    assertRows("SELECT * FROM t WHERE id = 3", "3|1|11");
    sql.fails(SqlError.UNSUPPORTED, "UPDATE t SET b = DEFAULT, a = b");
    sql.fails(SqlError.UNSUPPORTED, "UPDATE t JOIN t u ON t.id = u.id SET t.a = 1, t.b = t.a");
  }

  @Test
  void changesEachRowOnceWhenItMovesInTheScannedIndex() {
    assertCounts("UPDATE t SET a = a + 15 WHERE a > 0", 3, 3);
    assertRows("SELECT id FROM t WHERE a IN (10, 25, 45) ORDER BY a", "1", "3");
  }

  @Test
  void checksChangedPrimaryKeysRowByRowInTheGivenOrder() {
    sql.fails(SqlError.DUPLICATE_KEY, "UPDATE t SET id = id + 1 ORDER BY id");
    assertCounts("UPDATE t SET id = id + 1 ORDER BY id DESC", 3, 3);
    assertCounts("UPDATE IGNORE t SET id = id + 1 ORDER BY id", 1, 3);
    assertThat(sql.session().warningCount()).isEqualTo(2);
    assertRows(ALL, "2|10|1", "3|20|2", "5|30|3");
    assertRows("SELECT id FROM t WHERE a = 30", "5");
  }

  @Test
  void appliesOrderAndLimitBeforeTheAssignments() {
    assertCounts("UPDATE t SET b = 6 DIV (id - 1), a = -a ORDER BY a DESC LIMIT 2", 2, 2);
    assertCounts("DELETE FROM t ORDER BY b DESC, id LIMIT 1", 1, 1);
    assertRows(ALL, "1|10|1", "3|-30|3");
  }

  @Test
  void supportsSubqueriesAndWith() {
    assertCounts(
        "UPDATE t SET b = (SELECT sum(a) FROM t) WHERE id IN (SELECT id - 1 FROM t)", 2, 2);
    assertCounts(
        "WITH top AS (SELECT max(a) m FROM t) UPDATE t, top SET b = m, a = 0 WHERE a = m", 1, 1);
    assertCounts(
        "WITH low AS (SELECT min(id) m FROM t) DELETE FROM t WHERE id = (SELECT m FROM low)", 1, 1);
    assertRows(ALL, "2|20|60", "3|0|30");
  }

  @Test
  void changesSeveralJoinedTablesAndEachRowOnce() {
    sql.run(
        "CREATE TABLE u (tid INT, c INT)", "INSERT INTO u VALUES (1, 0), (1, 0), (2, 0), (7, 0)");
    assertCounts("UPDATE t LEFT JOIN u ON tid = id SET c = id, t.b = b + 100", 6, 6);
    assertRows("SELECT b FROM t ORDER BY id", "101", "102", "103");
    assertCounts("DELETE x FROM u AS x LEFT JOIN t ON tid = id WHERE id IS NULL", 1, 1);
    assertCounts("DELETE FROM t.*, u USING t, u WHERE tid = id AND id = 1", 3, 3);
    assertRows("SELECT * FROM u", "2|2");
    assertRows("SELECT id FROM t ORDER BY id", "2", "3");
  }

  @Test
  void distinguishesIdenticalRowsOfATableWithoutAKey() {
    sql.run("CREATE TABLE u (c INT, d INT)", "INSERT INTO u VALUES (1, 0), (1, 0), (1, 0)");
    assertCounts("UPDATE u SET c = 2, d = c LIMIT 1", 1, 1);
    assertCounts("DELETE FROM u WHERE c = 1 LIMIT 1", 1, 1);
    assertRows("SELECT * FROM u ORDER BY c", "1|0", "2|2");
  }

  @Test
  void setsTheUpdateTimeOnlyIfAnotherColumnChanges() {
    sql.run(
        "CREATE TABLE u (id INT PRIMARY KEY, c INT, at DATETIME(6) ON UPDATE CURRENT_TIMESTAMP(6))",
        "INSERT INTO u (id, c) VALUES (1, 0), (2, 1), (3, 0), (4, 0)",
        "UPDATE u SET c = 1 WHERE id <= 2",
        "UPDATE u SET c = 1, at = NULL WHERE id = 3",
        "INSERT INTO u (id) VALUES (4) ON DUPLICATE KEY UPDATE c = 1");
    assertRows("SELECT id FROM u WHERE at > '2020-01-01' ORDER BY id", "1", "4");
  }

  @Test
  void updatesTheLatestRowAndNotTheSnapshot() {
    try (TestSession other = sql.another()) {
      sql.run("BEGIN");
      assertRows("SELECT a FROM t WHERE id = 1", "10");
      other.run("UPDATE t SET a = 11, b = 7 WHERE id = 1");
      assertCounts("UPDATE t SET a = a + 1 WHERE a = 11", 1, 1);
      sql.run("COMMIT");
    }
    assertRows("SELECT * FROM t WHERE a BETWEEN 10 AND 12", "1|12|7");
  }

  @Test
  void rejectsTargetsAndValuesThatItCannotWrite() {
    sql.run("CREATE VIEW v AS SELECT * FROM t");
    sql.fails(SqlError.UNSUPPORTED, "UPDATE v SET a = 1");
    sql.fails(SqlError.UNSUPPORTED, "MERGE INTO t USING v ON t.id = v.id WHEN MATCHED THEN DELETE");
    sql.fails(SqlError.NOT_UPDATABLE, "WITH t AS (SELECT 1 a) DELETE FROM t");
    sql.fails(SqlError.NOT_UPDATABLE, "UPDATE t, (SELECT 1 c) d SET c = 2");
    sql.fails(SqlError.NOT_UPDATABLE, "DELETE t FROM t AS x");
    sql.fails(SqlError.UNKNOWN_COLUMN, "UPDATE t SET x.a = 1");
    sql.fails(SqlError.AMBIGUOUS_COLUMN, "UPDATE t, t u SET a = 1");
    sql.fails(
        SqlError.MISPLACED_WINDOW_FUNCTION, "UPDATE t SET a = row_number() OVER (ORDER BY id)");
    sql.fails(SqlError.MISPLACED_AGGREGATE, "UPDATE t SET a = max(b)");
    sql.fails(SqlError.SYNTAX, "DELETE FROM t GROUP BY a");
    sql.fails(SqlError.SYNTAX, "DELETE FROM t LIMIT 1, 1");
    sql.fails(SqlError.SYNTAX, "DELETE FROM t WHRE id = 1");
    sql.fails(SqlError.NULL_NOT_ALLOWED, "UPDATE t SET id = NULL");
    assertRows(ALL, "1|10|1", "2|20|2", "3|30|3");
  }

  @Test
  void deletesFromTheTableOfTheCurrentDatabaseIfTwoHaveTheSameName() {
    String archive = SqlFixture.newNamespace();
    sql.run(
        "CREATE TABLE %s.t (id INT PRIMARY KEY)".formatted(archive),
        "INSERT INTO %s.t VALUES (1)".formatted(archive));
    sql.run("DELETE t FROM %s.t JOIN t USING (id)".formatted(archive));
    assertRows("SELECT id FROM t ORDER BY id", "2", "3");
    assertRows("SELECT id FROM %s.t".formatted(archive), "1");
  }

  @Test
  void explainShowsTheTargetAndWritesNothing() {
    assertThat(sql.rows("EXPLAIN DELETE FROM t WHERE id = 1").get(0))
        .isEqualTo("Delete from " + sql.namespace() + ".t");
    assertRows("SELECT count(*) FROM t", "3");
  }
}
