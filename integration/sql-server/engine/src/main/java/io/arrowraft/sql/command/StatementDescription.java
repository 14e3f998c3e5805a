package io.arrowraft.sql.command;

import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.parser.text.StatementDigest;
import io.arrowraft.sql.parser.text.StatementRedaction;
import java.util.function.Supplier;

/**
 * Describes a statement for monitoring and logs. The strings are built only when they are read.
 *
 * @param processListText for {@code SHOW PROCESSLIST}; it has no passwords
 * @param digest for the statistics and the slow query log
 * @param auditText for the audit log; it has neither passwords nor values
 */
public record StatementDescription(
    Supplier<String> processListText, StatementDigest digest, Supplier<String> auditText) {
  /** Describes a statement that cannot contain a password. */
  public static StatementDescription of(SqlText text) {
    return of(text, text.digest());
  }

  /** Like {@link #of(SqlText)}, but the statistics count the statement under another digest. */
  public static StatementDescription of(SqlText text, StatementDigest digest) {
    return new StatementDescription(
        text::source, digest, () -> StatementRedaction.withoutValues(text));
  }

  /** Uses one text, which must not contain passwords or values, everywhere. */
  public static StatementDescription fixed(String text) {
    return new StatementDescription(() -> text, StatementDigest.of(text), () -> text);
  }

  static StatementDescription ofAccountStatement(SqlText text) {
    return new StatementDescription(
        () -> StatementRedaction.firstWordOnly(text),
        text.digest(),
        () -> StatementRedaction.withoutPasswords(text));
  }
}
