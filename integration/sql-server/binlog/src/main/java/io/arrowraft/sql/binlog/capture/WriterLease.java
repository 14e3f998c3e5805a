package io.arrowraft.sql.binlog.capture;

import io.arrowraft.kv.KvClient;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.sql.session.binlog.BinlogCodec;
import io.arrowraft.sql.session.binlog.BinlogRecords;
import io.arrowraft.sql.session.binlog.BinlogRecords.Lease;
import io.arrowraft.sql.session.binlog.BinlogState;
import io.arrowraft.sql.session.binlog.StoredBinlog;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** One server's lease on writing the binlog. Confined to the writer's thread. */
final class WriterLease {
  private static final Duration DURATION = Duration.ofSeconds(10);
  private static final Duration RENEWAL = Duration.ofSeconds(2);

  private final KvClient client;
  private final String server;
  private final BooleanSupplier closed;
  private final String holder = UUID.randomUUID().toString();
  private long renewedNanos;
  private String error = "";

  /** Thrown if another server has taken over, or this one is closing. */
  static final class LostException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  WriterLease(KvClient client, String server, BooleanSupplier closed) {
    this.client = client;
    this.server = server;
    this.closed = closed;
  }

  /** Acquires the lease if there is work and no other server holds it, and returns the state. */
  Optional<BinlogState> acquire() {
    return client.transact(
        transaction -> {
          StoredBinlog log = new StoredBinlog(client, transaction);
          Optional<Lease> lease = log.lease();
          long now = transaction.timestamp().physicalMillis();
          // The lease of an inactive log remains until its chunks have been deleted.
          boolean free =
              lease
                  .map(held -> held.holder().equals(holder) || held.untilMillis() < now)
                  .orElseGet(() -> log.active().isPresent());
          if (!free) {
            return Optional.empty();
          }
          renew(transaction);
          return log.state();
        });
  }

  /** Runs a transaction that commits only if this server still holds the lease, and renews it. */
  <T> T fenced(Function<OptimisticTransaction, T> body) {
    return client.transact(
        transaction -> {
          if (closed.getAsBoolean() || !isHeld(transaction)) {
            throw new LostException();
          }
          transaction.markAsBatchWrite();
          renew(transaction);
          return body.apply(transaction);
        });
  }

  private boolean isHeld(OptimisticTransaction transaction) {
    return new StoredBinlog(client, transaction)
        .lease()
        .filter(lease -> lease.holder().equals(holder))
        .isPresent();
  }

  private void renew(OptimisticTransaction transaction) {
    long until = transaction.timestamp().physicalMillis() + DURATION.toMillis();
    transaction.put(
        BinlogRecords.LEASE, BinlogCodec.encode(new Lease(holder, server, until, error)));
    renewedNanos = System.nanoTime();
  }

  /** Must be called frequently during long work. */
  void keepAlive() {
    if (closed.getAsBoolean() || System.nanoTime() - renewedNanos > RENEWAL.toNanos()) {
      fenced(transaction -> null);
    }
  }

  /** Sets the error that the next renewal reports; empty for none. */
  void setError(String message) {
    error = message;
  }

  /** Lets another server take over at once. */
  void release() {
    client.transact(
        transaction -> {
          if (isHeld(transaction)) {
            transaction.put(
                BinlogRecords.LEASE, BinlogCodec.encode(new Lease("", server, 0, error)));
          }
          return null;
        });
  }
}
