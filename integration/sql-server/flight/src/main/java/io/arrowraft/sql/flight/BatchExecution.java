package io.arrowraft.sql.flight;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.value.SqlValue;
import io.arrowraft.sql.parser.text.PlaceholderRow;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs a statement once for each row of arguments, atomically. An {@code INSERT} of one row becomes
 * an {@code INSERT} of many rows, which locks and checks their keys in one round trip.
 */
final class BatchExecution {
  private static final String SAVEPOINT = "flight_batch";
  private static final int GROUP_ROWS_MAX = 512;
  private static final int GROUP_ARGUMENTS_MAX = 16_384;
  private static final long GROUP_BYTES_MAX = 4 << 20;

  private final FlightSession session;
  private final SqlSession sql;
  private final SqlText text;
  private final Upload upload;

  BatchExecution(FlightSession session, SqlSession sql, SqlText text, Upload upload) {
    this.session = session;
    this.sql = sql;
    this.text = text;
    this.upload = upload;
  }

  /** Returns the number of rows that a statement matched. Runs a query to its end and returns 0. */
  static long count(StatementResult result) {
    if (result instanceof UpdateResult update) {
      return update.matchedRows();
    }
    try (RowStream rows = ((QueryResult) result).rows()) {
      while (rows.next() != null) {
        // A query can take locks or fail, even if the client does not want its rows.
      }
    }
    return 0;
  }

  /** Returns the total number of matched rows. */
  long run() {
    text.requireArguments(upload.schema().size());
    if (text.placeholders() == 0) {
      return count(sql.execute(text, List.of()));
    }
    List<SqlValue> first = upload.nextArguments();
    List<SqlValue> second = first == null ? null : upload.nextArguments();
    if (second == null) {
      return first == null ? 0 : count(sql.execute(text, first));
    }
    if (!text.isWrite()) {
      throw SqlError.UNSUPPORTED.exception(
          "Only INSERT, REPLACE, UPDATE and DELETE accept several rows of arguments. Run the"
              + " statement once for each row.");
    }
    boolean ownsTransaction = sql.isAutocommit() && !sql.inTransaction();
    sql.execute(ownsTransaction ? "BEGIN" : "SAVEPOINT " + SAVEPOINT);
    try {
      long count = runAll(first, second);
      session.checkCancelled();
      sql.execute(ownsTransaction ? "COMMIT" : "RELEASE SAVEPOINT " + SAVEPOINT);
      return count;
    } catch (RuntimeException | Error failure) {
      undo(ownsTransaction, failure);
      throw failure;
    }
  }

  private void undo(boolean ownsTransaction, Throwable failure) {
    // A deadlock has already rolled back the whole transaction.
    if (!sql.inTransaction()) {
      return;
    }
    try {
      sql.execute(ownsTransaction ? "ROLLBACK" : "ROLLBACK TO SAVEPOINT " + SAVEPOINT);
    } catch (RuntimeException rollbackFailure) {
      // Otherwise, the client could commit a part of the batch.
      session.close();
      failure.addSuppressed(rollbackFailure);
    }
  }

  private long runAll(List<SqlValue> first, List<SqlValue> second) {
    Optional<PlaceholderRow> valuesRow = PlaceholderRow.find(text);
    int width = text.placeholders();
    long count = 0;
    SqlText statement = text;
    List<SqlValue> row = first;
    while (row != null) {
      session.checkCancelled();
      long groupRows = valuesRow.isPresent() ? groupRows() : 1;
      List<SqlValue> arguments = new ArrayList<>();
      for (int i = 0; i < groupRows && row != null; i++) {
        arguments.addAll(row);
        row = row == first ? second : upload.nextArguments();
      }
      if (statement.placeholders() != arguments.size()) {
        statement = valuesRow.orElseThrow().repeat(arguments.size() / width);
      }
      count += count(sql.execute(statement, arguments));
    }
    return count;
  }

  private long groupRows() {
    long bySize = GROUP_BYTES_MAX / (upload.rowBytes() + text.source().length());
    int byArguments = GROUP_ARGUMENTS_MAX / text.placeholders();
    return Math.max(1, Math.min(GROUP_ROWS_MAX, Math.min(bySize, byArguments)));
  }
}
