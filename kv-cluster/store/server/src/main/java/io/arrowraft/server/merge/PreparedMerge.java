package io.arrowraft.server.merge;

import io.arrowraft.proto.store.MergeState;
import java.time.Duration;

/**
 * A merge prepared on a source replica, with the timers for its next steps. Confined to the
 * source's event loop.
 */
public final class PreparedMerge {
  private final MergeState state;

  /** When the merge is next checked. */
  private long nextStepNanos = Long.MIN_VALUE;

  /** When the merge started waiting for its target. */
  private long waitingSinceNanos = Long.MIN_VALUE;

  public PreparedMerge(MergeState state) {
    this.state = state;
  }

  public MergeState state() {
    return state;
  }

  boolean isStepDue(long nowNanos) {
    return nextStepNanos == Long.MIN_VALUE || nowNanos - nextStepNanos >= 0;
  }

  void stepTaken(long nextNanos) {
    nextStepNanos = nextNanos;
  }

  /**
   * Returns whether the timeout has elapsed since the first call, or since the last call that
   * returned true.
   */
  boolean hasWaited(long nowNanos, Duration timeout) {
    boolean first = waitingSinceNanos == Long.MIN_VALUE;
    if (!first && nowNanos - waitingSinceNanos < timeout.toNanos()) {
      return false;
    }
    waitingSinceNanos = nowNanos;
    return !first;
  }
}
