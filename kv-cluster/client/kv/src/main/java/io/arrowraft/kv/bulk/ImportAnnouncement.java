package io.arrowraft.kv.bulk;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Timer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes, renews and deletes the {@link ImportMarker} of one import. Thread-safe. */
final class ImportAnnouncement {
  private static final Logger LOG = LoggerFactory.getLogger(ImportAnnouncement.class);
  private static final int RENEWALS_PER_TTL = 3;

  private final Transactions transactions;
  private final Timestamp begun;
  private final KeyRange range;
  private final Duration timeToLive;

  // Guarded by this object's lock.
  private Timer renewal = () -> {};
  private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);
  private boolean ended;

  private ImportAnnouncement(
      Transactions transactions, Timestamp begun, KeyRange range, Duration timeToLive) {
    this.transactions = transactions;
    this.begun = begun;
    this.range = range;
    this.timeToLive = timeToLive;
  }

  /** Commits the marker, and renews it until {@link #end}. */
  static CompletableFuture<ImportAnnouncement> begin(
      Transactions transactions, KeyRange range, Duration timeToLive) {
    return transactions
        .timestamp()
        .thenCompose(
            now -> {
              var created = new ImportAnnouncement(transactions, now, range, timeToLive);
              return created.write().thenRun(created::scheduleRenewal).thenApply(done -> created);
            });
  }

  private CompletableFuture<Void> write() {
    return transactions.retrying(
        transaction -> {
          long expiry = transaction.timestamp().physicalMillis() + timeToLive.toMillis();
          transaction.put(ImportMarker.key(begun), new ImportMarker(begun, range, expiry).encode());
          return CompletableFuture.completedFuture(null);
        });
  }

  private synchronized void scheduleRenewal() {
    if (!ended) {
      renewal = transactions.later(timeToLive.dividedBy(RENEWALS_PER_TTL), this::renew);
    }
  }

  private synchronized void renew() {
    if (!ended) {
      written = logged(write()).thenRun(this::scheduleRenewal);
    }
  }

  /**
   * Stops the renewals. The future does not fail, because a marker that remains expires.
   *
   * @param quiet whether no request of the import is in flight, so that the marker can be deleted
   */
  synchronized CompletableFuture<Void> end(boolean quiet) {
    ended = true;
    renewal.cancel();
    return !quiet
        ? CompletableFuture.completedFuture(null)
        : logged(
            written.thenCompose(
                idle ->
                    transactions.retrying(
                        transaction -> {
                          transaction.delete(ImportMarker.key(begun));
                          return CompletableFuture.completedFuture(null);
                        })));
  }

  private CompletableFuture<Void> logged(CompletableFuture<Void> update) {
    return update.exceptionally(
        failure -> {
          LOG.warn("Failed to update the marker of an import: range={}", range, failure);
          return null;
        });
  }
}
