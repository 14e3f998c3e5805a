package io.arrowraft.sql;

import io.arrowraft.sql.StatementMeters.Kind;
import io.arrowraft.sql.command.StatementAction;
import io.arrowraft.sql.command.StatementAction.Reporting;
import io.arrowraft.sql.command.StatementDescription;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementTraits;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.RunningStatement;
import io.arrowraft.sql.session.SqlCommand;
import io.arrowraft.sql.session.StatementContext;
import io.arrowraft.sql.session.SystemVariable;
import java.time.Duration;

/**
 * Starts the statements of one session, each as a {@link StatementRun}. It applies the rules that
 * depend on the kind of statement: read-only checks, implicit commits, timeouts and auditing.
 */
final class StatementLauncher {
  private static final Duration NO_TIMEOUT = Duration.ZERO;
  private static final long ALL_ROWS = Long.MAX_VALUE;

  private final SqlEngine engine;
  private final ClientSession state;
  private final StatementAudit audit;
  private StatementRun current;
  private boolean recorded = true;

  /** The error message for DML; null if DML is allowed. */
  private String writeRejection;

  StatementLauncher(SqlEngine engine, ClientSession state) {
    this.engine = engine;
    this.state = state;
    this.audit = new StatementAudit(engine.accounts().audit(), state);
  }

  /**
   * Runs a query or DML statement.
   *
   * @param description of what the client has sent, which can be {@code EXPLAIN ANALYZE}
   * @param execution plans and executes the text. It is called for each attempt
   */
  StatementResult runPlanned(SqlText text, StatementDescription description, SqlCommand execution) {
    Kind kind = text.isWrite() ? Kind.WRITE : Kind.QUERY;
    SqlCommand attempt =
        context -> {
          admit(text, context);
          return execution.execute(context);
        };
    return audit.run(
        description.auditText(),
        /* administrative= */ false,
        () ->
            start(description, text.needsTransaction(), kind, timeout())
                .run(attempt, rowsMax(text)));
  }

  /** Rejects a write that the session does not allow, and lets a plain query read stale data. */
  private void admit(SqlText text, StatementContext context) {
    if (text.needsTransaction()) {
      requireWritable();
    } else {
      context.reads().allowStale();
    }
    if (writeRejection != null && text.isWrite()) {
      throw SqlError.UNSUPPORTED.exception("%s", writeRejection);
    }
  }

  StatementResult runCommand(StatementAction.Run action) {
    boolean administrative =
        action.command().commitsTransaction() || action.reporting() == Reporting.AUDITED;
    return audit.run(action.description().auditText(), administrative, () -> startCommand(action));
  }

  private StatementResult startCommand(StatementAction.Run action) {
    SqlCommand command = action.command();
    if (command.writesRows()) {
      requireWritable();
    }
    if (command.commitsTransaction()) {
      return start(action.description(), /* writing= */ false, Kind.DDL, NO_TIMEOUT)
          .run(context -> executeAfterCommit(command, context), ALL_ROWS);
    }
    Kind kind = action.reporting() == Reporting.COMMIT ? Kind.COMMIT : Kind.OTHER;
    return start(action.description(), command.writesRows(), kind, timeout())
        .run(command, ALL_ROWS);
  }

  private StatementResult executeAfterCommit(SqlCommand command, StatementContext context) {
    requireWritable();
    state.transaction().commit();
    state.running().makeStandalone();
    return state.tableLocks().changeSchema(() -> command.execute(context));
  }

  private StatementRun start(
      StatementDescription description, boolean writing, Kind kind, Duration timeout) {
    closeResult();
    RunningStatement statement =
        engine
            .sessions()
            .start(state, description.processListText(), description.digest(), writing, timeout);
    current = new StatementRun(statement, engine.meters(), kind, recorded);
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
    return limit == ALL_ROWS || StatementTraits.hasOuterLimit(text) ? ALL_ROWS : limit;
  }

  void disableRecording() {
    recorded = false;
  }

  void rejectWrites(String message) {
    writeRejection = message;
  }

  /** Ends the previous statement, if its result has not been read to the end. */
  void closeResult() {
    if (current != null) {
      current.close();
      current = null;
    }
  }
}
