package io.arrowraft.kv.txn;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.TransactionAbortedException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ScanPage;
import io.arrowraft.kv.keyvalue.ScanRange;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The {@link CommitCheck}s of one transaction, by subject, in the order of first use. */
final class CommitChecks implements CommitCheck.OwnWrites {
  private final Map<Object, CommitCheck> bySubject = new LinkedHashMap<>();
  private final Transactions transactions;
  private final BufferedReads reads;
  private final long startTs;
  private final boolean pessimistic;

  CommitChecks(Transactions transactions, BufferedReads reads, long startTs, boolean pessimistic) {
    this.transactions = transactions;
    this.reads = reads;
    this.startTs = startTs;
    this.pessimistic = pessimistic;
  }

  synchronized <C extends CommitCheck> C of(Object subject, Class<C> type, Supplier<C> factory) {
    return type.cast(bySubject.computeIfAbsent(subject, absent -> factory.get()));
  }

  synchronized boolean isEmpty() {
    return bySubject.isEmpty();
  }

  @Override
  public boolean stores(Bytes key) {
    return reads.buffer().bufferedWrite(key).filter(Mutation::storesValue).isPresent();
  }

  @Override
  public boolean deletes(Bytes key) {
    return reads.buffer().bufferedWrite(key).filter(write -> !write.storesValue()).isPresent();
  }

  /** Verifies all checks. Called on the client's event loop, when the prewrites have succeeded. */
  synchronized CompletableFuture<Void> verify(Backoff backoff) {
    if (bySubject.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    List<CommitCheck> checks = List.copyOf(bySubject.values());
    return requireUnlocked(
            checks.stream().flatMap(check -> check.watched(this).stream()).toList(), backoff)
        .thenCompose(unlocked -> transactions.calls().timestamp(backoff))
        .thenCompose(
            now -> {
              Latest latest =
                  new Latest(reads.at(transactions.resolver(), now), new Timestamp(now));
              latest.reads().snapshot().pass(startTs);
              return CompletableFuture.allOf(
                  checks.stream()
                      .map(check -> check.verify(this, latest))
                      .toArray(CompletableFuture<?>[]::new));
            });
  }

  private CompletableFuture<Void> requireUnlocked(List<KeyRange> ranges, Backoff backoff) {
    return transactions
        .liveLocks(ranges, this::blocks, backoff)
        .thenCompose(
            live -> {
              if (live.isEmpty()) {
                return CompletableFuture.completedFuture(null);
              }
              if (!pessimistic) {
                throw new TransactionAbortedException(
                    ErrorCode.WRITE_CONFLICT,
                    "Another transaction is changing data that transaction %d depends on: %s"
                        .formatted(startTs, LockResolver.describe(live)),
                    Wire.of(live.get(0).getKey()));
              }
              return transactions
                  .resolver()
                  .clearForWrite(live, backoff)
                  .thenCompose(cleared -> requireUnlocked(ranges, backoff));
            });
  }

  /** Another part of the same distributed transaction counts as a different writer. */
  private boolean blocks(LockInfo lock) {
    if (lock.getLockVersion() == startTs) {
      return !pessimistic && !reads.buffer().contains(Wire.of(lock.getKey()));
    }
    // The holder of a pessimistic lock will find this transaction's locks before it commits.
    return !pessimistic || lock.getLockType() != Op.PessimisticLock;
  }

  record Latest(BufferedReads reads, Timestamp timestamp) implements TransactionalReader {
    @Override
    public CompletableFuture<Optional<Bytes>> get(Bytes key) {
      return reads.get(key);
    }

    @Override
    public CompletableFuture<Map<Bytes, Bytes>> batchGet(Collection<Bytes> keys) {
      return reads.batchGet(keys);
    }

    @Override
    public CompletableFuture<ScanPage> scan(ScanRange range, int limit) {
      return reads.scan(range, limit);
    }
  }
}
