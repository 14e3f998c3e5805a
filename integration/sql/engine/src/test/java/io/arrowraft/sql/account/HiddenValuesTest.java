package io.arrowraft.sql.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.sql.text.Dialect;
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
      user.fails(SqlError.TABLE_ACCESS_DENIED, upsert + "raise_error(IDENTIFIER('s'))");
      user.fails(SqlError.TABLE_ACCESS_DENIED, upsert + "raise_error(to_json(struct(*)))");
      assertThat(user.fails(SqlError.CHECK_VIOLATED, "ALTER TABLE t ADD CHECK (s = '')"))
          .doesNotContain("secret");
      user.run(upsert + "VALUES(s)");
      assertThat(root.rows("SELECT s FROM t")).containsExactly("x");
    }
  }
}
