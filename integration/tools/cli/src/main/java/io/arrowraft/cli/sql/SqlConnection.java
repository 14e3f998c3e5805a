package io.arrowraft.cli.sql;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.arrow.flight.Action;
import org.apache.arrow.flight.CallHeaders;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.CallOptions;
import org.apache.arrow.flight.CallStatus;
import org.apache.arrow.flight.CloseSessionRequest;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightClientMiddleware;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.GetSessionOptionsRequest;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.NoOpSessionOptionValueVisitor;
import org.apache.arrow.flight.SessionOptionValue;
import org.apache.arrow.flight.Ticket;
import org.apache.arrow.flight.auth2.Auth2Constants;
import org.apache.arrow.flight.auth2.BasicAuthCredentialWriter;
import org.apache.arrow.flight.grpc.CredentialCallOption;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.util.AutoCloseables;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * A session on an SQL server, through Flight SQL. Its methods report errors as {@link SqlFailure}.
 * Used by one thread, except for {@link #cancel}.
 */
public final class SqlConnection implements AutoCloseable {
  private static final CallOption LOGIN_TIMEOUT = CallOptions.timeout(30, TimeUnit.SECONDS);
  private static final CallOption SHORT_TIMEOUT = CallOptions.timeout(10, TimeUnit.SECONDS);

  /** The address of a server, and how to verify it. */
  public record Server(String host, int port, boolean tls, Optional<Path> trustedCertificates) {
    String address() {
      return host + ":" + port;
    }
  }

  /** The state of the session after its last statement. */
  public record State(Optional<String> database, boolean inTransaction, int warnings) {}

  private final BufferAllocator allocator = new RootAllocator();
  private final BearerToken token = new BearerToken();
  private final Server server;
  private final FlightClient flight;
  private final FlightSqlClient client;

  private SqlConnection(Server server) throws IOException {
    this.server = server;
    Location location =
        server.tls()
            ? Location.forGrpcTls(server.host(), server.port())
            : Location.forGrpcInsecure(server.host(), server.port());
    FlightClient.Builder builder =
        FlightClient.builder(allocator, location).intercept(call -> token);
    if (server.trustedCertificates().isPresent()) {
      byte[] certificates = Files.readAllBytes(server.trustedCertificates().get());
      builder.trustedCertificates(new ByteArrayInputStream(certificates));
    }
    flight = builder.build();
    client = new FlightSqlClient(flight);
  }

  /** Connects, logs in and selects the database. */
  public static SqlConnection open(
      Server server, String user, String password, Optional<String> database) throws IOException {
    SqlConnection connection = new SqlConnection(server);
    try {
      connection.logIn(user, password);
      database.ifPresent(name -> connection.execute("USE " + quote(name)));
      return connection;
    } catch (RuntimeException failure) {
      connection.close();
      throw failure;
    }
  }

  /** Returns a name as a quoted SQL identifier. */
  public static String quote(String name) {
    return "`" + name.replace("`", "``") + "`";
  }

  private void logIn(String user, String password) {
    try {
      // Any call returns the token. Arrow's handshake method would log each failure with its stack.
      client.getSessionOptions(
          new GetSessionOptionsRequest(),
          new CredentialCallOption(new BasicAuthCredentialWriter(user, password)),
          LOGIN_TIMEOUT);
    } catch (FlightRuntimeException failure) {
      String message =
          SqlFailure.isFromServer(failure.status())
              ? failure.status().description()
              : describeUnreachable(failure);
      throw new SqlFailure(message, true, failure);
    }
  }

  private String describeUnreachable(FlightRuntimeException failure) {
    Throwable reason = failure;
    boolean rejected = false;
    while (reason.getCause() != null) {
      reason = reason.getCause();
      rejected |= reason instanceof ConnectException;
    }
    if (rejected) {
      return ("No SQL server is listening on %s. Check that it is running, or specify"
              + " its address with --host and --port.")
          .formatted(server.address());
    }
    return ("Cannot connect to the SQL server at %s: %s. Check that this is its Flight SQL port"
            + " (4001 by default), and %s.")
        .formatted(
            server.address(),
            String.valueOf(reason.getMessage()).lines().findFirst().orElse(""),
            server.tls()
                ? "that it uses TLS with a certificate for this host that --tls-ca trusts"
                : "add --tls or --tls-ca if it uses TLS");
  }

  public Server server() {
    return server;
  }

  /**
   * Returns the client, for other calls than statements. Its calls belong to this session and need
   * no credentials. {@link SqlFailure#of} translates their exceptions.
   */
  public FlightSqlClient client() {
    return client;
  }

  /** Returns the underlying client, for uploads that must be able to stop early. */
  public FlightClient flight() {
    return flight;
  }

  /** Returns the allocator for the batches that the caller sends. */
  public BufferAllocator allocator() {
    return allocator;
  }

  /** Runs a statement. If it returns rows, the caller should {@link Result#read} them next. */
  public Result execute(String sql) {
    try {
      return new Result(client.execute(sql));
    } catch (FlightRuntimeException failure) {
      throw SqlFailure.of(failure);
    }
  }

  /** Returns the result of a metadata call of {@link #client}. */
  Result result(FlightInfo info) {
    return new Result(info);
  }

  /** The result of a statement. */
  public final class Result {
    private final FlightInfo info;

    private Result(FlightInfo info) {
      this.info = info;
    }

    public boolean hasRows() {
      return !info.getEndpoints().isEmpty();
    }

    /** Returns the number of rows that a statement without a result set has changed. */
    public long affectedRows() {
      return info.getRecords();
    }

    public Schema schema() {
      return info.getSchemaOptional().orElseThrow();
    }

    /**
     * Passes each batch to {@code reader}; it is valid only during that call. If the reader throws
     * an exception, the statement is cancelled.
     */
    public void read(Consumer<VectorSchemaRoot> reader) {
      Ticket ticket = info.getEndpoints().get(0).getTicket();
      FlightStream stream = client.getStream(ticket);
      try {
        while (stream.next()) {
          reader.accept(stream.getRoot());
        }
      } catch (RuntimeException failure) {
        AutoCloseables.close(failure, stream);
        throw failure instanceof FlightRuntimeException call ? SqlFailure.of(call) : failure;
      }
      AutoCloseables.closeNoChecked(stream);
    }
  }

  /** Queries the state of the session. */
  public State state() {
    Map<String, SessionOptionValue> options = sessionOptions();
    return new State(
        Optional.of(text(options.get("schema"))).filter(name -> !name.isEmpty()),
        Boolean.parseBoolean(text(options.get("in_transaction"))),
        Integer.parseInt(text(options.get("warning_count"))));
  }

  /** Queries the dialect of the session. */
  ShellDialect dialect() {
    return ShellDialect.valueOf(
        text(sessionOptions().get(ShellDialect.VARIABLE)).toUpperCase(Locale.ROOT));
  }

  private Map<String, SessionOptionValue> sessionOptions() {
    try {
      return client
          .getSessionOptions(new GetSessionOptionsRequest(), SHORT_TIMEOUT)
          .getSessionOptions();
    } catch (FlightRuntimeException failure) {
      throw SqlFailure.of(failure);
    }
  }

  private static String text(SessionOptionValue option) {
    return option.acceptVisitor(
        new NoOpSessionOptionValueVisitor<String>() {
          @Override
          public String visit(String value) {
            return value;
          }

          @Override
          public String visit(boolean value) {
            return Boolean.toString(value);
          }

          @Override
          public String visit(long value) {
            return Long.toString(value);
          }
        });
  }

  /** Cancels the running statement, whose own call then reports its outcome. */
  public void cancel() {
    try {
      flight.doAction(new Action("CancelStatement"), SHORT_TIMEOUT).forEachRemaining(none -> {});
    } catch (FlightRuntimeException failure) {
      throw SqlFailure.of(failure);
    }
  }

  /** Closes the session, which rolls back its open transaction. */
  @Override
  public void close() {
    try {
      if (token.header != null) {
        client.closeSession(new CloseSessionRequest(), SHORT_TIMEOUT);
      }
    } catch (FlightRuntimeException unreachable) {
      // The server also rolls back when the connection closes.
    } finally {
      AutoCloseables.closeNoChecked(client);
      AutoCloseables.closeNoChecked(allocator);
    }
  }

  /** Adds the token that the login returned to every later call. */
  private static final class BearerToken implements FlightClientMiddleware {
    private volatile String header;

    @Override
    public void onBeforeSendingHeaders(CallHeaders outgoing) {
      if (header != null) {
        outgoing.insert(Auth2Constants.AUTHORIZATION_HEADER, header);
      }
    }

    @Override
    public void onHeadersReceived(CallHeaders incoming) {
      if (header == null) {
        header = incoming.get(Auth2Constants.AUTHORIZATION_HEADER);
      }
    }

    @Override
    public void onCallCompleted(CallStatus status) {}
  }
}
