package io.arrowraft.sql.session;

import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.function.WarningLog;
import io.arrowraft.kv.coprocessor.QueryTag;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.sql.parser.text.StatementDigest;
import io.arrowraft.sql.session.activity.StatementTrace;
import io.arrowraft.table.TableName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;

/** One statement, from its start until its result has been read or it has failed. */
public final class RunningStatement implements StatementContext {
  /** The longest time for which any statement may run. */
  private static final Duration TIMEOUT_MAX = Duration.ofHours(24);

  /** The time in which a cancelled write must stop before the whole transaction is rolled back. */
  private static final Duration WRITE_GRACE = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(200);

  private final WarningLog warnings = new WarningLog();
  private final SessionRegistry registry;
  private final ClientSession session;
  private final Supplier<String> description;
  private final Duration timeout;
  private final StatementMemoryPool.Reservation memory;
  private final long startNanos = System.nanoTime();
  private final long startMicros = DateTimeUtils.instantToMicros(Instant.now());
  private final List<Runnable> cancelActions = new ArrayList<>();
  private final StatementReads reads = new StatementReads(this);
  private final ErrorRedaction redaction;
  private final StatementEffects effects;
  private final StatementTrace trace;
  private final boolean writing;
  private boolean standalone;
  private boolean detached;
  private boolean optimistic;
  private QueryTag query;
  private StatementProfile profile;

  private volatile SqlException cancellation;
  private volatile Thread waiter;

  /** The transaction, once this statement has begun to lock or write. */
  private PessimisticTransaction transaction;

  private long earlierLockWaitNanos;

  /** The state of an open transaction before this statement; null in autocommit mode. */
  private Savepoint before;

  /** Whether an operation that may write was still running when the statement stopped waiting. */
  private boolean abandonedWrite;

  RunningStatement(
      SessionRegistry registry,
      ClientSession session,
      Supplier<String> description,
      StatementDigest digest,
      boolean writing,
      Duration timeout) {
    this.registry = registry;
    this.session = session;
    this.description = description;
    this.redaction = new ErrorRedaction(session.user());
    this.effects = new StatementEffects(session);
    this.trace = new StatementTrace(digest, session.user().name(), session.database().orElse(""));
    this.writing = writing;
    this.timeout = timeout.isZero() ? TIMEOUT_MAX : timeout;
    this.memory = registry.memory().new Reservation("The statement");
  }

  /** Returns the text for the process list. Any thread may call it. */
  public String description() {
    return description.get();
  }

  public Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Returns whether the statement locks or writes rows. */
  public boolean isWriting() {
    return writing;
  }

  /** Makes the statement a transaction by itself even if autocommit is off, as DDL is. */
  public void makeStandalone() {
    standalone = true;
  }

  /** Makes the statement read the latest data, outside the session's transaction. */
  public void detach() {
    detached = true;
  }

  /** Lets the first attempt take shortcuts that can fail, because the caller will retry it. */
  public void beginOptimistically() {
    optimistic = true;
  }

  boolean isOptimistic() {
    return optimistic;
  }

  public boolean isDetached() {
    return detached;
  }

  boolean isStandalone() {
    return standalone;
  }

  @Override
  public EngineContext engine() {
    return registry.engine();
  }

  @Override
  public ClientSession session() {
    return session;
  }

  @Override
  public WarningLog warnings() {
    return warnings;
  }

  @Override
  public QueryTag query() {
    if (query == null) {
      query =
          new QueryTag(
              ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE),
              session.transaction().caller());
    }
    return query;
  }

  @Override
  public long startMicros() {
    return startMicros;
  }

  @Override
  public TransactionalReader reader() {
    return reads.reader();
  }

  @Override
  public StatementReads reads() {
    return reads;
  }

  @Override
  public StatementEffects effects() {
    return effects;
  }

  @Override
  public StatementTrace trace() {
    return trace;
  }

  @Override
  public StatementProfile profile() {
    return profile;
  }

  /** Measures the operators of this attempt. */
  public StatementProfile startProfile() {
    profile = new StatementProfile();
    return profile;
  }

  /** Returns the cluster's transaction, or null if the session has none. */
  public PessimisticTransaction startedTransaction() {
    return session.transaction().started();
  }

  @Override
  public ErrorRedaction redaction() {
    return redaction;
  }

  @Override
  public WritableTransaction transaction() {
    if (transaction == null) {
      transaction = session.transaction().forWrite(this);
      transaction.setLockTag(trace.digest().hash());
      earlierLockWaitNanos = transaction.lockWaitNanos();
      before = session.transaction().isOpen() ? transaction.savepoint() : null;
    }
    return transaction;
  }

  @Override
  public void skipInsertLocks() {
    // The statement cannot time out while it waits for its commit.
    if (optimistic && timeout.compareTo(engine().client().options().timeouts().operation()) > 0) {
      transaction();
      transaction.skipInsertLocks();
    }
  }

  @Override
  public TableHandle table(TableName name) {
    return registry.table(name, this);
  }

  @Override
  public void markWritten(TableName name) {
    session.transaction().written().add(name);
  }

  @Override
  public boolean hasWritten(TableName name) {
    return session.transaction().written().contains(name);
  }

  @Override
  public <T> T await(CompletionStage<T> operation) {
    return await(operation.toCompletableFuture(), true);
  }

  @Override
  public <T> T awaitIdly(CompletionStage<T> event) {
    return await(event.toCompletableFuture(), false);
  }

  private <T> T await(CompletableFuture<T> future, boolean mayWrite) {
    if (!future.isDone()) {
      Thread thread = Thread.currentThread();
      waiter = thread;
      future.whenComplete((value, failure) -> LockSupport.unpark(thread));
      // The registry cancels a statement at its deadline, which ends this wait.
      while (!future.isDone() && cancellation == null) {
        LockSupport.park(this);
        if (Thread.interrupted()) {
          session.cancel();
        }
      }
      if (cancellation != null) {
        if (mayWrite) {
          stop(future);
        }
        throw cancellation;
      }
    }
    try {
      return future.join();
    } catch (CompletionException failure) {
      throw failure.getCause() instanceof RuntimeException cause ? cause : failure;
    }
  }

  /** Stops an operation. One that may write must finish before the statement can be undone. */
  private void stop(CompletableFuture<?> operation) {
    if (before == null || session.isKilled()) {
      abandonedWrite = transaction != null;
      operation.cancel(false);
      return;
    }
    transaction.failLockWaits(true);
    long deadline = System.nanoTime() + WRITE_GRACE.toNanos();
    while (!operation.isDone() && deadline - System.nanoTime() > 0) {
      LockSupport.parkNanos(this, deadline - System.nanoTime());
    }
    transaction.failLockWaits(false);
    abandonedWrite |= !operation.isDone();
  }

  /**
   * Fails if the session has lost its locks, and removes the temporary tables that it has dropped.
   */
  public void beforeAttempt() {
    session.lease().confirm();
    session.temporaryTables().removeDropped();
  }

  /** Repeats an attempt until it succeeds, or returns false after a timeout. */
  boolean poll(Duration limit, BooleanSupplier attempt) {
    Duration start = elapsed();
    while (!attempt.getAsBoolean()) {
      Duration waited = elapsed().minus(start);
      if (waited.compareTo(limit) >= 0) {
        return false;
      }
      pause(
          Collections.min(
              List.of(waited.dividedBy(4).plusMillis(2), limit.minus(waited), POLL_INTERVAL_MAX)));
      checkCancelled();
    }
    return true;
  }

  /** Waits before a retry. */
  public void pause(Duration delay) {
    awaitIdly(
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, delay.toNanos(), TimeUnit.NANOSECONDS));
  }

  @Override
  public void checkCancelled() {
    if (cancellation != null) {
      throw cancellation;
    }
  }

  @Override
  public void onCancel(Runnable action) {
    synchronized (cancelActions) {
      if (cancellation == null) {
        cancelActions.add(action);
        return;
      }
    }
    action.run();
  }

  /** Makes the statement fail with an error. Any thread may call it. */
  void cancel(SqlException reason) {
    List<Runnable> actions;
    synchronized (cancelActions) {
      if (cancellation != null) {
        return;
      }
      cancellation = reason;
      actions = List.copyOf(cancelActions);
    }
    LockSupport.unpark(waiter);
    actions.forEach(Runnable::run);
  }

  /** Cancels the statement if its deadline has passed. Any thread may call it. */
  void enforceTimeout() {
    if (elapsed().compareTo(timeout) > 0) {
      cancel(
          SqlError.STATEMENT_TIMEOUT.exception(
              "The statement was cancelled after %d ms. To allow more time, increase the variable"
                  + " max_execution_time.",
              timeout.toMillis()));
    }
  }

  @Override
  public void reserve(long bytes) {
    memory.grow(bytes);
  }

  @Override
  public void release(long bytes) {
    memory.shrink(bytes);
  }

  @Override
  public void releaseBuffers() {
    memory.resize(transaction.retainedBytes());
  }

  /** Keeps the statement's writes, and commits them in autocommit mode. */
  public void succeed() {
    if (before != null && transaction.isOpen()) {
      memory.shrink(Long.MAX_VALUE);
      session.transaction().reserveRetained();
      transaction.release(before);
      reads.keep();
    } else if (!detached
        && !session.transaction().isOpen()
        && (reads.currentSnapshot() != null || reads.canReadLatest() || transaction != null)) {
      session.transaction().commit();
    }
    forgetAttempt();
  }

  /**
   * Undoes the statement's writes, and returns the error to report. The statement can then be
   * retried. An open transaction is rolled back if and only if the error is {@link
   * SqlError#DEADLOCK}.
   */
  public SqlException undo(Throwable failure) {
    SqlException error =
        cancellation != null && !isOfCommit(failure)
            ? cancellation
            : redaction.apply(session.translate(failure));
    SessionTransaction current = session.transaction();
    boolean wasOpen = current.isOpen();
    if (wasOpen ? error.error() == SqlError.DEADLOCK : current.hasStarted()) {
      current.rollback();
    } else if (!undoInTransaction()) {
      current.rollback();
      error =
          new SqlException(
              SqlError.DEADLOCK,
              error.getMessage() + " The whole transaction was rolled back. Retry it.",
              failure);
    }
    forgetAttempt();
    return error;
  }

  private static boolean isOfCommit(Throwable failure) {
    return failure instanceof OutcomeUnknownException;
  }

  /** Returns whether the transaction can continue without this statement's writes. */
  private boolean undoInTransaction() {
    PessimisticTransaction started = session.transaction().started();
    if (abandonedWrite || (started != null && !(started.isOpen() && started.isIdle()))) {
      return false;
    }
    if (before != null) {
      transaction.rollbackTo(before);
      transaction.release(before);
    }
    return true;
  }

  private void forgetAttempt() {
    if (transaction != null) {
      trace.onLockWait(transaction.lockWaitNanos() - earlierLockWaitNanos);
    }
    optimistic = false;
    reads.reset();
    transaction = null;
    before = null;
    memory.shrink(Long.MAX_VALUE);
  }

  /** Adds the statement to the statistics, and to the slow query log if it was slow. */
  public void record(Duration latency) {
    double slowSeconds = (Double) session.variables().get(SystemVariable.LONG_QUERY_TIME);
    session.lastStatement = registry.activity().record(session.id(), trace, latency, slowSeconds);
  }

  /** Releases the statement's memory and makes the session idle. */
  public void finish() {
    memory.close();
    session.setRunning(null);
  }
}
