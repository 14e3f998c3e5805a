package io.arrowraft.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.session.SessionLease;
import io.arrowraft.catalog.session.SessionRecords;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.TableName;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Named locks, table locks and temporary tables, with two servers on one cluster. */
class SessionLocksTest {
  private static final SqlEngine OTHER_SERVER =
      SqlEngine.start(SqlFixture.settings(), new SimpleMeterRegistry());

  private final TestSession first = SqlFixture.session();
  private final TestSession local = first.another();
  private final TestSession remote =
      SqlFixture.session(OTHER_SERVER, Dialect.MYSQL, first.namespace());
  private final AsyncClient client = first.engine().context().client();

  @BeforeEach
  void createTable() {
    first.run("CREATE TABLE t (id INT PRIMARY KEY, v INT)", "INSERT INTO t VALUES (1, 10)");
  }

  @AfterEach
  void closeSessions() {
    List.of(first, local, remote).forEach(TestSession::close);
  }

  @AfterAll
  static void stopServer() {
    OTHER_SERVER.close();
  }

  @Test
  void namedLockExcludesOtherServersUntilItsLastRelease() {
    assertThat(first.rows("SELECT GET_LOCK('a', 0), GET_LOCK('A', 0), RELEASE_LOCK('a')"))
        .containsExactly("1|1|1");
    assertThat(
            remote.rows(
                "SELECT GET_LOCK('a', 0.05), RELEASE_LOCK('a'), IS_FREE_LOCK('a'), IS_USED_LOCK('a')"))
        .containsExactly("0|0|0|" + first.session().state().id());
    first.run("DO RELEASE_LOCK('a')");
    assertThat(
            remote.rows(
                "SELECT RELEASE_LOCK('a'), GET_LOCK('a', 0), GET_LOCK('b', 0), RELEASE_ALL_LOCKS()"))
        .containsExactly("NULL|1|1|2");
  }

  @Test
  void releasesLocksWithTheSessionAndLimitsWaitsByTheStatementTimeout() throws Exception {
    first.run("DO GET_LOCK('c', 0)");
    local.run("SET max_execution_time = 300");
    local.fails(SqlError.STATEMENT_TIMEOUT, "SELECT GET_LOCK('c', -1)");
    var waiter = CompletableFuture.supplyAsync(() -> remote.rows("SELECT GET_LOCK('c', 60)"));
    first.session().reset();
    assertThat(waiter.get(1, TimeUnit.MINUTES)).containsExactly("1");
    remote.close();
    assertThat(first.rows("SELECT IS_FREE_LOCK('c')")).containsExactly("1");
  }

  @Test
  void takesOverOnlyFromLeasesThatAreNoLongerRenewed() {
    first.run("DO GET_LOCK('alive', 0)");
    SessionLease crashed = client.await(SessionLease.begin(client.transactions(), 7));
    assertThat(client.await(crashed.tryLock(List.of("user/crashed")))).isTrue();

    assertThat(
            remote.rows(
                "SELECT GET_LOCK('crashed', 0), GET_LOCK('crashed', 60), GET_LOCK('alive', 0)"))
        .containsExactly("0|1|0");
    var late = client.await(client.transactions().begin());
    late.fence(crashed, SessionLease.class, () -> crashed);
    late.put(Bytes.ofUtf8("fenced"), Bytes.ofUtf8("value"));
    assertThatThrownBy(() -> client.await(late.commit()))
        .isInstanceOf(TransactionAbortedException.class);
    assertThat(crashed.isLost()).isTrue();
  }

  @Test
  void readLockPinsASnapshotWithoutBlockingWriters() {
    first.run("LOCK TABLES t READ");
    local.run("UPDATE t SET v = 11");
    for (int cached = 0; cached < 2; cached++) {
      assertThat(first.rows("SELECT v FROM t WHERE id = 1")).containsExactly("10");
    }
    first.fails(SqlError.LOCKED_FOR_READ, "DELETE FROM t");
    first.run("UNLOCK TABLES");
    assertThat(first.rows("SELECT v FROM t WHERE id = 1")).containsExactly("11");
  }

  @Test
  void consistentSnapshotsShareThatOfTheGlobalReadLock() {
    try (TestSession holder = first.another()) {
      holder.run("FLUSH TABLES WITH READ LOCK");
      first.run("UPDATE t SET v = 11");
      local.run("START TRANSACTION WITH CONSISTENT SNAPSHOT");
      first.run("START TRANSACTION WITH CONSISTENT SNAPSHOT");
      holder.run("UNLOCK TABLES");
    }
    assertThat(local.rows("SELECT v FROM t")).containsExactly("10");
    assertThat(first.rows("SELECT v FROM t")).containsExactly("11");
    local.fails(SqlError.DEADLOCK, "DELETE FROM t");
  }

  @Test
  void writeLockExcludesTableLocksAndLocalWriters() {
    first.run("LOCK TABLES t WRITE");
    List.of(local, remote).forEach(each -> each.run("SET lock_wait_timeout = 1"));
    remote.fails(SqlError.LOCK_WAIT_TIMEOUT, "LOCK TABLES t WRITE");
    remote.fails(SqlError.LOCK_WAIT_TIMEOUT, "LOCK TABLES t READ");
    local.fails(SqlError.LOCK_WAIT_TIMEOUT, "UPDATE t SET v = 0");
    first.run("BEGIN");
    remote.run("LOCK TABLES t WRITE");
  }

  @Test
  void writeUnderAWriteLockFailsInsteadOfLosingAnUpdate() {
    first.run(
        "LOCK TABLES t WRITE",
        "SELECT v INTO @v FROM t",
        "UPDATE t SET v = @v + 1",
        "UPDATE t SET v = @v + 2");
    remote.run("UPDATE t SET v = v + 100");
    first.fails(SqlError.CHANGED_SINCE_READ, "UPDATE t SET v = @v + 3");
    first.run("UNLOCK TABLES");
    assertThat(first.rows("SELECT v FROM t")).containsExactly("112");
  }

  @Test
  void queryUnderAWriteLockFailsIfAnotherServerHasWritten() {
    first.run(
        "LOCK TABLES t WRITE",
        "UPDATE t SET v = 11",
        "UPDATE t SET v = 12",
        "SELECT v INTO @v FROM t",
        "ALTER TABLE t MODIFY v VARCHAR(9)");
    assertThat(first.rows("SELECT v FROM t")).containsExactly("12");
    first.run("LOCK TABLES t WRITE", "INSERT INTO t VALUES (2, 20)");
    remote.run("INSERT INTO t VALUES (3, 30)");
    first.fails(SqlError.CHANGED_SINCE_READ, "SELECT max(id) FROM t");
    first.run("LOCK TABLES t WRITE", "SELECT max(id) INTO @id FROM t");
    remote.run("TRUNCATE t");
    first.fails(SqlError.CHANGED_SINCE_READ, "INSERT INTO t VALUES (@id + 1, 40)");
  }

  @Test
  void repeatsAssignmentsFromTheStartAfterALockWait() throws Exception {
    first.run("INSERT INTO t VALUES (2, 20)", "BEGIN", "UPDATE t SET v = 30 WHERE id = 1");
    remote.run("SET @n = 0");
    var renumbering =
        CompletableFuture.supplyAsync(
            () -> remote.run("UPDATE t SET v = (@n := @n + 1) ORDER BY v"));
    first.run("DO SLEEP(1)", "COMMIT");
    renumbering.get(1, TimeUnit.MINUTES);
    assertThat(first.rows("SELECT v FROM t ORDER BY id")).containsExactly("2", "1");
  }

  @Test
  void temporaryTablesArePrivateAndLeaveTheTransactionOpen() {
    assertThat(local.rows("SELECT v FROM t")).containsExactly("10");
    first.run(
        "BEGIN",
        "UPDATE t SET v = 11",
        "CREATE TEMPORARY TABLE t AS SELECT v + 1 AS v FROM t",
        "UPDATE t SET v = v + 1");
    assertThat(first.rows("SELECT v FROM t")).containsExactly("13");
    assertThat(first.rows("SHOW COLUMNS FROM t")).hasSize(1);
    assertThat(local.rows("SELECT v FROM t")).containsExactly("10");
    TableName stored =
        first.session().state().temporaryTables().resolve(new TableName(first.namespace(), "t"));
    local.fails(SqlError.TABLE_ACCESS_DENIED, "SELECT * FROM `" + stored.namespace() + "`.t");
    assertThat(first.rows("SHOW DATABASES")).doesNotContain(stored.namespace());
    first.run("DROP TEMPORARY TABLE t");
    first.fails(SqlError.CANNOT_DROP_TABLE, "DROP TEMPORARY TABLE t");
    first.run("COMMIT");
    assertThat(first.rows("SELECT v FROM t")).containsExactly("11");
  }

  @Test
  void temporaryTablesAreNeitherLockedNorReferenced() {
    first.run(
        "SET lock_wait_timeout = 1",
        "CREATE TEMPORARY TABLE own (id INT PRIMARY KEY)",
        "LOCK TABLES own READ, t WRITE",
        "INSERT INTO own VALUES (1)",
        "LOCK TABLES own READ",
        "INSERT INTO own VALUES (2)",
        "UNLOCK TABLES");
    TableName stored =
        first.session().state().temporaryTables().resolve(new TableName(first.namespace(), "own"));
    first.fails(
        SqlError.INVALID_TABLE_NAME,
        "ALTER TABLE t ADD FOREIGN KEY (id) REFERENCES `" + stored.namespace() + "`.own (id)");
  }

  @Test
  void acquiresALockExactlyOnceForEachCall() {
    first.rows("SELECT 1 FROM (SELECT GET_LOCK('unused', 0)) AS derived");
    first.fails(SqlError.UNSUPPORTED, "SELECT GREATEST(GET_LOCK('twice', 0), 0)");
    assertThat(first.rows("SELECT RELEASE_ALL_LOCKS()")).containsExactly("1");
  }

  @Test
  void removesTemporaryTablesWithTheirSessionOrTheirLease() {
    first.run(
        "CREATE TEMPORARY TABLE kept LIKE t",
        "ALTER TABLE kept ADD w INT",
        "INSERT INTO kept VALUES (1, 2, 3)");
    client.await(client.tables().namespaces().create(TableName.TEMPORARY_PREFIX + "1-1"));
    client.await(SessionRecords.removeAbandoned(client));
    assertThat(first.rows("SELECT * FROM kept")).containsExactly("1|2|3");
    first.close();
    assertThat(client.await(client.snapshot().thenCompose(CatalogNames::namespaces)))
        .noneMatch(TableName::isTemporary);
  }
}
