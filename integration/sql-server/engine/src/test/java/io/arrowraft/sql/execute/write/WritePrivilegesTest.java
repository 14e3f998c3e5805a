package io.arrowraft.sql.execute.write;

import static io.arrowraft.sql.session.Privilege.DELETE;
import static io.arrowraft.sql.session.Privilege.INSERT;
import static io.arrowraft.sql.session.Privilege.SELECT;
import static io.arrowraft.sql.session.Privilege.UPDATE;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.testing.RestrictedUser;
import io.arrowraft.sql.testing.TestSession;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WritePrivilegesTest extends WriteFixture {
  @Test
  void eachStatementNeedsExactlyItsPrivilegesOnTheTarget() {
    sql.run("CREATE TABLE t (id INT PRIMARY KEY, a INT)");
    assertNeeds("INSERT INTO t VALUES (1, 1)", INSERT);
    assertNeeds("REPLACE INTO t VALUES (1, 1)", INSERT, DELETE);
    assertNeeds(
        "INSERT INTO t VALUES (1, 2) ON DUPLICATE KEY UPDATE a = VALUES(a)", INSERT, UPDATE);
    assertNeeds(
        "INSERT INTO t VALUES (1, 2) ON DUPLICATE KEY UPDATE a = a + 1", INSERT, UPDATE, SELECT);
    assertNeeds("INSERT INTO t SELECT id + 1, a FROM t", INSERT, SELECT);
    assertNeeds("UPDATE t SET a = 1", UPDATE);
    assertNeeds("UPDATE t SET a = a + 1", UPDATE, SELECT);
    assertNeeds("DELETE FROM t WHERE a = 1", DELETE, SELECT);
    assertNeeds("DELETE FROM t", DELETE);
  }

  @Test
  void aJoinedTableMustBeReadableAndNeedNotBeWritable() {
    sql.run(
        "CREATE TABLE t (a INT)", "CREATE TABLE readable (b INT)", "CREATE TABLE secret (b INT)");
    try (TestSession user =
        RestrictedUser.session(
            sql,
            (privilege, table) ->
                "t".equals(table) || ("readable".equals(table) && privilege == SELECT))) {
      user.run("UPDATE t, readable SET a = b");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "UPDATE t, readable SET b = a");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "DELETE t, readable FROM t, readable");
      user.fails(SqlError.TABLE_ACCESS_DENIED, "UPDATE t, secret SET a = b");
      user.fails(
          SqlError.TABLE_ACCESS_DENIED, "INSERT INTO t VALUES ((SELECT max(b) FROM secret))");
    }
  }

  /** The statement runs first, so that the rejections concern its cached plan. */
  private void assertNeeds(String statement, Privilege... needed) {
    try (TestSession user =
        RestrictedUser.session(sql, (privilege, table) -> List.of(needed).contains(privilege))) {
      user.run(statement);
    }
    for (Privilege missing : needed) {
      try (TestSession user =
          RestrictedUser.session(sql, (privilege, table) -> privilege != missing)) {
        user.fails(SqlError.TABLE_ACCESS_DENIED, statement);
      }
    }
  }
}
