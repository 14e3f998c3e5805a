package io.arrowraft.sql.execute.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.TestSession;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ForeignKeyTest extends WriteFixture {
  private void createFamily(String actions) {
    sql.run(
        "CREATE TABLE p (id INT PRIMARY KEY, n INT)",
        "CREATE TABLE c (id INT PRIMARY KEY, pid INT, CONSTRAINT fk FOREIGN KEY (pid) REFERENCES p (id) "
            + actions
            + ")",
        "INSERT INTO p VALUES (1, 0), (2, 0), (3, 0)",
        "INSERT INTO c VALUES (10, 1), (11, 1), (20, 2), (30, NULL)");
  }

  @Test
  void rejectsOrphansAndRestrictsParentsUnlessChecksAreOff() {
    createFamily("");
    assertThat(sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES (40, 1), (41, 9)"))
        .contains("CONSTRAINT `fk`", "(id) = (9)", "(row 2)");
    sql.fails(SqlError.NO_REFERENCED_ROW, "UPDATE c SET pid = 9");
    sql.fails(
        SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES (10, 1) ON DUPLICATE KEY UPDATE pid = 9");
    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM p");
    sql.fails(SqlError.ROW_IS_REFERENCED, "UPDATE p SET id = 7 WHERE id = 1");
    sql.fails(SqlError.ROW_IS_REFERENCED, "REPLACE INTO p VALUES (1, 1)");
    sql.run(
        "UPDATE p SET n = 1",
        "DELETE FROM p WHERE id = 3",
        "DELETE p, c FROM p JOIN c ON pid = p.id WHERE p.id = 2");
    sql.run("SET foreign_key_checks = 0", "DELETE FROM p", "INSERT INTO c VALUES (50, 5)");
    assertRows("SELECT id FROM c ORDER BY id", "10", "11", "30", "50");
  }

  @Test
  void cascadesDeletesAndKeyChangesWithoutCountingThem() {
    createFamily("ON DELETE CASCADE ON UPDATE CASCADE");
    assertCounts("UPDATE p SET id = id + 1 ORDER BY id DESC", 3, 3);
    assertRows("SELECT * FROM c ORDER BY id", "10|2", "11|2", "20|3", "30|NULL");
    sql.run("INSERT INTO p VALUES (3, 0), (5, 0) ON DUPLICATE KEY UPDATE id = id + 2");
    assertCounts("DELETE FROM p WHERE id = 2", 1, 1);
    assertRows("SELECT * FROM c ORDER BY id", "20|7", "30|NULL");
  }

  @Test
  void setsReferencesToNullAndUndoesThatWithTheStatement() {
    createFamily("ON DELETE SET NULL ON UPDATE SET NULL");
    sql.run("BEGIN", "INSERT INTO c VALUES (40, 3)", "DELETE FROM p WHERE id = 3");
    sql.fails(SqlError.DUPLICATE_KEY, "UPDATE p SET id = 9");
    sql.run("UPDATE p SET id = 9 WHERE id = 2", "COMMIT");
    assertRows("SELECT id FROM c WHERE pid IS NOT NULL ORDER BY id", "10", "11");
  }

  @Test
  void supportsCompositeUniqueParentKeysAndIgnoresPartlyNullReferences() {
    sql.run(
        "CREATE TABLE p (id INT PRIMARY KEY, a VARCHAR(4), b VARBINARY(4), UNIQUE (a, b))",
        "CREATE TABLE c (x VARCHAR(9), y VARBINARY(4), FOREIGN KEY (x, y) REFERENCES p (a, b) ON UPDATE CASCADE)",
        "INSERT INTO p VALUES (1, 'a', x'01'), (2, 'a', NULL)",
        "INSERT INTO c VALUES ('a', x'01'), ('none', NULL)");
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES ('a', x'02')");
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES ('too long', x'01')");
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES ('a       ', x'01')");
    sql.run("DELETE FROM p WHERE id = 2", "UPDATE p SET id = 5", "UPDATE p SET a = 'b'");
    sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM p");
    assertRows("SELECT x FROM c ORDER BY x", "b", "none");
  }

  @Test
  void cascadesThroughSelfReferencesAndCyclesUpToFifteenLevels() {
    String chain =
        IntStream.rangeClosed(1, 20)
            .mapToObj(i -> "(%d, %d)".formatted(i, Math.max(1, i - 1)))
            .collect(Collectors.joining(","));
    sql.run(
        "CREATE TABLE t (id INT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES t (id) ON DELETE CASCADE ON UPDATE CASCADE)",
        "INSERT INTO t VALUES " + chain);
    sql.fails(SqlError.CASCADE_TOO_DEEP, "DELETE FROM t WHERE id = 4");
    sql.run("DELETE FROM t WHERE id = 5", "UPDATE t SET id = 9 WHERE id = 1");
    assertRows("SELECT * FROM t ORDER BY id", "2|9", "3|2", "4|3", "9|9");
    sql.run("UPDATE t SET up = 4 WHERE id = 9", "DELETE FROM t WHERE id = 3");
    assertRows("SELECT * FROM t");
  }

  @Test
  void cascadesToMoreChildrenThanOnePage() {
    createFamily("ON DELETE CASCADE");
    sql.run("INSERT INTO c SELECT id + 100, 1 FROM range(300)", "DELETE FROM p WHERE id = 1");
    assertRows("SELECT id FROM c ORDER BY id", "20", "30");
  }

  @Test
  void seesAChildThatWasCommittedAfterTheSnapshot() {
    createFamily("");
    try (TestSession other = sql.another()) {
      sql.run("BEGIN");
      assertRows("SELECT count(*) FROM c", "4");
      other.run(
          "INSERT INTO c VALUES (40, 3)",
          "DELETE FROM c WHERE id = 20",
          "DELETE FROM p WHERE id = 2");
      sql.fails(SqlError.ROW_IS_REFERENCED, "DELETE FROM p WHERE id = 3");
      sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES (50, 2)");
    }
  }

  @Test
  void abortsADeleteThatIsOlderThanTheChildTable() {
    createFamily("");
    // The parent keeps its back-reference, and thus its schema version.
    sql.run("RENAME TABLE c TO kept");
    try (TestSession other = sql.another()) {
      other.run("BEGIN");
      other.rows("SELECT * FROM p");
      sql.run(
          "CREATE TABLE c (pid INT, FOREIGN KEY (pid) REFERENCES p (id))",
          "INSERT INTO c VALUES (3)");
      assertThatThrownBy(() -> other.run("DELETE FROM p WHERE id = 3", "COMMIT"))
          .hasMessageContaining("Retry");
    }
    assertRows("SELECT id FROM p WHERE id = 3", "3");
  }

  @Test
  void reportsAMissingParentOfARowWithAGeneratedKey() {
    createFamily("");
    sql.run(
        "CREATE TABLE a (id INT AUTO_INCREMENT PRIMARY KEY, pid INT, FOREIGN KEY (pid) REFERENCES p (id))");
    sql.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO a (pid) VALUES (9)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"id = 3", "id > 2"})
  void lockingReadOfAParentExcludesTheWritersOfItsChildren(String condition) {
    createFamily("ON DELETE CASCADE");
    String lock = "SELECT * FROM p WHERE " + condition + " FOR UPDATE";
    try (TestSession other = sql.another()) {
      other.run("SET innodb_lock_wait_timeout = 1", "BEGIN");
      sql.run("BEGIN", "UPDATE p SET n = 1 WHERE " + condition);
      other.run("INSERT INTO c VALUES (40, 3)");
      sql.run("SET innodb_lock_wait_timeout = 1");
      sql.fails(SqlError.LOCK_WAIT_TIMEOUT, lock);
      other.run("ROLLBACK");

      assertThat(sql.rows(lock)).hasSize(1);
      other.fails(SqlError.LOCK_WAIT_TIMEOUT, "INSERT INTO c VALUES (40, 3)");
      other.run("INSERT INTO c VALUES (41, 1)");
      sql.run("COMMIT");
      other.run("INSERT INTO c VALUES (40, 3)");
    }
  }
}
