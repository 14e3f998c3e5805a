package io.arrowraft.catalog.session;

import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.session.SessionRecords.Holder;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.CommitFence;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.Transactions;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The lease under which a session holds cluster-wide locks. As the fence of a transaction, it
 * prevents a commit after the locks are lost.
 */
public final class SessionLease implements CommitFence {
  private static final Duration DURATION = Duration.ofSeconds(20);
  private static final Duration RENEWAL = Duration.ofSeconds(5);

  private final Transactions transactions;
  private final long id;
  private final long connection;
  private final AtomicLong untilMillis;
  private volatile boolean lost;

  private SessionLease(Transactions transactions, Holder record) {
    this.transactions = transactions;
    this.id = record.lease();
    this.connection = record.connection();
    this.untilMillis = new AtomicLong(record.untilMillis());
  }

  /** Creates a lease, whose id is the start timestamp of its first transaction. */
  public static CompletableFuture<SessionLease> begin(Transactions transactions, long connection) {
    return transactions
        .retrying(
            transaction ->
                CompletableFuture.completedFuture(
                    store(transaction, transaction.timestamp().value(), connection)))
        .thenApply(record -> new SessionLease(transactions, record));
  }

  private static Holder store(OptimisticTransaction transaction, long id, long connection) {
    Holder record =
        new Holder(id, connection, transaction.timestamp().physicalMillis() + DURATION.toMillis());
    transaction.put(record.key(), record.encode());
    return record;
  }

  public long id() {
    return id;
  }

  /** Returns whether the lease is known to have been deleted. */
  public boolean isLost() {
    return lost;
  }

  public boolean mayHaveExpired() {
    return transactions.estimatedMillis() >= untilMillis.get();
  }

  public boolean needsRenewal() {
    return transactions.estimatedMillis() >= untilMillis.get() - DURATION.minus(RENEWAL).toMillis();
  }

  /** Renews the lease, even if it has expired. Fails if another client has deleted it. */
  @Override
  public CompletableFuture<Void> extend() {
    return transactions
        .retrying(this::renew)
        .thenAccept(
            record -> untilMillis.accumulateAndGet(requireFound(record).untilMillis(), Math::max));
  }

  /** Returns null if the lease is lost. An exception would make the transaction retry. */
  private CompletableFuture<Holder> renew(OptimisticTransaction transaction) {
    return transaction
        .get(MetaKeys.sessionLease(id))
        .thenApply(stored -> stored.isEmpty() ? null : store(transaction, id, connection));
  }

  private Holder requireFound(Holder record) {
    if (record == null) {
      lost = true;
      throw new TransactionAbortedException(
          ErrorCode.TRANSACTION_ABORTED,
          "The session could not renew its lease in time, and has lost its locks");
    }
    return record;
  }

  /** Acquires all of some locks, or returns false if another session holds one of them. */
  public CompletableFuture<Boolean> tryLock(Collection<String> locks) {
    return transactions.retrying(
        transaction ->
            SessionRecords.holders(transaction, locks)
                .thenCompose(holders -> tryLock(transaction, locks, holders)));
  }

  private CompletableFuture<Boolean> tryLock(
      OptimisticTransaction transaction, Collection<String> locks, List<Holder> holders) {
    List<Holder> others = holders.stream().filter(holder -> holder.lease() != id).toList();
    if (!others.stream().allMatch(holder -> holder.isExpired(transaction))) {
      return CompletableFuture.completedFuture(false);
    }
    return renew(transaction)
        .thenApply(
            record -> {
              if (record == null) {
                lost = true;
                return false;
              }
              // The deletion conflicts with a concurrent renewal.
              others.forEach(holder -> transaction.delete(holder.key()));
              locks.forEach(lock -> transaction.put(MetaKeys.sessionLock(lock), record.encode()));
              return true;
            });
  }

  /** Releases the given locks if the lease holds them, and optionally ends the lease. */
  public CompletableFuture<Void> unlock(Collection<String> locks, boolean end) {
    List<Bytes> keys = locks.stream().map(MetaKeys::sessionLock).toList();
    return transactions.retrying(
        transaction ->
            transaction
                .batchGet(keys)
                .thenAccept(
                    held -> {
                      held.forEach(
                          (key, lock) -> {
                            if (Holder.decode(lock).lease() == id) {
                              transaction.delete(key);
                            }
                          });
                      if (end) {
                        transaction.delete(MetaKeys.sessionLease(id));
                      }
                    }));
  }

  @Override
  public long newestCommitTs() {
    return Timestamp.of(untilMillis.get(), 0).value();
  }

  @Override
  public void beforeCommit() {}

  @Override
  public InvalidRequestException explain(InvalidRequestException keyExists) {
    return keyExists;
  }
}
