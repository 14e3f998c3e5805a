package io.arrowraft.sql;

import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.AuditLog.Outcome;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.ClientSession;
import java.util.Set;
import java.util.function.Supplier;

/** Writes a session's administrative and denied statements to the audit log, without literals. */
final class StatementAudit {
  private static final Set<SqlError> DENIALS =
      Set.of(
          SqlError.ACCESS_DENIED,
          SqlError.DATABASE_ACCESS_DENIED,
          SqlError.TABLE_ACCESS_DENIED,
          SqlError.PRIVILEGE_REQUIRED);

  private final AuditLog log;
  private final ClientSession session;

  StatementAudit(AuditLog log, ClientSession session) {
    this.log = log;
    this.session = session;
  }

  /**
   * Runs a statement, and records it if it is denied or administrative.
   *
   * @param action describes the statement without passwords and values
   */
  <T> T run(Supplier<String> action, boolean administrative, Supplier<T> statement) {
    T result;
    try {
      result = statement.get();
    } catch (SqlException failure) {
      if (DENIALS.contains(failure.error())) {
        record(action, Outcome.DENIED, failure.getMessage());
      } else if (administrative) {
        // The message may quote a row, such as the duplicate that fails a unique index.
        record(action, Outcome.FAILED, failure.error().name());
      }
      throw failure;
    }
    if (administrative) {
      record(action, Outcome.SUCCEEDED, "");
    }
    return result;
  }

  private void record(Supplier<String> action, Outcome outcome, String reason) {
    log.record(
        new AuditLog.Actor(session.user().name(), session.address()),
        action.get(),
        outcome,
        reason);
  }
}
