package io.arrowraft.client.coprocessor;

import io.arrowraft.client.retry.Backoff;
import io.arrowraft.client.txn.PassableLocks;
import java.time.Duration;
import java.util.function.Function;

/**
 * The retries of one read: until when they may go on, and the locks that any of its streams has
 * found it may pass. One per reader.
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

  /** Some of the read is done for good: what troubles it from now on has the whole time again. */
  public void progressed() {
    progressed = true;
  }

  /** Before an interruption is dealt with. */
  void begin(Function<Duration, Backoff> afresh) {
    if (progressed) {
      progressed = false;
      backoff = afresh.apply(timeout);
    }
  }

  void mayPass(PassableLocks more) {
    passable = passable.and(more);
  }

  PassableLocks passable() {
    return passable;
  }
}
