package io.arrowraft.client.options;

import java.time.Duration;

/**
 * Time-to-live (TTL) settings for transaction locks. Until its locks expire, a transaction cannot
 * be rolled back by other transactions.
 *
 * @param ttl lock TTL of a transaction that needs only one request per region
 * @param managedTtl lock TTL of a larger transaction, renewed by heartbeats while it commits
 * @param heartbeatInterval how often a managed lock is renewed; at most half of {@code managedTtl}
 * @param pessimisticMax maximum time, from its start, for which a pessimistic transaction renews
 *     its locks; after that, other transactions may roll it back
 */
public record LockTimes(
    Duration ttl, Duration managedTtl, Duration heartbeatInterval, Duration pessimisticMax) {
  /** Validates the components. */
  public LockTimes {
    Checks.positive("ttl", ttl);
    Checks.positive("managedTtl", managedTtl);
    Checks.positive("heartbeatInterval", heartbeatInterval);
    Checks.positive("pessimisticMax", pessimisticMax);
    Checks.ordered("ttl", ttl, "managedTtl", managedTtl);
    Checks.ordered(
        "2 * heartbeatInterval", heartbeatInterval.multipliedBy(2), "managedTtl", managedTtl);
  }

  /** Creates settings with a {@code pessimisticMax} of one hour. */
  public LockTimes(Duration ttl, Duration managedTtl, Duration heartbeatInterval) {
    this(ttl, managedTtl, heartbeatInterval, Duration.ofHours(1));
  }

  /**
   * Returns the defaults: TTL 3 s, managed TTL 20 s, heartbeat interval 10 s, pessimistic maximum 1
   * h.
   */
  public static LockTimes defaults() {
    return new LockTimes(Duration.ofSeconds(3), Duration.ofSeconds(20), Duration.ofSeconds(10));
  }
}
