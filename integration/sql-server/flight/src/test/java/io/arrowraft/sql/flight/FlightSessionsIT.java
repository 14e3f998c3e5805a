package io.arrowraft.sql.flight;

import static io.arrowraft.sql.flight.FlightTestClient.ALLOCATOR;
import static io.arrowraft.sql.flight.FlightTestClient.SERVER;
import static io.arrowraft.sql.flight.FlightTestClient.fails;
import static io.arrowraft.testkit.Waiting.await;
import static org.apache.arrow.flight.FlightStatusCode.TIMED_OUT;
import static org.apache.arrow.flight.FlightStatusCode.UNAUTHENTICATED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Any;
import io.arrowraft.config.Configuration;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.arrow.flight.AsyncPutListener;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CloseSessionRequest;
import org.apache.arrow.flight.FlightClient.ClientStreamListener;
import org.apache.arrow.flight.FlightDescriptor;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStatusCode;
import org.apache.arrow.flight.auth2.BearerCredentialWriter;
import org.apache.arrow.flight.grpc.CredentialCallOption;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest.TableDefinitionOptions;
import org.apache.arrow.flight.sql.impl.FlightSql.CommandStatementIngest.TableDefinitionOptions.TableExistsOption;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests logins, and the timeouts and limits of sessions. */
class FlightSessionsIT {
  private final String namespace = SqlFixture.newNamespace();
  private final FlightTestClient root = FlightTestClient.connect(SERVER, namespace);

  @BeforeEach
  void createTable() {
    root.run("CREATE TABLE t (id INT PRIMARY KEY, n INT)", "INSERT INTO t VALUES (1, 0)");
  }

  @AfterEach
  void close() {
    root.close();
  }

  private static void withServer(Configuration settings, Consumer<FlightSqlServer> test) {
    try (SqlEngine engine = SqlEngine.start(settings, new SimpleMeterRegistry());
        FlightSqlServer server = FlightSqlServer.start(engine)) {
      test.accept(server);
    }
  }

  @Test
  void eachLoginGetsItsOwnSessionAndTokensCannotBeGuessed() {
    String user = "ann_" + namespace;
    root.run("CREATE USER " + user + " IDENTIFIED BY 'secret'");
    FlightTestClient client = FlightTestClient.connect(SERVER);
    assertThatThrownBy(() -> client.flight().authenticateBasicToken(user, "wrong"))
        .hasMessageContaining("ERROR 1045");
    CallOption first = client.flight().authenticateBasicToken(user, "secret").orElseThrow();
    CallOption second = client.flight().authenticateBasicToken(user, "secret").orElseThrow();
    client.sql().executeUpdate("SET @x = 1", first);
    client.sql().executeUpdate("SET @x = 2", second);
    FlightInfo info = client.sql().execute("SELECT @x", first);
    assertThat(
            FlightTestClient.rest(
                client.sql().getStream(info.getEndpoints().get(0).getTicket(), first)))
        .containsExactly("1");
    CallOption forged = new CredentialCallOption(new BearerCredentialWriter("AAAA"));
    fails(
        UNAUTHENTICATED, SqlError.UNKNOWN_SESSION, () -> client.sql().execute("SELECT 1", forged));
    client.sql().closeSession(new CloseSessionRequest(), first);
    fails(UNAUTHENTICATED, SqlError.UNKNOWN_SESSION, () -> client.sql().execute("SELECT 1", first));
    client.drop();
  }

  @Test
  void idleSessionExpiresAndRollsBack() {
    withServer(
        SqlFixture.settings().with(SqlSettings.FLIGHT_IDLE_TIMEOUT, Duration.ofSeconds(2)),
        server -> {
          FlightTestClient idle = FlightTestClient.connect(server, namespace);
          idle.run("BEGIN", "UPDATE t SET n = 100");
          root.run("UPDATE t SET n = n + 1");
          fails(UNAUTHENTICATED, SqlError.UNKNOWN_SESSION, () -> idle.run("COMMIT"));
          assertThat(root.rows("SELECT n FROM t")).containsExactly("1");
          idle.drop();
        });
  }

  @Test
  void drainWaitsForTransactionsAndUnreadResults() throws InterruptedException {
    try (SqlEngine engine = SqlEngine.start(SqlFixture.settings(), new SimpleMeterRegistry());
        FlightSqlServer server = FlightSqlServer.start(engine)) {
      FlightTestClient idle = FlightTestClient.connect(server, namespace);
      FlightTestClient reader = FlightTestClient.connect(server, namespace);
      FlightTestClient writer = FlightTestClient.connect(server, namespace);
      FlightInfo unread = reader.sql().execute("SELECT n FROM t");
      writer.run("BEGIN", "UPDATE t SET n = 1");

      while (engine.drain(Duration.ofMillis(10)) > 2) {
        assertThat(writer.rows("SELECT n FROM t")).containsExactly("1");
      }

      fails(
          FlightStatusCode.UNAVAILABLE,
          SqlError.SERVER_SHUTDOWN,
          () -> reader.run("DELETE FROM t"));
      assertThat(reader.rows(unread)).containsExactly("0");
      writer.run("COMMIT");
      assertThat(engine.drain(Duration.ofMinutes(1))).isZero();
      assertThat(root.rows("SELECT n FROM t")).containsExactly("1");
      List.of(idle, reader, writer).forEach(FlightTestClient::drop);
    }
  }

  @Test
  void idleSocketsDisplaceOnlyEachOther() throws IOException {
    List<Socket> idle = new ArrayList<>();
    Configuration settings = SqlFixture.settings().with(SqlSettings.CONNECTION_BUDGET, 8);
    try (SqlEngine engine = SqlEngine.start(settings, new SimpleMeterRegistry());
        FlightSqlServer server = FlightSqlServer.start(engine);
        FlightTestClient earlier = FlightTestClient.connect(server, namespace)) {
      earlier.run("BEGIN", "UPDATE t SET n = 1");
      for (int i = 0; i < 30; i++) {
        idle.add(new Socket("127.0.0.1", server.port()));
      }
      await("sockets are closed").until(() -> engine.connections().evictions() == 31 - 8);

      earlier.run("COMMIT");
      try (FlightTestClient later = FlightTestClient.connect(server, namespace)) {
        assertThat(later.rows("SELECT n, length('" + "x".repeat(100_000) + "') FROM t"))
            .containsExactly("1|100000");
      }
      await("the buffers are released").until(() -> engine.connections().bytes() == 0);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void clientsThatExitWithoutClosingDoNotUseUpTheSessions() {
    withServer(
        SqlFixture.settings().with(SqlSettings.SESSIONS_MAX, 8),
        server -> {
          try (FlightTestClient observer = FlightTestClient.connect(server)) {
            for (int i = 0; i < 12; i++) {
              FlightTestClient.connect(server, namespace).drop();
              await("sessions are closed")
                  .until(() -> observer.rows("SHOW PROCESSLIST").size() <= 3);
            }
          }
        });
  }

  @Test
  void stalledTransfersTimeOut() {
    withServer(
        SqlFixture.settings().with(SqlSettings.FLIGHT_TRANSFER_TIMEOUT, Duration.ofSeconds(1)),
        server -> {
          try (FlightTestClient client = FlightTestClient.connect(server, namespace);
              VectorSchemaRoot batch = oneRow()) {
            FlightInfo unread = client.sql().execute("SELECT * FROM t");
            ClientStreamListener upload = startIngestion(client, batch);
            fails(TIMED_OUT, SqlError.STATEMENT_TIMEOUT, upload::getResult);
            await("the result has expired").until(() -> server.allocatedBytes() == 0);
            fails(TIMED_OUT, SqlError.STATEMENT_TIMEOUT, () -> client.rows(unread));
          }
        });
    assertThat(root.rows("SELECT id FROM t")).containsExactly("1");
  }

  @Test
  void abortedIngestionWritesNothing() {
    try (FlightTestClient client = FlightTestClient.connect(SERVER, namespace);
        VectorSchemaRoot batch = oneRow()) {
      ClientStreamListener upload = startIngestion(client, batch);
      await("the ingestion has started").until(() -> root.isRunning("Ingest into " + namespace));
      upload.error(new IllegalStateException("The source has failed."));
      await("the ingestion has stopped").until(() -> !root.isRunning("Ingest into " + namespace));
    }
    assertThat(root.rows("SELECT id FROM t")).containsExactly("1");
  }

  private static VectorSchemaRoot oneRow() {
    IntVector ids = new IntVector("id", ALLOCATOR);
    ids.setSafe(0, 2);
    ids.setValueCount(1);
    return VectorSchemaRoot.of(ids);
  }

  /** Sends one batch, and leaves the stream open. */
  private static ClientStreamListener startIngestion(
      FlightTestClient client, VectorSchemaRoot batch) {
    CommandStatementIngest command =
        CommandStatementIngest.newBuilder()
            .setTable("t")
            .setTableDefinitionOptions(
                TableDefinitionOptions.newBuilder()
                    .setIfExists(TableExistsOption.TABLE_EXISTS_OPTION_APPEND))
            .build();
    FlightDescriptor descriptor = FlightDescriptor.command(Any.pack(command).toByteArray());
    ClientStreamListener upload =
        client.flight().startPut(descriptor, batch, new AsyncPutListener());
    upload.putNext();
    return upload;
  }
}
