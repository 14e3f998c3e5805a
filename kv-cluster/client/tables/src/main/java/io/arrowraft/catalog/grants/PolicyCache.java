package io.arrowraft.catalog.grants;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.catalog.user.UserAccounts;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.keyvalue.ChangeRange;
import io.arrowraft.kv.keyvalue.CommittedChange;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A store's copy of the {@link GrantPolicy}. It is read only on demand, by one read at a time, so a
 * store without restricted clients reads nothing. Thread-safe.
 */
final class PolicyCache {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyCache.class);
  private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

  /** Interval at which the catalog is read in full, which forgets ids that GC has passed. */
  private static final Duration REBUILD_INTERVAL = Duration.ofMinutes(10);

  private static final KeyRange TABLES = KeyRange.prefix(MetaKeys.tables().unsafeArray());
  private static final KeyRange RESERVATIONS = KeyRange.point(MetaKeys.tableIdReservations());

  private final Supplier<CompletableFuture<AsyncClient>> client;
  private final TimeSource time;
  private final long stalenessNanosMax;
  private final long refreshNanos;
  private volatile GrantPolicy policy;

  // Guarded by this.
  private volatile boolean reading;
  private CompletableFuture<GrantPolicy> next;

  // Accessed only by the running read.
  private long rebuiltNanos;
  private boolean failing;

  PolicyCache(
      Supplier<CompletableFuture<AsyncClient>> client, TimeSource time, Duration stalenessMax) {
    this.client = client;
    this.time = time;
    this.stalenessNanosMax = stalenessMax.toNanos();
    this.refreshNanos = Math.min(REFRESH_INTERVAL.toNanos(), stalenessNanosMax / 2);
  }

  /** Returns the policy unless it is too old to be used, and refreshes it in time. */
  Optional<GrantPolicy> recent() {
    GrantPolicy known = policy;
    long age = known == null ? Long.MAX_VALUE : time.nanos() - known.beganNanos();
    if (age > stalenessNanosMax) {
      return Optional.empty();
    }
    if (age > refreshNanos && !reading) {
      current();
    }
    return Optional.of(known);
  }

  /** Returns a policy whose read begins after this call. Concurrent calls share one read. */
  CompletableFuture<GrantPolicy> current() {
    CompletableFuture<GrantPolicy> result;
    synchronized (this) {
      if (next == null) {
        next = new CompletableFuture<>();
      }
      result = next;
    }
    startNext();
    return result;
  }

  private void startNext() {
    CompletableFuture<GrantPolicy> result;
    synchronized (this) {
      if (reading || next == null) {
        return;
      }
      reading = true;
      result = next;
      next = null;
    }
    long began = time.nanos();
    client
        .get()
        .thenCompose(connected -> read(connected, began))
        .whenComplete(
            (read, failure) -> {
              if (failure == null) {
                policy = read;
              } else if (!failing) {
                LOG.warn("Failed to read the grants, so clients must wait", Async.cause(failure));
              }
              failing = failure != null;
              synchronized (this) {
                reading = false;
              }
              Async.complete(result, read, failure);
              startNext();
            });
  }

  private CompletableFuture<GrantPolicy> read(AsyncClient connected, long began) {
    GrantPolicy known = policy;
    Transactions transactions = connected.transactions();
    boolean rebuild = known == null || failing || began - rebuiltNanos > REBUILD_INTERVAL.toNanos();
    if (!rebuild) {
      return readSince(connected, known, began)
          .exceptionallyCompose(
              failure ->
                  Async.cause(failure) instanceof ArrowraftException rejected
                          && rejected.code() == ErrorCode.TIMESTAMP_TOO_OLD
                      ? rebuild(connected, transactions, began)
                      : CompletableFuture.failedFuture(failure));
    }
    return rebuild(connected, transactions, began);
  }

  /** Reads the current tables, and the history that GC has not yet passed. */
  private CompletableFuture<GrantPolicy> rebuild(
      AsyncClient connected, Transactions transactions, long began) {
    rebuiltNanos = began;
    // Restricted clients may not delete the ranges of the tables that they drop.
    connected.tables().changes().reclaimPeriodically();
    return transactions
        .safePoint()
        .thenCompose(
            safePoint ->
                readSince(
                    connected, new GrantPolicy(safePoint, began, null, TableOwners.NONE), began))
        .thenCompose(
            history ->
                changes(
                        transactions,
                        ChangeRange.state(TABLES.start(), TABLES.end(), history.readAt()),
                        new ArrayList<>())
                    .thenApply(
                        tables ->
                            new GrantPolicy(
                                history.readAt(),
                                began,
                                history.accounts(),
                                history.owners().after(tables))));
  }

  private static CompletableFuture<GrantPolicy> readSince(
      AsyncClient connected, GrantPolicy known, long began) {
    Transactions transactions = connected.transactions();
    return transactions
        .timestamp()
        .thenCompose(
            now ->
                changes(transactions, between(TABLES, known.readAt(), now), new ArrayList<>())
                    .thenCompose(
                        found ->
                            changes(
                                transactions, between(RESERVATIONS, known.readAt(), now), found))
                    .thenCombine(
                        accounts(connected, known.accounts(), now),
                        (found, accounts) ->
                            new GrantPolicy(now, began, accounts, known.owners().after(found))));
  }

  /**
   * Returns the owners after checking that a staging table is still unpublished. The copy cannot
   * show this: it may be stale, and a client can commit below the timestamp at which it was read.
   */
  CompletableFuture<TableOwners> verified(TableOwners owners, TableOwners.Reservation staged) {
    KeyRange record = KeyRange.point(MetaKeys.table(staged.name()));
    return client
        .get()
        .thenCompose(connected -> allVersions(connected.transactions(), record))
        .thenApply(
            found -> TableOwners.publishes(found, staged) ? owners.published(staged) : owners);
  }

  /** Reads the changes of a range since the GC safe point, and then its current values. */
  private static CompletableFuture<List<CommittedChange>> allVersions(
      Transactions transactions, KeyRange range) {
    return transactions
        .safePoint()
        .thenCompose(
            safePoint ->
                transactions
                    .timestamp()
                    .thenCompose(now -> versionsBetween(transactions, range, safePoint, now)));
  }

  private static CompletableFuture<List<CommittedChange>> versionsBetween(
      Transactions transactions, KeyRange range, Timestamp safePoint, Timestamp now) {
    ChangeRange current = ChangeRange.state(range.start(), range.end(), now);
    return changes(transactions, between(range, safePoint, now), new ArrayList<>())
        .thenCompose(history -> changes(transactions, current, history));
  }

  /** Reads the users, unless they are still those of {@code known}, which may be null. */
  private static CompletableFuture<UserAccounts.Snapshot> accounts(
      AsyncClient connected, UserAccounts.Snapshot known, Timestamp now) {
    UserAccounts users = connected.tables().users();
    SnapshotReader snapshot = connected.snapshotAt(now);
    return users
        .version(snapshot)
        .thenCompose(
            version ->
                known != null && known.version() == version
                    ? CompletableFuture.completedFuture(known)
                    : users.read(snapshot));
  }

  private static ChangeRange between(KeyRange keys, Timestamp after, Timestamp upTo) {
    return ChangeRange.of(keys.start(), keys.end(), after, upTo).withPreviousValues();
  }

  private static CompletableFuture<List<CommittedChange>> changes(
      Transactions transactions, ChangeRange range, List<CommittedChange> found) {
    return transactions
        .changes(range)
        .thenCompose(
            page -> {
              found.addAll(page.changes());
              return page.rest()
                  .map(rest -> changes(transactions, rest, found))
                  .orElseGet(() -> CompletableFuture.completedFuture(found));
            });
  }
}
