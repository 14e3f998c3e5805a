package io.arrowraft.spark.cluster;

import io.arrowraft.keys.Timestamps;
import io.arrowraft.spark.error.TikvException;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;

/**
 * The timestamp at which all scans of one query read one cluster: asked for when the first of them
 * needs it, the same for all. Safe for use by any thread.
 */
public final class QueryTimestamp {
  /** By so much may clocks of Spark and of the cluster differ before a moment counts as future. */
  static final Duration AHEAD_MAX = Duration.ofSeconds(5);

  /** The placement driver's clock advances in ticks, so polling it faster gains little. */
  private static final long POLL_MILLIS = 10;

  private final TikvCluster cluster;
  private final boolean chosen;
  private OptionalLong value;
  private boolean written;

  /** Null unless this is the same as another, in a session that began without our rules. */
  private QueryTimestamp shared;

  private QueryTimestamp(TikvCluster cluster, boolean chosen, OptionalLong value) {
    this.cluster = cluster;
    this.chosen = chosen;
    this.value = value;
  }

  public static QueryTimestamp fresh(TikvCluster cluster) {
    return new QueryTimestamp(cluster, false, OptionalLong.empty());
  }

  /**
   * The timestamp that a user names. Waits until the cluster has no more commits to make at it or
   * before, so that whoever reads at it sees the same for ever: {@code current_timestamp()} ends
   * with its millisecond, which is not over yet, and Spark's clock may be ahead.
   *
   * @throws RuntimeException {@link TikvException.Code#INVALID_TIMESTAMP} if that would take longer
   *     than {@link #AHEAD_MAX}
   */
  public static QueryTimestamp fixed(TikvCluster cluster, long timestamp) {
    awaitPast(cluster, timestamp);
    return new QueryTimestamp(cluster, true, OptionalLong.of(timestamp));
  }

  private static void awaitPast(TikvCluster cluster, long timestamp) {
    for (long now = cluster.timestamp();
        Timestamps.isAfter(timestamp, now);
        now = cluster.timestamp()) {
      long millis = Timestamps.physicalMillis(timestamp) - Timestamps.physicalMillis(now);
      if (millis > AHEAD_MAX.toMillis()) {
        throw TikvException.of(
            TikvException.Code.INVALID_TIMESTAMP,
            "timestamp "
                + Timestamps.describe(timestamp)
                + " lies in the future; it is now "
                + Timestamps.describe(now));
      }
      try {
        TimeUnit.MILLISECONDS.sleep(Math.max(millis + 1, POLL_MILLIS));
      } catch (InterruptedException cancelled) {
        Thread.currentThread().interrupt();
        throw new CancellationException("cancelled while waiting for timestamp " + timestamp);
      }
    }
  }

  public TikvCluster cluster() {
    return cluster;
  }

  /** Whether the query names it, so that no other may take its place. */
  public boolean isChosen() {
    return chosen;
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
   * Whether the caller is the first who wants to write at it. Two transactions that begin at one
   * timestamp would be taken for one.
   */
  public boolean takeForWriting() {
    QueryTimestamp leader = leader();
    synchronized (leader) {
      boolean first = !leader.written;
      leader.written = true;
      return first;
    }
  }

  /** The one of those that were made the same which says what they are. */
  private QueryTimestamp leader() {
    QueryTimestamp next;
    synchronized (this) {
      next = shared;
    }
    return next == null ? this : next.leader();
  }

  /** Makes this and all that are the same as it the same as another. */
  public void share(QueryTimestamp other) {
    QueryTimestamp own = leader();
    QueryTimestamp leader = other.leader();
    if (own != leader) {
      synchronized (own) {
        own.shared = leader;
      }
    }
  }

  /** Whether two scans read at one timestamp. */
  public boolean isSameAs(QueryTimestamp other) {
    return leader() == other.leader() || value() == other.value();
  }
}
