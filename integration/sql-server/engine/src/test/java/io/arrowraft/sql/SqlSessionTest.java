package io.arrowraft.sql;

import static io.arrowraft.sql.error.SqlError.DEADLOCK;
import static io.arrowraft.sql.error.SqlError.DIVISION_BY_ZERO;
import static io.arrowraft.sql.error.SqlError.DUPLICATE_KEY;
import static io.arrowraft.sql.error.SqlError.INTERRUPTED;
import static io.arrowraft.sql.error.SqlError.INVALID_VARIABLE_VALUE;
import static io.arrowraft.sql.error.SqlError.LOCK_WAIT_TIMEOUT;
import static io.arrowraft.sql.error.SqlError.READ_ONLY_TRANSACTION;
import static io.arrowraft.sql.error.SqlError.SESSION_CLOSED;
import static io.arrowraft.sql.error.SqlError.STATEMENT_TIMEOUT;
import static io.arrowraft.sql.error.SqlError.SYNTAX;
import static io.arrowraft.sql.error.SqlError.TRANSACTION_IN_PROGRESS;
import static io.arrowraft.sql.error.SqlError.UNKNOWN_SAVEPOINT;
import static io.arrowraft.sql.error.SqlError.UNKNOWN_VARIABLE;
import static io.arrowraft.sql.error.SqlError.UNSUPPORTED;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.config.Configuration;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.TableName;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests transactions, variables, timeouts and cancellation through SQL. */
class SqlSessionTest {
  private final TestSession first = SqlFixture.session();
  private final TestSession second = first.another();
  private final ExecutorService background = Executors.newCachedThreadPool();

  @BeforeEach
  void createTable() {
    first.run(
        "CREATE TABLE t (id INT PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, 10), (2, 20)");
  }

  @AfterEach
  void close() {
    background.shutdownNow();
    first.close();
    second.close();
  }

  private static List<String> table(TestSession session) {
    return session.rows("SELECT * FROM t ORDER BY id");
  }

  private void awaitRunning(TestSession session) {
    try (TestSession observer = first.another()) {
      String running = session.session().state().id() + "\\|.*\\|Query\\|.*";
      await("the statement to run")
          .until(
              () ->
                  observer.rows("SHOW PROCESSLIST").stream().anyMatch(row -> row.matches(running)));
    }
  }

  @Test
  void showsWritesToOtherSessionsOnlyAfterCommit() {
    first.run("BEGIN", "UPDATE t SET v = 11 WHERE id = 1", "DELETE FROM t WHERE id = 2");
    assertThat(table(first)).containsExactly("1|11");
    assertThat(table(second)).containsExactly("1|10", "2|20");
    first.run("COMMIT");
    assertThat(table(second)).containsExactly("1|11");
  }

  @Test
  void findsSnapshotRowsByUniqueIndexAfterWritingNewerRowsWithTheirKeys() {
    first.run(
        "CREATE TABLE u (id INT PRIMARY KEY, k INT, v INT, UNIQUE KEY (k))",
        "INSERT INTO u VALUES (1, 1, 0), (2, 2, 0), (3, 3, 0), (4, 4, 0)",
        "BEGIN");
    first.rows("SELECT * FROM u");
    second.run("UPDATE u SET k = k + 10 WHERE id < 4", "INSERT INTO u VALUES (5, 1, 0), (6, 2, 0)");
    first.run(
        "UPDATE u SET k = 20 WHERE id = 5",
        "UPDATE u SET k = 1 WHERE id = 6",
        "INSERT INTO u VALUES (7, 3, 0)",
        "UPDATE u SET v = 1 WHERE id = 4");

    assertThat(first.rows("SELECT id FROM u WHERE k = 1")).containsExactlyInAnyOrder("1", "6");
    for (String condition : List.of("= 2", "= 3", "= 4", "IN (1, 2, 3, 4)", "BETWEEN 1 AND 30")) {
      assertThat(first.rows("SELECT * FROM u WHERE k " + condition))
          .as(condition)
          .containsExactlyInAnyOrderElementsOf(
              first.rows("SELECT * FROM u WHERE abs(k) " + condition));
    }
    assertThat(first.rows("SELECT k FROM u WHERE k < 9 ORDER BY k DESC LIMIT 4"))
        .containsExactly("4", "3", "3", "2");
    assertThat(first.rows("SELECT k FROM u WHERE k > 0 ORDER BY k LIMIT 3"))
        .containsExactly("1", "1", "2");
  }

  @Test
  void keepsSnapshotOfFirstReadInRepeatableRead() {
    first.run("BEGIN");
    second.run("UPDATE t SET v = 11 WHERE id = 1");
    assertThat(table(first)).containsExactly("1|11", "2|20");
    second.run("UPDATE t SET v = 12 WHERE id = 1");
    assertThat(table(first)).containsExactly("1|11", "2|20");
    first.run("UPDATE t SET v = v + 1 WHERE id = 1");
    assertThat(table(first)).containsExactly("1|13", "2|20");
  }

  @Test
  void seesLatestCommitsAndOwnWritesInReadCommitted() {
    first.run("SET TRANSACTION ISOLATION LEVEL READ COMMITTED", "BEGIN");
    table(first);
    second.run("UPDATE t SET v = 11 WHERE id = 1");
    assertThat(table(first)).containsExactly("1|11", "2|20");
    first.run("UPDATE t SET v = 21 WHERE id = 2");
    second.run("UPDATE t SET v = 12 WHERE id = 1");
    assertThat(table(first)).containsExactly("1|12", "2|21");

    first.run("COMMIT", "START TRANSACTION WITH CONSISTENT SNAPSHOT");
    second.run("DELETE FROM t");
    assertThat(table(first)).as("the level applied to one transaction").hasSize(2);
  }

  @Test
  void undoesOnlyTheFailedStatement() {
    first.run("BEGIN", "INSERT INTO t VALUES (3, 30)");
    first.fails(DUPLICATE_KEY, "INSERT INTO t VALUES (4, 40), (1, 0)");
    first.fails(DIVISION_BY_ZERO, "UPDATE t SET v = 100 DIV (3 - id)");
    first.fails(SYNTAX, "SELEC 1");
    first.run("COMMIT");
    assertThat(table(second)).containsExactly("1|10", "2|20", "3|30");
  }

  @Test
  void rollsBackToSavepointsSetBeforeAndAfterTheFirstWrite() {
    first.run(
        "BEGIN",
        "SAVEPOINT a",
        "DELETE FROM t WHERE id = 1",
        "SAVEPOINT b",
        "DELETE FROM t",
        "ROLLBACK TO B");
    assertThat(table(first)).containsExactly("2|20");
    first.run(
        "ROLLBACK TO SAVEPOINT a",
        "INSERT INTO t VALUES (3, 30)",
        "ROLLBACK TO a",
        "RELEASE SAVEPOINT a");
    first.fails(UNKNOWN_SAVEPOINT, "ROLLBACK TO b");
    first.run("INSERT INTO t VALUES (4, 40)", "COMMIT");
    assertThat(table(second)).containsExactly("1|10", "2|20", "4|40");
  }

  @Test
  void commitsWhenAutocommitIsEnabledAndBeforeDdl() {
    first.run("SET autocommit = OFF", "DELETE FROM t WHERE id = 1");
    assertThat(first.session().inTransaction()).isTrue();
    first.run("CREATE TABLE u (id INT)");
    assertThat(first.session().inTransaction()).isFalse();
    first.run("DELETE FROM t WHERE id = 2");
    assertThat(table(second)).containsExactly("2|20");
    first.run("SET @@session.autocommit = 1");
    assertThat(table(second)).isEmpty();
  }

  @Test
  void rejectsSerializableAndWritesInReadOnlyTransactions() {
    assertThat(
            first.fails(
                INVALID_VARIABLE_VALUE, "SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE"))
        .contains("FOR UPDATE");
    first.run("START TRANSACTION READ ONLY");
    first.fails(READ_ONLY_TRANSACTION, "DELETE FROM t");
    first.fails(READ_ONLY_TRANSACTION, "DROP TABLE t");
    first.fails(TRANSACTION_IN_PROGRESS, "SET TRANSACTION READ WRITE");
    first.run("COMMIT", "DELETE FROM t");
  }

  @Test
  void rollsBackTheWholeTransactionOfADeadlockVictim() throws Exception {
    first.run("BEGIN", "UPDATE t SET v = 1 WHERE id = 1");
    second.run("BEGIN", "UPDATE t SET v = 2 WHERE id = 2");
    Future<Boolean> firstWon =
        background.submit(() -> commitsAfter(first, "UPDATE t SET v = 1 WHERE id = 2"));
    boolean secondWon = commitsAfter(second, "UPDATE t SET v = 2 WHERE id = 1");

    assertThat(firstWon.get()).isNotEqualTo(secondWon);
    assertThat(first.rows("SELECT DISTINCT v FROM t")).containsExactly(secondWon ? "2" : "1");
  }

  private static boolean commitsAfter(TestSession session, String sql) {
    try {
      session.run(sql, "COMMIT");
      return true;
    } catch (SqlException victim) {
      assertThat(victim.error()).isEqualTo(DEADLOCK);
      assertThat(session.session().inTransaction()).isFalse();
      return false;
    }
  }

  @Test
  void keepsTheTransactionWhenALockWaitTimesOutOrIsKilled() throws Exception {
    second.run("BEGIN", "UPDATE t SET v = 0 WHERE id = 2");
    first.run("BEGIN", "INSERT INTO t VALUES (3, 30)", "SET max_execution_time = 100");
    first.fails(STATEMENT_TIMEOUT, "UPDATE t SET v = v + 1");

    first.run("SET max_execution_time = DEFAULT");
    Future<?> waiting = background.submit(() -> first.fails(INTERRUPTED, "UPDATE t SET v = v + 1"));
    awaitRunning(first);
    second.run("KILL QUERY " + first.session().state().id());
    waiting.get();

    first.run("SET innodb_lock_wait_timeout = 1");
    first.fails(LOCK_WAIT_TIMEOUT, "UPDATE t SET v = v + 1");
    first.run("COMMIT");
    assertThat(table(first)).containsExactly("1|10", "2|20", "3|30");
  }

  @Test
  void releasesTheLocksOfAnIdleTransactionAtItsTimeout() throws Exception {
    Configuration settings =
        SqlFixture.settings().with(SqlSettings.IDLE_TRANSACTION_TIMEOUT, Duration.ofSeconds(1));
    try (SqlEngine engine = SqlEngine.start(settings, new SimpleMeterRegistry())) {
      CountDownLatch disconnected = new CountDownLatch(1);
      TestSession idle =
          new TestSession(
              engine,
              engine.open(
                  SqlAccounts.internalUser(), Dialect.MYSQL, "test", disconnected::countDown));

      idle.run("USE " + first.namespace(), "BEGIN", "DELETE FROM t");

      disconnected.await();
      idle.fails(SESSION_CLOSED, "COMMIT");
      idle.close();
      assertThat(first.rows("SELECT id FROM t FOR UPDATE NOWAIT")).hasSize(2);
    }
  }

  @Test
  void protectsTheSnapshotOfALongTransactionFromGarbageCollection() throws Exception {
    first.run("BEGIN");
    table(first);
    await("a service safe point", Duration.ofMinutes(5)).until(() -> hasSqlSafePoint());
    first.run("COMMIT");
    await("its removal", Duration.ofMinutes(5)).until(() -> !hasSqlSafePoint());
  }

  private static boolean hasSqlSafePoint() throws IOException {
    URI listing =
        URI.create("http://" + SqlFixture.cluster().pdAddress() + "/pd/api/v1/gc/safepoint");
    try (InputStream body = listing.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("sql-server-");
    }
  }

  @Test
  void rejectsUnsupportedStatementsByNameWithoutCommitting() {
    first.run("BEGIN");

    assertThat(first.fails(UNSUPPORTED, "CREATE ROLE auditor"))
        .startsWith("CREATE ROLE is not supported.");
    first.fails(UNSUPPORTED, "XA START 'x'");

    assertThat(first.session().inTransaction()).isTrue();
  }

  @Test
  void appliesNoAssignmentOfASetStatementThatFails() {
    first.run("SET @a = 1 + 2, time_zone = '+2:00', sql_select_limit = 1");
    first.fails(INVALID_VARIABLE_VALUE, "SET @a = 5, sql_mode = 'ALLOW_INVALID_DATES'");
    first.fails(UNKNOWN_VARIABLE, "SET @a = 5, no_such = 1");
    first.fails(INVALID_VARIABLE_VALUE, "SET NAMES gbk");
    first.fails(UNSUPPORTED, "SET @@global.autocommit = 0");

    assertThat(first.rows("SELECT @a, @b, @@time_zone, @@global.time_zone"))
        .containsExactly("3|NULL|+02:00|UTC");
    assertThat(first.rows("SHOW VARIABLES LIKE 'time\\_z%'")).containsExactly("time_zone|+02:00");
    assertThat(table(first)).hasSize(1);
    assertThat(first.rows("SELECT * FROM t LIMIT 5")).hasSize(2);
    first.session().reset();
    assertThat(first.rows("SELECT @a, @@time_zone")).containsExactly("NULL|UTC");
  }

  @Test
  void readsEveryVariableAndRejectsValuesThatItCannotHonor() {
    List<String> names =
        List.copyOf(first.session().state().listVariables(false, name -> true).keySet());
    assertThat(first.rows("SHOW VARIABLES")).hasSameSizeAs(names).hasSizeGreaterThan(600);
    names.forEach(name -> first.session().state().variable("@@" + name));

    first.run("SET auto_increment_increment = 1, sql_safe_updates = OFF, sort_buffer_size = 1");
    assertThat(first.rows("SHOW COUNT(*) WARNINGS")).containsExactly("1");
    assertThat(first.rows("SELECT @@warning_count, @@sort_buffer_size")).containsExactly("1|32768");
    first.fails(INVALID_VARIABLE_VALUE, "SET auto_increment_increment = 2");
    first.fails(INVALID_VARIABLE_VALUE, "SET sql_safe_updates = ON");
    first.fails(INVALID_VARIABLE_VALUE, "SET block_encryption_mode = 'aes-256-ecb'");
    first.fails(INVALID_VARIABLE_VALUE, "SET optimizer_switch = repeat('x', 5000)");
    first.fails(SqlError.INVALID_VARIABLE_USE, "SET warning_count = 0");
  }

  @Test
  void keepsTheModesWithWhichAStatementWasPrepared() {
    String query = "SELECT \"v\", 1 || 0 FROM t WHERE id = 1";
    first.run("SET sql_mode = 'ANSI'");
    PreparedSql prepared = first.session().prepare(query);
    first.run("PREPARE named FROM '" + query + "'", "SET sql_mode = DEFAULT");
    assertThat(first.rows("EXECUTE named")).containsExactly("10|10");
    assertThat(TestSession.text((QueryResult) first.session().execute(prepared.text(), List.of())))
        .containsExactly("10|10");
    assertThat(first.rows(query)).singleElement().asString().startsWith("v|");
  }

  @Test
  void runsAStatementInTheDatabaseInWhichItWasPrepared() {
    first.run("PREPARE named FROM 'SELECT v FROM t WHERE id = 1'", "USE information_schema");
    assertThat(first.rows("EXECUTE named")).containsExactly("10");
    assertThat(first.rows("SELECT DATABASE()")).containsExactly("information_schema");
  }

  @Test
  void failsToReadAResultThatAnotherStatementHasClosed() {
    QueryResult unread = (QueryResult) first.session().execute("SELECT * FROM t");
    table(first);
    assertThatThrownBy(unread.rows()::next)
        .hasMessageContaining("closed before all its rows were read");
  }

  @Test
  void retriesAutocommitWritesDuringSchemaChanges() throws Exception {
    Future<?> changes =
        background.submit(
            () -> second.run("ALTER TABLE t ADD COLUMN w INT", "CREATE INDEX by_v ON t (v)"));
    int updates = 0;
    for (; !changes.isDone(); updates++) {
      first.run("UPDATE t SET v = v + 1 WHERE id = 1");
    }
    changes.get();
    assertThat(first.rows("SELECT id FROM t WHERE v = " + (10 + updates))).contains("1");
  }

  @Test
  void undoesAStatementThatFailsWithAJavaError() {
    SqlCommand failing =
        context -> {
          TableHandle table = context.table(new TableName(first.namespace(), "t"));
          context.await(table.insert(context.transaction(), table.row(3, 30)));
          throw new AssertionError("expected by the test");
        };
    for (String before : List.of("COMMIT", "BEGIN")) {
      first.run(before);
      assertThatThrownBy(() -> first.session().execute("failing", failing))
          .isInstanceOf(SqlException.class);
      first.run("COMMIT");
      assertThat(table(first)).containsExactly("1|10", "2|20");
    }
  }

  @Test
  void keepsTheTransactionIfAWriteTimesOutWhileItIsIdle() {
    first.run(
        "BEGIN",
        "DELETE FROM t WHERE id = 2",
        "INSERT INTO t SELECT 3, sleep(0)",
        "SET max_execution_time = 300");
    first.fails(STATEMENT_TIMEOUT, "INSERT INTO t SELECT 4, sleep(1000)");
    first.run("SET max_execution_time = 0", "COMMIT");
    assertThat(table(first)).containsExactly("1|10", "3|0");
  }

  @Test
  void limitsTheMemoryOfOpenTransactionsAndOfLockingReads() {
    Configuration settings = SqlFixture.settings().with(SqlSettings.STATEMENT_MEMORY, 1L << 20);
    try (SqlEngine engine = SqlEngine.start(settings, new SimpleMeterRegistry());
        TestSession small = SqlFixture.session(engine, Dialect.MYSQL, first.namespace())) {
      small.fails(SqlError.MEMORY_LIMIT, "SELECT * FROM range(10000000000) FOR UPDATE");
      small.run("CREATE TABLE wide (s MEDIUMTEXT)", "BEGIN");
      String insert = "INSERT INTO wide VALUES (repeat('x', 100000))";
      for (int i = 0; i < 10; i++) {
        small.run(insert);
      }
      assertThat(small.fails(SqlError.MEMORY_LIMIT, insert)).startsWith("The transaction needs");
      small.run("COMMIT");
      assertThat(small.rows("SELECT count(*) FROM wide")).containsExactly("10");
      assertThat(engine.sessions().memory().usedBytes()).isZero();
    }
  }

  @Test
  void evaluatesTheSubqueryOfAnUpdateAfterItsRowsAreLocked() throws Exception {
    first.run(
        "CREATE TABLE items (id INT PRIMARY KEY)",
        "CREATE TABLE u (id INT PRIMARY KEY, v INT)",
        "INSERT INTO u VALUES (1, 0)",
        "BEGIN",
        "INSERT INTO items VALUES (1)");
    first.rows("SELECT * FROM u FOR UPDATE");
    Future<?> update =
        background.submit(
            () ->
                second.run(
                    "UPDATE t, u SET t.v = 0, u.v = (SELECT count(*) FROM items) WHERE t.id = u.id"));
    // The update locks the older table's row after it has read its input, and then waits.
    try (TestSession observer = first.another()) {
      await("the row lock")
          .until(
              () ->
                  update.isDone()
                      || observer
                          .rows("SELECT id FROM t WHERE id = 1 FOR UPDATE SKIP LOCKED")
                          .isEmpty());
    }
    first.run("COMMIT");
    update.get();
    assertThat(first.rows("SELECT v FROM u")).containsExactly("1");
  }
}
