package io.arrowraft.sql.session;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.session.SessionLease;
import io.arrowraft.catalog.session.SessionRecords;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.sql.error.SqlError;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps a session's lease while the session has state in the cluster, and kills the session if the
 * lease is lost. A cancellation does not interrupt a change of that state, whose outcome would then
 * be unknown.
 */
final class LeaseKeeper {
  private final AsyncClient client;
  private final ClientSession session;

  /** Null while {@link #uses} is 0. The watchdog reads it. */
  private volatile SessionLease lease;

  private int uses;

  /** Confined to the watchdog's thread. */
  private CompletableFuture<?> renewal = CompletableFuture.completedFuture(null);

  LeaseKeeper(AsyncClient client, ClientSession session) {
    this.client = client;
    this.session = session;
  }

  /** Returns the lease, which lasts until a matching {@link #release}. */
  SessionLease retain() {
    if (lease == null) {
      lease = client.await(SessionLease.begin(client.transactions(), session.id()));
    }
    uses++;
    return lease;
  }

  /** Acquires all locks and retains the lease, or returns false after the timeout. */
  boolean lock(Collection<String> locks, Duration timeout) {
    SessionLease held = retain();
    boolean acquired = false;
    try {
      acquired =
          session
              .running()
              .poll(
                  timeout,
                  () -> {
                    confirm();
                    return client.await(held.tryLock(locks));
                  });
      return acquired;
    } finally {
      if (!acquired) {
        release(locks);
      }
    }
  }

  /** Releases locks and the lease. If that fails, the session is killed, so that they expire. */
  void release(Collection<String> locks) {
    SessionLease held = lease;
    boolean last = --uses == 0;
    if (last) {
      lease = null;
    }
    try {
      client.await(held.unlock(locks, last));
    } catch (RuntimeException failure) {
      session.kill();
      throw failure;
    }
  }

  /** Returns the connection id of a session that holds one of some locks at a timestamp. */
  Optional<Long> holder(TransactionalReader reader, Collection<String> locks) {
    return session.running().awaitIdly(SessionRecords.holders(reader, locks)).stream()
        .filter(holder -> !holder.isExpired(reader))
        .map(SessionRecords.Holder::connection)
        .findFirst();
  }

  /** Fails unless the session still holds its locks. Sends no request while renewals succeed. */
  void confirm() {
    SessionLease held = lease;
    if (held == null) {
      return;
    }
    try {
      if (held.mayHaveExpired()) {
        client.await(held.extend());
      }
    } catch (RuntimeException failure) {
      if (!held.isLost()) {
        throw failure;
      }
    }
    if (held.isLost()) {
      session.kill();
      throw SqlError.SESSION_CLOSED.exception(
          "The session has lost its locks, because the server could not reach the cluster in time. Connect again.");
    }
  }

  /** Lets a transaction commit only while the session holds its locks. */
  void fence(WritableTransaction transaction) {
    SessionLease held = lease;
    if (held != null) {
      transaction.fence(held, SessionLease.class, () -> held);
    }
  }

  /** Called periodically by the watchdog. A renewal that has failed is repeated. */
  void maintain() {
    SessionLease held = lease;
    if (held == null) {
      return;
    }
    // A renewal also finds the lease missing if the session has just ended it.
    if (held.isLost() && held.equals(lease)) {
      session.kill();
    } else if (renewal.isDone() && held.needsRenewal()) {
      renewal = held.extend();
    }
  }
}
