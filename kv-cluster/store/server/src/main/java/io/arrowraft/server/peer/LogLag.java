package io.arrowraft.server.peer;

import io.arrowraft.raft.core.RaftStatus;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.server.replica.Replica;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;

/**
 * Measures apply lag and follower lag across a store's awake replicas; hibernating replicas have no
 * lag. Each event loop measures its own replicas and publishes the result to gauges, which any
 * thread may read.
 */
final class LogLag {
  /**
   * Lag of one loop's replicas, in log entries.
   *
   * @param applySum total number of entries that are not yet applied locally
   * @param applyMax largest number of unapplied entries in one region
   * @param followerSum entries missing on the slowest follower, summed over the regions led by this
   *     store
   * @param followerMax largest number of entries missing on a follower in one region
   */
  record Entries(long applySum, long applyMax, long followerSum, long followerMax) {
    static final Entries NONE = new Entries(0, 0, 0, 0);

    private Entries with(RaftStatus status) {
      long notApplied = Math.max(0, status.lastIndex() - status.applied());
      long notReplicated =
          status.peers().stream()
              .mapToLong(peer -> Math.max(0, status.lastIndex() - peer.match()))
              .max()
              .orElse(0);
      return and(new Entries(notApplied, notApplied, notReplicated, notReplicated));
    }

    private Entries and(Entries other) {
      return new Entries(
          applySum + other.applySum,
          Math.max(applyMax, other.applyMax),
          followerSum + other.followerSum,
          Math.max(followerMax, other.followerMax));
    }
  }

  /** Lag by loop name. The set of keys is fixed. */
  private final Map<String, AtomicReference<Entries>> loops = new LinkedHashMap<>();

  LogLag(List<EventLoop> regionLoops, MeterRegistry meters) {
    regionLoops.forEach(loop -> loops.put(loop.name(), new AtomicReference<>(Entries.NONE)));
    gauge(
        meters,
        "apply_lag_entries",
        "Raft log entries that this store has not applied yet, summed over all regions",
        Entries::applySum);
    gauge(
        meters,
        "apply_lag_max_entries",
        "Largest number of unapplied Raft log entries in any region on this store",
        Entries::applyMax);
    gauge(
        meters,
        "follower_lag_entries",
        "Raft log entries by which the slowest follower lags, summed over the regions that this"
            + " store leads",
        Entries::followerSum);
    gauge(
        meters,
        "follower_lag_max_entries",
        "Largest follower lag, in Raft log entries, in any region that this store leads",
        Entries::followerMax);
  }

  private void gauge(
      MeterRegistry meters, String noun, String description, ToLongFunction<Entries> which) {
    Gauge.builder("arrowraft_store_" + noun, this, lag -> which.applyAsLong(lag.now()))
        .description(description)
        .register(meters);
  }

  /** Measures the awake replicas of a loop. Must be called on that loop. */
  void measure(EventLoop loop, List<? extends Replica> awake) {
    Entries found = Entries.NONE;
    for (Replica peer : awake) {
      if (peer.isServing()) {
        found = found.with(peer.group().status());
      }
    }
    loops.get(loop.name()).set(found);
  }

  /** Returns the latest measurements, combined across loops. May be called from any thread. */
  Entries now() {
    return loops.values().stream()
        .map(AtomicReference::get)
        .reduce(Entries.NONE, (one, other) -> one.and(other));
  }
}
