package io.arrowraft.kv.retry;

import java.time.Duration;

/** The cause of a retry. Each has an initial delay, which doubles per attempt up to a maximum. */
public enum BackoffKind {
  /** The replica is not the leader or has no leader information. An election may be in progress. */
  NOT_LEADER(5, 400),
  /** The region has split, moved or changed its peers. */
  REGION_MOVED(2, 400),
  /** The connection failed or the request timed out. */
  STORE_UNREACHABLE(10, 500),
  /** A store is up but not ready for this region or request. */
  NOT_READY(5, 500),
  /** The read requires a columnar learner, but there is none, or it is down or lagging. */
  NO_LEARNER(5, 500),
  /** A store's queue is full. */
  SERVER_BUSY(50, 2000),
  /** A key is locked by another live transaction. */
  LOCK(5, 500),
  /** The transaction lost a conflict and is being retried. */
  CONFLICT(2, 200),
  /** The placement driver is not responding or has no leader. */
  PLACEMENT(20, 500);

  private final long firstMillis;
  private final long longestMillis;

  BackoffKind(long firstMillis, long longestMillis) {
    this.firstMillis = firstMillis;
    this.longestMillis = longestMillis;
  }

  /** Returns the maximum delay before the zero-based attempt {@code attempt}. */
  Duration ceiling(int attempt) {
    return Duration.ofMillis(
        attempt > 20 ? longestMillis : Math.min(longestMillis, firstMillis << attempt));
  }
}
