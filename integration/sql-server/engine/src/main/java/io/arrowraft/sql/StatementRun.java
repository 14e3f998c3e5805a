package io.arrowraft.sql;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.error.Warnings;
import io.arrowraft.sql.execute.local.runtime.BufferMemory;
import io.arrowraft.sql.result.ArrowBatches;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.RowStream;
import io.arrowraft.sql.result.StatementResult;
import io.arrowraft.sql.result.UpdateResult;
import io.arrowraft.sql.session.RunningStatement;
import io.arrowraft.sql.session.SqlCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.spark.sql.catalyst.InternalRow;

/**
 * Takes one statement through its life: attempts, commit or undo, and the stream of its result. The
 * statement ends when it fails, when its last row has been read, or when the stream is closed.
 */
final class StatementRun implements RowStream {
  /** Longer than a schema change keeps a table closed to writes. */
  private static final Duration RETRY_PERIOD = Duration.ofSeconds(10);

  private static final Duration RETRY_PAUSE_MAX = Duration.ofMillis(200);

  private final RunningStatement statement;
  private final StatementMeters meters;
  private final StatementMeters.Kind kind;
  private final BiConsumer<SqlError, String> warnings;
  private final boolean recorded;
  private RowStream rows;
  private long remainingRows;
  private long returnedRows;
  private boolean finished;

  /** The error for later reads if the statement ended before its last row; otherwise null. */
  private SqlException failure;

  StatementRun(
      RunningStatement statement,
      StatementMeters meters,
      StatementMeters.Kind kind,
      boolean recorded) {
    this.recorded = recorded;
    this.statement = statement;
    this.meters = meters;
    this.kind = kind;
    this.warnings = statement.session()::warn;
  }

  /**
   * Runs a command. In autocommit mode a query or DML statement is retried after a conflict,
   * because the client has seen nothing of it.
   *
   * @param rowsMax the number of rows after which the result ends
   */
  StatementResult run(SqlCommand command, long rowsMax) {
    boolean retryable =
        (kind == StatementMeters.Kind.QUERY || kind == StatementMeters.Kind.WRITE)
            && statement.session().transaction().isAutocommit();
    remainingRows = rowsMax;
    Duration retryUntil = Duration.ZERO;
    if (retryable) {
      statement.beginOptimistically();
    }
    for (int attempt = 0; ; attempt++) {
      try {
        if (attempt > 1) {
          statement.pause(
              Duration.ofMillis(Math.min(RETRY_PAUSE_MAX.toMillis(), 1L << Math.min(attempt, 20))));
        }
        return Warnings.collect(warnings, () -> attempt(command));
      } catch (Throwable thrown) {
        // Scala code throws checked exceptions without declaring them, and its assertions are
        // errors.
        SqlException error = undo(thrown);
        if (attempt == 0) {
          // The first attempt may have waited for a lock for longer than the period.
          retryUntil = statement.elapsed().plus(RETRY_PERIOD);
        }
        if (!retryable
            || error.error() != SqlError.DEADLOCK
            || statement.elapsed().compareTo(retryUntil) > 0) {
          throw fail(error);
        }
        meters.onRetry();
        statement.trace().onRetry();
        statement.effects().undo();
        statement.session().clearConditions();
      }
    }
  }

  private StatementResult attempt(SqlCommand command) {
    statement.beforeAttempt();
    StatementResult result = command.execute(statement);
    if (result instanceof QueryResult query) {
      rows = query.rows();
      if (!statement.isWriting()) {
        return new QueryResult(query.columns(), this);
      }
      // The rows of a locking read are valid only if its locks were held until the commit.
      result = QueryResult.of(query.columns(), readAll());
    }
    succeed(result instanceof UpdateResult update ? update : null);
    if (result instanceof UpdateResult update) {
      OptionalLong given = statement.effects().insertId();
      if (update.generatedKey() != 0) {
        statement.session().setLastInsertId(update.generatedKey());
      } else if (given.isPresent()) {
        return new UpdateResult(update.affectedRows(), update.matchedRows(), 0, given.getAsLong());
      }
    }
    return result;
  }

  private List<InternalRow> readAll() {
    List<InternalRow> all = new ArrayList<>();
    for (InternalRow row; all.size() < remainingRows && (row = rows.next()) != null; ) {
      statement.checkCancelled();
      InternalRow copy = row.copy();
      statement.reserve(BufferMemory.sizeOfValue(copy));
      all.add(copy);
    }
    returnedRows = all.size();
    return all;
  }

  @Override
  public InternalRow next() {
    return read(() -> remainingRows-- > 0 ? rows.next() : null);
  }

  @Override
  public Optional<ArrowBatches> batches() {
    return finished || remainingRows != Long.MAX_VALUE
        ? Optional.empty()
        : read(rows::batches).map(batches -> () -> read(batches::next));
  }

  private <T> T read(Supplier<T> source) {
    if (finished) {
      if (failure != null) {
        throw failure;
      }
      return null;
    }
    try {
      statement.checkCancelled();
      T next = Warnings.collect(warnings, source);
      if (next == null) {
        succeed(null);
      } else if (next instanceof InternalRow) {
        returnedRows++;
      } else if (next instanceof VectorSchemaRoot batch) {
        returnedRows += batch.getRowCount();
      }
      return next;
    } catch (Throwable thrown) {
      throw fail(undo(thrown));
    }
  }

  /** Ends the statement. Its unread rows are lost, so a later read fails. */
  @Override
  public void close() {
    if (!finished) {
      failure =
          SqlError.INTERRUPTED.exception(
              "The result was closed before all its rows were read. Read a result to its end before the session runs another statement.");
      succeed(null);
    }
  }

  /** {@code update} is null for a statement that returns rows. */
  private void succeed(UpdateResult update) {
    closeRows();
    statement.session().warnAll(statement.warnings().drain());
    statement.succeed();
    statement.trace().onResult(returnedRows, update == null ? 0 : update.affectedRows());
    if (!statement.isDetached()) {
      statement.session().setRowCount(update);
    }
    if (kind == StatementMeters.Kind.QUERY || (update == null && statement.effects().ranQuery())) {
      statement
          .session()
          .setFoundRows(
              statement.effects().foundRows(update == null ? returnedRows : update.affectedRows()));
    }
    finish();
  }

  private SqlException undo(Throwable thrown) {
    try {
      closeRows();
    } catch (RuntimeException | Error secondary) {
      thrown.addSuppressed(secondary);
    }
    statement.session().warnAll(statement.warnings().drain());
    try {
      return statement.undo(thrown);
    } catch (RuntimeException | Error secondary) {
      // Whatever remains of the statement must never be committed.
      statement.session().kill();
      finish();
      throw secondary;
    }
  }

  private SqlException fail(SqlException error) {
    failure = error;
    meters.onError(error.error());
    statement.trace().onError(error.error());
    statement.session().recordError(error);
    statement.session().setRowCount(null);
    finish();
    return error;
  }

  private void closeRows() {
    RowStream open = rows;
    rows = null;
    if (open != null) {
      open.close();
    }
  }

  private void finish() {
    finished = true;
    Duration latency = statement.elapsed();
    if (recorded) {
      statement.record(latency);
    }
    statement.finish();
    meters.onFinish(kind, latency);
  }
}
