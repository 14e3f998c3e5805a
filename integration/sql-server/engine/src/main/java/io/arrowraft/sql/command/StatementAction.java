package io.arrowraft.sql.command;

import io.arrowraft.sql.command.control.ExplainAnalyze;
import io.arrowraft.sql.command.control.NamedStatements;
import io.arrowraft.sql.session.SqlCommand;

/** The action that runs a statement in a session, chosen by the {@link StatementDispatcher}. */
public sealed interface StatementAction {
  /** Passes the text of a query or DML statement to the planner, and runs the plan. */
  record Plan() implements StatementAction {}

  /** Runs a command. */
  record Run(SqlCommand command, StatementDescription description, Reporting reporting)
      implements StatementAction {
    public Run(SqlCommand command, StatementDescription description) {
      this(command, description, Reporting.DEFAULT);
    }
  }

  /** Runs the statement within {@code EXPLAIN ANALYZE} like any other, and returns its profile. */
  record Analyze(ExplainAnalyze analysis) implements StatementAction {}

  /** Runs the prepared statement that {@code EXECUTE} names, which is dispatched in turn. */
  record RunPrepared(NamedStatements.Execution execution) implements StatementAction {}

  /** The policy for reporting a command in the metrics and the audit log. */
  enum Reporting {
    /** It is audited if it is denied, or if it commits implicitly, as DDL does. */
    DEFAULT,
    /** It is always audited, as {@code KILL} is. */
    AUDITED,
    /** It is {@code COMMIT}, whose latency is measured separately. */
    COMMIT
  }
}
