package io.arrowraft.sql.execute.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what a writing statement reads while other transactions commit. */
class SourceReadsTest {
  private static final String ARCHIVE = "INSERT INTO archive SELECT id, v FROM k WHERE v > 0";
  private static final String DELETE = "DELETE FROM k WHERE v > 0";

  private static TestSession sql;
  private static TestSession other;

  @BeforeAll
  static void create() {
    sql = SqlFixture.session();
    other = sql.another();
    sql.run(
        "CREATE TABLE k (id INT PRIMARY KEY, v INT, state INT, KEY (state))",
        "CREATE TABLE part (id INT PRIMARY KEY, k INT, FOREIGN KEY (k) REFERENCES k (id) ON DELETE CASCADE)",
        "CREATE TABLE archive (id INT PRIMARY KEY, v INT)",
        "CREATE TABLE done (id INT PRIMARY KEY)",
        "CREATE VIEW total AS SELECT sum(v) AS v FROM k");
  }

  @BeforeEach
  void fill() {
    sql.run("DELETE FROM k", "DELETE FROM archive", "DELETE FROM done");
    sql.run("INSERT INTO k VALUES (1, 1, 1), (2, 0, 0)");
  }

  @AfterEach
  void reset() {
    sql.session().reset();
  }

  @AfterAll
  static void close() {
    sql.close();
    other.close();
  }

  private static void begin(String level) {
    sql.run("SET TRANSACTION ISOLATION LEVEL " + level, "BEGIN");
    sql.rows("SELECT * FROM k");
  }

  @ParameterizedTest
  @CsvSource({"REPEATABLE READ, local", "REPEATABLE READ, coprocessor", "READ COMMITTED, auto"})
  void everyReadOfAWritingStatementSeesTheLatestCommit(String level, String route) {
    String sum = "(SELECT sum(v) FROM k)";
    sql.run("INSERT INTO archive VALUES (0, 0)", "SET arrowraft_route = '" + route + "'");
    begin(level);
    int expected = 1;
    for (String statement :
        List.of(
            "REPLACE INTO archive SELECT 0, sum(v) FROM k",
            "REPLACE INTO archive SELECT 0, v FROM total",
            "REPLACE INTO archive WITH s AS " + sum + " SELECT 0, s.* FROM s",
            "REPLACE INTO archive SELECT 0, sum(a.v) FROM k a JOIN k b ON a.id = b.id",
            "REPLACE INTO archive VALUES (0, " + sum + ")",
            "REPLACE INTO archive SET id = 0, v = " + sum,
            "INSERT INTO archive VALUES (0, 0) ON DUPLICATE KEY UPDATE v = " + sum,
            "INSERT INTO archive SELECT 0, sum(v) FROM k ON DUPLICATE KEY UPDATE v = VALUES(v)",
            "UPDATE archive SET v = " + sum + " WHERE id = 0",
            "UPDATE archive SET v = v + 1 WHERE v < " + sum,
            "UPDATE archive a, total t SET a.v = t.v")) {
      other.run("UPDATE k SET v = v + 1 WHERE id = 1");
      sql.run(statement);
      assertThat(sql.rows("SELECT v FROM archive FOR UPDATE"))
          .as(statement)
          .containsExactly(Integer.toString(++expected));
    }
    assertThat(sql.rows("SELECT v FROM total"))
        .containsExactly(level.equals("READ COMMITTED") ? Integer.toString(expected) : "1");
  }

  @Test
  void archivesARowThatWasCommittedAfterTheSnapshot() {
    begin("REPEATABLE READ");
    other.run("INSERT INTO k VALUES (3, 3, 1)");
    sql.run(ARCHIVE, DELETE, "COMMIT");
    assertThat(sql.rows("SELECT * FROM archive")).containsExactly("1|1", "3|3");
    assertThat(sql.rows("SELECT id FROM k")).containsExactly("2");
  }

  @Test
  void createTableAsSelectReadsTheLatestRows() {
    begin("REPEATABLE READ");
    other.run("INSERT INTO k VALUES (3, 3, 1)");
    assertThat(sql.run("CREATE TABLE copy AS SELECT * FROM k").affectedRows()).isEqualTo(3);
  }

  @Test
  void failsInsteadOfReadingASourceThatWasReplacedAfterTheSnapshot() {
    sql.run("CREATE TABLE source (id INT PRIMARY KEY)", "INSERT INTO source VALUES (1)");
    begin("REPEATABLE READ");
    other.run("TRUNCATE source");
    sql.fails(SqlError.DEADLOCK, "INSERT INTO done SELECT id FROM source");
  }

  @Test
  void failsIfTheSourceThatTheStoresScannedChanges() {
    sql.run("SET arrowraft_route = 'coprocessor'");
    assertConflict(ARCHIVE, "INSERT INTO k VALUES (3, 3, 1)", DELETE);
  }

  @Test
  void failsIfAnotherTransactionChangesTheSourceBetweenTwoStatements() {
    assertConflict(ARCHIVE, "INSERT INTO k VALUES (3, 3, 1)", DELETE);
    assertConflict(ARCHIVE + " FOR UPDATE", "INSERT INTO k VALUES (3, 3, 1)", DELETE);
    assertConflict(ARCHIVE, "UPDATE k SET v = 5 WHERE id = 1", DELETE);
    assertConflict(ARCHIVE, "UPDATE k SET v = 5 WHERE id = 2", DELETE);
    assertConflict(ARCHIVE, "UPDATE k SET v = 0 WHERE id = 1", DELETE);
    assertConflict(ARCHIVE, "DELETE FROM k WHERE id = 1", DELETE);
    assertConflict(ARCHIVE, "INSERT INTO k VALUES (3, 3, 1)", "UPDATE k SET v = 0 WHERE v > 0");
    assertConflict(ARCHIVE, "UPDATE k SET v = 5 WHERE id = 1", "REPLACE INTO k VALUES (1, 0, 0)");
    assertConflict(
        "INSERT INTO archive SELECT id, v FROM k WHERE state = 1",
        "UPDATE k SET state = 2 WHERE id = 1",
        "DELETE FROM k WHERE id IN (SELECT id FROM archive)");
    assertConflict(
        "INSERT INTO archive SELECT id, v FROM k JOIN done USING (id)",
        "INSERT INTO done VALUES (1)",
        "DELETE k FROM k JOIN done ON k.id = done.id");
    assertConflict(
        "INSERT INTO archive SELECT * FROM part WHERE k = 1",
        "INSERT INTO part VALUES (7, 1)",
        "DELETE FROM k WHERE id = 1");
  }

  @Test
  void failsIfAChangedSubquerySelectsARowThatWasNotLookedUpBefore() {
    String condition = " FROM k WHERE id IN (SELECT id FROM done)";
    String archive = "INSERT INTO archive SELECT id, v" + condition;
    assertConflict(archive, "INSERT INTO done VALUES (2)", "DELETE" + condition);
    String last = " FROM k WHERE id = (SELECT max(id) FROM done)";
    assertConflict(
        "INSERT INTO archive SELECT id, v" + last, "INSERT INTO done VALUES (2)", "DELETE" + last);

    fill();
    sql.run("INSERT INTO done VALUES (1)", "BEGIN", archive);
    other.run("INSERT INTO done VALUES (9)", "UPDATE k SET v = 3 WHERE id = 2");
    assertThat(sql.run("DELETE" + condition).affectedRows()).isOne();
  }

  @Test
  void failsIfTheSourceOfAnUpdateChangesBeforeItIsDeleted() {
    sql.run("INSERT INTO archive VALUES (0, 0)", "BEGIN");
    sql.run("UPDATE archive SET v = v + (SELECT sum(v) FROM k)");
    other.run("INSERT INTO k VALUES (3, 3, 1)");
    sql.fails(SqlError.DEADLOCK, "DELETE FROM k");
  }

  private void assertConflict(String first, String between, String second) {
    fill();
    sql.run("BEGIN", first);
    other.run(between);
    sql.fails(SqlError.DEADLOCK, second);
    assertThat(sql.session().inTransaction()).isFalse();
    assertThat(sql.rows("SELECT * FROM archive")).isEmpty();
    sql.run("BEGIN", first, second, "COMMIT");
  }

  @Test
  void acceptsChangesOfRowsThatOnlyOneOfTheStatementsUses() {
    sql.run("BEGIN", ARCHIVE);
    other.run("INSERT INTO k VALUES (3, 0, 0)", "UPDATE k SET state = 5 WHERE id = 2");
    sql.run(DELETE, "COMMIT");

    sql.run("BEGIN", "INSERT INTO archive SELECT id, v FROM k WHERE id = 2");
    other.run("UPDATE k SET v = 7 WHERE id = 3", "INSERT INTO k VALUES (4, 4, 0)");
    sql.run("UPDATE k SET v = v + 1", "UPDATE k SET state = 0 ORDER BY rand() LIMIT 1", "COMMIT");
    assertThat(sql.rows("SELECT id, v FROM k")).containsExactly("2|1", "3|8", "4|5");
  }

  @Test
  void acceptsChangesOutsideTheScannedRangeOfAnIndex() {
    sql.run("BEGIN", "INSERT INTO archive SELECT id, v FROM k WHERE state = 1");
    other.run("UPDATE k SET v = 7 WHERE id = 2", "INSERT INTO k VALUES (3, 3, 2), (4, 4, 2)");
    sql.run("UPDATE k SET v = v + 1 WHERE id = 2", "DELETE FROM k WHERE id = 4");
    sql.run("INSERT INTO archive SELECT id, v FROM k WHERE state = 2");
    other.run("INSERT INTO k VALUES (5, 5, 3)");
    sql.run("DELETE FROM k WHERE state > 0", "COMMIT");
    assertThat(sql.rows("SELECT id, v FROM k")).containsExactly("2|8");
  }

  @Test
  void failsIfARowEntersLeavesOrChangesInTheScannedRangeOfAnIndex() {
    String archive = "INSERT INTO archive SELECT id, v FROM k WHERE state = 1";
    String delete = "DELETE FROM k WHERE state = 1";
    for (String change :
        List.of(
            "INSERT INTO k VALUES (3, 3, 1)",
            "UPDATE k SET state = 1 WHERE id = 2",
            "UPDATE k SET state = NULL WHERE id = 1",
            "UPDATE k SET v = 5 WHERE id = 1",
            "DELETE FROM k WHERE id = 1")) {
      assertConflict(archive, change, delete);
    }

    fill();
    sql.run("BEGIN", archive);
    other.run("UPDATE k SET state = 2 WHERE id = 2");
    sql.run("INSERT INTO archive SELECT id, v FROM k WHERE state = 2");
    other.run("UPDATE k SET state = 3 WHERE id = 2");
    sql.fails(SqlError.DEADLOCK, "DELETE FROM k WHERE state = 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "coprocessor"})
  void readsButDoesNotWriteASourceThatHasGainedAColumn(String route) {
    String source = "source_" + route;
    sql.run("CREATE TABLE " + source + " (id INT PRIMARY KEY, v INT)");
    sql.run("SET arrowraft_route = '" + route + "'");
    begin("REPEATABLE READ");
    other.run(
        "ALTER TABLE " + source + " ADD COLUMN w INT",
        "INSERT INTO " + source + " VALUES (1, 2, 3)");
    sql.run("INSERT INTO archive SELECT id, v FROM " + source);
    assertThat(sql.rows("SELECT * FROM archive")).containsExactly("1|2");
    sql.fails(SqlError.DEADLOCK, "DELETE FROM " + source);

    sql.run("SET arrowraft_route = 'local'");
    begin("REPEATABLE READ");
    other.run("ALTER TABLE " + source + " DROP COLUMN v");
    sql.fails(SqlError.DEADLOCK, "INSERT INTO archive SELECT id, v FROM " + source);
  }

  @Test
  void acceptsChangesBetweenUpdatesAndAtReadCommitted() {
    sql.run("BEGIN", "UPDATE k SET v = v + 1 WHERE state = 1");
    other.run("UPDATE k SET v = 5 WHERE id = 2");
    sql.run("UPDATE k SET v = v + 1 WHERE state = 0", "COMMIT");

    begin("READ COMMITTED");
    sql.run(ARCHIVE);
    other.run("UPDATE k SET v = 9 WHERE id = 1");
    assertThat(sql.run(DELETE).affectedRows()).isEqualTo(2);
  }
}
