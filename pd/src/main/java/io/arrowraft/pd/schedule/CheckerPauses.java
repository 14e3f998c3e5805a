package io.arrowraft.pd.schedule;

import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;

/**
 * Tracks temporarily paused checkers. For example, an import pauses the merge checker to keep its
 * empty regions. A pause expires automatically, so a crashed caller cannot leave a checker paused.
 */
public final class CheckerPauses {
  /** Checkers that can be paused. */
  public static final List<String> NAMES = List.of("merge");

  private final TimeSource time;
  private final TreeMap<String, Long> untilNanos = new TreeMap<>();

  public CheckerPauses(TimeSource time) {
    this.time = time;
  }

  /** Pauses a checker for the given duration. A zero duration resumes it. */
  public void pause(String checker, Duration span) {
    untilNanos.put(checker, time.nanos() + span.toNanos());
  }

  /** Returns whether a checker is currently paused. */
  public boolean isPaused(String checker) {
    Long until = untilNanos.get(checker);
    return until != null && until - time.nanos() > 0;
  }
}
