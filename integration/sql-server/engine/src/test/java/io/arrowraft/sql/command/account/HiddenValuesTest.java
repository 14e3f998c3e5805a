package io.arrowraft.sql.command.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.testing.RestrictedUser;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class HiddenValuesTest {
  private record WithoutSelect(String name) implements SqlUser {
    @Override
    public boolean has(Privilege privilege, String namespace, String table) {
      return privilege != Privilege.SELECT;
    }

    @Override
    public boolean canSee(String namespace, String table) {
      return true;
    }
  }

  @Test
  void errorsDoNotShowRowsToAUserWithoutSelect() {
    try (TestSession root = SqlFixture.session();
        TestSession user =
            new TestSession(
                root.engine(),
                root.engine().open(new WithoutSelect("u"), Dialect.MYSQL, "test", () -> {}))) {
      root.run("CREATE TABLE t (id INT PRIMARY KEY, s TEXT)", "INSERT INTO t VALUES (1, 'secret')");
      user.session().use(root.namespace());
      String upsert = "INSERT INTO t VALUES (1, 'x') ON DUPLICATE KEY UPDATE s = ";
      user.fails(SqlError.TABLE_ACCESS_DENIED, upsert + "raise_error(s)");
      user.run("SET arrowraft_dialect = 'spark'");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "UPDATE t SET s = raise_error(IDENTIFIER('s'))");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "UPDATE t SET s = raise_error(to_json(struct(*)))");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "UPDATE t SET id = IDENTIFIER('s' || '')");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "UPDATE t SET id = (SELECT s)");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "DELETE FROM t WHERE s = 'secret'");
      user.run("UPDATE t SET id = 2 - 1");
      user.run("SET arrowraft_dialect = DEFAULT");
      assertThat(user.fails(SqlError.CHECK_VIOLATED, "ALTER TABLE t ADD CHECK (s = '')"))
          .doesNotContain("secret");
      user.run(upsert + "VALUES(s)");
      assertThat(root.rows("SELECT s FROM t")).containsExactly("x");
    }
  }

  @Test
  void constraintErrorsAndWarningsShowStoredValuesOnlyToAUserWithSelect() {
    try (TestSession root = SqlFixture.session();
        TestSession user =
            RestrictedUser.session(root, (privilege, table) -> privilege != Privilege.SELECT)) {
      root.run(
          "CREATE TABLE p (id INT PRIMARY KEY, a INT, s INT, n INT, g INT AS (s * a) STORED, UNIQUE KEY u (s, a))",
          "CREATE TABLE c (id INT PRIMARY KEY, s INT, a INT, FOREIGN KEY (s, a) REFERENCES p (s, a))",
          "INSERT INTO p (id, a, s) VALUES (771, 1, 98765), (772, 2, 98765)",
          "INSERT INTO c VALUES (1, 98765, 2)");
      Map<String, SqlError> statements = new LinkedHashMap<>();
      statements.put("UPDATE p SET a = 2", SqlError.DUPLICATE_KEY);
      statements.put("INSERT INTO p (id, a, s) VALUES (3, 1, 98765)", SqlError.DUPLICATE_KEY);
      statements.put(
          "INSERT INTO p (id) VALUES (771) ON DUPLICATE KEY UPDATE a = 2", SqlError.DUPLICATE_KEY);
      statements.put("UPDATE c SET a = 9", SqlError.NO_REFERENCED_ROW);
      statements.put("DELETE FROM p", SqlError.ROW_IS_REFERENCED);
      statements.put("REPLACE INTO p (id) VALUES (772)", SqlError.ROW_IS_REFERENCED);
      statements.put("ALTER TABLE p ADD UNIQUE (s)", SqlError.DUPLICATE_KEY);
      statements.forEach(
          (statement, error) -> {
            assertThat(root.fails(error, statement)).contains("98765");
            assertThat(user.fails(error, statement)).doesNotContain("98765");
            assertThat(user.rows("SHOW WARNINGS")).noneMatch(row -> row.contains("98765"));
          });
      for (String statement :
          List.of(
              "UPDATE p SET a = 1000000",
              "ALTER TABLE p MODIFY n INT NOT NULL",
              "ALTER TABLE p MODIFY s SMALLINT",
              "ALTER TABLE p ADD h TINYINT AS (s) STORED",
              "ALTER TABLE p ADD FOREIGN KEY (s) REFERENCES c (id)")) {
        assertThatThrownBy(() -> user.run(statement))
            .message()
            .doesNotContain("98765", "771", "772");
      }
      assertThat(user.fails(SqlError.DUPLICATE_KEY, "UPDATE p SET a = 2"))
          .startsWith("Duplicate entry '?' for key 'p.u'");
      for (String statement :
          List.of(
              "UPDATE IGNORE p SET a = 2",
              "INSERT IGNORE INTO p (id, a, s) VALUES (3, 1, 98765)")) {
        user.run(statement);
        assertThat(user.rows("SHOW WARNINGS"))
            .singleElement()
            .asString()
            .contains("p.u")
            .doesNotContain("98765");
      }
      assertThat(user.fails(SqlError.NO_REFERENCED_ROW, "INSERT INTO c VALUES (2, 44, 55)"))
          .contains("44, 55");
    }
  }

  @Test
  void cascadeAndLockErrorsDoNotShowTheRowsOfAnotherTable() {
    try (TestSession root = SqlFixture.session();
        TestSession user = RestrictedUser.session(root, (privilege, table) -> "p".equals(table))) {
      root.run(
          "CREATE TABLE p (id INT PRIMARY KEY)",
          "CREATE TABLE c (id VARCHAR(9) PRIMARY KEY, p INT, s INT, CHECK (p < s), FOREIGN KEY (p) REFERENCES p (id) ON UPDATE CASCADE)",
          "INSERT INTO p VALUES (1)",
          "INSERT INTO c VALUES ('secret', 1, 98765)");
      assertThat(user.fails(SqlError.CHECK_VIOLATED, "UPDATE p SET id = 100000"))
          .doesNotContain("98765");
      root.run("BEGIN", "UPDATE c SET s = 5");
      user.run("SET innodb_lock_wait_timeout = 1");
      assertThat(user.fails(SqlError.LOCK_WAIT_TIMEOUT, "UPDATE p SET id = 2"))
          .matches("Lock wait timeout exceeded; try restarting transaction\\.\\D+");
    }
  }
}
