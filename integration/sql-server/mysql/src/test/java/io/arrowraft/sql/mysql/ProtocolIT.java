package io.arrowraft.sql.mysql;

import static io.arrowraft.sql.mysql.ConnectionCommands.FIELD_LIST;
import static io.arrowraft.sql.mysql.ConnectionCommands.INIT_DB;
import static io.arrowraft.sql.mysql.ConnectionCommands.PING;
import static io.arrowraft.sql.mysql.ConnectionCommands.RESET_CONNECTION;
import static io.arrowraft.sql.mysql.ConnectionCommands.SET_OPTION;
import static io.arrowraft.sql.mysql.ConnectionCommands.STATISTICS;
import static io.arrowraft.sql.mysql.ConnectionCommands.STMT_CLOSE;
import static io.arrowraft.sql.mysql.ConnectionCommands.STMT_EXECUTE;
import static io.arrowraft.sql.mysql.ConnectionCommands.STMT_FETCH;
import static io.arrowraft.sql.mysql.ConnectionCommands.STMT_PREPARE;
import static io.arrowraft.sql.mysql.ConnectionCommands.STMT_RESET;
import static io.arrowraft.sql.mysql.ConnectionCommands.STMT_SEND_LONG_DATA;
import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.expression.collation.name.NumberedCollation;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the packets and limits that drivers hide. Status 2 is autocommit, 1 an open transaction.
 */
class ProtocolIT {
  private static final int STRING_TYPE = 254;
  private static final String LOCK = "SELECT id FROM t WHERE id = 1 FOR UPDATE";

  private static MySqlFixture server;
  private static String namespace;

  @BeforeAll
  static void start() throws IOException {
    server =
        MySqlFixture.start(
            settings ->
                settings
                    .with(SqlSettings.MAX_ALLOWED_PACKET, 100_000L)
                    .with(SqlSettings.PACKET_MEMORY_MAX, 1L << 20)
                    .with(SqlSettings.PREPARED_STATEMENTS_MAX, 2)
                    .with(SqlSettings.LOCK_WAIT_TIMEOUT, Duration.ofHours(1)));
    namespace = SqlFixture.newNamespace();
    try (RawClient client = connect()) {
      assertThat(client.query("CREATE TABLE t (id INT PRIMARY KEY, n INT)"))
          .containsExactly("OK 2");
      assertThat(client.query("INSERT INTO t VALUES (1, 1), (2, 1), (3, 0)"))
          .containsExactly("OK 2");
    }
  }

  @AfterEach
  void releasesEverything() throws Exception {
    server.assertNothingIsLeaked();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static RawClient connect() throws IOException {
    return RawClient.root(server.port(), namespace);
  }

  private static PacketWriter command(int code) {
    return RawClient.packet().int1(code);
  }

  private static PacketWriter execute(int statement, int flags) {
    return command(STMT_EXECUTE).int4(statement).int1(flags).int4(1);
  }

  @Test
  void runsSimpleCommandsAndReportsTheTransactionStatus() throws IOException {
    try (RawClient client = connect()) {
      assertThat(client.call(command(PING))).isEqualTo("OK 2");
      assertThat(client.call(command(INIT_DB).ascii("missing"))).isEqualTo("ERROR 1049");
      assertThat(client.call(command(INIT_DB).ascii(namespace))).isEqualTo("OK 2");
      assertThat(client.call(command(0x13))).isEqualTo("ERROR 1047");
      assertThat(client.query(" ")).containsExactly("ERROR 1065");
      assertThat(client.query("/* only a comment */")).containsExactly("OK 2");
      client.send(command(STATISTICS));
      assertThat(client.receive().rest()).asString().startsWith("Uptime: ");
      client.send(command(FIELD_LIST).ascii("t").zeros(1));
      assertThat(client.receiveRows()).containsExactly("def", "def", "EOF 2");

      assertThat(client.query("SET autocommit = 0")).containsExactly("OK 0");
      assertThat(client.query(LOCK)).containsExactly("1", "EOF 1");
      int statement = client.prepare("SELECT 1");
      assertThat(client.call(command(RESET_CONNECTION))).isEqualTo("OK 2");
      assertThat(client.call(execute(statement, 0))).isEqualTo("ERROR 1243");
    }
  }

  @Test
  void stopsMultipleStatementsAtTheFirstError() throws IOException {
    try (RawClient client = connect()) {
      String script = "SET @a = 1; SELECT @a; SELECT * FROM missing; SET @a = 2";
      assertThat(client.query(script)).containsExactly("ERROR 1064");
      assertThat(client.call(command(SET_OPTION).int2(0))).isEqualTo("EOF 2");
      assertThat(client.query(script)).containsExactly("OK 10");
      assertThat(client.receiveResult()).containsExactly("1", "EOF 10");
      assertThat(client.receiveResult()).containsExactly("ERROR 1146");
      assertThat(client.query("SELECT @a")).containsExactly("1", "EOF 2");
    }
  }

  @Test
  void readsEachStatementWithTheModesThatPrecedeIt() throws IOException {
    try (RawClient client = connect()) {
      client.call(command(SET_OPTION).int2(0));
      // Status 512 is NO_BACKSLASH_ESCAPES.
      assertThat(client.query("SET sql_mode = 'NO_BACKSLASH_ESCAPES'; SELECT 'a\\'; -- end"))
          .containsExactly("OK 522");
      assertThat(client.receiveResult()).containsExactly("a\\", "EOF 514");
    }
  }

  @Test
  void replacesTheRestOfAResultWithItsError() throws IOException {
    try (RawClient client = connect()) {
      assertThat(client.query("SELECT 9223372036854775807 - n + 1 FROM t"))
          .containsExactly("9223372036854775807", "9223372036854775807", "ERROR 1690");
      assertThat(client.query("SELECT id, make_date(9997 + id, 1, 1) FROM t"))
          .containsExactly("1", "2", "ERROR 1264");
      assertThat(client.call(command(PING))).isEqualTo("OK 2");
    }
  }

  @Test
  void keepsRawBytesAndRejectsUnknownCharacterSets() throws IOException {
    try (RawClient client = connect();
        RawClient gbk = new RawClient(server.port())) {
      assertThat(client.query("SELECT hex(_binary'\u00ff\\0\u0080')"))
          .containsExactly("FF0080", "EOF 2");
      assertThat(client.query("SET NAMES latin1")).containsExactly("OK 2");
      assertThat(client.query("SELECT hex('\u0081\u00e9')")).containsExactly("C281C3A9", "EOF 2");
      assertThat(client.query("SELECT _binary'\u00e9'")).containsExactly("ERROR 1300");
      gbk.send(1, RawClient.login(0, 28, "root", new byte[0], "", Sha2Authentication.PLUGIN));
      assertThat(gbk.receiveSummary()).isEqualTo("ERROR 1115");
    }
  }

  @Test
  void comparesConstantsByTheCollationOfTheLogin() throws IOException {
    String comparison = "SELECT concat('a' = 'A', ' ', @@character_set_client)";
    for (NumberedCollation collation : NumberedCollation.ALL) {
      String expected = (collation.name().endsWith("_ci") ? "1 " : "0 ") + collation.characterSet();
      try (RawClient client = connect()) {
        PacketWriter changeUser =
            command(ConnectionCommands.CHANGE_USER)
                .ascii("root")
                .zeros(3)
                .int2(collation.id())
                .ascii(Sha2Authentication.PLUGIN)
                .zeros(1);
        assertThat(client.call(changeUser)).isEqualTo("OK 2");
        assertThat(client.query(comparison)).as(collation.name()).startsWith(expected);
        client.query("SET NAMES utf8mb4");
        client.call(command(RESET_CONNECTION));
        assertThat(client.query(comparison)).as(collation.name()).startsWith(expected);
      }
    }
    try (RawClient binary = new RawClient(server.port());
        RawClient polish = new RawClient(server.port())) {
      binary.send(1, RawClient.login(0, 46, "root", new byte[0], "", Sha2Authentication.PLUGIN));
      assertThat(binary.receiveSummary()).isEqualTo("OK 2");
      assertThat(binary.query(comparison)).startsWith("0 utf8mb4");
      polish.send(1, RawClient.login(0, 229, "root", new byte[0], "", Sha2Authentication.PLUGIN));
      assertThat(polish.receiveSummary()).isEqualTo("ERROR 1115");
    }
  }

  @Test
  void limitsPreparedStatementsAndTheirLongData() throws IOException {
    try (RawClient client = connect()) {
      int echo = client.prepare("SELECT ?");
      int other = client.prepare("SELECT 2");
      assertThat(client.call(command(STMT_PREPARE).ascii("SELECT 3"))).isEqualTo("ERROR 1461");
      client.send(command(STMT_CLOSE).int4(other));
      client.prepare("SELECT 3");

      for (int i = 0; i < 2; i++) {
        client.send(command(STMT_SEND_LONG_DATA).int4(echo).int2(0).zeros(60_000));
      }
      assertThat(client.call(execute(echo, 0).zeros(1).int1(1).int2(STRING_TYPE)))
          .isEqualTo("ERROR 1406");
      client.send(command(STMT_SEND_LONG_DATA).int4(echo).int2(0).ascii("x"));
      assertThat(client.call(command(STMT_RESET).int4(echo))).isEqualTo("OK 2");
      client.send(execute(echo, 0).zeros(1).int1(1).int2(STRING_TYPE).int1(1).ascii("a"));
      assertThat(client.receiveResult()).containsExactly("00000161", "EOF 2");
      // The types of the previous execution still apply.
      client.send(execute(echo, 0).zeros(2).int1(1).ascii("b"));
      assertThat(client.receiveResult()).containsExactly("00000162", "EOF 2");
    }
  }

  @Test
  void fetchesFromCursorsAndLimitsTheirBuffers() throws IOException {
    try (RawClient client = connect()) {
      int ids = client.prepare("SELECT id FROM t");
      openCursor(client, ids);
      client.send(command(STMT_FETCH).int4(ids).int4(2));
      assertThat(client.receiveRows()).containsExactly("000001000000", "000002000000", "EOF 66");
      client.send(command(STMT_FETCH).int4(ids).int4(2));
      assertThat(client.receiveRows()).containsExactly("000003000000", "EOF 130");
      assertThat(client.call(command(STMT_FETCH).int4(ids).int4(2))).isEqualTo("ERROR 1421");

      int large = client.prepare("SELECT repeat('x', 500000 + id) FROM t");
      openCursor(client, large);
      assertThat(client.query("SELECT 1")).containsExactly("1", "EOF 2");
      assertThat(client.call(command(STMT_FETCH).int4(large).int4(1))).isEqualTo("ERROR 3170");
    }
  }

  @Test
  void oneUserCannotReserveAllPacketMemory() throws IOException {
    String statement = "SELECT '" + "x".repeat(15_000) + "'";
    List<RawClient> greedy = new ArrayList<>();
    try (RawClient root = connect()) {
      assertThat(root.query("CREATE USER greedy")).containsExactly("OK 2");
      RawClient client;
      do {
        client = new RawClient(server.port());
        greedy.add(client);
        client.send(
            1, RawClient.login(0, 255, "greedy", new byte[0], "", Sha2Authentication.PLUGIN));
        assertThat(client.receiveSummary()).startsWith("OK");
      } while (client.call(command(STMT_PREPARE).ascii(statement)).startsWith("OK"));

      assertThat(root.call(command(STMT_PREPARE).ascii(statement))).startsWith("OK");
    } finally {
      for (RawClient client : greedy) {
        client.close();
      }
    }
  }

  private static void openCursor(RawClient client, int statement) throws IOException {
    client.send(execute(statement, 1));
    assertThat(client.receive().int1()).isOne();
    assertThat(client.receiveRows()).containsExactly("def", "EOF 66");
  }

  @Test
  void rejectsOversizedPacketsBeforeAndAfterAuthentication() throws IOException {
    try (RawClient client = connect();
        RawClient stranger = new RawClient(server.port())) {
      assertThat(client.query("SELECT @@max_allowed_packet")).containsExactly("100000", "EOF 2");
      assertThat(client.query("SELECT 1" + " ".repeat(1_000_000))).containsExactly("ERROR 1153");
      client.awaitClosed();
      stranger.socket.getOutputStream().write(RawClient.packet().integer(20_000, 3).int1(1).take());
      assertThat(stranger.receiveSummary()).isEqualTo("ERROR 1153");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closingTheConnectionCancelsALockWait(boolean quitsFirst) throws Exception {
    try (RawClient holder = connect()) {
      holder.query("BEGIN");
      holder.query(LOCK);
      try (RawClient waiter = connect()) {
        waiter.query("BEGIN");
        waiter.query("UPDATE t SET n = 5 WHERE id = 2");
        waiter.sendQuery(LOCK);
        awaitLockWait();
        if (quitsFirst) {
          waiter.send(command(ConnectionCommands.QUIT));
        }
      }
      await("the waiter has ended").until(() -> server.server().connectionCount() == 1);
      assertThat(holder.query("SELECT n FROM t WHERE id = 2 FOR UPDATE"))
          .containsExactly("1", "EOF 3");
    }
  }

  private static void awaitLockWait() throws Exception {
    try (TestSession root = SqlFixture.session(server.engine(), Dialect.MYSQL, namespace)) {
      await("the statement runs")
          .until(() -> root.rows("SHOW FULL PROCESSLIST").toString().contains(LOCK));
    }
  }

  @Test
  void killFindsTheIdOfTheGreetingAndPipelinedCommandsSurvive() throws Exception {
    try (RawClient holder = connect();
        RawClient waiter = connect()) {
      holder.query("BEGIN");
      holder.query(LOCK);
      waiter.sendQuery(LOCK);
      awaitLockWait();
      waiter.sendQuery("SELECT 7" + " ".repeat(3_000));
      Payload greeting = new Payload(waiter.greeting, waiter.greeting.length);
      assertThat(greeting.terminated()).asString().startsWith("\n8.");
      assertThat(holder.query("KILL QUERY " + greeting.int4())).containsExactly("OK 3");
      assertThat(waiter.receiveResult()).containsExactly("ERROR 1317");
      assertThat(waiter.receiveResult()).containsExactly("7", "EOF 2");
    }
  }

  @Test
  void closesIdleStalledAndUnauthenticatedConnections() throws Exception {
    try (MySqlFixture strict =
            MySqlFixture.start(
                settings ->
                    settings
                        .with(SqlSettings.HANDSHAKE_TIMEOUT, Duration.ofSeconds(2))
                        .with(SqlSettings.WRITE_TIMEOUT, Duration.ofMillis(500)));
        RawClient silent = new RawClient(strict.port());
        RawClient idle = RawClient.root(strict.port(), namespace);
        RawClient notReading = RawClient.root(strict.port(), namespace)) {
      idle.query("SET wait_timeout = 1");
      notReading.sendQuery("SELECT repeat('x', 1000000 + a.id) FROM t a, t b, t c, t d");
      strict.assertNothingIsLeaked();
      silent.awaitClosed();
    }
  }

  @Test
  void idleSocketsLockOutNeitherSessionsNorTheAdministrator() throws Exception {
    List<AutoCloseable> opened = new ArrayList<>();
    try (MySqlFixture strict = MySqlFixture.start(all -> all.with(SqlSettings.SESSIONS_MAX, 2))) {
      String user = strict.newUser(namespace, "secret");
      String url = strict.url(namespace, "allowPublicKeyRetrieval=true");
      Connection earlier = DriverManager.getConnection(url, user, "secret");
      opened.add(earlier);
      for (int i = 0; i < 300; i++) {
        opened.add(new RawClient(strict.port()));
      }

      opened.add(DriverManager.getConnection(url, user, "secret"));

      assertThat(strict.engine().connections().evictions()).isEqualTo(301 - 256);
      assertThat(MySqlFixture.rows(earlier, "SELECT 1")).containsExactly("1");
      assertThatThrownBy(() -> DriverManager.getConnection(url, user, "secret"))
          .hasMessageContaining("sql.max-connections");
      opened.add(strict.connectTo(namespace));
      assertThatThrownBy(() -> strict.connectTo(namespace))
          .hasMessageContaining("sql.max-connections");
    } finally {
      for (AutoCloseable each : opened) {
        each.close();
      }
    }
  }
}
