package io.arrowraft.sql.mysql;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.binlog.dump.BinlogDump;
import io.arrowraft.sql.binlog.dump.DumpRequest;
import io.arrowraft.sql.catalog.metadata.SqlQuoting;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.collation.name.NumberedCollation;
import io.arrowraft.sql.mysql.wire.ConnectionMemory;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.parser.text.SqlScript;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.Privilege;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlErrors;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs the commands of an authenticated connection on its session. */
final class ConnectionCommands implements AutoCloseable {
  static final int QUIT = 0x01;
  static final int INIT_DB = 0x02;
  static final int QUERY = 0x03;
  static final int FIELD_LIST = 0x04;
  static final int STATISTICS = 0x09;
  static final int PROCESS_KILL = 0x0C;
  static final int PING = 0x0E;
  static final int CHANGE_USER = 0x11;
  static final int BINLOG_DUMP = 0x12;
  static final int REGISTER_SLAVE = 0x15;
  static final int STMT_PREPARE = 0x16;
  static final int STMT_EXECUTE = 0x17;
  static final int STMT_SEND_LONG_DATA = 0x18;
  static final int STMT_CLOSE = 0x19;
  static final int STMT_RESET = 0x1A;
  static final int SET_OPTION = 0x1B;
  static final int STMT_FETCH = 0x1C;
  static final int BINLOG_DUMP_GTID = 0x1E;
  static final int RESET_CONNECTION = 0x1F;

  private static final int NULL_DEFAULT = 0xFB;

  private final ServerResources server;
  private final SqlSession session;
  private final Login login;
  private final Responses responses;
  private final PreparedStatements statements;
  private boolean multiStatements;
  private volatile boolean aborted;

  // Copies of session variables, which only SET changes.
  private ClientCharset charset;
  private long idleNanos;

  ConnectionCommands(
      ServerResources server,
      SqlSession session,
      Login login,
      PacketWriter out,
      ConnectionMemory memory) {
    this.server = server;
    this.session = session;
    this.login = login;
    this.responses = new Responses(out, session, login);
    this.statements = new PreparedStatements(session, responses, memory, server.settings());
    this.multiStatements = Capability.has(login.capabilities(), Capability.MULTI_STATEMENTS);
  }

  /** Applies the options of the login, and acknowledges it. */
  void start() throws IOException {
    if (!login.database().isEmpty()) {
      session.use(login.database());
    }
    applyLoginCharset();
    responses.ok();
  }

  private void applyLoginCharset() {
    NumberedCollation collation = login.collation();
    if (collation.id() != ClientCharset.UTF8.collation()) {
      session.execute(
          "SET NAMES '%s' COLLATE '%s'".formatted(collation.characterSet(), collation.name()));
    }
    readVariables();
  }

  private void readVariables() {
    SessionState state = session.state();
    charset = ClientCharset.named(state.variable("@@character_set_client").value().toString());
    Object results = state.variable("@@character_set_results").value();
    responses.setCharset(
        results == null ? ClientCharset.UTF8 : ClientCharset.named(results.toString()));
    idleNanos =
        TimeUnit.SECONDS.toNanos(((Number) state.variable("@@wait_timeout").value()).longValue());
  }

  private void afterStatement(SqlText text) {
    if (StatementTraits.maySetSystemVariables(text)) {
      readVariables();
    }
  }

  boolean isIdle() {
    return session.isIdle();
  }

  /** Returns how long the connection may wait for a command. */
  long idleNanos() {
    return idleNanos;
  }

  /**
   * Runs a command and writes its response.
   *
   * @throws SqlException if a command without a response fails; the connection must then be closed
   */
  void run(int command, Payload in) throws IOException {
    if (command == STMT_CLOSE) {
      statements.deallocate(in);
    } else if (command == STMT_SEND_LONG_DATA) {
      statements.appendLongData(in);
    } else {
      try {
        respond(command, in);
      } catch (RuntimeException | StackOverflowError | OutOfMemoryError failure) {
        responses.error(SqlErrors.translate(failure));
      }
    }
  }

  private void respond(int command, Payload in) throws IOException {
    switch (command) {
      case QUERY -> query(charset.decodeStatement(in.rest()));
      case STMT_EXECUTE -> afterStatement(statements.execute(in, charset));
      case STMT_PREPARE -> statements.prepare(charset.decodeStatement(in.rest()));
      case STMT_FETCH -> statements.fetch(in);
      case STMT_RESET -> statements.reset(in);
      case PING -> responses.ok();
      case INIT_DB -> use(charset.decode(in.rest()));
      case FIELD_LIST -> listFields(charset.decode(in.terminated()));
      case PROCESS_KILL -> query("KILL " + in.integer(4));
      case SET_OPTION -> setOption(in.int2());
      case RESET_CONNECTION -> reset();
      case STATISTICS -> statistics();
      case REGISTER_SLAVE -> registerReplica();
      case BINLOG_DUMP -> dump(() -> BinlogPackets.decodeDump(in));
      case BINLOG_DUMP_GTID -> dump(() -> BinlogPackets.decodeGtidDump(in));
      default ->
          throw SqlError.UNKNOWN_COMMAND.exception(
              "The protocol command 0x%02X is not supported. Use an SQL statement.", command);
    }
  }

  private void query(String sql) throws IOException {
    if (sql.isBlank()) {
      throw SqlError.EMPTY_QUERY.exception("Query was empty.");
    }
    statements.freeSession();
    SessionState state = session.state();
    SqlScript script = new SqlScript(sql, state.dialect());
    for (boolean more = true; more; ) {
      SqlText text = script.next(state.dialect(), state.syntax());
      more = script.hasNext();
      if (more && !multiStatements) {
        throw SqlError.SYNTAX.exception(
            "The request has several statements. Send one at a time, or enable multiple statements in"
                + " the driver, for example with allowMultiQueries=true.");
      }
      responses.result(session.execute(text, List.of()), false, more ? Responses.MORE_RESULTS : 0);
      afterStatement(text);
    }
  }

  private void use(String database) throws IOException {
    statements.freeSession();
    session.use(database);
    responses.ok();
  }

  /** Lists all columns of a table, which command-line clients use for completion. */
  private void listFields(String table) throws IOException {
    statements.freeSession();
    for (ResultColumn column :
        session.prepare("SELECT * FROM " + SqlQuoting.identifier(table)).columns()) {
      responses.column(column).int1(NULL_DEFAULT).end();
    }
    responses.endRows(0);
  }

  private void setOption(int option) throws IOException {
    if (option > 1) {
      throw SqlError.UNKNOWN_COMMAND.exception(
          "Unknown option %d. Use 0 to enable multiple statements, or 1 to disable them.", option);
    }
    multiStatements = option == 0;
    responses.endRows(0);
  }

  private void reset() throws IOException {
    statements.close();
    session.reset();
    applyLoginCharset();
    responses.ok();
  }

  private void registerReplica() throws IOException {
    authorizeReplica("Register replica");
    responses.ok();
  }

  /** A dump is not a statement, because it has no deadline and must not hold a snapshot. */
  private void dump(Supplier<DumpRequest> request) throws IOException {
    authorizeReplica("Binlog dump");
    BinlogDump.run(
        server.engine().context().client(),
        session.state(),
        request.get(),
        new BinlogPackets(responses.out()),
        () -> aborted);
    responses.endRows(0);
  }

  /** Runs the check as a statement, so that a denial is audited. */
  private void authorizeReplica(String command) {
    statements.freeSession();
    session.execute(
        command,
        context -> {
          context.session().user().require(Privilege.REPLICATION_SLAVE, null, null);
          return UpdateResult.NONE;
        });
  }

  private void statistics() throws IOException {
    responses
        .out()
        .begin()
        .ascii("Uptime: " + server.uptimeSeconds().getAsLong())
        .ascii("  Questions: " + server.commands().sum())
        .end();
  }

  /** Cancels the running statement and all later ones. Any thread may call it. */
  void abort() {
    aborted = true;
    session.abort();
  }

  /** Closes the session, which rolls back its transaction. */
  @Override
  public void close() {
    try {
      statements.close();
    } finally {
      session.close();
    }
  }
}
