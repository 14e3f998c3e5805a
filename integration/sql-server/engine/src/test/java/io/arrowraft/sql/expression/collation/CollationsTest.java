package io.arrowraft.sql.expression.collation;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CollationsTest {
  private final TestSession sql = SqlFixture.session();

  @AfterEach
  void closeSession() {
    sql.close();
  }

  private List<String> collationsOf(String table) {
    return sql.rows(
        "SELECT collation_name FROM information_schema.columns WHERE table_schema = database() AND table_name = '"
            + table
            + "' AND collation_name IS NOT NULL ORDER BY ordinal_position");
  }

  private String plan(String query) {
    return String.join("\n", sql.rows("EXPLAIN " + query));
  }

  @Test
  void keysIgnoreCaseAndAccentsButRowsKeepThem() {
    sql.run(
        "CREATE TABLE u (name VARCHAR(9) PRIMARY KEY, email VARCHAR(40) COLLATE utf8mb4_unicode_ci UNIQUE)",
        "INSERT INTO u VALUES ('René', 'ann@x'), ('bob', NULL), ('Zoe', 'zoe@x')");

    assertThat(sql.fails(SqlError.DUPLICATE_KEY, "INSERT INTO u VALUES ('x', 'Ann@x ')"))
        .containsIgnoringCase("ann@x");
    sql.fails(SqlError.DUPLICATE_KEY, "INSERT INTO u VALUES ('RENE', NULL)");
    sql.run(
        "UPDATE u SET name = 'RENÉ', email = 'ANN@x' WHERE name = 'rene'",
        "INSERT INTO u VALUES ('bob ', NULL)");

    assertThat(sql.rows("SELECT * FROM u ORDER BY name"))
        .containsExactly("bob|NULL", "bob |NULL", "RENÉ|ANN@x", "Zoe|zoe@x");
    assertThat(sql.rows("SELECT email FROM u WHERE email = 'ann@x'")).containsExactly("ANN@x");
    assertThat(
            sql.rows(
                "SELECT name FROM u WHERE name LIKE BINARY 'b%' AND name REGEXP '^B.B$' AND locate('O', name)"))
        .containsExactly("bob");
    assertThat(
            sql.rows(
                "SELECT instr('héllo wörld', 'ö'), instr('wörld', 'o'), instr('WÖRLD', 'ö'), locate('L', '😀lal', 3), locate('', 'a', 2)"))
        .containsExactly("8|0|2|4|2");
  }

  @Test
  void findsAndOrdersRowsThroughCollatedKeys() {
    sql.run(
        "CREATE TABLE u (name VARCHAR(9) PRIMARY KEY, city VARCHAR(9), KEY (city))",
        "CREATE TABLE v (id INT PRIMARY KEY, name VARCHAR(9))");

    assertThat(plan("SELECT * FROM u WHERE name = 'a'")).contains("Get u by primary key");
    assertThat(plan("SELECT * FROM u WHERE city LIKE 'a%'")).contains("Range scan u by index city");
    assertThat(plan("SELECT * FROM u WHERE name > 'a' ORDER BY name DESC LIMIT 1"))
        .contains("1 range, descending");
    assertThat(plan("SELECT * FROM v JOIN u USING (name) WHERE id = 1")).contains("join keys");
    assertThat(plan("SELECT * FROM u ORDER BY name COLLATE utf8mb4_bin LIMIT 1"))
        .doesNotContain("ascending");
  }

  @Test
  void storesEvaluateFiltersGroupsAndTopN() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, a VARCHAR(9), b TEXT)",
        "INSERT INTO t VALUES (1, 'x', 'Éa'), (2, 'X', 'ea'), (3, 'y', 'z')",
        "SET arrowraft_route = 'coprocessor'");
    String grouped = "SELECT a, count(*) FROM t WHERE b LIKE '%e_' AND a <> 'Y' GROUP BY a";

    assertThat(sql.rows(grouped)).containsExactly("X|2");
    assertThat(plan(grouped))
        .contains("(b COLLATE", "(a COLLATE", "COUNT(*)")
        .doesNotContain("not pushed");
    assertThat(plan("SELECT id FROM t ORDER BY b LIMIT 2")).contains("pushed order");
  }

  @Test
  void partialAggregationGroupsCollatedStringsByTheirBytes() {
    sql.run(
        "CREATE TABLE t (id BIGINT UNSIGNED PRIMARY KEY, a VARCHAR(9))",
        "INSERT INTO t VALUES (1, 'x'), (2, 'X'), (3, 'y'), (4, 'x')",
        "SET arrowraft_route = 'coprocessor'");

    for (String query :
        List.of(
            "SELECT a, count(*) FROM t GROUP BY a HAVING count(*) > 1",
            "SELECT coalesce(a, 'none') b, count(*) FROM t GROUP BY b HAVING count(*) > 1",
            "SELECT u.a, count(*) FROM t JOIN t u ON t.id = u.id GROUP BY u.a HAVING count(*) > 1")) {
      assertThat(sql.rows(query)).as(query).containsExactly("X|3");
      assertThat(plan(query)).contains("COUNT(*)").doesNotContainIgnoringCase("MIN(", " COLLATE ");
    }
  }

  @Test
  void columnsInheritFromTheirTableAndDatabase() {
    sql.run(
        "CREATE TABLE a (s TEXT, t TEXT CHARACTER SET utf8, u TEXT COLLATE utf8mb4_0900_bin)",
        "ALTER DATABASE COLLATE utf8mb4_unicode_ci",
        "CREATE TABLE b (s TEXT)",
        "ALTER TABLE b COLLATE utf8mb4_bin, ADD t TEXT",
        "CREATE TABLE c AS SELECT *, 'x' AS x FROM a",
        "CREATE TABLE d LIKE b");
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      spark.run(
          "CREATE TABLE e (s STRING, t STRING COLLATE UTF8_LCASE PRIMARY KEY)",
          "INSERT INTO e VALUES ('a', 'É')");
      assertThat(
              spark.rows(
                  "SELECT t FROM e WHERE t = 'é' AND startswith(t, 'é') AND t <> 'e' AND s <> 'A'"))
          .containsExactly("É");
    }
    sql.run("ALTER TABLE e ADD u TEXT");

    assertThat(collationsOf("a"))
        .containsExactly("utf8mb4_0900_ai_ci", "utf8mb4_general_ci", "utf8mb4_0900_bin");
    assertThat(collationsOf("d")).containsExactly("utf8mb4_unicode_ci", "utf8mb4_bin");
    assertThat(collationsOf("c"))
        .containsExactly(
            "utf8mb4_0900_ai_ci", "utf8mb4_general_ci", "utf8mb4_0900_bin", "utf8mb4_unicode_ci");
    assertThat(collationsOf("e"))
        .containsExactly("utf8mb4_0900_bin", "utf8_lcase", "utf8mb4_0900_bin");
    assertThat(sql.rows("SHOW CREATE TABLE b").get(0))
        .contains("`s` text COLLATE utf8mb4_unicode_ci,", "`t` text\n", "COLLATE=utf8mb4_bin");
  }

  @Test
  void rejectsUnknownAndMixedCollations() {
    sql.run(
        "CREATE TABLE t (a TEXT, b TEXT COLLATE utf8mb4_general_ci, c TEXT COLLATE utf8mb4_bin)",
        "INSERT INTO t VALUES ('a', 'A', 'A')");

    sql.fails(SqlError.UNKNOWN_COLLATION, "CREATE TABLE u (a TEXT) COLLATE utf8mb4_turkish_ci");
    sql.fails(
        SqlError.UNKNOWN_COLLATION, "CREATE TABLE u (a VARCHAR(3) COLLATE utf8mb4_turkish_ci)");
    sql.fails(SqlError.UNKNOWN_COLLATION, "SELECT a COLLATE utf8mb4_turkish_ci FROM t");
    sql.fails(SqlError.ILLEGAL_MIX_OF_COLLATIONS, "SELECT a = b FROM t");
    assertThat(sql.rows("SELECT concat(a, b), a = c, a = b COLLATE utf8mb4_unicode_ci FROM t"))
        .containsExactly("aA|false|true");
  }

  @Test
  void changingTheCollationOfAKeyRebuildsIt() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(9) UNIQUE, n TEXT) COLLATE utf8mb4_bin",
        "INSERT INTO t VALUES (1, 'a', 'x'), (2, 'A', 'x'), (3, 'B', 'X')");

    sql.fails(SqlError.DUPLICATE_KEY, "ALTER TABLE t CONVERT TO CHARACTER SET utf8mb4");
    sql.run("DELETE FROM t WHERE s = 'A'", "ALTER TABLE t CONVERT TO CHARACTER SET utf8mb4");
    assertThat(sql.rows("SELECT id FROM t WHERE s = 'b' AND n = 'x'")).containsExactly("3");
    sql.run(
        "ALTER TABLE t MODIFY s VARCHAR(9) COLLATE utf8mb4_0900_bin",
        "INSERT INTO t VALUES (2, 'A', NULL)");
    assertThat(sql.rows("SELECT id FROM t WHERE s = 'A'")).containsExactly("2");
  }

  @Test
  void foreignKeysChecksAndGeneratedColumnsUseTheCollation() {
    sql.run(
        "CREATE TABLE p (code VARCHAR(3) PRIMARY KEY CHECK (code IN ('de', 'us', 'fr') AND code NOT LIKE 'F%'))",
        "CREATE TABLE c (id INT PRIMARY KEY, code VARCHAR(3), home BOOL AS (code = 'DE'), FOREIGN KEY (code) REFERENCES p (code) ON DELETE CASCADE)",
        "INSERT INTO p VALUES ('DE'), ('us')",
        "INSERT INTO c (id, code) VALUES (1, 'dé'), (2, 'US')");

    sql.fails(SqlError.CHECK_VIOLATED, "INSERT INTO p VALUES ('fr')");
    sql.fails(SqlError.ROW_IS_REFERENCED, "UPDATE p SET code = 'US' WHERE code = 'us'");
    sql.fails(
        SqlError.INVALID_FOREIGN_KEY,
        "CREATE TABLE d (code VARCHAR(3) COLLATE utf8mb4_bin, FOREIGN KEY (code) REFERENCES p (code))");
    sql.run("DELETE FROM p WHERE code = 'Us'");
    assertThat(sql.rows("SELECT code FROM c WHERE home")).containsExactly("dé");
    assertThat(sql.rows("SELECT id FROM c")).containsExactly("1");
  }

  @Test
  void enforcesAUniquePrefixWithoutSearchingIt() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, s TEXT, b BLOB, UNIQUE KEY us (s(3)))",
        "INSERT INTO t VALUES (1, 'abcd', x'0102'), (2, 'ab', x'02')",
        "ALTER TABLE t ADD UNIQUE (b(1))",
        "CREATE TABLE u LIKE t");

    sql.fails(SqlError.DUPLICATE_KEY, "INSERT INTO t VALUES (3, 'ÁBCx', NULL)");
    sql.fails(SqlError.DUPLICATE_KEY, "UPDATE t SET b = x'0109' WHERE id = 2");
    assertThat(sql.rows("SELECT id FROM t WHERE s = 'ABCD' AND b = x'0102'")).containsExactly("1");
    assertThat(sql.rows("SHOW CREATE TABLE u").get(0))
        .contains("UNIQUE KEY `us` (`s`(3))", "UNIQUE KEY `b` (`b`(1))");
    assertThat(
            sql.rows(
                "SELECT sub_part FROM information_schema.statistics WHERE table_schema = database() AND table_name = 't' AND index_name = 'us'"))
        .containsExactly("3");
  }

  @Test
  void reportsThePrefixOfANonUniqueIndexAndSearchesWholeValues() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, s TEXT, KEY ks (s(3)))",
        "INSERT INTO t VALUES (1, 'abcd'), (2, 'abce')");

    String query = "SELECT id FROM t WHERE s = 'ABCD'";
    assertThat(sql.rows(query)).containsExactly("1");
    assertThat(String.join("", sql.rows("EXPLAIN " + query))).contains("ks");
    assertThat(sql.rows("SHOW CREATE TABLE t").get(0)).contains("KEY `ks` (`s`(3))");
  }

  @Test
  void constantsHaveTheCollationOfTheConnection() {
    String query = "SELECT 'a' = 'Á', 'a' = 'a ', JSON_UNQUOTE('\"a\"') = 'A'";
    assertThat(sql.rows(query)).containsExactly("true|false|false");
    sql.run("SET NAMES utf8mb4 COLLATE utf8mb4_bin");
    assertThat(sql.rows(query)).containsExactly("false|true|false");
    sql.run("SET NAMES utf8");
    assertThat(sql.rows(query)).containsExactly("true|true|false");
    sql.fails(SqlError.UNKNOWN_COLLATION, "SET NAMES utf8mb4 COLLATE utf8mb4_polish_ci");
    assertThat(sql.rows("SELECT @@collation_connection")).containsExactly("utf8mb4_general_ci");
  }

  @Test
  void enumIsComparedByItsCollationAndStoredAsDeclared() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, e ENUM('on', 'Off'), KEY (e))",
        "INSERT INTO t VALUES (1, 'on'), (2, 'Off')");
    assertThat(sql.rows("SELECT e FROM t WHERE e = 'OFF'")).containsExactly("Off");
    sql.run("INSERT INTO t VALUES (3, 'ON')");
    assertThat(sql.rows("SELECT e FROM t WHERE id = 3")).containsExactly("on");
  }

  @Test
  void keysAndChecksThatAreAddedWithANewTypeUseThatType() {
    sql.run(
        "CREATE TABLE a (id INT PRIMARY KEY, w VARCHAR(10) COLLATE utf8mb4_bin, d DECIMAL(5, 1))",
        "INSERT INTO a VALUES (1, 'x', 1.5), (2, 'X', 2.5)");
    sql.fails(SqlError.DUPLICATE_KEY, "ALTER TABLE a MODIFY w VARCHAR(10), ADD UNIQUE (w)");
    sql.run("DELETE FROM a WHERE id = 1");
    sql.fails(SqlError.CHECK_VIOLATED, "ALTER TABLE a MODIFY w VARCHAR(10), ADD CHECK (w <> 'x')");
    sql.run(
        "ALTER TABLE a CONVERT TO CHARACTER SET utf8mb4, ADD KEY (w)",
        "ALTER TABLE a MODIFY d DECIMAL(25, 3), ADD UNIQUE (d)");
    assertThat(sql.rows("SELECT id FROM a WHERE w = 'x'")).containsExactly("2");
    assertThat(sql.rows("SELECT id FROM a WHERE d = 2.5")).containsExactly("2");
    sql.run(
        "CREATE TABLE c (id INT PRIMARY KEY, w VARCHAR(10) COLLATE utf8mb4_bin)",
        "CREATE TABLE p (w VARCHAR(10) PRIMARY KEY)",
        "INSERT INTO p VALUES ('x')",
        "INSERT INTO c VALUES (1, 'X')",
        "ALTER TABLE c MODIFY w VARCHAR(10), ADD FOREIGN KEY (w) REFERENCES p (w)");
    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM p");
  }

  @Test
  void foreignKeyMatchesAnEqualStringOfAnotherLength() {
    sql.run(
        "CREATE TABLE p (k VARCHAR(10) PRIMARY KEY)",
        "CREATE TABLE c (k VARCHAR(6), FOREIGN KEY (k) REFERENCES p (k))",
        "INSERT INTO p VALUES ('strasse')",
        "INSERT INTO c VALUES ('straße')");
    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM p");
  }

  @Test
  void expressionsDeriveTheirCollationsAsInMySql() {
    sql.run(
        "CREATE TABLE t (s VARCHAR(5), b VARCHAR(5) COLLATE utf8mb4_bin, CHECK (s = b))",
        "INSERT INTO t VALUES ('ABC', 'ABC')",
        "CREATE TABLE u AS SELECT coalesce(b, '') AS b, CAST(b AS CHAR) AS s FROM t");
    sql.fails(SqlError.CHECK_VIOLATED, "INSERT INTO t VALUES ('A', 'a')");
    assertThat(sql.rows("SELECT b = 'abc', CAST(b AS CHAR) = 'abc' FROM t"))
        .containsExactly("false|true");
    assertThat(collationsOf("u")).containsExactly("utf8mb4_bin", "utf8mb4_0900_ai_ci");
    sql.fails(
        SqlError.ILLEGAL_MIX_OF_COLLATIONS,
        "CREATE TABLE v (a TEXT, b TEXT COLLATE utf8mb4_general_ci, CHECK (a = b))");
    sql.run(
        "CREATE TABLE v (a TEXT, b TEXT COLLATE utf8mb4_general_ci)",
        "CREATE VIEW w AS SELECT CAST(b AS CHAR) AS c FROM t");
    sql.fails(SqlError.ILLEGAL_MIX_OF_COLLATIONS, "ALTER TABLE v ADD CHECK (a = b)");
    sql.run("INSERT INTO v VALUES ('a', 'b')");
    assertThat(sql.rows("SELECT c FROM w WHERE c = 'abc'")).containsExactly("ABC");
  }
}
