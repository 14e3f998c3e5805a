package io.arrowraft.server.region;

import io.arrowraft.keys.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Samples a request stream of unknown length evenly by keeping every n-th request. When the buffer
 * is full, n doubles and half of the samples are dropped. Thread-safe.
 */
final class KeySamples {
  private final int max;
  private final AtomicLong offered = new AtomicLong();
  private List<KeyRange> kept = new ArrayList<>();
  private volatile long stride = 1;

  KeySamples(int max) {
    this.max = max;
  }

  /** Counts a request and returns {@code true} if its keys should be passed to {@link #add}. */
  boolean wantsNext() {
    return offered.getAndIncrement() % stride == 0;
  }

  synchronized void add(KeyRange span) {
    kept.add(span);
    if (kept.size() >= max) {
      List<KeyRange> half = new ArrayList<>(max);
      for (int i = 0; i < kept.size(); i += 2) {
        half.add(kept.get(i));
      }
      kept = half;
      stride *= 2;
    }
  }

  synchronized List<KeyRange> all() {
    return new ArrayList<>(kept);
  }
}
