package io.arrowraft.sql.session;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.txn.LatestValue;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.Savepoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.error.SqlException;
import io.arrowraft.table.TableName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * The transaction state of a session. {@code BEGIN} sends no request: the cluster's transaction
 * starts with the first statement that needs it, which also fixes the snapshot, as in InnoDB.
 */
public final class SessionTransaction {
  private static final int SAVEPOINTS_MAX = 10_000;

  private final KvClient client;
  private final String caller;
  private final SessionVariables variables;
  private final LeaseKeeper lease;
  private final StatementMemoryPool.Reservation memory;
  private final Set<TableName> written = new HashSet<>();
  private final TableReads sourceReads = new TableReads();
  private final List<NamedSavepoint> savepoints = new ArrayList<>();

  /**
   * Whether a transaction spans statements, because of {@code BEGIN} or because autocommit is off.
   */
  private boolean open;

  /** The characteristics of the open or the next transaction; null to use the session's. */
  private Boolean readCommitted;

  private Boolean readOnly;

  /** Null until a statement needs it. Other threads read it to protect its timestamp. */
  private volatile PessimisticTransaction started;

  private boolean mayHoldLocks;
  private boolean everWritten;

  /** The snapshot of a global read lock that the open transaction shares; otherwise null. */
  private volatile Timestamp shared;

  /** The snapshot of a READ ONLY transaction that allows stale reads; otherwise null. */
  private volatile SnapshotReader stale;

  /** A savepoint, whose position is null if the cluster's transaction had not yet started. */
  private record NamedSavepoint(String name, Savepoint position) {}

  /** The state of {@link #started} before its first write. */
  private Savepoint origin;

  SessionTransaction(
      KvClient client,
      String caller,
      SessionVariables variables,
      StatementMemoryPool pool,
      LeaseKeeper lease) {
    this.lease = lease;
    this.caller = caller;
    this.memory = pool.new Reservation("The transaction");
    this.client = client;
    this.variables = variables;
  }

  /** Returns the user and the connection, as the stores list them. */
  String caller() {
    return caller;
  }

  public boolean isOpen() {
    return open;
  }

  /** Returns whether the next statement is a transaction by itself. */
  public boolean isAutocommit() {
    return !open && variables.isOn(SystemVariable.AUTOCOMMIT);
  }

  /** Commits the open transaction, if there is one, and begins another. */
  public void begin() {
    if (open) {
      commit();
    }
    open = true;
    readCommitted = isReadCommitted();
    readOnly = isReadOnly();
  }

  /** Begins a transaction if autocommit is off and none is open. */
  private void beginImplicitly() {
    if (!open && !variables.isOn(SystemVariable.AUTOCOMMIT)) {
      begin();
    }
  }

  private void beginImplicitly(RunningStatement statement) {
    if (!statement.isStandalone()) {
      beginImplicitly();
    }
  }

  public void setReadCommitted(boolean value) {
    readCommitted = value;
  }

  public void setReadOnly(boolean value) {
    readOnly = value;
  }

  public boolean isReadCommitted() {
    return readCommitted != null
        ? readCommitted
        : SystemVariable.READ_COMMITTED.equals(variables.get(SystemVariable.TRANSACTION_ISOLATION));
  }

  public boolean isReadOnly() {
    return readOnly != null ? readOnly : variables.isOn(SystemVariable.TRANSACTION_READ_ONLY);
  }

  /**
   * Fixes the snapshot of the transaction that has just begun. The sessions of a dump tool get the
   * same one while it holds a global read lock.
   */
  public void takeSnapshot(RunningStatement statement) {
    shared = isReadCommitted() ? null : statement.session().tableLocks().shared();
    statement.reader();
  }

  /**
   * Makes a transaction keep the snapshot of the session's global read lock after {@code UNLOCK
   * TABLES}, so that it matches the rows and the binlog position that were read under the lock.
   */
  void keepGlobalSnapshot(RunningStatement statement) {
    Timestamp global = statement.session().tableLocks().global();
    if (global != null && !isAutocommit() && !isReadCommitted() && !statement.isDetached()) {
      beginImplicitly(statement);
      shared = open ? global : null;
    }
  }

  /** Returns the timestamp that a read lock has fixed for the session's reads, or null. */
  Timestamp pinned(TableLocks locks) {
    Timestamp own = shared;
    return own != null ? own : locks.pinned();
  }

  /** Returns the snapshot that the isolation level gives a statement. */
  TransactionalReader reader(RunningStatement statement) {
    beginImplicitly(statement);
    keepGlobalSnapshot(statement);
    Timestamp pinned = pinned(statement.session().tableLocks());
    if (pinned != null) {
      return client.transactions().snapshotAt(pinned, caller);
    }
    boolean snapshotPerStatement = !open || isReadCommitted();
    if (stale != null) {
      return stale;
    }
    Duration stalenessMax = statement.reads().stalenessMax();
    if (started == null && !stalenessMax.isZero()) {
      SnapshotReader reader =
          statement.await(client.transactions().staleSnapshot(stalenessMax, caller));
      stale = snapshotPerStatement ? null : reader;
      return reader;
    }
    if (started == null) {
      return snapshotPerStatement && !statement.isWriting()
          ? client.transactions().snapshotAt(statement.await(client.timestamp()), caller)
          : start(statement);
    }
    return open && snapshotPerStatement ? statement.await(started.latest()) : started;
  }

  CompletableFuture<LatestValue> getLatest(Bytes key) {
    return client.transactions().getLatest(key, caller);
  }

  /** Returns the cluster's transaction for a statement that locks or writes. */
  PessimisticTransaction forWrite(RunningStatement statement) {
    beginImplicitly(statement);
    if (shared != null) {
      throw SqlError.DEADLOCK.exception(
          "The transaction cannot write, because it shares the snapshot of FLUSH TABLES WITH READ LOCK. Retry it.");
    }
    PessimisticTransaction transaction = started == null ? start(statement) : started;
    transaction.setLockTimeout(
        Duration.ofSeconds(variables.number(SystemVariable.INNODB_LOCK_WAIT_TIMEOUT)));
    mayHoldLocks = true;
    everWritten = true;
    return transaction;
  }

  private PessimisticTransaction start(RunningStatement statement) {
    started = statement.await(client.transactions().beginPessimistic(caller));
    started.enableOneRoundCommit();
    if (!open && !statement.isStandalone()) {
      started.markAsSelfContained();
    }
    origin = savepoints.isEmpty() ? null : started.savepoint();
    return started;
  }

  /** Returns the cluster's transaction, or null. Any thread may call it. */
  PessimisticTransaction started() {
    return started;
  }

  /** Returns the snapshot that the open transaction holds, or null. Any thread may call it. */
  TransactionalReader snapshot() {
    TransactionalReader own = stale;
    return own != null ? own : started;
  }

  /** Returns whether a transaction holds a snapshot. Any thread may call it. */
  public boolean hasStarted() {
    return snapshot() != null;
  }

  /** Reserves the heap that the transaction's writes and locks occupy until it ends, or fails. */
  void reserveRetained() {
    memory.resize(started.retainedBytes());
  }

  boolean mayHoldLocks() {
    return mayHoldLocks;
  }

  boolean hasEverWritten() {
    return everWritten;
  }

  Set<TableName> written() {
    return written;
  }

  TableReads sourceReads() {
    return sourceReads;
  }

  /** Commits. Whether this succeeds or fails, no transaction is open afterwards. */
  public void commit() {
    PessimisticTransaction transaction = started;
    if (!mayHoldLocks) {
      rollback();
      return;
    }
    try {
      lease.fence(transaction);
      client.await(transaction.commit());
    } catch (OutcomeUnknownException unknown) {
      requireCommitted(transaction, unknown);
    } catch (InvalidRequestException rejected) {
      // An attempt with locks reports the row, or generates another key.
      throw transaction.hasSkippedLocks() && rejected.code() == ErrorCode.KEY_EXISTS
          ? new SqlException(
              SqlError.DEADLOCK, "An inserted key exists. Retry the statement.", rejected)
          : rejected;
    } finally {
      rollback();
    }
  }

  /** Determines the outcome of a commit whose response was lost, and fails unless it committed. */
  private void requireCommitted(
      PessimisticTransaction transaction, OutcomeUnknownException unknown) {
    Optional<Timestamp> committed;
    try {
      committed = client.await(transaction.outcome());
    } catch (RuntimeException stillUnknown) {
      unknown.addSuppressed(stillUnknown);
      throw unknown;
    }
    if (committed.isEmpty()) {
      throw new SqlException(
          SqlError.DEADLOCK,
          "The commit did not complete, and the transaction was rolled back. Retry it.",
          unknown);
    }
  }

  /** Rolls back and waits until the locks are released. Does nothing more after a commit. */
  public void rollback() {
    PessimisticTransaction transaction = started;
    boolean wait = mayHoldLocks;
    started = null;
    shared = null;
    stale = null;
    open = false;
    mayHoldLocks = false;
    readCommitted = null;
    readOnly = null;
    written.clear();
    sourceReads.clear();
    memory.resize(0);
    savepoints.clear();
    if (transaction != null) {
      CompletableFuture<Void> released = transaction.rollback();
      if (wait && !released.isDone()) {
        client.await(released);
      }
    }
  }

  /**
   * Sets a savepoint, which replaces one of the same name. Outside a transaction it has no effect.
   */
  public void savepoint(String name) {
    beginImplicitly();
    if (!open) {
      return;
    }
    savepoints.removeIf(each -> each.name().equalsIgnoreCase(name));
    if (savepoints.size() >= SAVEPOINTS_MAX) {
      throw SqlError.TRANSACTION_TOO_LARGE.exception(
          "A transaction can have %d savepoints. Release those that it no longer needs.",
          SAVEPOINTS_MAX);
    }
    savepoints.add(new NamedSavepoint(name, started == null ? null : started.savepoint()));
  }

  /** Undoes the writes since a savepoint, and removes the later savepoints. Locks are kept. */
  public void rollbackTo(String name) {
    int index = indexOf(name);
    if (started != null) {
      started.rollbackTo(Objects.requireNonNullElse(savepoints.get(index).position(), origin));
    }
    savepoints.subList(index + 1, savepoints.size()).clear();
  }

  /** Removes a savepoint and all later ones. */
  public void release(String name) {
    int index = indexOf(name);
    Savepoint position = savepoints.get(index).position();
    if (position != null) {
      started.release(position);
    }
    savepoints.subList(index, savepoints.size()).clear();
  }

  private int indexOf(String name) {
    for (int i = savepoints.size() - 1; i >= 0; i--) {
      if (savepoints.get(i).name().equalsIgnoreCase(name)) {
        return i;
      }
    }
    throw SqlError.UNKNOWN_SAVEPOINT.exception("SAVEPOINT %s does not exist.", name);
  }
}
