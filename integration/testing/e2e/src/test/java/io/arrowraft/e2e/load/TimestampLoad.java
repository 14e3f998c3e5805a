package io.arrowraft.e2e.load;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.keys.Timestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Continuously requests timestamps from several clients in turn, and checks that each is greater
 * than all earlier ones. Runs on its own thread.
 */
public final class TimestampLoad implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

  /** Number of timestamps after which allocation counts as recovered. */
  private static final int RECOVERY_COUNT = 20;

  private final List<AsyncClient> clients;
  private final List<String> violations = new ArrayList<>();
  private final Thread thread = new Thread(this::run, "timestamps");
  private volatile boolean stopped;
  private long last;
  private int delivered;
  private int failedRequests;
  private int seenStuck = -1;
  private long lastNanos;
  private long longestGapNanos;

  /**
   * @param clients not closed by this class
   */
  public TimestampLoad(List<AsyncClient> clients) {
    this.clients = List.copyOf(clients);
  }

  public TimestampLoad start() {
    lastNanos = System.nanoTime();
    thread.start();
    return this;
  }

  private void run() {
    for (int turn = 0; !stopped; turn++) {
      AsyncClient client = clients.get(turn % clients.size());
      try {
        onDelivered(client.await(client.timestamp()));
      } catch (ArrowraftException failure) {
        onFailure();
      }
    }
  }

  private synchronized void onDelivered(Timestamp timestamp) {
    long value = timestamp.value();
    if (value <= last) {
      violations.add(timestamp + " came after " + last);
    }
    last = value;
    delivered++;
    long now = System.nanoTime();
    longestGapNanos = Math.max(longestGapNanos, now - lastNanos);
    lastNanos = now;
  }

  private synchronized void onFailure() {
    failedRequests++;
  }

  /**
   * Returns empty once {@code RECOVERY_COUNT} timestamps have arrived since the first call of this
   * method. Until then, returns a message with the count so far.
   */
  public synchronized Optional<String> stuck() {
    if (seenStuck < 0) {
      seenStuck = delivered;
    }
    return delivered < seenStuck + RECOVERY_COUNT
        ? Optional.of(delivered - seenStuck + " timestamps were received")
        : Optional.empty();
  }

  /** Returns the timestamps that were not greater than an earlier one. */
  public synchronized List<String> violations() {
    return List.copyOf(violations);
  }

  public synchronized Duration longestGap() {
    return Duration.ofNanos(longestGapNanos);
  }

  public synchronized String describe() {
    return "%d timestamps, %d failed requests, longest gap %s"
        .formatted(delivered, failedRequests, Duration.ofNanos(longestGapNanos));
  }

  /** Stops requesting timestamps and waits for the thread to exit. Idempotent. */
  @Override
  public void close() {
    stopped = true;
    try {
      thread.join(STOP_TIMEOUT.toMillis());
      if (thread.isAlive()) {
        throw new IllegalStateException("the timestamp thread did not stop");
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }
}
