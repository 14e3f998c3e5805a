package io.arrowraft.sql.error;

/** The failure of a statement, as it is reported to the client. */
public final class SqlException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final SqlError error;

  public SqlException(SqlError error, String message, Throwable cause) {
    super(message, cause);
    this.error = error;
  }

  public SqlError error() {
    return error;
  }
}
