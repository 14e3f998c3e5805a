package io.arrowraft.spark.cluster;

import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.client.coprocessor.RegionRanges;
import io.arrowraft.client.coprocessor.ReplicaRouting;
import io.arrowraft.client.region.KeySpace;
import io.arrowraft.coprocessor.read.RegionShare;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.pd.client.RangeStatistics;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sizes of the regions of a scan, as the placement driver has heard them. Those that lie in the
 * ranges as a whole are taken to be alike; the others, which may be of any size, are asked for
 * singly, and all at once.
 */
final class RangeSizes {
  /** A range has two ends; lists of keys may touch many regions, each with little to read. */
  private static final int REGIONS_ASKED_MAX = 4;

  private static final RangeStatistics NOTHING = new RangeStatistics(0, 0, 0, List.of());

  private final ArrowraftClient client;

  RangeSizes(ArrowraftClient client) {
    this.client = client;
  }

  /** The regions that hold the ranges, in key order, and how much each has in all. */
  List<RegionShare> of(List<KeyRange> ranges, ReplicaRouting routing) {
    List<RegionRanges> targets =
        client.await(client.coprocessor().currentRegionsOf(ranges, routing));
    List<RegionRanges> whole = targets.stream().filter(RangeSizes::isWhole).toList();
    if (targets.size() - whole.size() > REGIONS_ASKED_MAX) {
      RangeStatistics all = client.await(statistics(targets));
      return targets.stream().map(target -> average(target, all)).toList();
    }
    CompletableFuture<RangeStatistics> ofWhole =
        whole.isEmpty() ? CompletableFuture.completedFuture(NOTHING) : statistics(whole);
    List<CompletableFuture<RegionShare>> shares =
        targets.stream()
            .map(
                target ->
                    (isWhole(target) ? ofWhole : statistics(List.of(target)))
                        .thenApply(known -> average(target, known)))
            .toList();
    return shares.stream().map(client::await).toList();
  }

  private static boolean isWhole(RegionRanges target) {
    return target
        .ranges()
        .equals(
            List.of(
                KeyRange.of(
                    KeySpace.TRANSACTIONAL.keyAt(target.region().startKey()).unsafeArray(),
                    KeySpace.TRANSACTIONAL.keyAt(target.region().endKey()).unsafeArray())));
  }

  /** Of all regions from the first of these to the last. */
  private CompletableFuture<RangeStatistics> statistics(List<RegionRanges> regions) {
    return client
        .placement()
        .rangeStatistics(
            regions.get(0).region().startKey(), regions.get(regions.size() - 1).region().endKey());
  }

  private static RegionShare share(RegionRanges target, long bytes, long keys) {
    return new RegionShare(target.regionId(), target.ranges(), target.storeAddress(), bytes, keys);
  }

  private static RegionShare average(RegionRanges target, RangeStatistics all) {
    long regions = Math.max(1, all.regions());
    return share(target, all.approximateBytes() / regions, all.approximateKeys() / regions);
  }
}
