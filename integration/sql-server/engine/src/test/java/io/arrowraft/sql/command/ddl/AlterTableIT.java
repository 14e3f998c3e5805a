package io.arrowraft.sql.command.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class AlterTableIT {
  private final TestSession sql = SqlFixture.session();

  @AfterEach
  void close() {
    sql.close();
  }

  @Test
  void appliesSeveralActionsInOrder() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, a INT CHECK (a > 0), b CHAR(5), e ENUM('x'), KEY ab (a, b))",
        "INSERT INTO t VALUES (1, 2, 'b', 'x')",
        """
        ALTER TABLE t ADD c INT NOT NULL FIRST, ADD d VARCHAR(3) DEFAULT 'd' UNIQUE AFTER id,
          CHANGE b name CHAR(10) NOT NULL DEFAULT 'q' COMMENT 'n', MODIFY e ENUM('x', 'y'), DROP a,
          ALTER d DROP DEFAULT, RENAME INDEX d TO by_d, COMMENT 'c', ALGORITHM = INPLACE""",
        "INSERT INTO t (c, id, e) VALUES (7, 2, 'y')");

    assertThat(sql.rows("SELECT * FROM t ORDER BY id"))
        .containsExactly("0|1|d|b|x", "7|2|NULL|q|y");
    assertThat(sql.rows("SHOW CREATE TABLE t"))
        .containsExactly(
            """
            t|CREATE TABLE `t` (
              `c` int NOT NULL,
              `id` int NOT NULL,
              `d` varchar(3) DEFAULT NULL,
              `name` char(10) NOT NULL DEFAULT 'q' COMMENT 'n',
              `e` enum('x','y') DEFAULT NULL,
              PRIMARY KEY (`id`),
              UNIQUE KEY `by_d` (`d`),
              KEY `ab` (`name`)
            ) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci COMMENT='c'""");
  }

  @Test
  void doesNotWaitForAnOpenTransactionThatHasWrittenToTheTable() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, a INT)", "INSERT INTO t VALUES (1, 1)");
    try (TestSession writer = sql.another()) {
      for (String change : List.of("ALTER TABLE t ADD b INT", "TRUNCATE t", "DROP TABLE t")) {
        writer.run("BEGIN", "REPLACE INTO t (id, a) VALUES (1, 2)");
        sql.run(change);
        writer.fails(SqlError.DEADLOCK, "COMMIT");
      }
    }
  }

  @Test
  @Tag("nightly")
  void retriesAnAutocommitStatementThatMeetsANewSchemaAfterALongLockWait() throws Exception {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, a INT)", "INSERT INTO t VALUES (1, 1)");
    try (TestSession holder = sql.another();
        TestSession waiter = sql.another()) {
      holder.run("BEGIN", "DELETE FROM t");
      FutureTask<?> update = new FutureTask<>(() -> waiter.run("UPDATE t SET a = 2 WHERE id = 1"));
      new Thread(update).start();
      sql.rows("SELECT sleep(11)");
      sql.run("ALTER TABLE t ADD b INT");
      holder.run("ROLLBACK");
      update.get();
    }
    assertThat(sql.rows("SELECT * FROM t")).containsExactly("1|2|NULL");
  }

  @Test
  void leavesTheTableUnchangedIfAnActionFails() {
    sql.run(
        "CREATE TABLE t (a INT, e ENUM('x', 'y'), s VARCHAR(5))",
        "INSERT INTO t VALUES (1, 'y', 'long'), (1, NULL, NULL)");
    List<String> before = sql.rows("SHOW CREATE TABLE t");

    sql.fails(SqlError.CANNOT_DROP, "ALTER TABLE t DROP a, DROP INDEX missing");
    sql.fails(SqlError.DUPLICATE_KEY, "ALTER TABLE t ADD b INT, ADD UNIQUE (a)");
    sql.fails(SqlError.DATA_TRUNCATED, "ALTER TABLE t MODIFY e ENUM('x')");
    sql.fails(SqlError.NULL_NOT_ALLOWED, "ALTER TABLE t MODIFY s VARCHAR(9) NOT NULL");
    sql.fails(SqlError.VALUE_TOO_LONG, "ALTER TABLE t MODIFY s VARCHAR(2)");
    sql.fails(SqlError.DUPLICATE_KEY, "ALTER TABLE t ADD PRIMARY KEY (a)");

    assertThat(sql.rows("SHOW CREATE TABLE t")).isEqualTo(before);
  }

  @Test
  void convertsTheValuesOfAColumnToItsNewType() {
    sql.run(
        "CREATE TABLE t (b BINARY(2), s SET('a', 'b'), e ENUM('a', 'b'))",
        "INSERT INTO t VALUES ('a', 'a,b', 'b')",
        "ALTER TABLE t MODIFY b BINARY(4), MODIFY s SET('b', 'a'), MODIFY e INT");

    assertThat(sql.rows("SELECT hex(b), s, e FROM t")).containsExactly("61000000|b,a|2");
  }

  @Test
  void declaredTypesFollowTheirColumns() {
    sql.run(
        "CREATE TABLE t (id INT, a TEXT, b DATETIME ON UPDATE CURRENT_TIMESTAMP)",
        "ALTER TABLE t RENAME COLUMN b TO c, DROP a",
        "ALTER TABLE t ADD (a STRING)");

    assertThat(sql.rows("DESCRIBE t"))
        .containsExactly(
            "id|int|YES||NULL|",
            "c|datetime|YES||NULL|on update CURRENT_TIMESTAMP",
            "a|longtext|YES||NULL|");
  }

  @Test
  void copiesTheRowsForANewKeyOrAnotherType() {
    sql.run(
        "CREATE TABLE t (old INT, id INT NOT NULL, n VARCHAR(9), u INT UNSIGNED, KEY (n), CHECK (u < 9))",
        "INSERT INTO t VALUES (0, 7, '12', 1), (0, 3, NULL, 2)",
        "ALTER TABLE t DROP old, ADD PRIMARY KEY (id), MODIFY id INT AUTO_INCREMENT, CHANGE n number INT, ADD twice INT AS (number * 2)");

    assertThat(sql.run("INSERT INTO t (number) VALUES (5)").generatedKey()).isGreaterThan(7);
    assertThat(sql.rows("SELECT number, u, twice FROM t ORDER BY id"))
        .containsExactly("NULL|2|NULL", "12|1|24", "5|NULL|10");
    assertThat(sql.rows("SELECT id FROM t WHERE number = 12")).containsExactly("7");
    sql.fails(SqlError.DUPLICATE_KEY, "INSERT INTO t (id) VALUES (3)");
    sql.fails(SqlError.CHECK_VIOLATED, "INSERT INTO t (u) VALUES (9)");
    sql.fails(SqlError.OUT_OF_RANGE, "INSERT INTO t (u) VALUES (-1)");
  }

  @Test
  void addingAForeignKeyValidatesTheExistingRows() {
    sql.run(
        "CREATE TABLE p (id INT PRIMARY KEY, n INT)",
        "CREATE TABLE c (p INT)",
        "INSERT INTO c VALUES (NULL), (42)");
    String add = "ALTER TABLE c ADD CONSTRAINT up FOREIGN KEY (p) REFERENCES p (id)";

    assertThat(sql.fails(SqlError.NO_REFERENCED_ROW, add)).contains("42");
    assertThat(sql.rows("SHOW CREATE TABLE c").get(0)).doesNotContain("up");
    sql.fails(SqlError.INVALID_FOREIGN_KEY, "ALTER TABLE c ADD FOREIGN KEY (p) REFERENCES p (n)");
    sql.run("INSERT INTO p VALUES (42, 0)", add);

    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM p");
    sql.fails(SqlError.ROW_IS_REFERENCED, "TRUNCATE p");
    sql.fails(SqlError.ROW_IS_REFERENCED, "DROP TABLE p");
    sql.fails(SqlError.INVALID_FOREIGN_KEY, "DROP INDEX up ON c");
    sql.fails(SqlError.INVALID_FOREIGN_KEY, "ALTER TABLE p DROP PRIMARY KEY");
    sql.run("ALTER TABLE c DROP FOREIGN KEY up", "DROP TABLE p");
  }

  @Test
  void declaredIndexReplacesOnlyTheImplicitIndexOfAForeignKey() {
    sql.run(
        "CREATE TABLE p (id INT PRIMARY KEY)",
        "CREATE TABLE c (a INT REFERENCES p (id), b INT REFERENCES p (id), KEY b (b))",
        "ALTER TABLE c ADD INDEX ab (a, b), ADD INDEX ba (b, a)");

    assertThat(
            sql.rows(
                "SELECT DISTINCT index_name FROM information_schema.statistics"
                    + " WHERE table_schema = database() AND table_name = 'c'"))
        .containsExactlyInAnyOrder("ab", "b", "ba");
  }

  @Test
  void showCreateTableListsForeignKeysByName() {
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, a INT, KEY (a), CONSTRAINT z FOREIGN KEY (a) REFERENCES t (id), CONSTRAINT y FOREIGN KEY (a) REFERENCES t (id))");

    assertThat(sql.rows("SHOW CREATE TABLE t").get(0)).containsSubsequence("`y`", "`z`");
  }

  @Test
  void foreignKeysFollowRenamedTablesAndColumns() {
    sql.run(
        "SET foreign_key_checks = 0",
        "CREATE TABLE c (p INT REFERENCES p (id) ON DELETE CASCADE)",
        "CREATE TABLE p (id INT PRIMARY KEY)",
        "SET foreign_key_checks = 1",
        "RENAME TABLE p TO parent, c TO child",
        "ALTER TABLE parent RENAME COLUMN id TO number",
        "INSERT INTO parent VALUES (1)",
        "INSERT INTO child VALUES (1)");

    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO child VALUES (2)");
    sql.run("DELETE FROM parent");
    assertThat(sql.rows("SELECT * FROM child")).isEmpty();
    sql.run("DROP TABLE parent, child");
  }

  @Test
  void createsATableFromAQueryAtomically() {
    sql.run("CREATE TABLE s (a INT, b VARCHAR(3))", "INSERT INTO s VALUES (1, 'x'), (1, 'y')");

    sql.fails(SqlError.DUPLICATE_KEY, "CREATE TABLE t (PRIMARY KEY (a)) SELECT * FROM s");
    assertThat(
            sql.run(
                    "CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, a BIGINT) AS SELECT * FROM s ORDER BY b")
                .affectedRows())
        .isEqualTo(2);
    sql.run("CREATE OR REPLACE TABLE s TBLPROPERTIES ('primary-key' = 'b') AS SELECT b FROM s");

    assertThat(sql.rows("SELECT * FROM t ORDER BY id")).containsExactly("1|1|x", "2|1|y");
    assertThat(sql.rows("DESCRIBE s")).containsExactly("b|varchar(3)|NO|PRI|NULL|");
    assertThat(sql.rows("SELECT * FROM s ORDER BY b")).containsExactly("x", "y");
  }

  @Test
  void runsTheStatementsOfTheConnectorInSparksSyntax() {
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      spark.run(
          """
          CREATE TABLE s (id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, city STRING DEFAULT 'Berlin',
            price DECIMAL(10, 2) CONSTRAINT positive CHECK (price > 0), token STRING DEFAULT uuid(),
            total DECIMAL(12, 2) GENERATED ALWAYS AS (price * 2), place STRUCT<x: INT>)
          CLUSTER BY (city) TBLPROPERTIES ('team' = 'a')""",
          "ALTER TABLE s ADD COLUMN place.y INT",
          "ALTER TABLE s ADD CONSTRAINT short CHECK (length(city) < 9)",
          "ALTER TABLE s ALTER COLUMN price SET NOT NULL",
          "COMMENT ON TABLE s IS 'sales'",
          "CREATE INDEX by_token ON s (token) OPTIONS (unique = true)",
          "ALTER TABLE s RENAME TO t");
      assertThat(spark.rows("CALL system.create_index('t', 'by_price', columns => 'price')"))
          .containsExactly("clustering|city|false", "by_token|token|true", "by_price|price|false");
      String shown = spark.rows("SHOW CREATE TABLE t").get(0);
      spark.run("DROP TABLE t", shown);

      assertThat(spark.rows("SHOW CREATE TABLE t").get(0))
          .contains(
              "price DECIMAL(10,2) NOT NULL",
              "GENERATED ALWAYS AS (price * 2)",
              "STRUCT<x: INT, y: INT>",
              "CHECK (length(city) < 9)",
              "UNIQUE (token)",
              "cluster_by(city)",
              "COMMENT 'sales'",
              "'team' = 'a'");
      spark.fails(
          SqlError.UNSUPPORTED,
          "CREATE TABLE u (a STRING DEFAULT reflect('java.lang.System', 'getenv', 'HOME'))");
      spark.fails(SqlError.UNKNOWN_COLUMN, "ALTER TABLE t ALTER COLUMN missing TYPE BIGINT");
    }
  }

  @Test
  @Tag("nightly")
  void listsAndDeletesPartitionsOnSpark() {
    sql.run(
        "CREATE TABLE t (day DATE, n INT) PARTITIONED BY (day)",
        "INSERT INTO t VALUES ('2026-01-01', 1), ('2026-01-02', 2), ('2026-01-03', 3)",
        "ALTER TABLE t DROP PARTITION (day = '2026-01-01')",
        "TRUNCATE TABLE t PARTITION (day = DATE '2026-01-02')");

    assertThat(sql.rows("SHOW PARTITIONS t")).containsExactly("day=2026-01-03");
    assertThat(sql.rows("CALL system.analyze('t', columns => 'n')")).hasSize(2);
  }

  @Test
  void skipsAMissingPartitionWithIfExists() {
    try (TestSession spark = SqlFixture.session(sql.engine(), Dialect.SPARK, sql.namespace())) {
      spark.run(
          "CREATE TABLE t (p INT, n INT) PARTITIONED BY (p)",
          "INSERT INTO t VALUES (1, 10), (2, 20)",
          "ALTER TABLE t DROP IF EXISTS PARTITION (p = 1), PARTITION (p = 3)");

      assertThat(spark.rows("SELECT n FROM t")).containsExactly("20");
    }
  }

  @Test
  void keepsTheServersEnvironmentOutOfCommandsOnSpark() {
    for (String variable : List.of("${env:PATH}", "${env:HOME}")) {
      String quoted = "`" + variable + "`";
      sql.run("CREATE OR REPLACE TABLE t (p STRING COLLATE UTF8_BINARY) PARTITIONED BY (p)");
      for (String command :
          List.of(
              "CALL system.warm('t', '" + variable + "')",
              "CALL system.analyze('t', '" + variable + "')",
              "ANALYZE TABLE t COMPUTE STATISTICS FOR COLUMNS " + quoted,
              "SHOW PARTITIONS t PARTITION (" + quoted + " = 'a')",
              "ALTER TABLE t DROP PARTITION (" + quoted + " = 'a')")) {
        assertThatThrownBy(() -> sql.session().execute(command), command)
            .hasMessageContaining(variable);
      }
    }
    sql.run(
        "ALTER TABLE t ADD `${env:PATH}` INT",
        "INSERT INTO t VALUES ('${env:PATH}', 1), ('b', 2)",
        "TRUNCATE TABLE t PARTITION (p = '${env:PATH}')",
        "ANALYZE TABLE t COMPUTE STATISTICS FOR ALL COLUMNS");
    assertThat(sql.rows("SELECT * FROM t")).containsExactly("b|2");
  }

  @Test
  void deleteOfAllRowsKeepsTheTableId() {
    sql.run("CREATE TABLE emptied (id INT PRIMARY KEY)", "INSERT INTO emptied VALUES (1)");
    List<String> properties = sql.rows("SHOW TBLPROPERTIES emptied");
    sql.run("DELETE FROM emptied");
    assertThat(sql.rows("SHOW TBLPROPERTIES emptied"))
        .isEqualTo(properties)
        .anyMatch(row -> row.startsWith("table-id"));
  }

  @Test
  void setsColumnarPropertyAndWarmsTable() {
    sql.run(
        "CREATE TABLE w (id INT PRIMARY KEY, n INT, m INT) TBLPROPERTIES ('columnar' = 'off')",
        "INSERT INTO w VALUES (1, 2, 3)",
        "ALTER TABLE w SET TBLPROPERTIES ('columnar' = 'eager(m, n)')",
        "ALTER TABLE w DROP COLUMN m");

    assertThat(sql.rows("SHOW TBLPROPERTIES w")).contains("columnar|eager(n)");
    assertThat(sql.rows("CALL system.warm('w', 'n', timeout_seconds => 60)").get(0))
        .matches("[0-9]+[|]1[|]1");
    sql.fails(SqlError.INVALID_ARGUMENT, "CALL system.warm('w', 'n', 'soon')");
    sql.fails(SqlError.INVALID_ARGUMENT, "ALTER TABLE w SET TBLPROPERTIES ('COLUMNAR' = 'off')");
    sql.fails(
        SqlError.INVALID_ARGUMENT, "CREATE TABLE w2 (n INT) TBLPROPERTIES ('Columnar' = 'off')");
    sql.fails(SqlError.INVALID_ARGUMENT, "ALTER TABLE w RENAME COLUMN n TO `a,b`");
  }

  @Test
  void readOnlyProceduresDoNotCommitOpenTransaction() {
    sql.run("CREATE TABLE undone (id INT PRIMARY KEY)");

    for (String procedure : List.of("warm", "indexes", "statistics")) {
      sql.run("BEGIN", "INSERT INTO undone VALUES (1)");
      sql.rows("CALL system." + procedure + "('undone')");
      sql.run("ROLLBACK");

      assertThat(sql.rows("SELECT id FROM undone")).as(procedure).isEmpty();
    }
  }

  @Test
  void revertsEarlierRenamesIfALaterOneFails() {
    try (TestSession session = SqlFixture.session()) {
      session.run("CREATE TABLE live (id INT)", "INSERT INTO live VALUES (1)");
      session.fails(SqlError.UNKNOWN_TABLE, "RENAME TABLE live TO old, missing TO live");
      assertThat(session.rows("SHOW TABLES")).containsExactly("live");
      assertThat(session.rows("SELECT * FROM live")).containsExactly("1");
    }
  }

  @Test
  void roundsTimesOnlyInTheColumnThatLosesFractionalDigits() {
    try (TestSession session = SqlFixture.session()) {
      session.run(
          "CREATE TABLE t (a DATETIME(6), b DATETIME(6))",
          "INSERT INTO t VALUES ('2020-01-01 00:00:00.7', '2020-01-01 00:00:00.7')",
          "ALTER TABLE t MODIFY a DATETIME");
      assertThat(session.rows("SELECT * FROM t"))
          .containsExactly("2020-01-01 00:00:01|2020-01-01 00:00:00.7");
    }
  }

  @Test
  void changesNothingIfTheNewNameIsTaken() {
    sql.run("CREATE TABLE r (id INT PRIMARY KEY, o INT)", "CREATE TABLE b (id INT)");
    sql.fails(SqlError.TABLE_EXISTS, "ALTER TABLE r DROP COLUMN o, RENAME TO b");
    assertThat(sql.rows("SELECT o FROM r")).isEmpty();
  }

  @Test
  void rejectsAForeignKeyThatWouldChangeAGeneratedColumn() {
    sql.run(
        "CREATE TABLE p (id INT PRIMARY KEY)", "CREATE TABLE c (a INT, g INT AS (a + 1) STORED)");
    sql.fails(
        SqlError.INVALID_FOREIGN_KEY,
        "ALTER TABLE c ADD FOREIGN KEY (g) REFERENCES p (id) ON DELETE SET NULL");
  }
}
