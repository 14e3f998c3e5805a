package io.arrowraft.sql.command.account;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.user.UserAccount;
import io.arrowraft.catalog.user.UserAccounts;
import io.arrowraft.catalog.user.UserAccounts.Snapshot;
import io.arrowraft.kv.txn.TransactionalReader;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.session.EngineContext;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server's copy of the cluster's users. */
final class AccountCache implements AutoCloseable {
  static final String ROOT = "root";

  private static final Logger LOG = LoggerFactory.getLogger(AccountCache.class);

  /** Longer than an election, which must not take all servers out of a load balancer. */
  private static final Duration OUTAGE = Duration.ofSeconds(5);

  private static final UserAccount INITIAL_ROOT =
      new UserAccount(ROOT, 0, Optional.empty(), GrantScope.CLUSTER.all());

  /**
   * @param verifiedNanos when the latest read that confirmed the users began
   */
  private record State(Snapshot snapshot, long verifiedNanos) {}

  private record Attempt(String step, long sinceNanos) {}

  private final AsyncClient client;
  private final UserAccounts stored;
  private final LongSupplier nanoTime;
  private final Duration stalenessMax;
  private final ScheduledExecutorService refresher =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "sql-accounts");
            thread.setDaemon(true);
            return thread;
          });
  private volatile State state;

  /** The step at which the refreshes fail, and since when; null if the latest succeeded. */
  private volatile Attempt attempt;

  /** Confined to the refreshing thread. */
  private boolean failing;

  /** Reads the users, and starts refreshing them. */
  AccountCache(EngineContext engine, LongSupplier nanoTime) {
    this.client = engine.client();
    this.stored = client.tables().users();
    this.nanoTime = nanoTime;
    this.stalenessMax = engine.settings().get(SqlSettings.ACCOUNTS_STALENESS_MAX);
    refresh();
    long interval = engine.settings().get(SqlSettings.ACCOUNTS_REFRESH_INTERVAL).toMillis();
    refresher.scheduleWithFixedDelay(this::poll, interval, interval, TimeUnit.MILLISECONDS);
  }

  /** Returns the users by name, or fails if they may be outdated. */
  SortedMap<String, UserAccount> users() {
    State current = state;
    if (nanoTime.getAsLong() - current.verifiedNanos > stalenessMax.toNanos()) {
      throw SqlError.CLUSTER_UNAVAILABLE.exception(
          "Cannot check privileges, because the server has not been able to read the users from"
              + " the cluster for more than %d s. Check the cluster, and retry.",
          stalenessMax.toSeconds());
    }
    return current.snapshot.users();
  }

  /** Reads the users if they have changed. */
  void refresh() {
    long began = nanoTime.getAsLong();
    State known = state;
    Attempt failed = attempt;
    long since = failed == null ? began : failed.sinceNanos();
    attempt = new Attempt("get a timestamp from the placement driver", since);
    TransactionalReader reader = client.await(client.snapshot());
    attempt = new Attempt("read the catalog", since);
    boolean unchanged =
        known != null && client.await(stored.version(reader)) == known.snapshot.version();
    install(unchanged ? known.snapshot : client.await(stored.read(reader)), began);
    attempt = null;
  }

  Optional<String> clusterProblem() {
    Attempt current = attempt;
    Duration taken =
        Duration.ofNanos(current == null ? 0 : nanoTime.getAsLong() - current.sinceNanos());
    return taken.compareTo(OUTAGE) > 0
        ? Optional.of(
            "The server has been unable to %s for %d s."
                .formatted(current.step(), taken.toSeconds()))
        : Optional.empty();
  }

  private void poll() {
    try {
      refresh();
      if (failing) {
        LOG.info("The SQL users can be read again");
      }
      failing = false;
    } catch (RuntimeException | OutOfMemoryError failure) {
      if (!failing && !refresher.isShutdown()) {
        LOG.warn("Failed to read the SQL users, retrying", failure);
      }
      failing = true;
    }
  }

  /**
   * Changes the users atomically.
   *
   * @param edit as for {@link UserAccounts#change}
   */
  void change(Consumer<SortedMap<String, UserAccount>> edit) {
    long began = nanoTime.getAsLong();
    CompletableFuture<Snapshot> changed =
        stored.change(
            users -> {
              if (users.isEmpty()) {
                users.put(ROOT, INITIAL_ROOT);
              }
              edit.accept(users);
              if (users.values().stream().noneMatch(AuthenticatedUser::isAdministrator)) {
                throw SqlError.USER_OPERATION_FAILED.exception(
                    "The cluster would have no administrator. Grant ADMIN to another user first.");
              }
            });
    // The client's deadline limits the wait. A cancelled wait would leave the outcome unknown.
    install(client.await(changed), began);
  }

  private synchronized void install(Snapshot read, long began) {
    if (state == null || read.version() > state.snapshot.version()) {
      Snapshot effective =
          read.users().isEmpty()
              ? new Snapshot(read.version(), new TreeMap<>(Map.of(ROOT, INITIAL_ROOT)))
              : read;
      state = new State(effective, began);
    } else if (began - state.verifiedNanos > 0) {
      state = new State(state.snapshot, began);
    }
  }

  @Override
  public void close() {
    refresher.shutdownNow();
  }
}
