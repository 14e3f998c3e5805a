package io.arrowraft.sql.session;

import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangePage;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A session's {@code LOCK TABLES} and {@code FLUSH TABLES WITH READ LOCK}.
 *
 * <p>Read locks alone block nothing. They pin a snapshot at which no session holds a write lock on
 * their tables.
 *
 * <p>With a write lock, all listed tables are locked exclusively. That excludes the table locks of
 * the whole cluster, and delays the DML of this server. Other writers are not delayed, which would
 * cost each of their transactions a request. Instead, a query, and a write that follows a query,
 * fails if another transaction has changed a locked table since the session's previous statement.
 */
public final class TableLocks {
  private final ClientSession session;
  private final SessionRegistry registry;

  /** Whether each locked table may be written. */
  private Map<TableName, Boolean> locked = Map.of();

  private volatile Timestamp ofReadLocks;
  private volatile Timestamp ofGlobalLock;

  /** The time since which other writers matter. Null until a table is used under a write lock. */
  private volatile Timestamp readAt;

  /** Whether a query has run under the write lock. The writes of a restore need no check. */
  private boolean queried;

  /** The start of the session's only transaction that can commit after {@link #readAt}, or null. */
  private Timestamp lastWriter;

  TableLocks(ClientSession session, SessionRegistry registry) {
    this.session = session;
    this.registry = registry;
  }

  /** Returns the timestamp at which a read lock makes the session read, or null. */
  Timestamp pinned() {
    Timestamp global = ofGlobalLock;
    return global != null ? global : ofReadLocks;
  }

  /** Returns the timestamp from which a write lock needs the history, or null. Thread-safe. */
  Timestamp readAt() {
    return readAt;
  }

  /** Returns the snapshot of the session's global read lock, or null. */
  Timestamp global() {
    return ofGlobalLock;
  }

  /**
   * Returns the snapshot of a global read lock of this session, or else of the same user on this
   * server, or null. A session that has written could miss its own writes in the snapshot of
   * another one.
   */
  Timestamp shared() {
    if (ofGlobalLock != null || session.transaction().hasEverWritten()) {
      return ofGlobalLock;
    }
    return registry.all().stream()
        .filter(other -> other.user().name().equals(session.user().name()))
        .map(other -> other.tableLocks().ofGlobalLock)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /** Implements {@code FLUSH TABLES WITH READ LOCK}. */
  public void lockGlobally() {
    if (!locked.isEmpty()) {
      throw SqlError.TABLES_LOCKED.exception(
          "The session has locked tables. Run UNLOCK TABLES first.");
    }
    Timestamp shared = shared();
    ofGlobalLock = shared != null ? shared : now();
  }

  /** Replaces the session's table locks. The map says which tables may be written. */
  public void lock(Map<TableName, Boolean> tables) {
    unlockTables();
    List<String> names = namesOf(tables.keySet());
    if (!tables.containsValue(true)) {
      requireInTime(session.running().poll(timeout(), () -> pinIfFree(names)));
    } else {
      if (ofGlobalLock != null) {
        throw rejection();
      }
      requireInTime(session.lease().lock(names, timeout()));
      tables.keySet().forEach(table -> registry.writeLocks().put(table, session));
    }
    locked = tables;
  }

  private boolean pinIfFree(List<String> names) {
    Timestamp now = now();
    boolean free =
        session.lease().holder(registry.engine().client().snapshotAt(now), names).isEmpty();
    ofReadLocks = free ? now : null;
    return free;
  }

  private Timestamp now() {
    return session.running().awaitIdly(registry.engine().client().timestamp());
  }

  private static List<String> namesOf(Collection<TableName> tables) {
    return tables.stream().map(table -> "table/" + table).toList();
  }

  private Duration timeout() {
    return Duration.ofSeconds(session.variables().number(SystemVariable.LOCK_WAIT_TIMEOUT));
  }

  private static void requireInTime(boolean acquired) {
    if (!acquired) {
      throw SqlError.LOCK_WAIT_TIMEOUT.exception(
          "Lock wait timeout exceeded: another session has locked a table with LOCK TABLES. Retry the statement.");
    }
  }

  /** Commits and releases the locks of {@code LOCK TABLES}, if there are any. */
  public void unlockTables() {
    if (locked.isEmpty()) {
      return;
    }
    session.transaction().commit();
    Map<TableName, Boolean> released = locked;
    locked = Map.of();
    ofReadLocks = null;
    readAt = null;
    queried = false;
    if (released.containsValue(true)) {
      released.keySet().forEach(table -> registry.writeLocks().remove(table, session));
      session.lease().release(namesOf(released.keySet()));
    }
  }

  /** Implements {@code UNLOCK TABLES}. */
  public void unlock() {
    ofGlobalLock = null;
    unlockTables();
  }

  /** Fails if the session reads a pinned snapshot, which would not contain its writes. */
  public void requireWritable() {
    if (pinned() != null) {
      throw rejection();
    }
  }

  private RuntimeException rejection() {
    return (ofGlobalLock != null ? SqlError.GLOBAL_READ_LOCK : SqlError.LOCKED_FOR_READ)
        .exception(
            "The session holds a read lock, so it cannot write, lock rows or change schemas. Run UNLOCK TABLES first.");
  }

  /** Must precede a query that reads tables. */
  public void beforeQuery() {
    if (ofReadLocks == null && !locked.isEmpty()) {
      Timestamp snapshot = session.running().reader().timestamp();
      queried = true;
      if (readAt == null) {
        readAt = snapshot;
      } else {
        requireUnchanged();
      }
    }
  }

  boolean holdsAny() {
    return !locked.isEmpty();
  }

  /** Returns false if {@link #beforeWrite} would do nothing for any table. */
  public boolean restrictsWrites() {
    return !locked.isEmpty() || !registry.writeLocks().isEmpty();
  }

  /** Must precede DML. Waits while another session of this server has locked the table. */
  public void beforeWrite(TableName table) {
    if (!locked.isEmpty() && !table.isTemporary()) {
      if (!locked.containsKey(table)) {
        throw SqlError.TABLE_NOT_LOCKED.exception(
            "Table '%s' was not locked with LOCK TABLES", table.name());
      } else if (!locked.get(table)) {
        throw SqlError.LOCKED_FOR_READ.exception(
            "Table '%s' was locked with a READ lock and can't be updated", table.name());
      }
    } else if (registry.writeLocks().containsKey(table) && !session.transaction().mayHoldLocks()) {
      // A transaction with row locks does not wait, because the holder may be waiting for them.
      requireInTime(
          session.running().poll(timeout(), () -> !registry.writeLocks().containsKey(table)));
    }
  }

  /**
   * Must follow DML, whose rows are then locked. Fails if another transaction has changed a locked
   * table since the session's query.
   */
  public void afterWrite() {
    if (queried) {
      requireUnchanged();
    }
    if (!locked.isEmpty()) {
      lastWriter = session.running().transaction().timestamp();
      readAt = queried || ofReadLocks != null ? readAt : lastWriter;
    }
  }

  /** Runs DDL. The rows that it copies or rewrites do not count as changes of other writers. */
  public <T> T changeSchema(Supplier<T> statement) {
    if (queried) {
      requireUnchanged();
    }
    T result = statement.get();
    if (readAt != null) {
      readAt = now();
    }
    return result;
  }

  private void requireUnchanged() {
    Timestamp now = now();
    for (TableName table : locked.keySet()) {
      Optional<Long> id = idOf(table, now);
      // TRUNCATE and a copying ALTER TABLE give the table another id.
      if (!id.equals(idOf(table, readAt))
          || (id.isPresent() && isChangedByOthers(TableKeys.tableRange(id.get()), now))) {
        throw SqlError.CHANGED_SINCE_READ.exception(
            "Another transaction has changed table '%s' since this session used it under LOCK TABLES. Lock the tables again, and repeat the queries.",
            table);
      }
    }
    readAt = now;
  }

  private Optional<Long> idOf(TableName table, Timestamp at) {
    return session
        .running()
        .await(SchemaRecords.find(registry.engine().client().snapshotAt(at), table))
        .map(TableSchema::tableId);
  }

  private boolean isChangedByOthers(KeyRange rows, Timestamp now) {
    Optional<ChangeRange> rest = Optional.of(ChangeRange.of(rows.start(), rows.end(), readAt, now));
    while (rest.isPresent()) {
      ChangePage page =
          session.running().await(registry.engine().client().transactions().changes(rest.get()));
      if (page.changes().stream().anyMatch(change -> !change.start().equals(lastWriter))) {
        return true;
      }
      rest = page.rest();
    }
    return false;
  }
}
