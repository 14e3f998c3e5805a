package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.plan.Expression;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.coprocessor.RegionRanges;
import io.arrowraft.proto.coprocessor.PlanDetails;
import io.arrowraft.runtime.LruCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Divides the aggregation of a region into concurrent requests, because a store runs each request
 * on one thread, and a table of a million rows may be a single region. The keys come from the
 * store's last response to a similar plan. They affect only the speed, so they may be outdated.
 * Thread-safe.
 */
final class ScanSplits {
  private static final int ENTRIES_MAX = 1_024;

  /**
   * Identifies the plans that read the same columns of a region and have the same grouping keys.
   */
  private record Similar(long regionId, int planHash) {
    static Similar to(Plan plan, RegionRanges target) {
      List<List<Expression>> groupings =
          plan.steps().stream()
              .filter(PlanStep.PartialAggregation.class::isInstance)
              .map(step -> ((PlanStep.PartialAggregation) step).groupBy())
              .toList();
      return new Similar(target.regionId(), Objects.hash(plan.scan(), groupings));
    }
  }

  private final LruCache<Similar, List<Bytes>> splitKeys = LruCache.ofEntries(ENTRIES_MAX);

  /**
   * Records the keys that a store has suggested. Without any, similar plans are no longer divided.
   */
  synchronized void observe(Plan plan, RegionRanges target, PlanDetails details) {
    // Chunks can be merged while a store lists them. Keys out of order would make parts overlap.
    List<Bytes> keys =
        details.getSplitKeysList().stream()
            .filter(key -> !key.isEmpty())
            .map(key -> Bytes.wrap(key.toByteArray()))
            .distinct()
            .sorted()
            .toList();
    if (keys.isEmpty()) {
      splitKeys.remove(Similar.to(plan, target));
    } else {
      splitKeys.put(Similar.to(plan, target), keys);
    }
  }

  /**
   * Returns the requests for the regions of a read, in key order. Regions are divided only while
   * they are fewer than the reader's streams and a store's threads.
   */
  synchronized List<RegionRanges> divide(Plan plan, List<RegionRanges> regions, int streamsMax) {
    List<RegionRanges> requests = new ArrayList<>();
    for (RegionRanges region : regions) {
      List<Bytes> keys =
          Objects.requireNonNullElse(splitKeys.get(Similar.to(plan, region)), List.of());
      int suggested = keys.size() + 1;
      int parts = Math.max(1, Math.min(suggested, streamsMax) / regions.size());
      Bytes start = Bytes.EMPTY;
      for (int part = 1; part <= parts; part++) {
        Bytes end = part == parts ? Bytes.EMPTY : keys.get(part * suggested / parts - 1);
        within(region, new KeyRange(start, end)).ifPresent(requests::add);
        start = end;
      }
    }
    return requests;
  }

  private static Optional<RegionRanges> within(RegionRanges region, KeyRange part) {
    if (part.equals(KeyRange.ALL)) {
      return Optional.of(region);
    }
    List<KeyRange> ranges =
        region.ranges().stream().flatMap(range -> range.intersection(part).stream()).toList();
    return ranges.isEmpty() ? Optional.empty() : Optional.of(region.withRanges(ranges));
  }
}
