package io.arrowraft.server.ingest;

import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A store's import mode, in which the engine may build up a compaction backlog. The mode expires
 * automatically, because the client that enabled it may have failed. Thread-safe.
 */
final class ImportMode {
  private final TimeSource time;
  private final Duration duration;
  private final Consumer<Boolean> listener;
  private boolean importing;
  private long endNanos;

  /**
   * Creates the mode, initially disabled.
   *
   * @param duration how long the mode stays enabled after the latest request
   * @param listener notified when the mode changes
   */
  ImportMode(TimeSource time, Duration duration, Consumer<Boolean> listener) {
    this.time = time;
    this.duration = duration;
    this.listener = listener;
  }

  synchronized void set(boolean on) {
    endNanos = time.nanos() + duration.toNanos();
    change(on);
  }

  /** Disables the mode if it has expired. */
  synchronized void sweep() {
    if (importing && time.nanos() - endNanos >= 0) {
      change(false);
    }
  }

  synchronized boolean isImporting() {
    sweep();
    return importing;
  }

  private void change(boolean on) {
    if (importing != on) {
      importing = on;
      listener.accept(on);
    }
  }
}
