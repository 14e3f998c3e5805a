package io.arrowraft.catalog.session;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.name.CatalogNames;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.record.PrefixScan;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.table.TableName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Reads the records of session leases and locks, and removes the records of crashed servers. */
public final class SessionRecords {
  /** Lets the sessions of a healthy server renew their leases after an outage of the cluster. */
  private static final Duration GRACE = Duration.ofMinutes(5);

  private SessionRecords() {}

  /**
   * The record of a lease, which each of its locks repeats. A lock's copy is not renewed.
   *
   * @param connection the id of the session on its server
   * @param untilMillis the placement driver's time at which the lease expires
   */
  public record Holder(long lease, long connection, long untilMillis) {
    private static final byte VERSION = 1;
    private static final int LENGTH = 1 + 3 * Long.BYTES;

    Bytes key() {
      return MetaKeys.sessionLease(lease);
    }

    /** Returns whether the lease had expired at a reader's timestamp. */
    public boolean isExpired(TransactionalReader reader) {
      return reader.timestamp().physicalMillis() > untilMillis;
    }

    Bytes encode() {
      ByteBuffer out = ByteBuffer.allocate(LENGTH).put(VERSION);
      return Bytes.wrap(out.putLong(lease).putLong(connection).putLong(untilMillis).array());
    }

    static Holder decode(Bytes value) {
      if (value.length() != LENGTH || value.at(0) != VERSION) {
        throw new InvalidRequestException(
            ErrorCode.CORRUPT_DATA, "The record of a session is corrupt: " + value);
      }
      ByteBuffer in = ByteBuffer.wrap(value.unsafeArray(), 1, LENGTH - 1);
      return new Holder(in.getLong(), in.getLong(), in.getLong());
    }
  }

  /** Returns the leases that hold any of some locks, including expired ones. */
  public static CompletableFuture<List<Holder>> holders(
      TransactionalReader reader, Collection<String> locks) {
    return reader
        .batchGet(locks.stream().map(MetaKeys::sessionLock).toList())
        .thenCompose(
            held ->
                reader.batchGet(
                    held.values().stream()
                        .map(lock -> Holder.decode(lock).key())
                        .distinct()
                        .toList()))
        .thenApply(leases -> leases.values().stream().map(Holder::decode).toList());
  }

  /** Returns the namespace for a temporary table, which may be removed once the lease has ended. */
  public static String temporaryNamespace(SessionLease lease, long number) {
    return temporaryPrefix(lease.id()) + number;
  }

  private static String temporaryPrefix(long lease) {
    return TableName.TEMPORARY_PREFIX + lease + "-";
  }

  /**
   * Deletes the leases that expired long ago, and the locks and temporary tables without a lease.
   */
  public static CompletableFuture<Void> removeAbandoned(AsyncClient client) {
    return removeLeasesAndLocks(client.transactions())
        .thenCompose(done -> client.snapshot())
        .thenCompose(SessionRecords::abandonedNamespaces)
        .thenCompose(names -> Async.forEach(names, client.tables()::dropNamespaceWithTables));
  }

  private static CompletableFuture<List<String>> abandonedNamespaces(TransactionalReader reader) {
    return CatalogNames.scan(
            reader, MetaKeys.namespace(TableName.TEMPORARY_PREFIX), MetaKeys::namespaceOf)
        .thenCombine(
            CatalogNames.scan(
                reader, MetaKeys.sessionLeases(), key -> temporaryPrefix(MetaKeys.numberOf(key))),
            (names, owned) ->
                names.stream().filter(name -> owned.stream().noneMatch(name::startsWith)).toList());
  }

  private static CompletableFuture<Void> removeLeasesAndLocks(Transactions transactions) {
    return transactions.retrying(
        transaction ->
            PrefixScan.pairs(transaction, MetaKeys.sessionLeases())
                .thenAcceptBoth(
                    PrefixScan.pairs(transaction, MetaKeys.sessionLocks()),
                    (leases, locks) -> removeAbandoned(transaction, leases, locks)));
  }

  private static void removeAbandoned(
      OptimisticTransaction transaction, List<KeyValue> leases, List<KeyValue> locks) {
    long oldest = transaction.timestamp().physicalMillis() - GRACE.toMillis();
    Set<Bytes> existing = leases.stream().map(KeyValue::key).collect(Collectors.toSet());
    leases.stream()
        .filter(lease -> Holder.decode(lease.value()).untilMillis() < oldest)
        .forEach(lease -> transaction.delete(lease.key()));
    locks.stream()
        .filter(lock -> !existing.contains(Holder.decode(lock.value()).key()))
        .forEach(lock -> transaction.delete(lock.key()));
  }
}
