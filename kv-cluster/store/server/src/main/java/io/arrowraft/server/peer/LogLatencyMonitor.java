package io.arrowraft.server.peer;

import io.arrowraft.raft.core.Entry;
import io.arrowraft.raft.log.GroupLogState;
import io.arrowraft.raft.log.LogCache;
import io.arrowraft.raft.log.LogStore;
import io.arrowraft.raft.log.LogWrite;
import io.arrowraft.raft.log.StoredEntries;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A log store wrapper that counts slow synced writes. Pending writes are counted too, because a
 * stalled disk completes none. Thread-safe.
 */
final class LogLatencyMonitor implements LogStore {
  private final LogStore logs;
  private final TimeSource time;
  private final long thresholdNanos;
  private final AtomicLong completed = new AtomicLong();
  private final AtomicLong slow = new AtomicLong();
  private final AtomicLong pending = new AtomicLong();

  /**
   * Start time for stall detection: when a synced write last completed, or when a synced write was
   * submitted while no other was pending.
   */
  private volatile long progressNanos;

  LogLatencyMonitor(LogStore logs, TimeSource time, Duration threshold) {
    this.logs = logs;
    this.time = time;
    this.thresholdNanos = threshold.toNanos();
    this.progressNanos = time.nanos();
  }

  /**
   * Latency statistics for an interval.
   *
   * @param writes synced writes that completed or are overdue
   * @param slow writes that exceeded the latency threshold
   * @param stalled whether writes are pending and none has completed within the threshold
   */
  record Latency(long writes, long slow, boolean stalled) {}

  /** Returns the statistics since the previous call. */
  Latency take() {
    long waiting = pending.get();
    boolean stalled = waiting > 0 && time.nanos() - progressNanos > thresholdNanos;
    long overdue = stalled ? waiting : 0;
    return new Latency(completed.getAndSet(0) + overdue, slow.getAndSet(0) + overdue, stalled);
  }

  /**
   * Returns whether writes are pending and none has completed for the given time. May be called
   * from any thread.
   */
  boolean isStalledFor(Duration atLeast) {
    return pending.get() > 0 && time.nanos() - progressNanos > atLeast.toNanos();
  }

  @Override
  public void submit(LogWrite write) {
    if (!write.sync()) {
      logs.submit(write);
      return;
    }
    long since = time.nanos();
    if (pending.getAndIncrement() == 0) {
      progressNanos = since;
    }
    logs.submit(
        new LogWrite(
            write.groupId(),
            write.state(),
            write.entries(),
            write.deleteFrom(),
            write.deleteTo(),
            write.destroy(),
            true,
            () -> {
              onDurable(since);
              write.durable().run();
            }));
  }

  private void onDurable(long sinceNanos) {
    long now = time.nanos();
    progressNanos = now;
    pending.decrementAndGet();
    completed.incrementAndGet();
    if (now - sinceNanos > thresholdNanos) {
      slow.incrementAndGet();
    }
  }

  @Override
  public boolean afterEachBatch(Runnable hook) {
    return logs.afterEachBatch(hook);
  }

  @Override
  public Optional<GroupLogState> load(long groupId) {
    return logs.load(groupId);
  }

  @Override
  public List<Entry> entries(long groupId, long low, long high, long bytesMax) {
    return logs.entries(groupId, low, high, bytesMax);
  }

  @Override
  public List<Long> groups() {
    return logs.groups();
  }

  @Override
  public CompletableFuture<StoredEntries> fetch(
      long groupId, long low, long high, long bytesMax, boolean withPrevious) {
    return logs.fetch(groupId, low, high, bytesMax, withPrevious);
  }

  @Override
  public LogCache cache() {
    return logs.cache();
  }

  @Override
  public double writePressure() {
    return logs.writePressure();
  }
}
