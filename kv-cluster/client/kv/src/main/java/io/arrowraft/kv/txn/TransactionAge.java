package io.arrowraft.kv.txn;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long a transaction has been running. Lock TTLs are relative to the start timestamp,
 * so the age must be added to a lock's intended remaining lifetime.
 */
record TransactionAge(TimeSource time, long begunAtNanos) {
  static TransactionAge startingNow(TimeSource time) {
    return new TransactionAge(time, time.nanos());
  }

  /**
   * Returns the age of a transaction that another process may have begun. {@code now} must be a
   * fresh timestamp.
   */
  static TransactionAge since(Timestamp start, Timestamp now, TimeSource time) {
    long millis = Math.max(0, now.physicalMillis() - start.physicalMillis());
    return new TransactionAge(time, time.nanos() - TimeUnit.MILLISECONDS.toNanos(millis));
  }

  Duration elapsed() {
    return Duration.ofNanos(time.nanos() - begunAtNanos);
  }

  /**
   * Returns the TTL to store in a lock that should expire {@code fromNow} after the current time.
   */
  long lockTtlMillis(Duration fromNow) {
    return elapsed().plus(fromNow).toMillis();
  }
}
