package io.arrowraft.sql.mysql;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.encoding.ClientCharset;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.mysql.value.ColumnDefinition;
import io.arrowraft.sql.mysql.value.RowEncoder;
import io.arrowraft.sql.mysql.wire.PacketWriter;
import io.arrowraft.sql.parser.text.SyntaxOption;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import java.io.IOException;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;

/** Writes the responses to a connection's commands, in the form that its client negotiated. */
final class Responses {
  // Status flags.
  static final int IN_TRANSACTION = 1;
  static final int AUTOCOMMIT = 1 << 1;
  static final int MORE_RESULTS = 1 << 3;
  static final int CURSOR_EXISTS = 1 << 6;
  static final int LAST_ROW_SENT = 1 << 7;

  /** Drivers escape the strings in a statement according to this flag. */
  private static final int NO_BACKSLASH_ESCAPES = 1 << 9;

  private static final int OK = 0;
  private static final int EOF = 0xFE;
  private static final int ERROR = 0xFF;
  private static final int WARNINGS_MAX = 0xFFFF;

  /** Drivers read an error into a buffer of limited size. */
  private static final int MESSAGE_LENGTH_MAX = 2_000;

  private final PacketWriter out;
  private final SqlSession session;
  private final boolean deprecateEof;
  private final boolean foundRows;
  private ClientCharset charset;

  Responses(PacketWriter out, SqlSession session, Login login) {
    this.out = out;
    this.session = session;
    this.deprecateEof = Capability.has(login.capabilities(), Capability.DEPRECATE_EOF);
    this.foundRows = Capability.has(login.capabilities(), Capability.FOUND_ROWS);
    this.charset = login.charset();
  }

  PacketWriter out() {
    return out;
  }

  void setCharset(ClientCharset results) {
    charset = results;
  }

  /** Writes an error packet, which may also follow some rows of a result. */
  static void error(PacketWriter out, SqlException failure, ClientCharset charset)
      throws IOException {
    String message = failure.getMessage();
    if (message.length() > MESSAGE_LENGTH_MAX) {
      message = message.substring(0, MESSAGE_LENGTH_MAX) + "...";
    }
    out.begin()
        .int1(ERROR)
        .int2(failure.error().number())
        .ascii("#" + failure.error().sqlState())
        .bytes(charset.encodeLabel(message))
        .end();
  }

  void error(SqlException failure) throws IOException {
    error(out, failure, charset);
  }

  /** Acknowledges a command that is not a statement. */
  void ok() throws IOException {
    out.begin().int1(OK).zeros(2).int2(status()).int2(0).end();
  }

  /**
   * Writes the complete result of a statement.
   *
   * @param flags status flags in addition to those of the session
   */
  void result(StatementResult result, boolean binary, int flags) throws IOException {
    if (result instanceof UpdateResult update) {
      out.begin()
          .int1(OK)
          .lengthEncoded(foundRows ? update.matchedRows() : update.affectedRows())
          .lengthEncoded(update.insertId())
          .int2(status() | flags)
          .int2(warnings())
          .end();
      return;
    }
    QueryResult query = (QueryResult) result;
    try (RowStream rows = query.rows()) {
      RowEncoder encoder = encoder(query.columns(), binary);
      // Most failures occur before the first row, and then replace the whole result.
      InternalRow row = rows.next();
      header(query.columns());
      endColumns(flags);
      for (; row != null; row = rows.next()) {
        encoder.write(row, out).end();
      }
    }
    endRows(flags);
  }

  RowEncoder encoder(List<ResultColumn> columns, boolean binary) {
    return new RowEncoder(columns, binary, charset, session.state().timeZone());
  }

  /** Writes the number of columns and their definitions. */
  void header(List<ResultColumn> columns) throws IOException {
    out.begin().lengthEncoded(columns.size()).end();
    for (ResultColumn column : columns) {
      column(column).end();
    }
  }

  /** Starts a packet with a column definition. */
  PacketWriter column(ResultColumn column) {
    return ColumnDefinition.write(column, charset, out);
  }

  void endColumns(int flags) throws IOException {
    if (!deprecateEof) {
      endRows(flags);
    }
  }

  void endRows(int flags) throws IOException {
    out.begin().int1(EOF);
    if (deprecateEof) {
      out.zeros(2).int2(status() | flags).int2(warnings()).end();
    } else {
      out.int2(warnings()).int2(status() | flags).end();
    }
  }

  private int status() {
    return (session.inTransaction() ? IN_TRANSACTION : 0)
        | (session.isAutocommit() ? AUTOCOMMIT : 0)
        | (session.state().syntax().contains(SyntaxOption.NO_BACKSLASH_ESCAPES)
            ? NO_BACKSLASH_ESCAPES
            : 0);
  }

  private int warnings() {
    return Math.min(session.warningCount(), WARNINGS_MAX);
  }
}
