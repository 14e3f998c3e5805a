package io.arrowraft.server.region;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.TimeSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Records when a request reached each processing stage, for the slow request log. Any thread that
 * handles the request may mark a stage. If a stage is marked more than once, the last mark wins.
 */
public final class RequestTimes {
  private static final int STAGES = Stage.values().length;

  /** A no-op instance for requests that are not timed. */
  public static final RequestTimes UNWATCHED = new RequestTimes(null, List.of());

  /** Processing stages, in order. */
  public enum Stage {
    /** The request arrived. */
    ARRIVED,
    /** The request acquired its latches, worker and snapshot. */
    BEGUN,
    /** The request's entry was proposed. */
    PROPOSED,
    /** The entry was committed by a majority. */
    COMMITTED,
    /** The entry was applied on this store. */
    APPLIED
  }

  private final TimeSource time;
  private final AtomicLongArray marks = new AtomicLongArray(STAGES);
  private final List<RequestTimes> others;

  private volatile LockWaits lockWaits;

  /** The total of a request's lock waits, and the last of them. */
  private record LockWaits(long totalNanos, long lastNanos, long lastEndNanos, Bytes lastKey) {}

  /** The parts of a request's latency, in nanoseconds. */
  public record Breakdown(long queue, long lock, long raft, long storage) {}

  private RequestTimes(TimeSource time, List<RequestTimes> others) {
    this.time = time;
    this.others = others;
  }

  /** Starts timing a request that has just arrived. */
  public static RequestTimes begin(TimeSource time) {
    RequestTimes times = new RequestTimes(time, List.of());
    times.mark(Stage.ARRIVED);
    return times;
  }

  /**
   * Combines the timings of requests that are processed together, so that recording a stage records
   * it for all of them.
   */
  public static RequestTimes together(List<RequestTimes> all) {
    return all.size() == 1 ? all.get(0) : new RequestTimes(null, List.copyOf(all));
  }

  public void mark(Stage stage) {
    others.forEach(each -> each.mark(stage));
    if (time != null) {
      // Zero is reserved for stages that were not reached.
      marks.set(stage.ordinal(), Math.max(1, time.nanos()));
    }
  }

  /** Starts to time a wait for another transaction's lock. Run the result when the wait ends. */
  public Runnable beginLockWait(Bytes key) {
    if (time == null) {
      return () -> {};
    }
    long began = time.nanos();
    return () -> {
      long now = time.nanos();
      LockWaits earlier = lockWaits;
      long total = (earlier == null ? 0 : earlier.totalNanos()) + now - began;
      lockWaits = new LockWaits(total, now - began, now, key);
    };
  }

  /** Returns the key for whose lock the request waited last. */
  public Optional<Bytes> awaitedKey() {
    return Optional.ofNullable(lockWaits).map(LockWaits::lastKey);
  }

  /**
   * Divides the time since the request arrived. A stage that the request never left, because it
   * failed there, lasts until now.
   */
  public Breakdown breakdown() {
    long now = time.nanos();
    long arrived = marks.get(Stage.ARRIVED.ordinal());
    long begun = reached(Stage.BEGUN, now);
    long queue = begun - arrived;
    LockWaits waits = lockWaits;
    long lock = waits == null ? 0 : waits.totalNanos();
    if (waits != null) {
      // A request begins again after each lock wait, except after one that timed out.
      queue -= waits.lastEndNanos() - begun > 0 ? lock - waits.lastNanos() : lock;
    }
    queue = Math.max(0, queue);
    long raft = Math.max(0, reached(Stage.COMMITTED, now) - reached(Stage.PROPOSED, now));
    return new Breakdown(queue, lock, raft, Math.max(0, now - arrived - queue - lock - raft));
  }

  private long reached(Stage stage, long otherwise) {
    long mark = marks.get(stage.ordinal());
    return mark == 0 ? otherwise : mark;
  }

  /** Returns the nanoseconds since the request arrived. */
  public long total() {
    return time == null ? 0 : time.nanos() - marks.get(Stage.ARRIVED.ordinal());
  }
}
