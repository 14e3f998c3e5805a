package io.arrowraft.sql.mysql;

import io.arrowraft.rpc.budget.ConnectionAccount;
import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.mysql.wire.ClientSocket;
import io.arrowraft.sql.mysql.wire.ConnectionMemory;
import io.arrowraft.sql.mysql.wire.PacketReader;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.SqlErrors;
import io.arrowraft.sql.session.SqlUser;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The life cycle of one connection, which runs on its own thread. */
final class MySqlConnection {
  private static final Logger LOG = LoggerFactory.getLogger(MySqlConnection.class);

  private final ServerResources server;
  private final ClientSocket socket;
  private final ConnectionMemory memory;
  private final PacketReader in;
  private final PacketWriter out;
  private final Handshake handshake;
  private final int packetBytesMax;

  /** Counts the connection until its login; sql.max-connections applies from then on. */
  private final ConnectionAccount unauthenticated;

  /** Clients pass it to {@code KILL}, so it is also the id of the session. */
  private final long id;

  /**
   * Set while closing the connection would lose no work. The thread that clears it decides: either
   * the command that has arrived runs, or the connection is closed, but never both.
   */
  private final AtomicBoolean idle = new AtomicBoolean();

  private Login login;

  /** Null while the connection has no session. The timer thread reads it. */
  private volatile ConnectionCommands commands;

  MySqlConnection(ServerResources server, ClientSocket socket) {
    this.server = server;
    this.socket = socket;
    this.memory = new ConnectionMemory(server.memory());
    this.in = socket.reader(memory);
    this.out = socket.writer();
    this.handshake = new Handshake(server, socket, in, out);
    this.packetBytesMax = Math.toIntExact(server.settings().get(SqlSettings.MAX_ALLOWED_PACKET));
    this.id = server.engine().newSessionId();
    this.unauthenticated =
        server.engine().connections().open(socket.address().getAddress(), socket::close);
  }

  /** Serves the connection until it ends. */
  void run() {
    try {
      serveOrReject();
    } catch (IOException closed) {
      LOG.atDebug().addKeyValue("client", socket.address()).setCause(closed).log("Disconnected");
    } finally {
      socket.close();
      try {
        closeSession();
      } finally {
        memory.close();
      }
    }
  }

  private void serveOrReject() throws IOException {
    try {
      try (unauthenticated) {
        socket.beginHandshake(server.settings().get(SqlSettings.HANDSHAKE_TIMEOUT));
        Login request = handshake.greet(id);
        unauthenticated.onRequest();
        logIn(request);
      }
      boolean open = true;
      while (open) {
        open = serveCommand();
      }
    } catch (RuntimeException | OutOfMemoryError failure) {
      Responses.error(out, SqlErrors.translate(failure), ClientCharset.UTF8);
      out.flush();
    }
  }

  private void logIn(Login request) throws IOException {
    SqlUser user = handshake.authenticate(request);
    memory.setUser(user.name());
    InetSocketAddress client = socket.address();
    String address = client.getAddress().getHostAddress() + ":" + client.getPort();
    SqlSession session = server.engine().open(id, user, Dialect.MYSQL, address, socket::close);
    if (Capability.has(request.capabilities(), Capability.LOCAL_FILES)) {
      session.setClientFiles(new LocalFiles(socket, in, out, packetBytesMax));
    }
    if (Capability.has(request.capabilities(), Capability.FOUND_ROWS)) {
      session.countMatchedRows();
    }
    login = request;
    commands = new ConnectionCommands(server, session, request, out, memory);
    commands.start();
    socket.endHandshake();
  }

  /** Sends the previous response and runs the next command. Returns false if the client quits. */
  private boolean serveCommand() throws IOException {
    out.flush();
    boolean wasIdle = commands.isIdle();
    if (wasIdle && server.engine().isDraining()) {
      return false;
    }
    idle.set(wasIdle);
    socket.awaitCommand(commands.idleNanos());
    Payload request = readRequest();
    int command = request.int1();
    // A dump never ends, and its replica resumes it on another server.
    boolean dump =
        command == ConnectionCommands.BINLOG_DUMP || command == ConnectionCommands.BINLOG_DUMP_GTID;
    if (wasIdle && !dump && !idle.getAndSet(false)) {
      return false;
    }
    server.commands().increment();
    if (command == ConnectionCommands.CHANGE_USER) {
      // If the new login fails, the connection is closed, so that it cannot be used for guessing.
      closeSession();
      socket.beginHandshake(server.settings().get(SqlSettings.HANDSHAKE_TIMEOUT));
      logIn(login.changeUser(request));
    } else if (command != ConnectionCommands.QUIT) {
      socket.beginCommand();
      commands.run(command, request);
    }
    return command != ConnectionCommands.QUIT;
  }

  private Payload readRequest() throws IOException {
    try {
      return in.read(0, packetBytesMax);
    } catch (SqlException rejected) {
      in.discardRest();
      throw rejected;
    } finally {
      out.setSequence(in.nextSequence());
    }
  }

  private void closeSession() {
    ConnectionCommands open = commands;
    commands = null;
    if (open != null) {
      open.close();
    }
  }

  /** Enforces deadlines, and cancels the statement of a closed connection. Called by the timer. */
  void check(Executor threads) {
    if (server.engine().isDraining() && idle.getAndSet(false)) {
      socket.close();
    }
    socket.check(threads);
    ConnectionCommands open = commands;
    if (open != null && socket.isClosed()) {
      open.abort();
    }
  }

  /** Closes the socket, after which the connection's thread ends. Any thread may call it. */
  void disconnect() {
    unauthenticated.close();
    socket.close();
  }
}
