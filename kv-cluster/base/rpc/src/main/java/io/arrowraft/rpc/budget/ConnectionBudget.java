package io.arrowraft.rpc.budget;

import static io.arrowraft.rpc.budget.ConnectionAccount.UNIT_SHIFT;

import io.arrowraft.runtime.TimeSource;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits connections, and the partly received requests and unsent responses that they buffer. */
public final class ConnectionBudget {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionBudget.class);
  private static final long STALL_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long SCAN_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

  /** The bytes that a connection can buffer below the level of requests: one read of its socket. */
  private static final int CONNECTION_BYTES = 64 << 10;

  private static final int CONNECTIONS_MIN = 1_024;

  private final int connectionsMax;
  private final long unitsMax;
  private final TimeSource time;
  private final AtomicLong units = new AtomicLong();

  /** Guarded by the monitor, under which the following fields are also written. */
  private final Set<ConnectionAccount> accounts = new LinkedHashSet<>();

  private volatile long opened;
  private long evicted;
  private volatile long scannedNanos;

  public ConnectionBudget(int connectionsMax, long bytesMax, TimeSource time) {
    this.connectionsMax = connectionsMax;
    this.unitsMax = bytesMax >> UNIT_SHIFT;
    this.time = time;
    this.scannedNanos = time.nanos();
  }

  /** Returns the budget of a store or a PD member with this much direct memory. */
  public static ConnectionBudget forMemory(long directBytes, TimeSource time) {
    long connections = Math.max(CONNECTIONS_MIN, directBytes / CONNECTION_BYTES);
    return forMemory((int) Math.min(Integer.MAX_VALUE, connections), directBytes, time);
  }

  /** Returns a budget that leaves a quarter of the direct memory for other uses. */
  public static ConnectionBudget forMemory(int connectionsMax, long directBytes, TimeSource time) {
    return new ConnectionBudget(connectionsMax, directBytes / 4 * 3, time);
  }

  /** Registers the metrics, and returns this budget. */
  public ConnectionBudget measure(MeterRegistry meters) {
    Gauge.builder("arrowraft_rpc_connections", this, ConnectionBudget::connections)
        .description("Accepted connections, except MySQL connections that have logged in")
        .register(meters);
    Gauge.builder("arrowraft_rpc_buffered_bytes", this, ConnectionBudget::bytes)
        .description("Memory of partly received requests and unsent responses")
        .register(meters);
    FunctionCounter.builder(
            "arrowraft_rpc_evicted_connections_total", this, ConnectionBudget::evictions)
        .description("Connections that were closed because the connection budget was exceeded")
        .register(meters);
    return this;
  }

  public synchronized int connections() {
    return accounts.size();
  }

  public long bytes() {
    return units.get() << UNIT_SHIFT;
  }

  public synchronized long evictions() {
    return evicted;
  }

  /**
   * Adds a connection, and closes another one if there are too many.
   *
   * @param disconnect closes the connection. It may be called on any thread, and must not block
   */
  public synchronized ConnectionAccount open(InetAddress client, Runnable disconnect) {
    if (accounts.size() >= connectionsMax) {
      // A flood of silent sockets displaces only itself, but a few must be able to get established.
      List<ConnectionAccount> silent = accounts.stream().filter(each -> !each.established).toList();
      evict(
          silent.size() > connectionsMax / 4 ? silent : List.copyOf(accounts),
          each -> 1,
          connectionsMax,
          each -> -each.lastActive,
          "too many connections");
    }
    ConnectionAccount account = new ConnectionAccount(this, client, disconnect);
    opened++;
    account.lastActive = opened;
    accounts.add(account);
    return account;
  }

  long opened() {
    return opened;
  }

  synchronized void remove(ConnectionAccount account, long heldUnits) {
    accounts.remove(account);
    units.addAndGet(-heldUnits);
  }

  void add(long change) {
    units.addAndGet(change);
    if (change > 0) {
      limitBytes();
    }
  }

  /**
   * Closes connections while the buffers exceed the limit. Stalled connections are closed from a
   * third of it, because their responses also occupy the memory that requests need.
   */
  void limitBytes() {
    long used = units.get();
    if (used > unitsMax
        || (used > unitsMax / 3 && time.nanos() - scannedNanos > SCAN_INTERVAL_NANOS)) {
      scan();
    }
  }

  private synchronized void scan() {
    long now = time.nanos();
    scannedNanos = now;
    while (units.get() > unitsMax / 3) {
      boolean full = units.get() > unitsMax;
      List<ConnectionAccount> candidates =
          accounts.stream()
              .filter(each -> each.units() > 0)
              .filter(each -> each.backlogNanos(now) > STALL_NANOS || full)
              .toList();
      if (!evict(
          candidates,
          ConnectionAccount::units,
          unitsMax,
          each -> (double) each.units() * (each.backlogNanos(now) + SCAN_INTERVAL_NANOS),
          full ? "too many buffered bytes" : "stalled transfer")) {
        return;
      }
    }
  }

  /** Closes the worst connection of the client with the highest usage, if there is a candidate. */
  private boolean evict(
      List<ConnectionAccount> candidates,
      ToLongFunction<ConnectionAccount> usage,
      long limit,
      ToDoubleFunction<ConnectionAccount> badness,
      String reason) {
    long reserved = accounts.stream().filter(each -> each.privileged).mapToLong(usage).sum();
    List<ConnectionAccount> eligible =
        candidates.stream().filter(each -> !each.privileged || reserved > limit / 2).toList();
    if (eligible.isEmpty()) {
      return false;
    }
    Map<InetAddress, Long> byClient = new HashMap<>();
    eligible.forEach(each -> byClient.merge(each.client, usage.applyAsLong(each), Long::sum));
    ConnectionAccount victim =
        Collections.max(
            eligible,
            Comparator.<ConnectionAccount>comparingLong(each -> byClient.get(each.client))
                .thenComparingDouble(badness));
    victim.close();
    victim.disconnect.run();
    evicted++;
    if (Long.bitCount(evicted) == 1) {
      LOG.atWarn()
          .addKeyValue("client", victim.client.getHostAddress())
          .addKeyValue("reason", reason)
          .addKeyValue("total", evicted)
          .log("Closed a connection to stay within the connection budget");
    }
    return true;
  }
}
