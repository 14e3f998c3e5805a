package io.arrowraft.sql.flight;

import com.google.protobuf.ByteString;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.session.SessionState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The results of one session that the client has not read to their end. Only the latest one can
 * have a running query; the others are buffered completely, or have failed.
 */
final class OpenResults {
  private static final int RESULTS_MAX = 256;

  private final FlightResources resources;

  /** In the order of their creation. Guarded by this object's monitor. */
  private final Map<ByteString, ResultCursor> cursors = new LinkedHashMap<>();

  /** Written under the session's lock. */
  private volatile ResultCursor latest;

  OpenResults(FlightResources resources) {
    this.resources = resources;
  }

  /**
   * Takes ownership of a result and fetches its first batch, so that most errors are reported by
   * the call that started the query, and a small query completes at once. Requires the session's
   * lock.
   */
  ResultCursor add(QueryResult result, SessionState session) {
    ResultCursor cursor;
    try {
      Schema schema = ArrowSchemas.of(result.columns(), session);
      cursor = new ResultCursor(new ResultBatches(result, schema, session.timeZone(), resources));
    } catch (RuntimeException failure) {
      result.rows().close();
      throw failure;
    }
    latest = cursor;
    cursor.fetch();
    cursor.checkNotFailed();
    synchronized (this) {
      if (cursors.size() == RESULTS_MAX) {
        ResultCursor oldest = cursors.values().iterator().next();
        oldest.discard(unknownResult());
        remove(oldest);
      }
      cursors.put(cursor.handle(), cursor);
    }
    return cursor;
  }

  synchronized Optional<ResultCursor> find(ByteString handle) {
    return Optional.ofNullable(cursors.get(handle));
  }

  /** Returns a result for its only reader. */
  ResultCursor take(ByteString handle) {
    return find(handle).filter(ResultCursor::startReading).orElseThrow(OpenResults::unknownResult);
  }

  synchronized void remove(ResultCursor cursor) {
    cursors.remove(cursor.handle());
  }

  private synchronized List<ResultCursor> all() {
    return List.copyOf(cursors.values());
  }

  private static RuntimeException unknownResult() {
    return FlightErrors.notFound(
        "The result does not exist in this session. A result can be read only once, and a session"
            + " keeps only its latest %d results. Run the query again.",
        RESULTS_MAX);
  }

  /**
   * Completes the running query, so that the session can start another statement. Requires the
   * session's lock.
   */
  void bufferRemainder() {
    ResultCursor cursor = latest;
    if (cursor == null || !cursor.isRunning()) {
      return;
    }
    long limit = resources.settings().get(SqlSettings.FLIGHT_RESULT_BUFFER_MAX);
    while (cursor.fetch()) {
      if (all().stream().mapToLong(ResultCursor::bufferedBytes).sum() > limit) {
        cursor.discard(
            SqlError.MEMORY_LIMIT.exception(
                "The result was closed because the session ran another statement, and its unread"
                    + " rows exceed flight.max-result-buffer (%d bytes). Read it to its end first,"
                    + " or use a second connection.",
                limit));
      }
    }
  }

  /** Returns whether the client has read all results. */
  boolean isEmpty() {
    return all().stream().allMatch(ResultCursor::isDiscarded);
  }

  /** Returns whether a query is running. */
  boolean isActive() {
    ResultCursor cursor = latest;
    return cursor != null && cursor.isRunning();
  }

  /** Returns whether a query is running although its result was discarded. */
  boolean mustStop() {
    ResultCursor cursor = latest;
    return cursor != null && cursor.isRunning() && cursor.isDiscarded();
  }

  /** Requires the session's lock. */
  void stopIfDiscarded() {
    if (mustStop()) {
      latest.stop();
    }
  }

  void discardAll(RuntimeException reason) {
    all().forEach(cursor -> cursor.discard(reason));
  }

  /** Discards the results that the client has stopped reading. */
  void expire() {
    for (ResultCursor cursor : all()) {
      if (!cursor.isDiscarded() && cursor.unreadNanos() > resources.transferTimeout().toNanos()) {
        cursor.discard(
            SqlError.STATEMENT_TIMEOUT.exception(
                "The result was closed because the client did not read it within"
                    + " flight.transfer-timeout. Run the query again."));
      }
    }
  }
}
