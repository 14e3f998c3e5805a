package io.arrowraft.sql;

import io.arrowraft.sql.command.StatementAction;
import io.arrowraft.sql.command.StatementDescription;
import io.arrowraft.sql.command.StatementDispatcher;
import io.arrowraft.sql.command.control.ExplainAnalyze;
import io.arrowraft.sql.command.control.NamedStatements;
import io.arrowraft.sql.command.control.UseCommand;
import io.arrowraft.sql.command.load.ClientFiles;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.execute.PlannedStatements;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementDigest;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SessionState;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.SystemVariable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A client's session. It runs one statement at a time, on the calling thread, and reports every
 * failure as an {@link SqlException}. Calls must not overlap, except for {@link #cancel}.
 */
public final class SqlSession implements AutoCloseable {
  private static final StatementDigest PREPARATION = StatementDigest.of("(prepare)");

  private final SqlEngine engine;
  private final ClientSession state;
  private final StatementDispatcher dispatcher;
  private final StatementLauncher launcher;

  SqlSession(SqlEngine engine, ClientSession state) {
    this.engine = engine;
    this.state = state;
    this.dispatcher = new StatementDispatcher(engine.commandServices(), state);
    this.launcher = new StatementLauncher(engine, state);
  }

  /** Runs a statement without placeholders. */
  public StatementResult execute(String sql) {
    return execute(state.parse(sql), List.of());
  }

  /** Runs a statement. The stream of an earlier result is closed first. */
  public StatementResult execute(SqlText sql, List<SqlValue> arguments) {
    SqlText text = sql.dialect() == state.dialect() ? sql : state.parse(sql.source());
    if (!StatementTraits.readsDiagnostics(text)) {
      state.clearConditions();
    }
    text.requireArguments(arguments.size());

    StatementAction action = dispatch(text, arguments);
    if (action instanceof StatementAction.Run command) {
      return launcher.runCommand(command);
    }
    if (action instanceof StatementAction.RunPrepared prepared) {
      NamedStatements.Execution execution = prepared.execution();
      return execute(execution.text(), execution.arguments(), execution.database());
    }
    if (action instanceof StatementAction.Analyze analyze) {
      ExplainAnalyze analysis = analyze.analysis();
      launcher.runPlanned(analysis.statement(), StatementDescription.of(text), analysis);
      return analysis.result();
    }
    return launcher.runPlanned(
        text,
        StatementDescription.of(text),
        context -> engine.planned().execute(text, arguments, context));
  }

  /** Runs a prepared statement in the namespace that was current then, as MySQL does. */
  public StatementResult execute(SqlText sql, List<SqlValue> arguments, Optional<String> database) {
    return database.equals(state.database()) || StatementTraits.changesCurrentDatabase(sql)
        ? execute(sql, arguments)
        : state.inDatabase(database, () -> execute(sql, arguments));
  }

  /** Runs a command of a protocol, such as bulk ingestion, as one statement. */
  public StatementResult execute(String description, SqlCommand command) {
    state.clearConditions();
    return launcher.runCommand(
        new StatementAction.Run(command, StatementDescription.fixed(description)));
  }

  /** A statement that fails here has not started, so no {@link StatementRun} records its error. */
  private StatementAction dispatch(SqlText text, List<SqlValue> arguments) {
    try {
      return dispatcher.dispatch(text, arguments);
    } catch (Exception | StackOverflowError failure) {
      SqlException error = state.translate(failure);
      engine.meters().onError(error.error());
      state.recordError(error);
      throw error;
    }
  }

  /** Checks a statement and describes its result. It neither begins nor changes a transaction. */
  public PreparedSql prepare(String sql) {
    SqlText text = state.parse(sql);
    if (!PlannedStatements.canDescribe(text)) {
      return new PreparedSql(text, List.of());
    }
    List<ResultColumn> columns = new ArrayList<>();
    SqlCommand describe =
        SqlCommand.withoutResult(
            context -> {
              state.running().detach();
              columns.addAll(engine.planned().planner().describe(text, context));
            });
    launcher.runCommand(
        new StatementAction.Run(describe, StatementDescription.of(text, PREPARATION)));
    return new PreparedSql(text, List.copyOf(columns));
  }

  /** Keeps the statements out of the statistics and the slow query log. */
  void disableRecording() {
    launcher.disableRecording();
  }

  /** Enables {@code LOAD DATA LOCAL}. */
  public void setClientFiles(ClientFiles source) {
    dispatcher.setClientFiles(source);
  }

  /** Makes {@code ROW_COUNT()} include the rows that an update left as they were. */
  public void countMatchedRows() {
    state.countMatchedRows();
  }

  /** Makes all DML fail with a message. */
  public void rejectWrites(String message) {
    launcher.rejectWrites(message);
  }

  /** Changes the current namespace. */
  public void use(String database) {
    execute("USE " + database, new UseCommand(database, state));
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
    launcher.closeResult();
    dispatcher.reset();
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

  /** Rolls back and ends the session. Idempotent. */
  @Override
  public void close() {
    state.terminate();
    try {
      launcher.closeResult();
    } finally {
      engine.sessions().remove(state);
      state.release();
    }
  }
}
