package io.arrowraft.sql.flight;

import com.google.protobuf.ByteString;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.SqlText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The prepared statements of one session, with the arguments bound to them. Thread-safe. */
final class PreparedStatements {
  private static final int STATEMENTS_MAX = 1_024;
  private static final long BYTES_MAX = 64 << 20;

  private final Map<ByteString, Statement> statements = new HashMap<>();
  private long bytes;

  /** A statement and the arguments for its next execution as a query. */
  record Statement(SqlText text, List<SqlValue> arguments, long argumentBytes) {
    long bytes() {
      return 2L * text.source().length() + argumentBytes;
    }
  }

  synchronized ByteString add(SqlText text) {
    if (statements.size() == STATEMENTS_MAX) {
      throw SqlError.MEMORY_LIMIT.exception(
          "The session has %d prepared statements. Close the unused ones.", STATEMENTS_MAX);
    }
    ByteString handle = Handles.next();
    put(handle, new Statement(text, List.of(), 0), 0);
    return handle;
  }

  synchronized Statement get(ByteString handle) {
    Statement statement = statements.get(handle);
    if (statement == null) {
      throw FlightErrors.notFound(
          "The prepared statement is closed, or belongs to another session. Prepare it again.");
    }
    return statement;
  }

  synchronized void bind(ByteString handle, List<SqlValue> arguments, long argumentBytes) {
    Statement previous = get(handle);
    put(handle, new Statement(previous.text(), arguments, argumentBytes), previous.bytes());
  }

  private void put(ByteString handle, Statement statement, long replacedBytes) {
    long total = bytes - replacedBytes + statement.bytes();
    if (total > BYTES_MAX) {
      throw SqlError.MEMORY_LIMIT.exception(
          "The session's prepared statements and their arguments would exceed %d bytes. Close those"
              + " that are no longer needed.",
          BYTES_MAX);
    }
    statements.put(handle, statement);
    bytes = total;
  }

  synchronized void remove(ByteString handle) {
    Statement removed = statements.remove(handle);
    if (removed != null) {
      bytes -= removed.bytes();
    }
  }
}
