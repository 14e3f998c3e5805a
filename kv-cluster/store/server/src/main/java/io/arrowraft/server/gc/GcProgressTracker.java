package io.arrowraft.server.gc;

import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.pd.ResolvedRange;
import io.arrowraft.server.region.RegionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the GC progress of each region led by this store. A region's entry is dropped when
 * leadership is lost or its range changes, because redoing the work is cheap.
 *
 * <p>A key range whose locks were resolved stays resolved, so it is reported to the placement
 * driver even after its entry is dropped. Otherwise a region whose leader moves more often than the
 * report interval would never be reported. Confined to the worker's event loop.
 */
final class GcProgressTracker {
  private static final Duration BACKOFF_MAX = Duration.ofMinutes(1);

  /**
   * Maximum number of regions that this store no longer leads but whose lock resolution progress it
   * still reports.
   */
  private static final int LEFT_MAX = 1024;

  private final TreeMap<Long, Entry> entries = new TreeMap<>();

  /**
   * Key ranges whose old locks are resolved, by region id. Each is the range that the region had
   * when its locks were scanned.
   */
  private final TreeMap<Long, ResolvedRange> swept = new TreeMap<>();

  private long nextReported;

  /** GC progress of one region. */
  static final class Entry {
    private final long version;
    private long resolved;
    private long collected;
    private boolean busy;
    private int failures;
    private long notBeforeNanos;

    private Entry(Region region, long nowNanos) {
      version = region.getRegionEpoch().getVersion();
      notBeforeNanos = nowNanos;
    }

    /** Returns the timestamp up to which the region's locks are resolved. */
    long resolved() {
      return resolved;
    }

    /** Returns the safe point of the region's last GC pass. */
    long collected() {
      return collected;
    }

    /** Returns whether a task may start: none is running and the backoff has elapsed. */
    boolean isFree(long nowNanos) {
      return !busy && nowNanos - notBeforeNanos >= 0;
    }

    void begin() {
      busy = true;
    }

    void resolved(long timestamp, long nowNanos, Duration retryDelay) {
      busy = false;
      failures = 0;
      notBeforeNanos = nowNanos + retryDelay.toNanos();
      resolved = max(resolved, timestamp);
    }

    void collected(long safePoint) {
      busy = false;
      failures = 0;
      collected = max(collected, safePoint);
    }

    void failed(long nowNanos, Duration pause) {
      busy = false;
      failures = Math.min(failures + 1, 10);
      long nanos = pause.toNanos() << Math.min(failures - 1, 6);
      notBeforeNanos = nowNanos + Math.min(nanos, BACKOFF_MAX.toNanos());
    }
  }

  /** Starts tracking the given regions, which this store leads, and stops tracking all others. */
  void keep(List<RegionView> led, long nowNanos) {
    TreeMap<Long, Entry> kept = new TreeMap<>();
    for (RegionView view : led) {
      Region region = view.region();
      Entry known = entries.get(region.getId());
      boolean same = known != null && known.version == region.getRegionEpoch().getVersion();
      kept.put(region.getId(), same ? known : new Entry(region, nowNanos));
    }
    entries.clear();
    entries.putAll(kept);
    trimPendingReports();
  }

  private void trimPendingReports() {
    long left = swept.keySet().stream().filter(id -> !entries.containsKey(id)).count();
    Iterator<Long> ids = swept.keySet().iterator();
    while (left > LEFT_MAX) {
      if (!entries.containsKey(ids.next())) {
        ids.remove();
        left--;
      }
    }
  }

  /**
   * Records that locks are resolved in the range that {@code region} had when it was scanned.
   *
   * @param timestamp the timestamp up to which locks are resolved
   */
  void swept(Region region, long timestamp) {
    swept.put(
        region.getId(),
        ResolvedRange.newBuilder()
            .setStartKey(region.getStartKey())
            .setEndKey(region.getEndKey())
            .setResolved(timestamp)
            .build());
  }

  Entry of(long regionId) {
    return entries.get(regionId);
  }

  /**
   * Returns the number of regions whose locks are not yet resolved up to the timestamp {@code
   * target}.
   */
  long lagging(long target) {
    return entries.values().stream().filter(entry -> isBelow(entry.resolved, target)).count();
  }

  /**
   * Returns up to {@code limit} key ranges whose locks are resolved beyond the timestamp {@code
   * collectable}, in round-robin order.
   */
  List<ResolvedRange> reports(long collectable, int limit) {
    swept.values().removeIf(range -> !isBelow(collectable, range.getResolved()));
    List<ResolvedRange> reports = new ArrayList<>();
    Map.Entry<Long, ResolvedRange> at = swept.ceilingEntry(nextReported);
    while (reports.size() < Math.min(limit, swept.size())) {
      if (at == null) {
        at = swept.firstEntry();
      }
      reports.add(at.getValue());
      nextReported = at.getKey() + 1;
      at = swept.higherEntry(at.getKey());
    }
    return reports;
  }

  static boolean isBelow(long a, long b) {
    return Long.compareUnsigned(a, b) < 0;
  }

  private static long max(long a, long b) {
    return isBelow(a, b) ? b : a;
  }
}
