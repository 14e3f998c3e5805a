package io.arrowraft.sql.command.ddl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.testing.RestrictedUser;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RestoreTableStatementIT {
  private final TestSession sql = SqlFixture.session();

  @BeforeEach
  void createTable() {
    sql.run(
        "SET time_zone = '+05:00'",
        "CREATE TABLE t (id INT PRIMARY KEY, s VARCHAR(9))",
        "INSERT INTO t VALUES (1, 'a'), (2, 'b')");
  }

  @AfterEach
  void close() {
    sql.close();
  }

  /** Returns a time that includes all earlier commits and, when this returns, no later ones. */
  private String now() {
    sql.rows("SELECT SLEEP(0.06)");
    String now = sql.rows("SELECT CAST(NOW(3) AS CHAR)").get(0);
    sql.rows("SELECT SLEEP(0.12)");
    return "'" + now + "'";
  }

  @Test
  void undoesAChangeOfTheSchemaAndADropInTheSessionsTimeZone() {
    String before = now();
    sql.run("DELETE FROM t WHERE id = 1", "ALTER TABLE t DROP COLUMN s");
    assertThat(sql.rows("SELECT * FROM t WHERE id = 2")).containsExactly("2");

    assertThat(sql.rows("CALL system.restore_table('T', TIMESTAMP " + before + ")"))
        .singleElement()
        .asString()
        .startsWith(sql.namespace() + ".t|")
        .endsWith("|2");
    assertThat(sql.rows("SELECT * FROM t WHERE id = 2")).containsExactly("2|b");

    sql.run("DROP TABLE t", "SET @before = " + before);
    sql.rows("CALL system.restore_table('t', new_name => 'u', timestamp => @before)");
    assertThat(sql.rows("SELECT * FROM u ORDER BY id")).containsExactly("1|a", "2|b");

    sql.fails(SqlError.TABLE_EXISTS, "CALL system.restore_table('t', @before, 'u')");
    sql.fails(SqlError.INVALID_ARGUMENT, "CALL system.restore_table('t', 'yesterday noon')");
    sql.fails(SqlError.INVALID_ARGUMENT, "CALL system.restore_table('t', 5)");
  }

  @Test
  void restoresTablesWithForeignKeysOnlyIfNoRowLosesItsParent() {
    String early = now();
    sql.run(
        "CREATE TABLE c (id INT PRIMARY KEY, t INT, FOREIGN KEY (t) REFERENCES t (id))",
        "INSERT INTO t VALUES (3, 'c')",
        "INSERT INTO c VALUES (1, 3)");
    String before = now();
    sql.fails(SqlError.NO_REFERENCED_ROW, "CALL system.restore_table('t', " + early + ")");
    sql.run("DROP TABLE c", "DELETE FROM t WHERE id = 3");
    sql.fails(SqlError.NO_REFERENCED_ROW, "CALL system.restore_table('c', " + before + ")");

    sql.rows("CALL system.restore_table('c', " + before + ", 'copy')");
    sql.run("INSERT INTO copy VALUES (2, 99)", "SET foreign_key_checks = 0");
    sql.rows("CALL system.restore_table('c', " + before + ")");
    sql.run("SET foreign_key_checks = 1");
    sql.rows("CALL system.restore_table('t', " + before + ")");

    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES (2, 99)");
    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM t WHERE id = 3");
  }

  @Test
  void requiresThePrivilegesToReadAndToReplaceTheTable() {
    now();
    for (Privilege missing : new Privilege[] {Privilege.SELECT, Privilege.CREATE, Privilege.DROP}) {
      try (TestSession user =
          RestrictedUser.session(sql, (privilege, table) -> privilege != missing)) {
        user.fails(
            SqlError.TABLE_ACCESS_DENIED,
            "CALL system.restore_table('t', NOW(3) - INTERVAL 100000 MICROSECOND)");
      }
    }
  }

  @Test
  void concurrentRestoresOfAParentAndItsChildLeaveNoOrphan() throws Exception {
    String early = now();
    sql.run(
        "CREATE TABLE c (id INT PRIMARY KEY, t INT, FOREIGN KEY (t) REFERENCES t (id))",
        "INSERT INTO t VALUES (3, 'c')",
        "INSERT INTO c VALUES (1, 3)");
    String late = now();
    sql.run("DELETE FROM c WHERE id = 1");
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try (TestSession other = sql.another()) {
      other.run("SET time_zone = '+05:00'");
      List<Future<List<String>>> restores =
          threads.invokeAll(
              List.of(
                  () -> sql.rows("CALL system.restore_table('t', " + early + ")"),
                  () -> other.rows("CALL system.restore_table('c', " + late + ")")));
      assertThatThrownBy(
              () -> {
                for (Future<?> restore : restores) {
                  restore.get();
                }
              })
          .hasMessageContaining("c_ibfk_1");
    } finally {
      threads.shutdown();
    }
    assertThat(sql.rows("SELECT * FROM c WHERE t NOT IN (SELECT id FROM t)")).isEmpty();
  }
}
