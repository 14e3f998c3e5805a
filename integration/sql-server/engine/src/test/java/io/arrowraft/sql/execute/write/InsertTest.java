package io.arrowraft.sql.execute.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.data.Row;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class InsertTest extends WriteFixture {
  @Test
  void acceptsEveryFormOfValues() {
    sql.run(
        "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, a INT DEFAULT 7, s VARCHAR(9))",
        "INSERT INTO t VALUES (1, 1, 'x'), (2, NULL, 2.50), (3, DEFAULT, upper('y'))",
        "INSERT t (s, a) VALUE ('v', 1 + 1)",
        "INSERT INTO t SET s = 'set', a = '3'",
        "INSERT INTO t () VALUES ()",
        "INSERT INTO t VALUES (), ()",
        "INSERT INTO t (t.a) VALUES ROW(2.5), ROW((SELECT max(id) FROM t))");
    assertRows(
        "SELECT * FROM t ORDER BY id",
        "1|1|x",
        "2|NULL|2.50",
        "3|7|Y",
        "4|2|v",
        "5|3|set",
        "6|7|NULL",
        "7|7|NULL",
        "8|7|NULL",
        "9|3|NULL",
        "10|8|NULL");
  }

  @Test
  void insertWithoutLocksRespectsTheLocksAndKeysOfOtherTransactions() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE)", "SET innodb_lock_wait_timeout = 1");
    try (TestSession other = sql.another()) {
      other.run("BEGIN", "INSERT INTO t VALUES (1, 1)");
      assertThat(other.rows("SELECT * FROM t WHERE id = 2 FOR UPDATE")).isEmpty();

      sql.fails(SqlError.LOCK_WAIT_TIMEOUT, "INSERT INTO t VALUES (2, 2)");
      other.run("COMMIT");
    }
    assertThat(sql.fails(SqlError.DUPLICATE_KEY, "INSERT INTO t VALUES (3, 3), (4, 1)"))
        .contains("'1'", "t.u");
    assertRows("SELECT * FROM t", "1|1");
  }

  @Test
  void reportsTheFirstGeneratedKeyAndContinuesAfterExplicitOnes() {
    sql.run("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, a INT)");
    assertThat(
            sql.run("INSERT INTO t VALUES (NULL, 1), (0, 2), (50, 3), (DEFAULT, 4)").generatedKey())
        .isEqualTo(1);
    assertThat(sql.run("INSERT INTO t VALUES (60, 5)").generatedKey()).isZero();
    sql.run("UPDATE t SET id = 70 WHERE id = 60", "INSERT INTO t (a) VALUES (6)");
    assertRows("SELECT LAST_INSERT_ID()", "71");
    sql.run("SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO'", "INSERT INTO t VALUES (0, 0)");
    assertRows("SELECT id FROM t ORDER BY a", "0", "1", "2", "50", "51", "70", "71");
  }

  @Test
  void skipsGeneratedKeysThatAnotherClientWroteExplicitly() {
    sql.run(
        "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, s TEXT)",
        "INSERT INTO t (s) VALUES ('a')");
    var other = SqlFixture.database().table(sql.namespace() + ".t");
    other.insert(Row.builder().set("id", 2).set("s", "other").build());
    long next = sql.run("INSERT INTO t (s) VALUES ('b')").generatedKey() + 1;
    other.insert(Row.builder().set("id", (int) next).set("s", "other").build());
    assertCounts("REPLACE INTO t (s) VALUES ('c')", 1, 1);
    assertRows("SELECT s FROM t ORDER BY id", "a", "other", "b", "other", "c");
  }

  @Test
  void rejectsInvalidRowsWithTheirNumberAndWritesNothing() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, n TINYINT NOT NULL, s VARCHAR(2), UNIQUE KEY by_s (s), CHECK (n <> 13))",
        "BEGIN",
        "INSERT INTO t VALUES (1, 1, 'a')");
    String prefix = "INSERT INTO t VALUES (2, 2, 'b'), ";
    assertThat(sql.fails(SqlError.NULL_NOT_ALLOWED, prefix + "(3, NULL, 'c')")).endsWith("(row 2)");
    assertThat(sql.fails(SqlError.NO_DEFAULT, prefix + "(3, DEFAULT, 'c')")).endsWith("(row 2)");
    assertThat(sql.fails(SqlError.OUT_OF_RANGE, prefix + "(3, 300, 'c')")).endsWith("(row 2)");
    assertThat(sql.fails(SqlError.VALUE_TOO_LONG, prefix + "(3, 3, 'long')")).endsWith("(row 2)");
    assertThat(sql.fails(SqlError.CHECK_VIOLATED, prefix + "(3, 13, 'c')")).endsWith("(row 2)");
    assertThat(sql.fails(SqlError.DUPLICATE_KEY, prefix + "(1, 3, 'c')"))
        .isEqualTo("Duplicate entry '1' for key 't.PRIMARY'");
    assertThat(sql.fails(SqlError.DUPLICATE_KEY, prefix + "(3, 3, 'b')"))
        .isEqualTo("Duplicate entry 'b' for key 't.by_s'");
    sql.fails(SqlError.COLUMN_COUNT_MISMATCH, prefix + "(3, 3)");
    sql.fails(SqlError.UNKNOWN_COLUMN, "INSERT INTO t (nope) VALUES (1)");
    sql.fails(SqlError.DUPLICATE_COLUMN, "INSERT INTO t (id, ID) VALUES (1, 1)");
    sql.fails(SqlError.SYNTAX, "INSERT INTO t VALUES (5, 5 five, 'e')");
    sql.fails(SqlError.UNSUPPORTED, "INSERT INTO t VALUES (5, 5, 'e') RETURNING id");
    sql.run("COMMIT");
    assertRows("SELECT * FROM t", "1|1|a");
  }

  @Test
  void computesGeneratedColumnsAndFunctionDefaults() {
    sql.run(
        "CREATE TABLE t (a INT, twice INT AS (a * 2) STORED, at TIMESTAMP(6) DEFAULT CURRENT_TIMESTAMP(6))",
        "INSERT INTO t (a) VALUES (1)",
        "INSERT INTO t VALUES (2, DEFAULT, DEFAULT)",
        "UPDATE t SET a = 5 WHERE a = 2");
    assertRows("SELECT a, twice FROM t WHERE at > '2020-01-01' ORDER BY a", "1|2", "5|10");
    sql.fails(SqlError.INVALID_VALUE, "INSERT INTO t (a, twice) VALUES (1, 3)");
  }

  @Test
  void selectDoesNotSeeTheRowsThatItInserts() {
    String values =
        IntStream.range(0, 1500).mapToObj(i -> "(" + i + ")").collect(Collectors.joining(","));
    sql.run("CREATE TABLE t (id INT PRIMARY KEY)", "CREATE TABLE copy (id BIGINT, KEY (id))");
    assertCounts("INSERT INTO t VALUES " + values, 1500, 1500);
    assertCounts("INSERT INTO t SELECT id + 1500 FROM t", 1500, 1500);
    assertCounts("INSERT INTO copy (SELECT * FROM t)", 3000, 3000);
    assertCounts(
        "INSERT INTO copy WITH m AS (SELECT max(id) v FROM t) SELECT v FROM m JOIN t ON id = v",
        1,
        1);
    assertRows("SELECT count(*), count(DISTINCT id) FROM copy", "3001|3000");
  }

  @Test
  void ignoreSkipsDuplicatesAndWarnsOfEach() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, n INT NOT NULL)",
        "INSERT INTO t VALUES (1, 1, 0)");
    assertCounts(
        "INSERT IGNORE INTO t VALUES (1, 5, 1), (2, 1, 1), (3, 3, 1), (4, 3, 1), (5, NULL, 1), (6, NULL, 1)",
        3,
        3);
    assertThat(sql.session().warningCount()).isEqualTo(3);

    assertRows("SELECT id FROM t ORDER BY id", "1", "3", "5", "6");
  }

  @Test
  void adjustsInvalidValuesWithWarningsUnderIgnoreOrOutsideStrictMode() {
    sql.run(
        "CREATE TABLE t (n TINYINT NOT NULL, s VARCHAR(2) NOT NULL, e ENUM('a', 'b') NOT NULL)");
    sql.run("INSERT IGNORE INTO t VALUES (NULL, 'long', 'c')");
    assertThat(sql.session().warningCount()).isEqualTo(3);
    sql.run("SET sql_mode = ''", "INSERT INTO t (n) VALUES ('12abc'), (300)");
    assertThat(sql.session().warningCount()).isEqualTo(3);
    sql.fails(SqlError.NULL_NOT_ALLOWED, "INSERT INTO t VALUES (NULL, '', 1)");
    sql.run("UPDATE t SET s = 'xyz', e = length(s) WHERE n = 12");

    assertRows("SELECT * FROM t ORDER BY n", "0|lo|", "12|xy|b", "127||a");
  }

  @Test
  void storesZeroDatesAsTheStartOfTheYearZeroInEveryTimeZone() {
    sql.run(
        "SET sql_mode = '', time_zone = '-08:00'",
        "CREATE TABLE t (d DATE PRIMARY KEY, at TIMESTAMP NOT NULL DEFAULT '0000-00-00 00:00:00')",
        "INSERT INTO t (d) VALUES ('0001-01-01'), ('0000-00-00')",
        "SET time_zone = '+09:00'");

    assertRows(
        "SELECT concat(d), concat(at), month(d) FROM t WHERE at = 0 ORDER BY d",
        "0000-00-00|0000-00-00 00:00:00|0",
        "0001-01-01|0000-00-00 00:00:00|1");
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      assertThat(spark.rows("SELECT * FROM t WHERE d < DATE '0001-01-01'"))
          .containsExactly("0000-01-01|0000-01-01 00:00:00");
    }
    sql.run("SET sql_mode = DEFAULT");
    sql.fails(SqlError.INVALID_DATETIME, "UPDATE t SET at = '0000-00-00'");
  }

  @Test
  void replaceDeletesEveryRowThatSharesAUniqueKey() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, u INT UNIQUE, n INT DEFAULT 9)",
        "INSERT INTO t VALUES (1, 1, 1), (2, 2, 2)");
    assertCounts("REPLACE INTO t (id, u) VALUES (1, 2)", 3, 3);
    assertCounts("REPLACE t VALUES (5, 5, 0), (6, 5, 1), (5, 7, 2)", 4, 4);
    assertRows("SELECT * FROM t ORDER BY id", "1|2|9", "5|7|2", "6|5|1");
    assertRows("SELECT id FROM t WHERE u IN (1, 2, 5) ORDER BY id", "1", "6");
  }

  @Test
  void upsertCountsAsMySqlAndSeesEarlierRowsOfTheStatement() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, u CHAR(1) UNIQUE, n INT, m INT)");
    String add = " ON DUPLICATE KEY UPDATE n = n + VALUES(n), m = n * 10";
    assertCounts("INSERT INTO t VALUES (1, 'a', 1, 0), (1, 'b', 2, 0), (2, 'a', 4, 0)" + add, 5, 5);
    assertCounts("INSERT INTO t VALUES (1, 'a', 0, 0)" + add, 0, 1);
    assertRows("SELECT * FROM t", "1|a|7|70");
    sql.run(
        "INSERT INTO t VALUES (1, 'z', 5, 6) AS new ON DUPLICATE KEY UPDATE n = t.n + new.n, u = new.u");
    sql.run(
        "INSERT INTO t (id, m) VALUES (1, 2) AS r (x, y) ON DUPLICATE KEY UPDATE m = y + r.x + (SELECT count(*) FROM t)");
    assertRows("SELECT * FROM t", "1|z|12|4");
    sql.run(
        "INSERT INTO t (id, n) SELECT * FROM (SELECT 1 AS k, 30 AS v) AS d ON DUPLICATE KEY UPDATE n = d.v, id = k + v, m = DEFAULT");
    assertRows("SELECT * FROM t", "31|z|30|NULL");
    sql.fails(
        SqlError.DUPLICATE_KEY,
        "INSERT INTO t (id) VALUES (2), (2) ON DUPLICATE KEY UPDATE u = 'z'");
  }

  @Test
  void writesNestedValuesInSparksDialect() {
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      spark.run(
          "CREATE TABLE t (id INT PRIMARY KEY, a ARRAY<BIGINT>, s STRUCT<x: INT>, m MAP<STRING, DATE>)",
          "INSERT INTO t VALUES (0, array(1, 2), named_struct('x', 1), map('k', DATE '2024-01-02'))",
          "UPDATE t SET a = concat(a, array(3)) WHERE id = 0");
      assertThat(spark.rows("SELECT * FROM t"))
          .containsExactly("0|[1, 2, 3]|{1}|{k -> 2024-01-02}");
    }
  }

  @Test
  void reportsExplicitAndUpdatedKeysToTheDriverButNotAsTheLastInsertId() {
    sql.run("CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, u INT UNIQUE, n INT)");
    assertThat(sql.run("INSERT INTO t (u) VALUES (1), (2)").insertId()).isEqualTo(1);
    assertThat(sql.run("INSERT INTO t (id) VALUES (8), (7)").insertId()).isEqualTo(7);
    assertThat(sql.run("INSERT INTO t (u) VALUES (2) ON DUPLICATE KEY UPDATE n = 1").insertId())
        .isEqualTo(2);
    assertThat(sql.run("INSERT IGNORE INTO t (id) VALUES (8)").insertId()).isZero();
    assertRows("SELECT LAST_INSERT_ID()", "1");
  }

  @Test
  void doesNotExhaustASmallKeyByReservingValues() {
    sql.run(
        "CREATE TABLE t (id TINYINT AUTO_INCREMENT PRIMARY KEY, n INT)",
        "INSERT INTO t (n) VALUES (1)",
        "INSERT INTO t VALUES (NULL, 2), (2, 3)",
        "TRUNCATE t",
        "INSERT INTO t (n) VALUES (4)");
    assertRows("SELECT n FROM t", "4");
  }

  @Test
  void storesTheStatementsTimeInTheSessionsZoneWithTheColumnsPrecision() {
    sql.run(
        "CREATE TABLE t (now0 DATETIME, now3 DATETIME(3), a DATETIME DEFAULT CURRENT_TIMESTAMP, b TIMESTAMP(3) DEFAULT CURRENT_TIMESTAMP(3), c DATETIME ON UPDATE CURRENT_TIMESTAMP)",
        "SET time_zone = '+13:00'",
        "BEGIN",
        "INSERT INTO t (now0, now3) VALUES (now(), now(3))");
    assertRows("SELECT a = now0, b = now3 FROM t", "true|true");
    sql.run("UPDATE t SET now0 = now(), now3 = now(3), b = DEFAULT");
    assertRows("SELECT c = now0, b = now3 FROM t", "true|true");
  }

  @Test
  void everyDefaultThatReadsTheClockUsesTheStatementsTimeZoneAndPrecision() {
    sql.run(
        "SET time_zone = '-11:00'",
        "CREATE TABLE t (now6 DATETIME(6), a DATETIME(6) DEFAULT CURRENT_TIMESTAMP(6), b DATETIME DEFAULT (now() + INTERVAL 1 DAY), c DATE DEFAULT (date(now())), now0 DATETIME)",
        "SET time_zone = '+13:00'",
        "BEGIN");
    sql.run("INSERT INTO t (now6, now0) VALUES (now(6), now())");
    assertRows(
        "SELECT a = now6, b = now0 + INTERVAL 1 DAY, c = date(now0) FROM t", "true|true|true");
  }
}
