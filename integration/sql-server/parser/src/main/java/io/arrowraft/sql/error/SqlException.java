package io.arrowraft.sql.error;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The failure of a statement, as it is reported to the client. */
public final class SqlException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final SqlError error;

  private final @Nullable String summary;

  public SqlException(SqlError error, String message, @Nullable Throwable cause) {
    this(error, message, null, cause);
  }

  /**
   * Creates an exception whose message shows values of rows.
   *
   * @param summary the message without those values and without a final period, for users who may
   *     not read them
   */
  public SqlException(
      SqlError error, String message, @Nullable String summary, @Nullable Throwable cause) {
    super(message, cause);
    this.error = error;
    this.summary = summary;
  }

  public Optional<String> summary() {
    return Optional.ofNullable(summary);
  }

  public SqlError error() {
    return error;
  }
}
