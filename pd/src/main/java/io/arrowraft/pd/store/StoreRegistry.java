package io.arrowraft.pd.store;

import io.arrowraft.pd.state.PdState;
import io.arrowraft.proto.metapb.Store;
import io.arrowraft.proto.pdpb.StoreStats;
import io.arrowraft.runtime.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Tracks the heartbeats and liveness of stores. */
public final class StoreRegistry {
  private record LastHeartbeat(StoreStats stats, long atNanos) {}

  private final PdState state;
  private final TimeSource time;
  private final TreeMap<Long, LastHeartbeat> lastHeartbeats = new TreeMap<>();

  /** Registration time of each store that has registered since this member became leader. */
  private final TreeMap<Long, Long> startedNanos = new TreeMap<>();

  private long leadingSince;

  public StoreRegistry(PdState state, TimeSource time) {
    this.state = state;
    this.time = time;
    this.leadingSince = time.nanos();
  }

  /** Discards the heartbeats that this member received in an earlier term as leader. */
  public void reset() {
    lastHeartbeats.clear();
    startedNanos.clear();
    leadingSince = time.nanos();
  }

  /** Returns the monotonic time at which this member last became the leader. */
  public long leadingSinceNanos() {
    return leadingSince;
  }

  /** Records a store heartbeat. */
  public void heartbeat(StoreStats stats) {
    lastHeartbeats.put(stats.getStoreId(), new LastHeartbeat(stats, time.nanos()));
  }

  /**
   * Records that a store has registered. It counts as alive, although it has not reported new
   * statistics yet.
   */
  public void registered(long id) {
    startedNanos.put(id, time.nanos());
    LastHeartbeat last = lastHeartbeats.get(id);
    lastHeartbeats.put(
        id,
        new LastHeartbeat(
            last == null ? StoreStats.getDefaultInstance() : last.stats(), time.nanos()));
  }

  /**
   * Returns whether a store has registered or sent a heartbeat within {@code timeout}. Only contact
   * since this member became leader counts.
   */
  public boolean isSeenWithin(long id, Duration timeout) {
    LastHeartbeat last = lastHeartbeats.get(id);
    return last != null && time.nanos() - last.atNanos() <= timeout.toNanos();
  }

  /** Returns the status of the store with the given id. */
  public Optional<StoreStatus> status(long id) {
    return state.store(id).map(this::status);
  }

  /** Returns all stores, including tombstones, ordered by id. */
  public List<StoreStatus> all() {
    return state.stores().stream().map(this::status).toList();
  }

  private StoreStatus status(Store store) {
    LastHeartbeat last = lastHeartbeats.get(store.getId());
    long since = last == null ? leadingSince : last.atNanos();
    Long started = startedNanos.get(store.getId());
    return new StoreStatus(
        store,
        last == null ? StoreStats.getDefaultInstance() : last.stats(),
        Duration.ofNanos(Math.max(0, time.nanos() - since)),
        started == null ? StoreStatus.LONG_AGO : Duration.ofNanos(time.nanos() - started));
  }
}
