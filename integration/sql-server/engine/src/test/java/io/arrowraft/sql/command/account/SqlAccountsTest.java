package io.arrowraft.sql.command.account;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.config.Configuration;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.EngineContext;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.DataType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each test starts and ends with a cluster whose only administrator is root, without a password.
 */
class SqlAccountsTest {
  private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();
  private static final InetAddress REMOTE = new InetSocketAddress("192.0.2.1", 1).getAddress();

  private final SqlAccounts accounts = SqlFixture.engine().accounts();
  private final TestSession root = SqlFixture.session();
  private final String namespace = root.namespace();

  @AfterEach
  void restoreUsers() {
    root.run("FLUSH PRIVILEGES", "ALTER USER root IDENTIFIED BY ''", "GRANT ALL ON *.* TO root");
    root.run("DROP USER IF EXISTS ann, bob");
    root.close();
  }

  private TestSession sessionOf(SqlUser user) {
    SqlEngine engine = root.engine();
    return new TestSession(engine, engine.open(user, Dialect.MYSQL, "test", () -> {}));
  }

  private void createTable(String name) {
    SqlFixture.database()
        .catalog()
        .createTable(
            TableDefinition.named(namespace + "." + name).column("id", DataType.INTEGER).build());
  }

  private static void assertDenied(SqlAccounts on, String user, String password, InetAddress from) {
    assertThat(
            assertThrows(SqlException.class, () -> on.authenticate(user, password, from)).error())
        .isEqualTo(SqlError.ACCESS_DENIED);
  }

  /** Returns the accounts of another server. */
  private static SqlAccounts otherServer(UnaryOperator<Configuration> change, LongSupplier clock) {
    EngineContext shared = SqlFixture.engine().context();
    return new SqlAccounts(
        new EngineContext(
            change.apply(shared.settings()),
            shared.location(),
            shared.client(),
            shared.meters(),
            shared.services()),
        clock);
  }

  private static Configuration refreshingEvery(Configuration settings, long millis) {
    return settings.with(SqlSettings.ACCOUNTS_REFRESH_INTERVAL, Duration.ofMillis(millis));
  }

  @Test
  void hidesStoredValuesInCheckViolationFromUserWithoutSelect() {
    root.run(
        "CREATE TABLE pay (id INT PRIMARY KEY, bonus INT, salary INT, CHECK (bonus < salary))",
        "INSERT INTO pay VALUES (1, 0, 98765)",
        "CREATE USER ann IDENTIFIED BY 'pw'",
        "GRANT UPDATE ON pay TO ann");
    String update = "UPDATE " + namespace + ".pay SET bonus = 1000000";

    assertThat(root.fails(SqlError.CHECK_VIOLATED, update)).contains("98765");
    try (TestSession ann = sessionOf(accounts.authenticate("ann", "pw", LOCAL))) {
      assertThat(ann.fails(SqlError.CHECK_VIOLATED, update)).doesNotContain("98765");
    }
  }

  @Test
  void rejectsAnExclusiveLockOnATableThatTheUserCanOnlyRead() {
    createTable("own");
    createTable("other");
    root.run("CREATE USER ann", "GRANT ALL ON own TO ann", "GRANT SELECT ON other TO ann");
    try (TestSession ann = sessionOf(accounts.authenticate("ann", "", LOCAL))) {
      ann.run("USE " + namespace, "LOCK TABLES other READ");
      ann.fails(SqlError.TABLE_ACCESS_DENIED, "LOCK TABLES own WRITE, other READ");
    }
  }

  @Test
  void explainAnalyzeRequiresThePrivilegesOfItsStatement() {
    createTable("other");
    root.run("CREATE USER ann", "GRANT SELECT ON other TO ann");
    try (TestSession ann = sessionOf(accounts.authenticate("ann", "", LOCAL))) {
      ann.run("USE " + namespace);
      assertThat(ann.rows("EXPLAIN ANALYZE SELECT * FROM other")).isNotEmpty();
      ann.fails(SqlError.TABLE_ACCESS_DENIED, "EXPLAIN ANALYZE DELETE FROM other");
    }
  }

  @Test
  void grantsApplyByClusterNamespaceAndTableToExistingLogins() {
    createTable("Orders");
    root.run("CREATE USER 'ann'@'%' IDENTIFIED WITH caching_sha2_password BY 'pw'");
    SqlUser ann = accounts.authenticate("ann", "pw", REMOTE);
    assertThat(ann.canSee(namespace, null)).isFalse();

    root.run("GRANT SELECT, UPDATE ON TABLE orders TO ann@'%'");
    assertThat(ann.has(Privilege.UPDATE, namespace, "Orders")).isTrue();
    assertThat(ann.has(Privilege.DELETE, namespace, "Orders")).isFalse();
    assertThat(ann.has(Privilege.UPDATE, namespace, "other")).isFalse();
    assertThat(ann.has(Privilege.UPDATE, namespace, null)).isFalse();
    assertThat(ann.canSee(namespace, null)).isTrue();
    assertThat(ann.canSee(namespace, "other")).isFalse();

    root.run("GRANT ALL PRIVILEGES ON future.* TO ann", "GRANT INSERT ON *.* TO ann");
    assertThat(ann.has(Privilege.DROP, "future", "any")).isTrue();
    assertThat(ann.has(Privilege.DROP, null, null)).isFalse();
    assertThat(ann.has(Privilege.INSERT, "any", "any")).isTrue();
    assertThat(ann.has(Privilege.ADMIN, null, null)).isFalse();

    root.run("REVOKE UPDATE ON ORDERS FROM ann");
    root.fails(SqlError.NO_SUCH_GRANT, "REVOKE INSERT ON orders FROM ann");
    assertThat(root.rows("SHOW GRANTS FOR ann"))
        .containsExactly(
            "GRANT INSERT ON *.* TO `ann`@`%`",
            "GRANT SELECT ON `" + namespace + "`.`Orders` TO `ann`@`%`",
            "GRANT ALL PRIVILEGES ON `future`.* TO `ann`@`%`");
    root.run("REVOKE ALL PRIVILEGES, GRANT OPTION FROM ann");
    assertThat(root.rows("SHOW GRANTS FOR ann")).containsExactly("GRANT USAGE ON *.* TO `ann`@`%`");
  }

  @Test
  void aRecreatedUserGivesNothingToTheLoginsOfTheDroppedOne() {
    root.run("CREATE USER ann");
    SqlUser dropped = accounts.authenticate("ann", "", LOCAL);
    root.run("DROP USER ann", "CREATE USER ann", "GRANT ALL ON *.* TO ann WITH GRANT OPTION");
    assertThat(dropped.has(Privilege.SELECT, "a", "b")).isFalse();
    try (TestSession session = sessionOf(dropped)) {
      session.fails(SqlError.ACCESS_DENIED, "SET PASSWORD = 'taken over'");
    }
  }

  @Test
  void usersChangeOnlyTheirOwnPassword() {
    root.run("CREATE USER ann IDENTIFIED BY 'old'");
    try (TestSession ann = sessionOf(accounts.authenticate("ann", "old", REMOTE))) {
      for (String sql :
          List.of(
              "CREATE USER bob",
              "DROP USER ann",
              "SET PASSWORD FOR root = 'x'",
              "ALTER USER ann IDENTIFIED BY 'x', root IDENTIFIED BY 'x'",
              "GRANT SELECT ON *.* TO ann",
              "REVOKE SELECT ON *.* FROM root",
              "SHOW GRANTS FOR nobody",
              "SHOW USERS")) {
        ann.fails(SqlError.PRIVILEGE_REQUIRED, sql);
      }
      ann.run("ALTER USER USER() IDENTIFIED BY 'new'");
    }
    assertDenied(accounts, "ann", "old", LOCAL);
    assertDenied(accounts, "ann", "", LOCAL);
    assertThat(accounts.authenticate("ann", "new", LOCAL).name()).isEqualTo("ann");
  }

  @Test
  void aStatementChangesAllItsUsersOrNoneAndKeepsAnAdministrator() {
    root.fails(SqlError.USER_OPERATION_FAILED, "CREATE USER ann, root");
    root.fails(SqlError.USER_OPERATION_FAILED, "DROP USER root");
    root.fails(SqlError.USER_OPERATION_FAILED, "REVOKE ADMIN ON *.* FROM root");
    root.fails(SqlError.USER_OPERATION_FAILED, "GRANT SELECT ON *.* TO ann");
    root.run("CREATE USER IF NOT EXISTS ann, root IDENTIFIED BY 'ignored'");
    root.run("GRANT ADMIN ON *.* TO ann", "REVOKE ADMIN ON *.* FROM root");
    assertThat(root.rows("SHOW USERS")).contains("ann", "root");
    assertThat(accounts.authenticate("root", "", LOCAL).has(Privilege.ADMIN, null, null)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          UNSUPPORTED      | CREATE USER ann@localhost IDENTIFIED BY 'hunter2'
          UNSUPPORTED      | CREATE USER 'ann'@'10.%' IDENTIFIED BY 'hunter2'
          UNSUPPORTED      | CREATE USER ann IDENTIFIED WITH mysql_native_password BY 'hunter2'
          SYNTAX           | CREATE USER ann IDENTIFIED BY 'hunter2' REQUIRE SSL
          SYNTAX           | CREATE USER ann IDENTIFIED BY hunter2
          SYNTAX           | CREATE USER ann IDENTIFIED BY 'hunter2
          SYNTAX           | CREATE USER ann PASSWORD 'hunter2'
          SYNTAX           | CREAT USER ann IDENTIFIED BY 'hunter2'
          SYNTAX           | SET PASSWORD = PASSWORD('hunter2')
          SYNTAX           | GRANT ALL ON *.* TO root IDENTIFIED BY 'hunter2'
          UNSUPPORTED      | GRANT SELECT (id) ON t TO root
          UNSUPPORTED      | GRANT SELECT ON `a%`.* TO root
          UNSUPPORTED      | GRANT SELECT ON a.* TO root WITH GRANT OPTION
          INVALID_ARGUMENT | GRANT ADMIN ON a.* TO root
          UNKNOWN_TABLE    | GRANT SELECT ON missing TO root
          """)
  void rejectsWhatItCannotEnforceWithoutQuotingThePassword(SqlError error, String sql) {
    assertThat(root.fails(error, sql)).doesNotContain("hunter2");
  }

  @Test
  void anotherServerSeesChangesAndForgetsTheOldPassword() throws InterruptedException {
    root.run("CREATE USER ann IDENTIFIED BY 'old'");
    try (SqlAccounts other = otherServer(all -> refreshingEvery(all, 10), System::nanoTime)) {
      SqlUser ann = other.authenticate("ann", "old", REMOTE);
      root.run("SET PASSWORD FOR ann = 'new'", "GRANT SELECT ON *.* TO ann");
      await("the grant").until(() -> ann.has(Privilege.SELECT, null, null));
      assertDenied(other, "ann", "old", REMOTE);
      other.authenticate("ann", "new", REMOTE);
    }
  }

  @Test
  void anOutdatedCacheFailsClosedAndCannotUndoARevocation() {
    AtomicLong clock = new AtomicLong();
    root.run("CREATE USER ann", "GRANT ADMIN ON *.* TO ann");
    try (SqlAccounts other = otherServer(all -> refreshingEvery(all, 60_000), clock::get);
        TestSession ann = sessionOf(other.authenticate("ann", "", LOCAL))) {
      root.run("REVOKE ADMIN ON *.* FROM ann");
      ann.fails(SqlError.PRIVILEGE_REQUIRED, "GRANT ADMIN ON *.* TO ann");
      clock.addAndGet(Duration.ofSeconds(31).toNanos());
      ann.fails(SqlError.CLUSTER_UNAVAILABLE, "SHOW USERS");
      assertThatThrownBy(() -> other.authenticate("root", "", LOCAL))
          .hasMessageContaining("Cannot check privileges");
    }
  }

  @Test
  void rootNeedsAPasswordForRemoteAccess(@TempDir Path directory) throws IOException {
    accounts.requireSafeToListen(LOCAL);
    assertThatThrownBy(() -> accounts.requireSafeToListen(REMOTE))
        .hasMessageContaining("ALTER USER");
    assertDenied(accounts, "root", "", REMOTE);

    Path file = directory.resolve("password");
    for (String content : List.of("first\n", "does not replace the first")) {
      Files.writeString(file, content);
      try (SqlAccounts started =
          otherServer(all -> all.with(SqlSettings.ROOT_PASSWORD_FILE, file.toString()), () -> 0)) {
        started.requireSafeToListen(REMOTE);
        started.authenticate("root", "first", REMOTE);
        assertDenied(started, "root", "", LOCAL);
      }
    }
  }
}
