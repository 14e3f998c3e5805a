package io.arrowraft.sql.flight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.testing.SqlFixture;
import io.grpc.netty.NettyChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.apache.arrow.flight.CloseSessionRequest;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightGrpcUtils;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.client.ClientCookieMiddleware;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.util.AutoCloseables;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.function.Executable;

/** A connection without credentials, which returns rows in the form {@code 1|Ann|null}. */
record FlightTestClient(FlightClient flight, FlightSqlClient sql) implements AutoCloseable {
  static final BufferAllocator ALLOCATOR = new RootAllocator();

  /** The server that the tests of a JVM share. */
  static final FlightSqlServer SERVER = FlightSqlServer.start(SqlFixture.engine());

  static FlightTestClient connect(FlightSqlServer server) {
    Location location = Location.forGrpcInsecure("127.0.0.1", server.port());
    // The limit is gRPC's default, which Flight's builder would raise.
    FlightClient flight =
        FlightClient.builder(ALLOCATOR, location).maxInboundMessageSize(4 << 20).build();
    return new FlightTestClient(flight, new FlightSqlClient(flight));
  }

  static FlightTestClient connect(FlightSqlServer server, String namespace) {
    FlightTestClient client = connect(server);
    client.run("USE " + namespace);
    return client;
  }

  /** Connects with a user agent other than that of Arrow's Java client. */
  static FlightTestClient connectAs(String userAgent) {
    FlightClient flight =
        FlightGrpcUtils.createFlightClient(
            ALLOCATOR,
            NettyChannelBuilder.forAddress("127.0.0.1", SERVER.port())
                .usePlaintext()
                .userAgent(userAgent)
                .build());
    return new FlightTestClient(flight, new FlightSqlClient(flight));
  }

  /** Connects as the JDBC driver does up to version 18.3. */
  static FlightTestClient connectWithCookies() {
    FlightClient flight =
        FlightClient.builder(ALLOCATOR, Location.forGrpcInsecure("127.0.0.1", SERVER.port()))
            .intercept(new ClientCookieMiddleware.Factory())
            .build();
    return new FlightTestClient(flight, new FlightSqlClient(flight));
  }

  /** Runs updates, and returns the row count of the last one. */
  long run(String... statements) {
    long count = 0;
    for (String statement : statements) {
      count = sql.executeUpdate(statement);
    }
    return count;
  }

  List<String> rows(String query) {
    return rows(sql.execute(query));
  }

  List<String> rows(FlightInfo info) {
    FlightStream stream = stream(info);
    assertThat(stream.getSchema()).isEqualTo(info.getSchemaOptional().orElseThrow());
    return rest(stream);
  }

  FlightStream stream(FlightInfo info) {
    return sql.getStream(info.getEndpoints().get(0).getTicket());
  }

  /** Reads and closes a stream. */
  static List<String> rest(FlightStream stream) {
    List<String> rows = new ArrayList<>();
    try {
      while (stream.next()) {
        rows.addAll(text(stream.getRoot()));
      }
    } catch (RuntimeException failure) {
      AutoCloseables.close(failure, stream);
      throw failure;
    }
    AutoCloseables.closeNoChecked(stream);
    return rows;
  }

  static List<String> text(VectorSchemaRoot batch) {
    List<String> rows = new ArrayList<>();
    for (int row = 0; row < batch.getRowCount(); row++) {
      StringJoiner line = new StringJoiner("|");
      for (FieldVector vector : batch.getFieldVectors()) {
        line.add(String.valueOf(vector.getObject(row)));
      }
      rows.add(line.toString());
    }
    return rows;
  }

  /** Asserts the status, SQLSTATE and vendor code of a failure, and returns its message. */
  static String fails(FlightStatusCode status, SqlError error, Executable call) {
    FlightRuntimeException failure = assertThrows(FlightRuntimeException.class, call);
    String message = failure.getMessage();
    assertThat(message).startsWith("ERROR %d (%s): ".formatted(error.number(), error.sqlState()));
    assertThat(failure.status().code()).as(message).isEqualTo(status);
    assertThat(failure.status().metadata().get("x-sql-state")).isEqualTo(error.sqlState());
    assertThat(failure.status().metadata().get("x-vendor-code")).isEqualTo("" + error.number());
    return message;
  }

  /** Returns whether a statement of any session contains a marker. */
  boolean isRunning(String marker) {
    return rows("SHOW FULL PROCESSLIST").stream().anyMatch(row -> row.contains(marker));
  }

  /** Closes the connection without closing the session, as a client that exits does. */
  void drop() {
    AutoCloseables.closeNoChecked(sql);
  }

  @Override
  public void close() {
    try {
      sql.closeSession(new CloseSessionRequest());
    } finally {
      drop();
    }
  }
}
