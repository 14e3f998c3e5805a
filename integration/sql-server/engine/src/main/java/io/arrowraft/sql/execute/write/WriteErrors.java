package io.arrowraft.sql.execute.write;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.session.SqlErrors;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.Set;

/** Adds the position of the offending row to errors. */
final class WriteErrors {
  private static final int SHOWN_CHARACTERS_MAX = 200;

  /** The errors that a single row can cause. */
  private static final Set<SqlError> OF_A_ROW =
      EnumSet.of(
          SqlError.NULL_NOT_ALLOWED,
          SqlError.NO_DEFAULT,
          SqlError.OUT_OF_RANGE,
          SqlError.INVALID_VALUE,
          SqlError.INVALID_DATETIME,
          SqlError.DATA_TRUNCATED,
          SqlError.INVALID_ARGUMENT,
          SqlError.VALUE_TOO_LONG,
          SqlError.CHECK_VIOLATED);

  private WriteErrors() {}

  /**
   * Appends a row number to a message. {@code arrowraft import} recognizes the suffix.
   *
   * @param number from 1, or 0 if it is unknown
   */
  static String atRow(long number, String message) {
    return number == 0 ? message : message + " (row " + number + ")";
  }

  /** Returns the failure with a row number, or unchanged if the row did not cause it. */
  static RuntimeException atRow(long number, RuntimeException failure) {
    SqlException error = SqlErrors.translate(failure);
    return OF_A_ROW.contains(error.error())
        ? new SqlException(error.error(), atRow(number, error.getMessage()), failure)
        : failure;
  }

  /** Formats a value of the client. */
  static String text(Object value) {
    String text =
        value instanceof byte[] bytes ? "0x" + HexFormat.of().formatHex(bytes) : value.toString();
    return text.length() > SHOWN_CHARACTERS_MAX
        ? text.substring(0, SHOWN_CHARACTERS_MAX) + "..."
        : text;
  }
}
