package io.arrowraft.sql.session.activity;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LockTimes;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.proto.pd.SqlPollRequest;
import io.arrowraft.proto.pd.SqlServerInfo;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SqlUser;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.row.TableKeys;
import io.arrowraft.testkit.SourceTree;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.apache.logging.log4j.core.layout.PatternLayout;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the system tables about statements, sessions and locks, on two SQL servers. */
class ClusterActivityTest {
  private static final Path PAGE = SourceTree.resolve("integration/docs/sql/monitoring.md");

  private static SqlEngine east;
  private static SqlEngine west;

  private final String database = SqlFixture.newNamespace();
  private final List<TestSession> sessions = new ArrayList<>();
  private final TestSession admin = open(east, "admin", Privilege.values());
  private final TestSession ann = open(west, "ann", Privilege.SELECT, Privilege.UPDATE);
  private final TestSession bob =
      open(east, "bob", Privilege.SELECT, Privilege.UPDATE, Privilege.DELETE);

  private record User(String name, Set<Privilege> privileges) implements SqlUser {
    @Override
    public boolean has(Privilege privilege, String namespace, String table) {
      return privileges.contains(privilege);
    }

    @Override
    public boolean canSee(String namespace, String table) {
      return true;
    }
  }

  @BeforeAll
  static void startServers() {
    east = SqlEngine.start(SqlFixture.settings(), new SimpleMeterRegistry());
    west = SqlEngine.start(SqlFixture.settings(), new SimpleMeterRegistry());
    east.register("east:4000", () -> true);
    west.register("west:4000", () -> false);
  }

  @AfterAll
  static void stopServers() {
    east.close();
    west.close();
  }

  @BeforeEach
  void createTable() {
    admin.run(
        "CREATE TABLE accounts (id INT PRIMARY KEY, owner VARBINARY(9), balance INT, UNIQUE by_owner (owner))",
        "INSERT INTO accounts VALUES (7, 'a', 0), (8, 'b', 0)");
    awaitRows(
        admin,
        "SELECT address, state FROM information_schema.cluster_sql_servers",
        "east:4000|ready",
        "west:4000|not ready");
  }

  @AfterEach
  void closeSessions() {
    sessions.forEach(TestSession::close);
  }

  @Test
  void mergesTheStatementsOfAllServersAndShowsUsersOnlyTheirOwn() throws IOException {
    TestSession annInEast = open(east, "ann", Privilege.SELECT);
    ann.rows("SELECT id FROM accounts WHERE balance = 0");
    annInEast.rows("SELECT id FROM accounts WHERE balance = 12345");
    var prepared = bob.session().prepare("SELECT id FROM accounts WHERE balance = ?");
    bob.session().execute(prepared.text(), List.of(SqlValue.of(1L)));
    bob.run("UPDATE accounts SET balance = 1 WHERE id IN (7, 8)");
    bob.fails(SqlError.DUPLICATE_KEY, "UPDATE accounts SET owner = 'a' WHERE id = 8");
    bob.fails(SqlError.SYNTAX, "SELECT 'it's secret words's'");

    String own =
        " WHERE db = '"
            + database
            + "' AND user <> 'admin' AND statement NOT LIKE 'USE%' AND statement NOT LIKE '%information%'";
    String query =
        "SELECT user, statement, executions, errors, rows_sent, rows_affected, route, plan FROM information_schema.";
    String ofAnn = "ann|SELECT id FROM accounts WHERE balance = ?|2|0|2|0|local|Full scan accounts";
    for (String table : List.of("cluster_statements", "cluster_recent_statements")) {
      awaitRows(ann, query + table + own, ofAnn);
      assertThat(admin.rows(query + table + own))
          .contains(
              ofAnn,
              "bob|UPDATE accounts SET balance = ? WHERE id IN (...)|1|0|0|2|local|Get accounts by primary key on (id)",
              "bob|UPDATE accounts SET owner = ? WHERE id = ?|1|1|0|0|local|Get accounts by primary key on (id)",
              "bob|(syntax error)|1|1|0|0|NULL|NULL");
    }
    awaitRows(
        admin,
        "SELECT count_star, sum_timer_wait > 1e6 FROM performance_schema.events_statements_summary_by_digest WHERE schema_name = '"
            + database
            + "' AND digest_text LIKE 'SELECT id%'",
        "3|true");
    assertThat(admin.rows(example("cluster_recent_statements"))).hasSize(3);
    assertThat(ann.rows("SELECT DISTINCT user FROM information_schema.cluster_sessions"))
        .containsExactly("ann");
    ann.fails(SqlError.PRIVILEGE_REQUIRED, "SELECT * FROM information_schema.cluster_sql_servers");
  }

  @Test
  void namesTheHolderOnAnotherServerAsTheManualShows() throws IOException {
    ann.run("BEGIN", "UPDATE accounts SET balance = 5 WHERE id = 7");
    CompletableFuture<?> blocked = start(bob, "DELETE FROM accounts WHERE id = 7");

    String shown =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("accounts |"))
            .findFirst()
            .orElseThrow();
    awaitRows(admin, example("lock_key, waiting_statement"), shown.replace(" | ", "|"));
    assertThat(admin.rows(example("AS waiters")))
        .singleElement()
        .asString()
        .startsWith("west:4000|" + id(ann) + "|test|");
    awaitRows(admin, example("data_lock_waits"), id(bob) + "|" + id(ann));
    assertThat(admin.rows(example("state = 'running'")))
        .anyMatch(row -> row.endsWith("DELETE FROM accounts WHERE id = ?"));

    String query =
        "SELECT object_name, lock_key, waiting_user, blocking_user, blocking_statement FROM information_schema.cluster_lock_waits";
    awaitRows(open(west, "bob", Privilege.SELECT), query, "accounts|(7)|bob|NULL|NULL");
    awaitRows(open(west, "bob", Privilege.DELETE), query, "accounts|NULL|bob|NULL|NULL");
    assertThat(open(west, "eve", Privilege.SELECT).rows(query)).isEmpty();

    open(west, "admin", Privilege.ADMIN).run("KILL " + id(ann));
    ann.close();
    blocked.join();
    awaitRows(
        admin,
        "SELECT lock_wait_ms > 0 AND lock_wait_ms <= total_ms FROM information_schema.cluster_statements WHERE statement LIKE 'DELETE%' AND db = '"
            + database
            + "'",
        "true");
  }

  @Test
  void namesAJavaClientThatHoldsALock() {
    ClientOptions options =
        ClientOptions.of(SqlFixture.cluster().pdAddress())
            .withApplicationName("billing")
            .withLocks(
                new LockTimes(
                    Duration.ofSeconds(3), Duration.ofSeconds(20), Duration.ofMillis(50)));
    try (AsyncClient client = AsyncClient.connect(options)) {
      var table = client.await(KeyLabels.read(client)).table(database + ".accounts").orElseThrow();
      PessimisticTransaction holder = client.await(client.beginPessimistic());
      client.await(holder.lock(List.of(Bytes.wrap(TableKeys.rowKey(table, new Object[] {7}, 0)))));
      CompletableFuture<?> blocked = start(bob, "DELETE FROM accounts WHERE id = 7");
      awaitRows(
          admin,
          "SELECT blocking_session, blocking_client FROM information_schema.cluster_lock_waits",
          "NULL|billing");
      client.await(holder.rollback());
      blocked.join();
    }
  }

  @Test
  void reportsADeadlockWithItsStatementsIndexAndKeys() throws IOException {
    ann.run("BEGIN", "UPDATE accounts SET owner = 'c' WHERE id = 7");
    bob.run("BEGIN", "UPDATE accounts SET balance = 1 WHERE id = 8");
    CompletableFuture<?> blocked =
        start(ann, "UPDATE accounts SET balance = balance + 1 WHERE id = 8");
    awaitRows(admin, "SELECT waiting_user FROM information_schema.cluster_lock_waits", "ann");
    bob.fails(SqlError.DEADLOCK, "UPDATE accounts SET owner = 'c' WHERE id = 8");
    blocked.join();

    String query =
        "SELECT waiting_trx_id = victim_trx_id, waiting_user, waiting_statement, index_name, lock_key FROM information_schema.cluster_deadlocks WHERE object_schema = '"
            + database
            + "'";
    String ofBob = "true|bob|UPDATE accounts SET owner = ? WHERE id = ?|by_owner|(63)";
    awaitRows(
        admin,
        query,
        ofBob,
        "false|ann|UPDATE accounts SET balance = balance + ? WHERE id = ?|PRIMARY|(8)");
    awaitRows(bob, query, ofBob, "false|NULL|NULL|PRIMARY|(8)");
    assertThat(admin.rows(example("cluster_deadlocks"))).isNotEmpty();
  }

  @Test
  void warnsAboutAServerThatDoesNotRespond() {
    AsyncClient client = east.context().client();
    SqlPollRequest.Builder silent =
        SqlPollRequest.newBuilder()
            .setServer(SqlServerInfo.newBuilder().setId(1).setAddress("north:4000"));
    client.await(client.placement().pollSqlRequest(silent.build()));
    try {
      assertThat(admin.rows("SELECT address, state FROM information_schema.cluster_sql_servers"))
          .contains("east:4000|ready", "north:4000|unreachable");
      assertThat(admin.rows("SHOW WARNINGS"))
          .anyMatch(row -> row.contains("SQL server north:4000 is unavailable"));
    } finally {
      client.await(client.placement().pollSqlRequest(silent.setStopped(true).build()));
    }
  }

  @Test
  void logsOnlySlowStatementsAndNoSecrets() throws IOException {
    StringWriter log = new StringWriter();
    WriterAppender appender =
        WriterAppender.createAppender(
            PatternLayout.newBuilder().withPattern("%msg %X%n").build(),
            null,
            log,
            "slow",
            false,
            true);
    Logger logger = (Logger) LogManager.getLogger(SlowQueryLog.class);
    appender.start();
    logger.addAppender(appender);
    logger.setLevel(Level.WARN);
    try {
      admin.run("SET long_query_time = 3600");
      log.getBuffer().setLength(0);
      admin.rows("SELECT balance FROM accounts");
      admin.run(example("long_query_time"));
      admin.rows("SELECT id AS `a\nb` FROM accounts WHERE owner <> 'secret' /* secret */");
      admin.run("CREATE USER " + database + " IDENTIFIED BY 'secret'", "DROP USER " + database);
    } finally {
      logger.removeAppender(appender);
    }
    assertThat(log.toString())
        .contains(
            "rows_sent=2",
            "route=local",
            "user=admin",
            "SELECT id AS `a?b` FROM accounts WHERE owner <> ?",
            "IDENTIFIED ...")
        .doesNotContain("secret", "SELECT balance");
  }

  /** Returns the manual's example that contains a text. */
  private static String example(String part) throws IOException {
    return Pattern.compile("(?s)```sql\\n(.*?)```")
        .matcher(Files.readString(PAGE))
        .results()
        .map(block -> block.group(1))
        .filter(sql -> sql.contains(part))
        .findFirst()
        .orElseThrow();
  }

  /** A busy machine can make a server miss the deadline of one collection. */
  private static void awaitRows(TestSession session, String query, String... expected) {
    await(query, Duration.ofSeconds(30))
        .untilAsserted(() -> assertThat(session.rows(query)).containsExactly(expected));
  }

  private static CompletableFuture<?> start(TestSession session, String statement) {
    return CompletableFuture.supplyAsync(
        () -> session.run(statement), task -> new Thread(task).start());
  }

  private static long id(TestSession session) {
    return session.session().state().id();
  }

  private TestSession open(SqlEngine engine, String user, Privilege... privileges) {
    TestSession session =
        new TestSession(
            engine,
            engine.open(new User(user, Set.of(privileges)), Dialect.MYSQL, "test", () -> {}));
    sessions.add(session);
    session.session().use(database);
    return session;
  }
}
