package io.arrowraft.catalog.lease;

import io.arrowraft.catalog.record.BackReference;
import io.arrowraft.catalog.record.SchemaRecords;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.LatestValue;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.StatementReader;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableName;
import io.arrowraft.table.TableSchema;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Client-side cache of one table's schema. */
public final class SchemaCache {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaCache.class);

  private final Transactions transactions;
  private final SchemaLeases leases;
  private final TableName name;
  private final Runnable closed;
  private volatile LoadedSchema latest;

  /** The schema of the last stale snapshot that had to read it; null before the first. */
  private volatile LoadedSchema ofStaleReads;

  /** The latest lease whose renewal has been started. */
  private final AtomicReference<SchemaLease> renewed = new AtomicReference<>();

  /**
   * Creates a cache.
   *
   * @param closed called when a writer finds the table closed to writes
   */
  public SchemaCache(
      Transactions transactions, SchemaLeases leases, TableName name, Runnable closed) {
    this.transactions = transactions;
    this.leases = leases;
    this.name = name;
    this.closed = closed;
  }

  public TableName name() {
    return name;
  }

  /** Returns the newest schema that has been read, even if its lease has expired. */
  public Optional<TableSchema> latest() {
    LoadedSchema known = latest;
    return known == null ? Optional.empty() : Optional.of(known.schema());
  }

  /**
   * Returns the schema that {@code reader} must use for reads and writes. Fails with {@link
   * io.arrowraft.client.error.ErrorCode#UNKNOWN_TABLE} if the table did not exist at the reader's
   * timestamp.
   */
  public CompletableFuture<TableSchema> at(TransactionalReader reader) {
    if (reader instanceof StatementReader statement) {
      return fence(statement.transaction())
          .schemaAt(statement.transaction(), transactions.snapshotAt(statement.timestamp()));
    }
    return reader instanceof WritableTransaction transaction
        ? fence(transaction).schema(transaction)
        : loadedAt(reader).thenApply(LoadedSchema::schema);
  }

  /**
   * Returns whether a version is cached under a lease that has neither expired nor been revoked.
   */
  public boolean isLeased(TableSchema schema) {
    return leaseOf(schema) != null;
  }

  private SchemaLease leaseOf(TableSchema schema) {
    LoadedSchema known = latest;
    if (known == null || !known.isVersion(schema) || known.lease().isRevoked()) {
      return null;
    }
    long now = transactions.estimatedMillis();
    if (now >= known.lease().end().physicalMillis()) {
      return null;
    }
    renewIfDue(known.lease(), now);
    return known.lease();
  }

  /** Reloads the schema in the background, once for each lease. */
  private void renewIfDue(SchemaLease lease, long nowMillis) {
    if (nowMillis - lease.start().physicalMillis() < SchemaLease.RENEWAL_AGE.toMillis()
        || renewed.getAndSet(lease) == lease) {
      return;
    }
    reload()
        .exceptionally(
            failure -> {
              if (isNoTable(failure)) {
                lease.revoke();
              }
              LOG.debug("Failed to renew the schema lease of {} early", name, Async.cause(failure));
              return null;
            });
  }

  /**
   * Reads one key of the table without a timestamp. The result is unknown if {@code schema} may
   * have been superseded.
   *
   * <p>This does not depend on a clock. Before a schema change continues, the holder of each lease
   * has revoked it, or the change has scanned every region for locks at or after the lease's end.
   *
   * @param reader calls {@link Transactions#getLatest}, on any client of the cluster
   */
  public CompletableFuture<LatestValue> getLatest(
      TableSchema schema, Supplier<CompletableFuture<LatestValue>> reader) {
    SchemaLease lease = leaseOf(schema);
    return lease == null
        ? CompletableFuture.completedFuture(LatestValue.UNKNOWN)
        : reader
            .get()
            .thenApply(
                read ->
                    !lease.isRevoked() && lease.end().isAfter(read.maxTs())
                        ? read
                        : LatestValue.UNKNOWN);
  }

  /** Returns the fence that binds a transaction to one schema version of this table. */
  public SchemaFence fence(WritableTransaction transaction) {
    return transaction.fence(this, SchemaFence.class, () -> new SchemaFence(this));
  }

  void foundClosed() {
    closed.run();
  }

  CompletableFuture<LoadedSchema> loadedAt(TransactionalReader reader) {
    LoadedSchema known = latest;
    Timestamp timestamp = reader.timestamp();
    boolean stale = reader instanceof SnapshotReader snapshot && snapshot.isStale();
    if (known != null && known.isValidAt(timestamp)) {
      if (!stale) {
        renewIfDue(known.lease(), timestamp.physicalMillis());
      }
      return CompletableFuture.completedFuture(known);
    }
    if (stale) {
      // A lease would take requests to other zones. Stale snapshots share few timestamps instead.
      LoadedSchema last = ofStaleReads;
      return last != null && last.isValidAt(timestamp)
          ? CompletableFuture.completedFuture(last)
          : loadHistorical(reader)
              .thenApply(
                  found ->
                      ofStaleReads =
                          last != null && last.isSameVersion(found) ? last.and(found) : found);
    }
    if (name.isTemporary()) {
      // The transaction may have begun before its session created the table, whose name is unique.
      return reload();
    }
    if (reader instanceof WritableTransaction) {
      return loadLeased(reader);
    }
    if (known != null && timestamp.compareTo(known.first()) < 0) {
      return loadHistorical(reader);
    }
    // Most snapshots are recent, so load the current schema: its lease also covers later snapshots.
    return reload()
        .handle(
            (now, failure) -> {
              if (failure == null && now.isValidAt(timestamp)) {
                return CompletableFuture.completedFuture(now);
              }
              return failure == null || isNoTable(failure)
                  // The table may have existed at the reader's timestamp.
                  ? loadHistorical(reader)
                  : CompletableFuture.<LoadedSchema>failedFuture(failure);
            })
        .thenCompose(Function.identity());
  }

  private static boolean isNoTable(Throwable failure) {
    return Async.cause(failure) instanceof InvalidRequestException rejected
        && rejected.code() == ErrorCode.UNKNOWN_TABLE;
  }

  /** Reads and caches the current schema. */
  public CompletableFuture<LoadedSchema> reload() {
    return transactions.timestamp().thenCompose(now -> loadLeased(transactions.snapshotAt(now)));
  }

  private CompletableFuture<LoadedSchema> loadLeased(TransactionalReader reader) {
    Timestamp at = reader.timestamp();
    CompletableFuture<Map<TableName, BackReference>> children = BackReference.of(reader, name);
    return SchemaRecords.get(reader, name)
        .thenCompose(
            schema ->
                leases
                    .acquire(schema, at)
                    .thenCombine(
                        children, (lease, all) -> new LoadedSchema(schema, at, lease, all)))
        .thenApply(this::cache);
  }

  private CompletableFuture<LoadedSchema> loadHistorical(TransactionalReader reader) {
    Timestamp at = reader.timestamp();
    return SchemaRecords.get(reader, name)
        .thenApply(
            schema ->
                new LoadedSchema(schema, at, SchemaLease.none(schema.tableId(), at), Map.of()))
        .thenApply(this::cacheHistorical);
  }

  /** Caches a schema that was read at a timestamp allocated by the placement driver. */
  private synchronized LoadedSchema cache(LoadedSchema found) {
    if (latest != null && latest.isSameVersion(found)) {
      latest = latest.and(found);
      return latest;
    }
    if (latest == null || found.last().compareTo(latest.last()) > 0) {
      latest = found;
    }
    return found;
  }

  /**
   * Records a schema that was read at a user-supplied timestamp. That timestamp may be in the
   * future, so it cannot start a lease.
   */
  private synchronized LoadedSchema cacheHistorical(LoadedSchema found) {
    if (latest != null
        && latest.isSameVersion(found)
        && found.first().compareTo(latest.first()) < 0) {
      latest = new LoadedSchema(latest.schema(), found.first(), latest.lease(), latest.children());
    }
    return found;
  }
}
