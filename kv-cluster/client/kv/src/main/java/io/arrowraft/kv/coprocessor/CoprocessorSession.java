package io.arrowraft.kv.coprocessor;

import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.txn.PassableLocks;
import java.time.Duration;
import java.util.function.Function;

/**
 * Retry state of one coprocessor read: the retry deadline, and the locks that the read's streams
 * may safely bypass. Each reader has one session.
 */
public final class CoprocessorSession {
  private final Duration timeout;
  private volatile boolean progressed;
  private Backoff backoff;
  private PassableLocks passable = PassableLocks.NONE;

  CoprocessorSession(Backoff backoff, Duration timeout) {
    this.backoff = backoff;
    this.timeout = timeout;
  }

  Backoff backoff() {
    return backoff;
  }

  /**
   * Records that part of the read has completed. The next interruption gets the full retry timeout.
   */
  public void progressed() {
    progressed = true;
  }

  /** Resets the backoff if the read has made progress. Called before an interruption is handled. */
  void begin(Function<Duration, Backoff> newBackoff) {
    if (progressed) {
      progressed = false;
      backoff = newBackoff.apply(timeout);
    }
  }

  void addPassable(PassableLocks more) {
    passable = passable.and(more);
  }

  PassableLocks passable() {
    return passable;
  }
}
