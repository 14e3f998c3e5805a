package io.arrowraft.spark.planner.cluster;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.kv.txn.ClusterTime;
import io.arrowraft.spark.planner.error.TikvException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The read timestamp that all scans of a query share on one cluster. It is fetched lazily, when the
 * first scan needs it. Thread-safe.
 */
public final class QueryTimestamp {
  /**
   * Tolerated clock skew between Spark and the cluster. A timestamp further ahead is rejected as
   * being in the future.
   */
  static final Duration AHEAD_MAX = ClusterTime.AHEAD_MAX;

  /**
   * Minimum interval between polls of the cluster's clock. The placement driver's clock advances in
   * ticks, so faster polling gains little.
   */
  private static final long POLL_MILLIS = 10;

  private final ReadableCluster cluster;
  private final boolean userSpecified;
  private OptionalLong value;
  private boolean written;

  /**
   * The timestamp that this one was unified with, or null. Used only in sessions that started
   * without the connector's rules.
   */
  private @Nullable QueryTimestamp shared;

  private QueryTimestamp(ReadableCluster cluster, boolean userSpecified, OptionalLong value) {
    this.cluster = cluster;
    this.userSpecified = userSpecified;
    this.value = value;
  }

  public static QueryTimestamp fresh(ReadableCluster cluster) {
    return new QueryTimestamp(cluster, false, OptionalLong.empty());
  }

  /**
   * Returns a user-specified timestamp. Waits until the cluster's clock has passed it, so that
   * reads at it are repeatable. The wait is needed because {@code current_timestamp()} extends to
   * the end of the current millisecond, and Spark's clock may be ahead.
   *
   * @throws RuntimeException {@link TikvException.Code#INVALID_TIMESTAMP} if the wait would exceed
   *     {@link #AHEAD_MAX}
   */
  public static QueryTimestamp fixed(ReadableCluster cluster, long timestamp) {
    awaitPast(cluster, timestamp);
    return past(cluster, timestamp);
  }

  /** Like {@link #fixed}, for a timestamp that the cluster's clock is known to have passed. */
  public static QueryTimestamp past(ReadableCluster cluster, long timestamp) {
    return new QueryTimestamp(cluster, true, OptionalLong.of(timestamp));
  }

  private static void awaitPast(ReadableCluster cluster, long timestamp) {
    for (long now = cluster.timestamp();
        Timestamps.isAfter(timestamp, now);
        now = cluster.timestamp()) {
      long millis = Timestamps.physicalMillis(timestamp) - Timestamps.physicalMillis(now);
      if (millis > AHEAD_MAX.toMillis()) {
        throw TikvException.of(
            TikvException.Code.INVALID_TIMESTAMP,
            "Timestamp "
                + Timestamps.describe(timestamp)
                + " is in the future. The cluster's current timestamp is "
                + Timestamps.describe(now)
                + ".");
      }
      try {
        TimeUnit.MILLISECONDS.sleep(Math.max(millis + 1, POLL_MILLIS));
      } catch (InterruptedException cancelled) {
        Thread.currentThread().interrupt();
        throw new CancellationException("Canceled while waiting for timestamp " + timestamp + ".");
      }
    }
  }

  public ReadableCluster cluster() {
    return cluster;
  }

  /**
   * Returns whether the query specified this timestamp explicitly, in which case it must not be
   * replaced.
   */
  public boolean isUserSpecified() {
    return userSpecified;
  }

  public long value() {
    QueryTimestamp leader = leader();
    synchronized (leader) {
      if (leader.value.isEmpty()) {
        leader.value = OptionalLong.of(cluster.timestamp());
      }
      return leader.value.getAsLong();
    }
  }

  /**
   * Reserves this timestamp as a transaction's start timestamp. Only the first call returns true,
   * because two transactions with the same start timestamp would be indistinguishable.
   */
  public boolean takeForWriting() {
    QueryTimestamp leader = leader();
    synchronized (leader) {
      boolean first = !leader.written;
      leader.written = true;
      return first;
    }
  }

  /** Returns the representative that holds the value for a set of unified timestamps. */
  private QueryTimestamp leader() {
    QueryTimestamp next;
    synchronized (this) {
      next = shared;
    }
    return next == null ? this : next.leader();
  }

  /** Unifies this timestamp, and all that are already unified with it, with {@code other}. */
  public void share(QueryTimestamp other) {
    QueryTimestamp own = leader();
    QueryTimestamp leader = other.leader();
    if (own != leader) {
      synchronized (own) {
        own.shared = leader;
      }
    }
  }

  /** Returns whether both timestamps have the same value. */
  public boolean isSameAs(QueryTimestamp other) {
    return leader() == other.leader() || value() == other.value();
  }
}
