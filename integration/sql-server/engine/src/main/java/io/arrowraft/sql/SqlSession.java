package io.arrowraft.sql;

import io.arrowraft.sql.StatementMeters.Kind;
import io.arrowraft.sql.command.control.ExplainAnalyze;
import io.arrowraft.sql.command.control.NamedStatements;
import io.arrowraft.sql.command.control.SessionCommands;
import io.arrowraft.sql.command.load.ClientFiles;
import io.arrowraft.sql.command.load.LoadData;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementDigest;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.SystemVariable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A client's session. It runs one statement at a time, on the calling thread, and reports every
 * failure as an {@link SqlException}. Calls must not overlap, except for {@link #cancel}.
 */
public final class SqlSession implements AutoCloseable {
  /** The first words of the statements that always have a plan, which skip the command parsers. */
  private static final Set<String> PLANNED =
      Set.of("SELECT", "INSERT", "UPDATE", "DELETE", "WITH", "(");

  /** The second words of the {@code SHOW} statements that report on the previous statement. */
  private static final Set<String> DIAGNOSTICS = Set.of("WARNINGS", "ERRORS", "COUNT");

  private static final StatementDigest PREPARATION = StatementDigest.of("(prepare)");

  private final SqlEngine engine;
  private final ClientSession state;
  private final SessionCommands commands;
  private final StatementAudit audit;
  private final NamedStatements named;
  private ClientFiles files = ClientFiles.DISABLED;
  private StatementRun current;
  private boolean recorded = true;

  /** The error message for DML; null if DML is allowed. */
  private String writeRejection;

  SqlSession(SqlEngine engine, ClientSession state) {
    this.engine = engine;
    this.state = state;
    this.audit = new StatementAudit(engine.accounts().audit(), state);
    this.named = new NamedStatements(state, this::describe);
    this.commands = new SessionCommands(state, engine.sessions(), engine.planned());
  }

  /** Runs a statement without placeholders. */
  public StatementResult execute(String sql) {
    return execute(state.parse(sql), List.of());
  }

  /** Runs a statement. The stream of an earlier result is closed first. */
  public StatementResult execute(SqlText sql, List<SqlValue> arguments) {
    SqlText text = sql.dialect() == state.dialect() ? sql : state.parse(sql.source());
    if (!(text.token(0).is("SHOW") && DIAGNOSTICS.contains(text.token(1).keyword()))) {
      state.clearConditions();
    }
    text.requireArguments(arguments.size());
    if (!PLANNED.contains(text.token(0).keyword())) {
      Optional<StatementResult> ofMySql =
          text.dialect() == Dialect.MYSQL ? executeMySqlOnly(text) : Optional.empty();
      if (ofMySql.isPresent()) {
        return ofMySql.get();
      }
      Optional<ExplainAnalyze> analysis = parse(() -> commands.parseAnalysis(text, arguments));
      if (analysis.isPresent()) {
        runPlanned(text, analysis.get().statement(), analysis.get());
        return analysis.get().result();
      }
      Optional<SqlCommand> account = parse(() -> engine.accounts().parse(text));
      if (account.isPresent()) {
        // The text may contain a password.
        return audit.run(
            () -> StatementAudit.redact(text, true),
            account.get().commitsTransaction(),
            () -> run(() -> text.keyword(0) + " ...", text.digest(), account.get(), Kind.OTHER));
      }
      Optional<SqlCommand> command =
          parse(
              () ->
                  commands.parse(text, arguments).or(() -> engine.schemaCommand(text, arguments)));
      if (command.isPresent()) {
        Kind kind = text.token(0).is("COMMIT") ? Kind.COMMIT : Kind.OTHER;
        return audit.run(
            () -> StatementAudit.redact(text, false),
            command.get().commitsTransaction() || text.token(0).is("KILL"),
            () -> run(text::source, text.digest(), command.get(), kind));
      }
    }
    return runPlanned(text, text, context -> engine.planned().execute(text, arguments, context));
  }

  /** Runs a prepared statement in the namespace that was current then, as MySQL does. */
  public StatementResult execute(SqlText sql, List<SqlValue> arguments, Optional<String> database) {
    return database.equals(state.database()) || sql.token(0).is("USE")
        ? execute(sql, arguments)
        : state.inDatabase(database, () -> execute(sql, arguments));
  }

  /** Runs a statement that depends on the named statements or on the client's files. */
  private Optional<StatementResult> executeMySqlOnly(SqlText text) {
    if (text.token(0).is("EXECUTE")) {
      NamedStatements.Execution execution = parse(() -> named.resolve(text));
      return Optional.of(execute(execution.text(), execution.arguments(), execution.database()));
    } else if (text.token(0).is("LOAD")) {
      return Optional.of(
          execute(
              StatementAudit.redact(text, false),
              parse(() -> new LoadData(text, engine.planned(), files))));
    }
    // The prepared text may contain a password.
    return parse(() -> named.parse(text))
        .map(command -> execute(text.keyword(0) + " ...", command));
  }

  /** Runs the query or DML {@code text}, which the client has sent as part of {@code sent}. */
  private StatementResult runPlanned(SqlText sent, SqlText text, SqlCommand command) {
    return audit.run(
        () -> StatementAudit.redact(sent, false), false, () -> startPlanned(sent, text, command));
  }

  private StatementResult startPlanned(SqlText sent, SqlText text, SqlCommand command) {
    return start(
            sent::source,
            sent.digest(),
            text.needsTransaction(),
            text.isWrite() ? Kind.WRITE : Kind.QUERY,
            timeout())
        .run(
            context -> {
              if (text.needsTransaction()) {
                requireWritable();
              } else if (!text.isWrite()) {
                context.reads().allowStale();
              }
              if (writeRejection != null && text.isWrite()) {
                throw SqlError.UNSUPPORTED.exception("%s", writeRejection);
              }
              return command.execute(context);
            },
            rowsMax(text));
  }

  /** Runs a command of a protocol, such as bulk ingestion, as one statement. */
  public StatementResult execute(String description, SqlCommand command) {
    state.clearConditions();
    return audit.run(
        () -> description,
        command.commitsTransaction(),
        () -> run(() -> description, StatementDigest.of(description), command, Kind.OTHER));
  }

  private <T> T parse(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (Exception | StackOverflowError failure) {
      SqlException error = state.translate(failure);
      engine.meters().onError(error.error());
      state.recordError(error);
      throw error;
    }
  }

  private StatementResult run(
      Supplier<String> description, StatementDigest digest, SqlCommand command, Kind kind) {
    if (command.writesRows()) {
      requireWritable();
    }
    if (!command.commitsTransaction()) {
      return start(description, digest, command.writesRows(), kind, timeout())
          .run(command, Long.MAX_VALUE);
    }
    return start(description, digest, false, Kind.DDL, Duration.ZERO)
        .run(
            context -> {
              requireWritable();
              state.transaction().commit();
              state.running().makeStandalone();
              return state.tableLocks().changeSchema(() -> command.execute(context));
            },
            Long.MAX_VALUE);
  }

  private StatementRun start(
      Supplier<String> description,
      StatementDigest digest,
      boolean writing,
      Kind kind,
      Duration timeout) {
    closeResult();
    current =
        new StatementRun(
            engine.sessions().start(state, description, digest, writing, timeout),
            engine.meters(),
            kind,
            recorded);
    return current;
  }

  private void requireWritable() {
    state.tableLocks().requireWritable();
    if (state.transaction().isReadOnly()) {
      throw SqlError.READ_ONLY_TRANSACTION.exception(
          "A READ ONLY transaction cannot write, lock rows or change schemas. Begin it with READ WRITE.");
    }
  }

  private Duration timeout() {
    return Duration.ofMillis(state.variables().number(SystemVariable.MAX_EXECUTION_TIME));
  }

  /** Returns {@code sql_select_limit}, unless the query has its own limit. */
  private long rowsMax(SqlText text) {
    long limit = state.variables().number(SystemVariable.SQL_SELECT_LIMIT);
    return limit == Long.MAX_VALUE || text.cursor().until("LIMIT").size() < text.tokens().size()
        ? Long.MAX_VALUE
        : limit;
  }

  /** Checks a statement and describes its result. It neither begins nor changes a transaction. */
  public PreparedSql prepare(String sql) {
    SqlText text = state.parse(sql);

    if (!hasPlan(text)) {
      return new PreparedSql(text, List.of());
    }
    List<ResultColumn> columns = new ArrayList<>();
    SqlCommand describe =
        context -> {
          columns.addAll(describe(text, context));
          return UpdateResult.NONE;
        };
    audit.run(
        () -> StatementAudit.redact(text, false),
        false,
        () -> run(text::source, PREPARATION, describe, Kind.OTHER));
    return new PreparedSql(text, List.copyOf(columns));
  }

  private static boolean hasPlan(SqlText text) {
    return PLANNED.contains(text.token(0).keyword()) || text.isWrite();
  }

  private List<ResultColumn> describe(SqlText text, StatementContext context) {
    state.running().detach();
    return hasPlan(text) ? engine.planned().planner().describe(text, context) : List.of();
  }

  /** Keeps the statements out of the statistics and the slow query log. */
  void disableRecording() {
    recorded = false;
  }

  /** Enables {@code LOAD DATA LOCAL}. */
  public void setClientFiles(ClientFiles source) {
    files = source;
  }

  /** Makes {@code ROW_COUNT()} include the rows that an update left as they were. */
  public void countMatchedRows() {
    state.countMatchedRows();
  }

  /** Makes all DML fail with a message. */
  public void rejectWrites(String message) {
    writeRejection = message;
  }

  /** Changes the current namespace. */
  public void use(String database) {
    execute("USE " + database, commands.use(database));
  }

  public SessionState state() {
    return state;
  }

  public boolean inTransaction() {
    return state.transaction().isOpen();
  }

  /** Returns whether closing the session would abort neither a transaction nor a statement. */
  public boolean isIdle() {
    return !inTransaction() && state.running() == null;
  }

  public boolean isAutocommit() {
    return state.variables().isOn(SystemVariable.AUTOCOMMIT);
  }

  /** Returns the number of warnings of the last statement. */
  public int warningCount() {
    return state.warningCount();
  }

  /** Rolls back, and restores the state of a new session. */
  public void reset() {
    closeResult();
    named.clear();
    state.reset();
  }

  /** Cancels the running statement, if there is one. Any thread may call it. */
  public void cancel() {
    state.cancel();
  }

  /**
   * Cancels the running statement without trying to preserve its transaction, and rejects all later
   * statements. Any thread may call it, when the client has disconnected.
   */
  public void abort() {
    state.terminate();
  }

  private void closeResult() {
    if (current != null) {
      current.close();
      current = null;
    }
  }

  /** Rolls back and ends the session. Idempotent. */
  @Override
  public void close() {
    state.terminate();
    try {
      closeResult();
    } finally {
      engine.sessions().remove(state);
      state.release();
    }
  }
}
