package io.arrowraft.sql.flight;

import io.arrowraft.sql.SqlSession;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.session.SqlUser;
import io.grpc.Context;
import java.util.Base64;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * An {@link SqlSession} that concurrent calls share. A call must hold the session's lock to use the
 * engine, and cancels its statement if it is cancelled itself. Thread-safe.
 */
final class FlightSession implements AutoCloseable {
  private static final int LOCK_POLL_MILLIS = 20;

  private final String token =
      Base64.getUrlEncoder().withoutPadding().encodeToString(Handles.next().toByteArray());
  private final ReentrantLock lock = new ReentrantLock(true);
  private final Set<Object> connections = ConcurrentHashMap.newKeySet();
  private final PreparedStatements prepared = new PreparedStatements();
  private final FlightTransaction transaction = new FlightTransaction();
  private final FlightResources resources;
  private final OpenResults results;
  private final SqlSession sql;

  /** The known defects of the client that made the latest call. */
  private volatile ClientDefects defects;

  /** The call that holds the lock, or null. Guarded by this object's monitor. */
  private Context running;

  /** The data for which that call may be waiting, or null. Guarded by this object's monitor. */
  private Upload upload;

  private volatile boolean cancelRequested;
  private volatile long lastUseNanos = System.nanoTime();
  private volatile boolean inTransaction;
  private volatile boolean closed;

  FlightSession(FlightResources resources, SqlUser user, String clientAddress) {
    this.resources = resources;
    this.results = new OpenResults(resources);
    this.sql = resources.engine().open(user, Dialect.SPARK, clientAddress, this::close);
  }

  ClientDefects defects() {
    return defects;
  }

  String token() {
    return token;
  }

  OpenResults results() {
    return results;
  }

  PreparedStatements prepared() {
    return prepared;
  }

  /** Returns the transaction of the Flight SQL API. Its methods require the lock. */
  FlightTransaction transaction() {
    return transaction;
  }

  /** Runs statements, after buffering what the client has not yet read of the previous result. */
  <T> T execute(Function<SqlSession, T> statements) {
    return inspect(
        session -> {
          if (!session.inTransaction()) {
            resources.engine().requireNotDraining();
          }
          results.bufferRemainder();
          checkCancelled();
          defects.restrict(session);
          return statements.apply(session);
        });
  }

  /** Runs an action that starts no statement, and so leaves a running query undisturbed. */
  <T> T inspect(Function<SqlSession, T> action) {
    acquire(() -> true);
    return runAndUnlock(action);
  }

  /** Fetches a result's next batch, unless another call does so while this one waits. */
  void fetch(ResultCursor cursor) {
    if (acquire(cursor::needsFetch)) {
      runAndUnlock(session -> cursor.fetch());
    }
  }

  private boolean acquire(BooleanSupplier needed) {
    long deadline = System.nanoTime() + resources.transferTimeout().toNanos();
    try {
      while (!lock.tryLock(LOCK_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        if (!needed.getAsBoolean()) {
          return false;
        }
        if (Context.current().isCancelled()) {
          throw FlightErrors.cancelled();
        }
        if (System.nanoTime() - deadline > 0) {
          throw SqlError.STATEMENT_TIMEOUT.exception(
              "The session has been running another statement for longer than"
                  + " flight.transfer-timeout. Use one connection for each concurrent statement.");
        }
      }
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw FlightErrors.cancelled();
    }
  }

  private <T> T runAndUnlock(Function<SqlSession, T> action) {
    Context call = Context.current();
    Context.CancellationListener listener = this::cancelIfRunning;
    // The client's requests to stores would inherit the call's deadline and cancellation. That
    // would abort a commit halfway, and fail a scan that outlives the call that started it.
    Context previous = Context.ROOT.attach();
    try {
      if (closed) {
        throw FlightErrors.sessionClosed();
      }
      setRunning(call);
      call.addListener(listener, Runnable::run);
      return action.apply(sql);
    } finally {
      call.removeListener(listener);
      setRunning(null);
      try {
        results.stopIfDiscarded();
        inTransaction = sql.inTransaction();
      } finally {
        Context.ROOT.detach(previous);
        lastUseNanos = System.nanoTime();
        lock.unlock();
      }
    }
  }

  private synchronized void setRunning(Context call) {
    running = call;
    upload = null;
    cancelRequested = false;
  }

  private synchronized void cancelIfRunning(Context call) {
    if (running != null && running.isCancelled()) {
      cancelRunning();
    }
  }

  /** Cancels the statement of the call that holds the lock, if there is one. */
  private synchronized void cancelRunning() {
    if (running != null) {
      cancelRequested = true;
      sql.cancel();
      if (upload != null) {
        upload.abort(FlightErrors.cancelled());
      }
    }
  }

  /** Starts to read the data of the call that holds the lock, in a way that can be cancelled. */
  Upload receive(Upload data) {
    synchronized (this) {
      upload = data;
    }
    return data.start();
  }

  /** Fails if the call that holds the lock was cancelled. */
  void checkCancelled() {
    if (cancelRequested || closed) {
      throw FlightErrors.cancelled();
    }
  }

  /** Cancels the running statement and all unread results. */
  void cancel() {
    results.discardAll(FlightErrors.cancelled());
    cancelRunning();
    stopDiscardedResult();
  }

  /** Cancels one result. */
  void cancel(ResultCursor cursor) {
    synchronized (this) {
      cursor.discard(FlightErrors.cancelled());
      if (cursor.isFetching()) {
        sql.cancel();
      }
    }
    stopDiscardedResult();
  }

  /** Stops the query of a discarded result. If the lock is held, its holder does that. */
  private void stopDiscardedResult() {
    if (results.mustStop() && lock.tryLock()) {
      try {
        Context.ROOT.run(results::stopIfDiscarded);
      } finally {
        lock.unlock();
      }
    }
  }

  /** Records that a call of this session has arrived on a connection. */
  void attach(Object connection, ClientDefects ofCall) {
    defects = ofCall;
    connections.add(connection);
    lastUseNanos = System.nanoTime();
  }

  void detach(Object connection) {
    connections.remove(connection);
  }

  boolean isDisconnected() {
    return connections.isEmpty();
  }

  long idleNanos() {
    return lock.isLocked() ? 0 : System.nanoTime() - lastUseNanos;
  }

  /** Expires the session and its results. Does not block. */
  void enforceTimeouts() {
    if (resources.engine().isDraining() && lock.tryLock()) {
      try {
        if (sql.isIdle() && results.isEmpty()) {
          close();
        }
      } finally {
        lock.unlock();
      }
    }
    boolean abandoned =
        isDisconnected() && idleNanos() > 0 && (inTransaction || results.isActive());
    if (abandoned
        || idleNanos() > resources.settings().get(SqlSettings.FLIGHT_IDLE_TIMEOUT).toNanos()) {
      close();
      return;
    }
    synchronized (this) {
      // A cancellation has no effect if it arrives just before the engine starts the statement.
      if (cancelRequested) {
        cancelRunning();
      }
    }
    results.expire();
    if (results.mustStop()) {
      resources.workers().execute(this::stopDiscardedResult);
    }
  }

  boolean isClosed() {
    return closed;
  }

  /** Starts to close the session, which rolls back its transaction. Does not block. */
  @Override
  public void close() {
    if (markClosed()) {
      resources.workers().execute(this::release);
    }
  }

  /** Closes the session, and returns when its locks are released. */
  void closeAndWait() {
    if (markClosed()) {
      Context.ROOT.run(this::release);
    }
  }

  private synchronized boolean markClosed() {
    boolean wasOpen = !closed;
    closed = true;
    return wasOpen;
  }

  private void release() {
    sql.abort();
    cancelRunning();
    try {
      // Every wait of a statement has a deadline, and a cancellation ends most of them at once.
      while (!lock.tryLock(LOCK_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        cancelRunning();
      }
    } catch (InterruptedException shutdown) {
      Thread.currentThread().interrupt();
      return;
    }
    try (sql) {
      results.discardAll(FlightErrors.sessionClosed());
      results.stopIfDiscarded();
    } finally {
      lock.unlock();
    }
  }
}
