package io.arrowraft.sql.session;

import io.arrowraft.function.WarningLog;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.SqlText;
import io.arrowraft.sql.session.activity.StatementTrace;
import io.arrowraft.table.TableName;
import java.util.concurrent.CompletionStage;

/**
 * The environment of one running statement. The session makes the statement atomic, commits it in
 * autocommit mode, retries it if that is safe, and translates its exceptions. Confined to the
 * statement's thread, except for {@link #checkCancelled}, {@link #reserve} and {@link #release}.
 */
public interface StatementContext {
  EngineContext engine();

  SessionState session();

  /** Returns the id and the caller under which the stores list the statement's scans. */
  QueryTag query();

  /** Returns the log for the warnings of stores and of other threads than the session's. */
  WarningLog warnings();

  /** Returns the time at which the statement began, in microseconds since the epoch. */
  long startMicros();

  /**
   * Returns the reader for rows, at the timestamp that {@link StatementReads} chooses. It sees the
   * transaction's writes, and its timestamp is protected from garbage collection.
   */
  TransactionalReader reader();

  StatementReads reads();

  StatementEffects effects();

  /** Returns what the statistics and the slow query log record about the statement. */
  StatementTrace trace();

  /** Returns null unless the statement runs under {@code EXPLAIN ANALYZE}. */
  StatementProfile profile();

  /** Returns the filter through which the session passes the statement's error. */
  ErrorRedaction redaction();

  /** Returns the pessimistic transaction. Requires {@link SqlText#needsTransaction}. */
  WritableTransaction transaction();

  /**
   * Lets the statement's only write insert its rows without locks, if the statement can be retried
   * with locks after a conflict or a duplicate key.
   */
  void skipInsertLocks();

  /** Returns a handle, which is cached, for the table with exactly this name. */
  TableHandle table(TableName name);

  /** Records that the transaction writes to a table. */
  void markWritten(TableName name);

  /** Returns whether the transaction may have written to a table. */
  boolean hasWritten(TableName name);

  /** Blocks for a result, until the statement is cancelled or times out. */
  <T> T await(CompletionStage<T> operation);

  /** Like {@link #await}, for a timer or a queue, which a cancellation can simply abandon. */
  default <T> T awaitIdly(CompletionStage<T> event) {
    return await(event);
  }

  /** Fails if the statement was cancelled or has timed out. Cheap enough to call for each row. */
  void checkCancelled();

  /** Runs an action, on any thread, if the statement is cancelled or times out. */
  void onCancel(Runnable action);

  /**
   * Reserves heap until {@link #release} or the end of the statement. Fails with {@link
   * SqlError#MEMORY_LIMIT} if the statement or the server would exceed its limit.
   */
  void reserve(long bytes);

  void release(long bytes);

  /** Releases all reserved heap except that of the transaction, between two batches of writes. */
  void releaseBuffers();
}
