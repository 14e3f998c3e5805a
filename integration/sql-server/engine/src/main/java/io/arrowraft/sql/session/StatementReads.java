package io.arrowraft.sql.session;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.LatestValue;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.StatementReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Chooses the timestamp of every read of one attempt of a statement, on every route. A statement
 * that writes or locks reads at its <em>for-update timestamp</em>, which follows all commits so
 * far. Any other statement reads the snapshot of its isolation level.
 */
public final class StatementReads {
  private final RunningStatement statement;

  /** Other threads read it to protect its timestamp. */
  private volatile TransactionalReader snapshot;

  private TransactionalReader forUpdate;

  /** Null unless the reads are being recorded. */
  private TableReads recorded;

  private boolean recordsLocked;

  /** The readers that {@link #at} gives to single tables. */
  private Map<TableName, TransactionalReader> pinned = Map.of();

  /** The schema that {@link #assume} has accepted, until a snapshot confirms it; otherwise null. */
  private TableSchema assumed;

  private BooleanSupplier isStillCurrent;
  private Duration stalenessMax = Duration.ZERO;

  StatementReads(RunningStatement statement) {
    this.statement = statement;
  }

  /**
   * Lets a query read a stale snapshot if its session has requested that. A session that has
   * temporary tables or table locks relies on seeing its own writes.
   */
  public void allowStale() {
    ClientSession session = statement.session();
    long seconds = session.variables().number(SystemVariable.ARROWRAFT_MAX_STALENESS);
    if (seconds > 0
        && (session.transaction().isAutocommit() || session.transaction().isReadOnly())
        && session.temporaryTables().visible().isEmpty()
        && !session.tableLocks().holdsAny()) {
      stalenessMax = Duration.ofSeconds(seconds);
    }
  }

  /** Returns how stale the statement's snapshot may be. */
  Duration stalenessMax() {
    return stalenessMax;
  }

  /** Returns whether the statement reads a stale snapshot. */
  public boolean isStale() {
    return (stalenessMax.isZero() ? snapshot : snapshot()) instanceof SnapshotReader reader
        && reader.isStale();
  }

  /** See {@link StatementContext#reader}. */
  TransactionalReader reader() {
    return statement.isWriting() ? forUpdate() : snapshot();
  }

  /** Returns the snapshot of the isolation level, which also determines the schemas of tables. */
  public TransactionalReader snapshot() {
    if (snapshot == null) {
      snapshot =
          statement.isDetached()
              ? statement.await(statement.engine().client().snapshot())
              : statement.session().transaction().reader(statement);
      if (assumed != null) {
        confirm(assumed);
      }
    }
    return snapshot;
  }

  /**
   * Accepts a leased schema without fetching a timestamp, if possible. The query must open one scan
   * of that table, at its start, and read nothing else.
   *
   * @param isCurrent validates the schema, if the statement obtains a snapshot after all
   */
  public boolean assume(TableSchema schema, BooleanSupplier isCurrent) {
    isStillCurrent = isCurrent;
    assumed =
        statement.isOptimistic()
                && !statement.isWriting()
                && snapshot == null
                && stalenessMax.isZero()
                && pinnedByLock().isEmpty()
                && statement.table(schema.tableName()).isLeased(schema)
            ? schema
            : null;
    return assumed != null;
  }

  /** Returns the timestamp that a read lock has fixed for the session's reads. */
  public Optional<Timestamp> pinnedByLock() {
    ClientSession session = statement.session();
    return Optional.ofNullable(session.transaction().pinned(session.tableLocks()));
  }

  private void confirm(TableSchema schema) {
    assumed = null;
    if (!isStillCurrent.getAsBoolean()) {
      throw SqlError.DEADLOCK.exception(
          "Table %s changed while the query was starting. Retry it.", schema.tableName());
    }
  }

  /** Returns whether the statement can still avoid a timestamp. */
  public boolean canReadLatest() {
    return assumed != null;
  }

  /** Reads the only key of a query that {@link #canReadLatest}. */
  public CompletableFuture<LatestValue> getLatest(Bytes key) {
    return statement
        .table(assumed.tableName())
        .getLatest(assumed, () -> statement.session().transaction().getLatest(key));
  }

  /** Returns the snapshot, or null if the statement has none. Any thread may call it. */
  TransactionalReader currentSnapshot() {
    return snapshot;
  }

  /** Returns the reader at the for-update timestamp, which is obtained on first use. */
  private TransactionalReader forUpdate() {
    return forUpdate == null ? advance() : forUpdate;
  }

  /** Obtains a new for-update timestamp, and returns its reader. */
  public TransactionalReader advance() {
    forUpdate = statement.await(statement.transaction().latest());
    return forUpdate;
  }

  /** Makes the next read obtain a new for-update timestamp. */
  public void expire() {
    forUpdate = null;
  }

  /** Records the tables of a query, which may finish without scanning some of them. */
  public void beforeQuery(List<TableName> tables, List<TableName> unlocked) {
    if (recorded != null) {
      (recordsLocked ? tables : unlocked).forEach(recorded::addTable);
    }
  }

  /**
   * Must precede each scan of a table's rows. Fails if the transaction's schema cannot read the
   * table at the reader's timestamp, for example because its rows have another table id.
   *
   * @param index the scanned index, or null
   * @param ranges supplies the scanned ranges of index entries, or else of rows
   * @param locked whether the query locks the rows that it returns from the scan
   */
  public void beforeScan(
      TableName table,
      TransactionalReader reader,
      String index,
      Supplier<List<KeyRange>> ranges,
      boolean locked) {
    if (reader instanceof StatementReader) {
      statement.await(statement.table(table).schemaAt(reader));
    }
    if (recorded != null && (recordsLocked || !locked)) {
      ranges.get().forEach(range -> recorded.add(table, new TableReads.Read(reader, index, range)));
    }
  }

  /**
   * Starts to record the scans, and returns the record. If the statement succeeds, they are added
   * to {@link #ofEarlierStatements}.
   */
  public TableReads record(boolean includeLocked) {
    recorded = new TableReads();
    recordsLocked = includeLocked;
    return recorded;
  }

  /** Removes the recorded scans of a reader, because their result was not used. */
  public void discard(TransactionalReader reader) {
    if (recorded != null) {
      recorded.remove(reader);
    }
  }

  /** Returns the reader for a scan of a table, given that of its query. */
  public TransactionalReader readerOf(TableName table, TransactionalReader ofQuery) {
    return pinned.getOrDefault(table, ofQuery);
  }

  /**
   * Runs local queries of a writing statement at other timestamps, without recording their scans.
   *
   * @param exceptions the tables that have their own readers
   */
  public <T> T at(
      TransactionalReader reader,
      Map<TableName, TransactionalReader> exceptions,
      Supplier<T> queries) {
    TransactionalReader current = forUpdate;
    TableReads record = recorded;
    forUpdate = reader;
    pinned = exceptions;
    recorded = null;
    try {
      return queries.get();
    } finally {
      forUpdate = current;
      pinned = Map.of();
      recorded = record;
    }
  }

  /** Returns the recorded scans of the open transaction. There are none at READ COMMITTED. */
  public TableReads ofEarlierStatements() {
    return statement.session().transaction().sourceReads();
  }

  /** Called when the statement has succeeded in an open transaction. */
  void keep() {
    if (recorded != null && !statement.session().transaction().isReadCommitted()) {
      ofEarlierStatements().addAll(recorded);
    }
  }

  /** Prepares for another attempt. */
  void reset() {
    snapshot = null;
    forUpdate = null;
    recorded = null;
    assumed = null;
  }
}
