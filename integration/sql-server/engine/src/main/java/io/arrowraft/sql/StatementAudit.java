package io.arrowraft.sql;

import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.AuditLog.Outcome;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.Token;
import io.arrowraft.sql.session.ClientSession;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Writes a session's administrative and denied statements to the audit log, without literals. */
final class StatementAudit {
  private static final Set<SqlError> DENIALS =
      Set.of(
          SqlError.ACCESS_DENIED,
          SqlError.DATABASE_ACCESS_DENIED,
          SqlError.TABLE_ACCESS_DENIED,
          SqlError.PRIVILEGE_REQUIRED);

  /** In a statement about users, a string after one of these tokens is a name. */
  private static final Set<String> BEFORE_USER =
      Set.of("USER", "EXISTS", "FOR", "TO", "FROM", ",", "@");

  private static final Set<String> BEFORE_PASSWORD = Set.of("BY", "=");
  private static final Pattern TABLE_NAME = Pattern.compile("[\\w`]+\\.[\\w`]+");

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

  /**
   * Returns the statement without comments, and with {@code ?} in place of its literals.
   *
   * @param aboutUsers whether it is a statement about users, whose names may be strings
   */
  static String redact(SqlText text, boolean aboutUsers) {
    StringBuilder redacted = new StringBuilder();
    Token previous = Token.END;
    for (Token token : text.tokens()) {
      if (!redacted.isEmpty() && token.start() != previous.end()) {
        redacted.append(' ');
      }
      boolean hidden =
          switch (token.kind()) {
            case STRING ->
                aboutUsers
                    ? !BEFORE_USER.contains(previous.keyword())
                    : !(text.token(0).is("CALL") && TABLE_NAME.matcher(token.text()).matches());
            case NUMBER -> !text.token(0).is("KILL");
            case BINARY -> true;
            default -> aboutUsers && BEFORE_PASSWORD.contains(previous.keyword());
          };
      redacted.append(hidden ? "?" : token.sql());
      previous = token;
    }
    return redacted.toString();
  }
}
