package io.arrowraft.server.flow;

import io.arrowraft.runtime.ByteRateLimiter;
import io.arrowraft.runtime.Priority;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.server.region.BusyCause;
import io.arrowraft.storage.engine.EnginePressure;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Admission control for a store's writes. Thread-safe. */
public final class FlowController {
  private static final double SECOND_NANOS = 1e9;

  /** Weight of the latest interval in the moving average of the store's throughput. */
  private static final double NEWEST_WEIGHT = 0.3;

  /**
   * Weight of the latest interval in the throughput average if throughput fell while writes were
   * being rejected. The rejections may have caused the drop, so with the normal weight a store that
   * is slow for another reason, such as CPU contention, would admit fewer and fewer writes.
   */
  private static final double NEWEST_WEIGHT_REJECTING = 0.02;

  /**
   * Raft log write pressure above which writes are throttled. At 1, the log engine stalls writers.
   */
  private static final double LOG_STRAIN_SOFT = 0.6;

  private static final Duration BACKOFF_MIN = Duration.ofMillis(20);
  private static final Duration BACKOFF_MAX = Duration.ofSeconds(2);

  private final TimeSource time;
  private final LongAdder admittedBytes = new LongAdder();
  private final LongAdder finishedWrites = new LongAdder();

  /** Minimum write latency since the last probe, including writes that timed out. */
  private final AtomicLong shortestNanos = new AtomicLong(Long.MAX_VALUE);

  private final StoreMemoryPool memory;
  private final SlowScore slowness = new SlowScore();
  private final Counter delayed;
  private final Counter rejected;

  private volatile FlowLimits limits;
  private volatile Admission.Busy queueFull;
  private volatile boolean importing;
  private volatile double severity;
  private volatile String cause = "";
  private volatile String noSpace = "";
  private volatile SpaceClass firstRejected = SpaceClass.DATA;
  private volatile long queuedMax = Long.MAX_VALUE;

  /** Whether a write was rejected since the last probe because the queue was full. */
  private volatile boolean queueRejected;

  // The following fields are guarded by this.
  private long observedNanos;
  private long observedBytes;
  private long observedWrites;
  private double bytesPerSecond;
  private double writesPerSecond;
  private double allowedPerSecond;

  /** Paces the writes at {@link #allowedPerSecond} while the engine is behind. */
  private final ByteRateLimiter throttledWrites;

  /** Paces the low-priority writes at their configured limit. */
  private ByteRateLimiter lowPriorityWrites;

  public FlowController(FlowLimits limits, TimeSource time, MeterRegistry meters) {
    this.memory = new StoreMemoryPool(limits.memoryBytesMax(), meters);
    this.time = time;
    this.throttledWrites = new ByteRateLimiter(time.nanos());
    reconfigure(limits);
    this.observedNanos = time.nanos();
    this.delayed =
        Counter.builder("arrowraft_server_flow_delayed_writes_total")
            .description(
                "Writes that flow control delayed because of a flush, compaction or Raft log"
                    + " backlog")
            .register(meters);
    this.rejected =
        Counter.builder("arrowraft_server_flow_refused_writes_total")
            .description(
                "Writes that flow control rejected because the write queue was full, the storage"
                    + " engine was overloaded or the disk was nearly full")
            .register(meters);
    Gauge.builder("arrowraft_server_flow_severity_ratio", this, FlowController::severity)
        .description(
            "Storage engine pressure: 0 means no throttling, and at 1 or above new writes are"
                + " rejected")
        .register(meters);
    Gauge.builder("arrowraft_server_flow_queue_limit_commands", this, FlowController::queueLimit)
        .description("Current limit on queued writes, or 0 if the queue is not being limited")
        .register(meters);
  }

  /** Changes the limits of a running store. */
  public synchronized void reconfigure(FlowLimits changed) {
    lowPriorityWrites = new ByteRateLimiter(time.nanos());
    limits = Objects.requireNonNull(changed, "changed");
    memory.reconfigure(changed.memoryBytesMax());
    Duration delay = changed.queueDelayMax();
    queueFull =
        Admission.Busy.of(
            BusyCause.QUEUE_FULL,
            "more writes are queued than can complete within " + delay.toMillis() + " ms",
            bounded(delay.dividedBy(2)));
  }

  /** Returns the store's memory pool for requests, responses and snapshots. */
  public StoreMemoryPool memory() {
    return memory;
  }

  /** Returns the score that tracks how slow the store's disk has been recently. */
  public SlowScore slowness() {
    return slowness;
  }

  /** Returns the number of writes completed since startup. */
  public long finishedWrites() {
    return finishedWrites.sum();
  }

  public FlowLimits limits() {
    return limits;
  }

  /**
   * Enables or disables import mode, in which flush and compaction backlogs are ignored. Writes are
   * then limited only by engine write stalls, the Raft log and disk space.
   */
  public void importing(boolean on) {
    importing = on;
  }

  /**
   * Returns the engine pressure: 0 if the engine keeps up, 1 or more if new writes are rejected.
   */
  public double severity() {
    return severity;
  }

  /**
   * Returns the current limit on queued writes. The limit applies only while the write queue is
   * persistently backlogged.
   */
  public long queuedMax() {
    return queuedMax;
  }

  private double queueLimit() {
    long limit = queuedMax;
    return limit == Long.MAX_VALUE ? 0 : limit;
  }

  /**
   * Returns the reason new data is rejected for lack of disk space, or an empty string if there is
   * enough space.
   */
  public String noSpace() {
    return noSpace;
  }

  /** Returns why a write is rejected for lack of disk space, or an empty string if it is not. */
  public String checkSpace(Supplier<SpaceClass> write) {
    String reason = noSpace;
    if (reason.isEmpty() || write.get().compareTo(firstRejected) < 0) {
      return "";
    }
    rejected.increment();
    return reason;
  }

  /**
   * Decides whether to admit a write.
   *
   * @param bytes size of the write
   * @param addsData false for a write that frees space or completes a transaction
   * @param queued number of writes already queued or running
   * @param priority a high-priority write bypasses queueing and throttling, but is still rejected
   *     if the engine is overloaded. A low-priority write can use only half of the queue and of the
   *     throttling delay, and has its own rate limit
   */
  public Admission admit(long bytes, boolean addsData, long queued, Priority priority) {
    boolean urgent = priority == Priority.HIGH;
    boolean low = priority == Priority.LOW;
    if (queued > (low ? queuedMax / 2 : queuedMax) && !urgent) {
      rejected.increment();
      if (!queueRejected) {
        queueRejected = true;
      }
      return queueFull;
    }
    if (!addsData) {
      return Admission.NOW;
    }

    admittedBytes.add(bytes);
    double now = severity;
    if (now >= 1) {
      rejected.increment();
      return Admission.Busy.of(
          BusyCause.ENGINE_BEHIND, "the storage engine is overloaded: " + cause, BACKOFF_MAX);
    }
    return (now == 0 && !low) || urgent ? Admission.NOW : paced(bytes, low);
  }

  private synchronized Admission paced(long bytes, boolean low) {
    long now = time.nanos();
    boolean throttled = severity > 0;
    long turn = throttled ? throttledWrites.nextStart(now) : now;
    if (turn - now > limits.delayMax().toNanos() / (low ? 2 : 1)) {
      rejected.increment();
      return Admission.Busy.of(
          BusyCause.ENGINE_BEHIND,
          "the storage engine is overloaded: " + cause,
          bounded(Duration.ofNanos(turn - now)));
    }
    Duration delay = Duration.ofNanos((low ? lowPriorityWrites.nextStart(turn) : turn) - now);
    if (delay.compareTo(limits.delayMax()) > 0) {
      rejected.increment();
      return Admission.Busy.of(
          BusyCause.BUDGET_IN_USE,
          "low-priority writes have reached background.write-bytes-per-sec",
          bounded(delay));
    }
    if (throttled) {
      throttledWrites.reserve(turn, bytes, allowedPerSecond);
    }
    if (low && limits.lowPriorityBytesPerSecondMax() > 0) {
      lowPriorityWrites.reserve(turn, bytes, limits.lowPriorityBytesPerSecondMax());
    }
    if (delay.isZero()) {
      return Admission.NOW;
    }
    delayed.increment();
    return new Admission.Later(delay);
  }

  private static Duration bounded(Duration backoff) {
    if (backoff.compareTo(BACKOFF_MIN) < 0) {
      return BACKOFF_MIN;
    }
    return backoff.compareTo(BACKOFF_MAX) > 0 ? BACKOFF_MAX : backoff;
  }

  /** Records the completion of an admitted write and its latency. */
  public void finished(long latencyNanos) {
    finishedWrites.increment();
    recordLatency(latencyNanos);
  }

  /**
   * Records that the caller of an admitted write timed out after {@code waitedNanos}. Without this,
   * no latency would be recorded when every write times out, although the abandoned writes still
   * delay later ones.
   */
  public void timedOut(long waitedNanos) {
    if (waitedNanos >= limits.queueDelayMax().toNanos()) {
      recordLatency(waitedNanos);
    }
  }

  private void recordLatency(long latencyNanos) {
    if (latencyNanos < shortestNanos.get()) {
      shortestNanos.accumulateAndGet(latencyNanos, Math::min);
    }
  }

  /**
   * Updates the controller with the state of the engines. Called about once per probe interval.
   *
   * @param logStrain pressure on the Raft log; at 1, the log engine stalls writers
   */
  public synchronized void observe(EnginePressure pressure, double logStrain) {
    long now = time.nanos();
    double seconds = (now - observedNanos) / SECOND_NANOS;
    if (seconds <= 0) {
      return;
    }
    long bytes = admittedBytes.sum();
    long writes = finishedWrites.sum();
    double byteRate = (bytes - observedBytes) / seconds;
    writesPerSecond =
        blend(
            writesPerSecond,
            (writes - observedWrites) / seconds,
            queueRejected ? NEWEST_WEIGHT_REJECTING : NEWEST_WEIGHT / 2);
    queueRejected = false;
    observedNanos = now;
    observedBytes = bytes;
    observedWrites = writes;
    if (severity == 0) {
      // Update the estimate only while writes are not throttled, because a throttled rate reflects
      // the limit rather than the engine's capacity.
      bytesPerSecond = blend(bytesPerSecond, byteRate, NEWEST_WEIGHT / 2);
    }
    updateSeverity(pressure, logStrain);
    limitQueue();
  }

  /**
   * Limits the queue length if even the fastest write of an interval was slow. That indicates a
   * standing queue, and a longer queue would only add latency. A burst does not trigger the limit,
   * because its fastest write is still fast.
   */
  private void limitQueue() {
    long shortest = shortestNanos.getAndSet(Long.MAX_VALUE);
    if (shortest == Long.MAX_VALUE) {
      return; // No writes completed, so the queue state is unknown.
    }
    long delay = limits.queueDelayMax().toNanos();
    queuedMax =
        shortest < delay / 2
            ? Long.MAX_VALUE
            : Math.max(limits.queuedWritesMin(), (long) (writesPerSecond * delay / SECOND_NANOS));
  }

  private static double blend(double before, double newest, double weightDown) {
    // Peak throughput is the best indicator of capacity, so the estimate rises faster than it
    // falls.
    double weight = newest > before ? 2 * NEWEST_WEIGHT : weightDown;
    return before + weight * (newest - before);
  }

  private void updateSeverity(EnginePressure pressure, double logStrain) {
    FlowLimits bounds = limits;
    double files = bounds.level0Files().severity(pressure.level0Files());
    double buffers = bounds.fullBuffers().severity(pressure.fullBuffers());
    double compaction = bounds.pendingCompactionBytes().severity(pressure.pendingCompactionBytes());
    double worst = importing ? 0 : Math.max(files, Math.max(buffers, compaction));
    worst = Math.max(worst, (logStrain - LOG_STRAIN_SOFT) / (1 - LOG_STRAIN_SOFT));
    if (pressure.writesStopped()) {
      worst = Math.max(worst, 1);
    }
    cause =
        "level-0 files: "
            + pressure.level0Files()
            + ", full write buffers: "
            + pressure.fullBuffers()
            + ", pending compaction bytes: "
            + pressure.pendingCompactionBytes()
            + ", Raft log pressure: "
            + Math.round(logStrain * 100)
            + " %"
            + (pressure.writesStopped() ? ", writes are stalled" : "");
    allowedPerSecond =
        Math.max(bounds.throttledBytesPerSecondMin(), bytesPerSecond * (1 - Math.min(1, worst)));
    severity = worst;
  }

  /**
   * Updates the disk space status.
   *
   * @param reason why new data must be rejected; empty if there is enough space
   * @param rejecting the most essential class of writes that is then rejected
   */
  public void observeSpace(String reason, SpaceClass rejecting) {
    firstRejected = rejecting;
    noSpace = reason;
  }
}
