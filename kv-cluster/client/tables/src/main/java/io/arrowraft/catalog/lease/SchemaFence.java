package io.arrowraft.catalog.lease;

import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.CommitFence;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.SchemaState;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.TableKeyFormatter;
import io.arrowraft.table.row.TableKeys;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Binds a transaction to the schema version of a table that it first used. */
public final class SchemaFence implements CommitFence {
  private final SchemaCache cache;
  private CompletableFuture<LoadedSchema> pinned;
  private long newestCommitTs = Long.MAX_VALUE;
  private int inFlight;

  /** The lease that allows {@link #newestCommitTs}; null unless this transaction is its writer. */
  private SchemaLease held;

  /** A later version that a read has tolerated, which rules out writes; otherwise null. */
  private volatile LoadedSchema successor;

  /** Whether the transaction has removed keys that foreign keys could refer to. */
  private volatile boolean dependsOnChildren;

  SchemaFence(SchemaCache cache) {
    this.cache = cache;
  }

  /** Returns the schema that this transaction uses, pinning it on the first call. */
  synchronized CompletableFuture<TableSchema> schema(WritableTransaction transaction) {
    if (pinned == null || pinned.isCompletedExceptionally()) {
      pinned = cache.loadedAt(transaction);
    }
    return pinned.thenApply(LoadedSchema::schema);
  }

  /**
   * Returns the schema that this transaction uses, for a read at a statement's later snapshot.
   * Fails if a column, an index or the table id of that schema is out of use by then.
   */
  CompletableFuture<TableSchema> schemaAt(
      WritableTransaction transaction, SnapshotReader snapshot) {
    return schema(transaction)
        .thenCompose(
            schema -> {
              LoadedSchema relied = relied();
              return relied.isValidAt(snapshot.timestamp())
                  ? CompletableFuture.completedFuture(schema)
                  : checked(relied, cache.loadedAt(snapshot), now -> allowsReads(relied, now))
                      .thenApply(readable -> schema);
            });
  }

  private boolean allowsReads(LoadedSchema relied, LoadedSchema later) {
    if (later.isSameVersion(relied)) {
      return true;
    }
    successor = later;
    TableSchema old = relied.schema();
    TableSchema now = later.schema();
    return now.tableId() == old.tableId()
        && now.state() == SchemaState.PUBLIC
        && now.columns().containsAll(old.columns())
        && old.indexes().stream()
            .filter(index -> index.state().reads())
            .allMatch(now.indexes()::contains);
  }

  private synchronized LoadedSchema relied() {
    return pinned.join();
  }

  /** Returns the tables whose foreign keys may refer to this one, once its schema is pinned. */
  public Map<TableName, BackReference> children() {
    return relied().children();
  }

  /** Makes the commit fail if the result of {@link #children} is no longer valid by then. */
  public void dependOnChildren() {
    dependsOnChildren = true;
  }

  /** Fails with {@link ErrorCode#SCHEMA_CHANGED} if the pinned schema is not the current one. */
  public CompletableFuture<Void> requireCurrent() {
    LoadedSchema relied = relied();
    return checked(relied, cache.reload(), relied::isSameVersion).thenAccept(now -> {});
  }

  /**
   * Runs an operation that may write. From then on, the transaction can commit only while the
   * schema is valid, and only after the operation has completed.
   *
   * @throws TransactionAbortedException if the table is closed to writes, or is known to have
   *     changed
   */
  public <T> CompletableFuture<T> writing(TableSchema schema, Supplier<CompletableFuture<T>> work) {
    SchemaRecords.requireWritable(schema);
    if (schema.state() != SchemaState.PUBLIC) {
      cache.foundClosed();
      throw new TransactionAbortedException(
          ErrorCode.SCHEMA_CHANGED,
          "Table "
              + schema.tableName()
              + " is being truncated or replaced and temporarily rejects writes");
    }
    if (successor != null) {
      throw superseded(relied(), successor);
    }
    begin();
    CompletableFuture<T> started;
    try {
      started = work.get();
    } catch (RuntimeException rejected) {
      end();
      throw explained(rejected);
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    started.whenComplete(
        (value, failure) -> {
          end();
          Throwable cause = failure == null ? null : Async.cause(failure);
          Async.complete(
              result, value, cause instanceof RuntimeException known ? explained(known) : cause);
        });
    return result;
  }

  private synchronized void begin() {
    inFlight++;
    if (newestCommitTs == Long.MAX_VALUE) {
      hold(pinned.join().lease());
    }
  }

  private synchronized void end() {
    inFlight--;
  }

  private RuntimeException explained(RuntimeException failure) {
    return failure instanceof InvalidRequestException rejected ? explain(rejected) : failure;
  }

  @Override
  public synchronized long newestCommitTs() {
    return newestCommitTs;
  }

  @Override
  public CompletableFuture<Void> extend() {
    LoadedSchema relied = relied();
    return checked(
            relied,
            cache.reload(),
            now ->
                now.isSameVersion(relied)
                    && (!dependsOnChildren || now.children().equals(relied.children())))
        .thenAccept(now -> extendTo(now.lease()));
  }

  /** Returns {@code later}, or a failure if the transaction cannot continue with that version. */
  private static CompletableFuture<LoadedSchema> checked(
      LoadedSchema relied, CompletableFuture<LoadedSchema> later, Predicate<LoadedSchema> usable) {
    return later.handle(
        (now, failure) -> {
          if (failure == null && usable.test(now)) {
            return now;
          }
          throw failure == null ? superseded(relied, now) : gone(relied, Async.cause(failure));
        });
  }

  private static RuntimeException superseded(LoadedSchema relied, LoadedSchema now) {
    return changed(
        relied,
        now.isSameVersion(relied)
            ? "the foreign keys to it have changed"
            : "the current version is " + now.schema().schemaVersion());
  }

  private synchronized void extendTo(SchemaLease lease) {
    if (lease.end().value() > newestCommitTs) {
      release();
      hold(lease);
    }
  }

  private void hold(SchemaLease lease) {
    held = lease.addWriter() ? lease : null;
    newestCommitTs = (held == null ? lease.start() : SchemaLease.endOf(lease.start())).value();
  }

  @Override
  public synchronized void release() {
    if (held != null) {
      held.removeWriter();
      held = null;
    }
  }

  private static RuntimeException gone(LoadedSchema relied, Throwable failure) {
    if (failure instanceof InvalidRequestException rejected
        && rejected.code() == ErrorCode.UNKNOWN_TABLE) {
      return changed(relied, "the table has been dropped or renamed");
    }
    return failure instanceof RuntimeException known ? known : new IllegalStateException(failure);
  }

  private static TransactionAbortedException changed(LoadedSchema relied, String now) {
    return new TransactionAbortedException(
        ErrorCode.SCHEMA_CHANGED,
        "The transaction uses schema version "
            + relied.schema().schemaVersion()
            + " of table "
            + relied.schema().tableName()
            + ", but "
            + now);
  }

  @Override
  public synchronized Optional<Bytes> guard() {
    return newestCommitTs == Long.MAX_VALUE
        ? Optional.empty()
        : Optional.of(TableIdFence.guardOf(pinned.join().schema()));
  }

  @Override
  public synchronized void beforeCommit() {
    if (inFlight > 0) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "A write to table "
              + cache.name()
              + " is still in progress. Wait for its future before committing.");
    }
  }

  @Override
  public InvalidRequestException explain(InvalidRequestException rejected) {
    if (rejected.code() != ErrorCode.KEY_EXISTS || rejected.key().isEmpty()) {
      return rejected;
    }
    TableSchema schema;
    synchronized (this) {
      if (pinned == null || !pinned.isDone() || pinned.isCompletedExceptionally()) {
        return rejected;
      }
      schema = pinned.join().schema();
    }
    Bytes key = rejected.key().get();
    if (!key.startsWith(Bytes.wrap(TableKeys.tablePrefix(schema.tableId())))
        || rejected.table().isPresent()) {
      return rejected;
    }
    return new InvalidRequestException(
        ErrorCode.KEY_EXISTS,
        "Table "
            + schema.tableName()
            + " already has a row with "
            + TableKeyFormatter.of(schema, key.unsafeArray()),
        key,
        schema.tableName().toString());
  }
}
