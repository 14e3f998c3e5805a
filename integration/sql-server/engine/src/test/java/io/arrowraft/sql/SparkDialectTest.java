package io.arrowraft.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that a session in Spark's dialect has Spark's grammar, and nothing of MySQL's. */
class SparkDialectTest {
  private final TestSession sql =
      SqlFixture.session(SqlFixture.engine(), Dialect.SPARK, SqlFixture.newNamespace());

  @BeforeEach
  void createTable() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, n INT DEFAULT 7)",
        "INSERT INTO t VALUES (1, 10), (2, DEFAULT)");
  }

  @AfterEach
  void close() {
    sql.close();
  }

  @Test
  void rejectsTheQueriesAndDmlOfMySql() {
    for (String statement :
        List.of(
            "SELECT * FROM t FOR UPDATE",
            "SELECT * FROM t WHERE id = 1 LOCK IN SHARE MODE",
            "SELECT * FROM t WHERE id > ALL (SELECT n FROM t)",
            "INSERT INTO t SET id = 3",
            "INSERT IGNORE INTO t VALUES (1, 1)",
            "INSERT INTO t VALUES (1, 1) ON DUPLICATE KEY UPDATE n = 1",
            "REPLACE INTO t VALUES (1, 1)",
            "UPDATE t JOIN t u ON t.id = u.id SET t.n = 1",
            "DELETE FROM t ORDER BY id LIMIT 1")) {
      sql.fails(SqlError.SYNTAX, statement);
    }
  }

  @Test
  void rejectsWritesThatItCannotRunAsWritten() {
    for (String statement :
        List.of(
            "INSERT OVERWRITE t VALUES (3, 3)",
            "INSERT INTO t BY NAME SELECT 3 AS n, 4 AS id",
            "INSERT INTO t PARTITION (n = 1) VALUES (3)",
            "INSERT INTO t REPLACE WHERE id = 1 VALUES (1, 3)",
            "INSERT INTO t WITH ('k' = 'v') VALUES (3, 3)",
            "MERGE INTO t USING t u ON t.id = u.id WHEN MATCHED THEN DELETE")) {
      sql.fails(SqlError.UNSUPPORTED, statement);
    }
    sql.fails(SqlError.SYNTAX, "DELETE FROM t WHERE");
    sql.fails(SqlError.UNKNOWN_COLUMN, "UPDATE t SET other.n = 1");
    sql.fails(SqlError.NOT_UPDATABLE, "WITH t AS (SELECT 1) DELETE FROM t");
    assertThat(sql.rows("SELECT * FROM t ORDER BY id")).containsExactly("1|10", "2|7");
  }

  @Test
  void insertsTheResultOfAQueryOnValues() {
    sql.run(
        "INSERT INTO t VALUES (3, 0), (4, 0) LIMIT 1",
        "INSERT INTO t (id) VALUES 5 UNION VALUES (5), (6)",
        "INSERT INTO TABLE t (id) VALUES (7), (8), 9",
        "WITH w AS (SELECT 10, 0) INSERT INTO t SELECT * FROM w");
    assertThat(sql.rows("SELECT id FROM t WHERE id > 2 ORDER BY id"))
        .containsExactly("3", "5", "6", "7", "8", "9", "10");
  }

  @Test
  void changesATableWithoutAKeyThroughAnAlias() {
    sql.run(
        "CREATE TABLE u (a INT, b INT DEFAULT 5)",
        "INSERT INTO u VALUES (1, 0), (2, 0), (3, 0)",
        "UPDATE u x SET x.b = (SELECT max(n) FROM t WHERE id = x.a)",
        "UPDATE u SET b = DEFAULT WHERE u.b IS NULL",
        "WITH w AS (SELECT 2) DELETE FROM u WHERE a IN (SELECT * FROM w)");
    assertThat(sql.rows("SELECT * FROM u ORDER BY a")).containsExactly("1|10", "3|5");
    sql.run("DELETE FROM u");
    assertThat(sql.rows("SELECT * FROM u")).isEmpty();
  }

  @Test
  void rejectsTheDdlOfMySql() {
    for (String statement :
        List.of(
            "CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES t (id) ON DELETE CASCADE)",
            "CREATE DATABASE d CHARACTER SET utf8mb4",
            "CREATE SQL SECURITY INVOKER VIEW v AS SELECT 1",
            "DROP TABLE t, u",
            "RENAME TABLE t TO u",
            "TRUNCATE t")) {
      sql.fails(SqlError.SYNTAX, statement);
    }
  }

  @Test
  void rejectsDdlThatNeedsASparkApplication() {
    for (String statement :
        List.of(
            "CREATE TEMPORARY VIEW v AS SELECT 1",
            "CREATE FUNCTION f AS 'a.B'",
            "CREATE DATABASE d LOCATION '/d'",
            "CREATE TABLE u LIKE t LOCATION '/u'")) {
      sql.fails(SqlError.UNSUPPORTED, statement);
    }
  }

  @Test
  void acceptsAForeignKeyOnlyIfItIsDeclaredAsNotEnforced() {
    sql.fails(SqlError.UNSUPPORTED, "CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES t (id))");
    sql.fails(SqlError.UNSUPPORTED, "ALTER TABLE t ADD FOREIGN KEY (n) REFERENCES t (id)");
    sql.run(
        "CREATE TABLE c (p INT, FOREIGN KEY (p) REFERENCES t (id) NOT ENFORCED)",
        "INSERT INTO c VALUES (99)");
  }

  @Test
  void dropsANamespaceWithTablesOnlyWithCascade() {
    String name = sql.namespace() + "_other";
    sql.run(
        "CREATE NAMESPACE " + name + " COMMENT 'old' WITH PROPERTIES (team = 'a')",
        "ALTER NAMESPACE " + name + " UNSET PROPERTIES (team)",
        "COMMENT ON NAMESPACE " + name + " IS 'new'",
        "CREATE TABLE " + name + ".u LIKE t");
    assertThat(sql.rows("DESCRIBE NAMESPACE EXTENDED " + name).toString())
        .contains("new")
        .doesNotContain("team");
    assertThatThrownBy(() -> sql.session().execute("DROP NAMESPACE " + name))
        .isInstanceOf(SqlException.class);
    sql.run("DROP NAMESPACE " + name + " CASCADE", "DROP NAMESPACE IF EXISTS " + name);
  }

  @Test
  void altersAndDropsAView() {
    sql.run(
        "CREATE VIEW v WITH SCHEMA BINDING AS SELECT 1 AS a",
        "ALTER VIEW v AS SELECT '😀' AS s, max(n) AS a FROM t",
        "ALTER VIEW v WITH SCHEMA TYPE EVOLUTION",
        "ALTER VIEW v SET TBLPROPERTIES ('team' = 'a')",
        "ALTER VIEW v RENAME TO `w`");
    assertThat(sql.rows("SELECT * FROM w")).containsExactly("😀|10");
    assertThat(sql.rows("SHOW CREATE TABLE w").get(0)).contains("'team' = 'a'");
    sql.run("DROP VIEW w");
    sql.fails(SqlError.UNKNOWN_TABLE, "SELECT * FROM w");
  }

  @Test
  void copiesAnalyzesAndTruncatesATable() {
    sql.run(
        "CREATE TABLE u AS WITH w AS (SELECT n FROM t) SELECT * FROM w",
        "CREATE INDEX by_n ON u (n)",
        "DROP INDEX by_n ON u",
        "ANALYZE TABLE u COMPUTE STATISTICS FOR COLUMNS n",
        "TRUNCATE TABLE t");
    assertThat(sql.rows("CALL system.indexes(table => 'u')")).isEmpty();
    assertThat(sql.rows("SELECT n FROM t UNION ALL SELECT sum(n) FROM u")).containsExactly("17");
  }
}
