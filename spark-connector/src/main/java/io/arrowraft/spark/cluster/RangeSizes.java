package io.arrowraft.spark.cluster;

import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.client.coprocessor.RegionRanges;
import io.arrowraft.client.coprocessor.ReplicaRouting;
import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.region.KeySpace;
import io.arrowraft.coprocessor.plan.Plan;
import io.arrowraft.coprocessor.plan.PlanRequest;
import io.arrowraft.coprocessor.plan.PlanStep;
import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.coprocessor.read.ReadFailedException;
import io.arrowraft.coprocessor.read.ReadLimits;
import io.arrowraft.coprocessor.read.ReadRequest;
import io.arrowraft.coprocessor.read.ReadStatistics;
import io.arrowraft.coprocessor.read.RegionShare;
import io.arrowraft.coprocessor.read.TableReader;
import io.arrowraft.coprocessor.read.TableReaders;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.pd.client.RangeStatistics;
import io.arrowraft.table.TableKeys;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sizes of the ranges of a scan: how much data lies in them, asked of the cluster for every scan
 * anew.
 *
 * <p>The placement driver has heard how much each region holds. That is the answer for a region
 * that lies in the ranges as a whole. Where a region holds other rows too, those of other tables or
 * of keys that are not wanted, its store counts the wanted ones, unless the scan is large anyway.
 * It stops at a bound, beyond which the region counts as a whole: too much is estimated rather than
 * too little, since a table that is broadcast by mistake costs memory everywhere.
 */
public final class RangeSizes {
  /** What a stored row takes beside its values: its key twice, versions, row header. */
  public static final long STORED_OVERHEAD_BYTES = 70;

  private static final Logger LOG = LoggerFactory.getLogger(RangeSizes.class);

  /** A range has two ends; lists of keys may touch many regions, each with little to read. */
  private static final int REGIONS_COUNTED_MAX = 4;

  /** Some milliseconds of a store's time. */
  private static final long ROWS_COUNTED_MAX = 100_000;

  private static final long BYTES_COUNTED_MAX = 16L << 20;

  /** Who has so much in whole regions is not broadcast, whatever the others hold. */
  private static final long LARGE_BYTES = 256L << 20;

  private static final Duration COUNT_WITHIN = Duration.ofSeconds(5);

  private static final RangeStatistics NOTHING = new RangeStatistics(0, 0, 0, List.of());

  private final ArrowraftClient client;
  private final TableReaders readers;
  private final ReplicaRouting routing;

  RangeSizes(ArrowraftClient client, TableReaders readers, ReplicaRouting routing) {
    this.client = client;
    this.readers = readers;
    this.routing = routing;
  }

  /** The regions that hold the ranges, in key order, and how much each has of them. */
  public List<RegionShare> of(List<KeyRange> ranges) {
    List<RegionRanges> targets =
        client.await(client.coprocessor().currentRegionsOf(ranges, routing));
    List<RegionRanges> whole = targets.stream().filter(RangeSizes::isWhole).toList();
    if (targets.size() - whole.size() > REGIONS_COUNTED_MAX) {
      RangeStatistics all = statistics(targets);
      return targets.stream().map(target -> average(target, all)).toList();
    }
    RangeStatistics known = whole.isEmpty() ? NOTHING : statistics(whole);
    return targets.stream()
        .map(
            target ->
                isWhole(target)
                    ? average(target, known)
                    : part(target, known.approximateBytes() < LARGE_BYTES))
        .toList();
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
  private RangeStatistics statistics(List<RegionRanges> regions) {
    return client.await(
        client
            .placement()
            .rangeStatistics(
                regions.get(0).region().startKey(),
                regions.get(regions.size() - 1).region().endKey()));
  }

  private static RegionShare share(RegionRanges target, long bytes, long keys) {
    return new RegionShare(target.regionId(), target.ranges(), target.storeAddress(), bytes, keys);
  }

  private static RegionShare average(RegionRanges target, RangeStatistics all) {
    long regions = Math.max(1, all.regions());
    return share(target, all.approximateBytes() / regions, all.approximateKeys() / regions);
  }

  private RegionShare part(RegionRanges target, boolean exactly) {
    RangeStatistics region = statistics(List.of(target));
    long bytes = region.approximateBytes();
    long keys = region.approximateKeys();
    if (!exactly) {
      return share(target, bytes, keys);
    }
    long rowBytes = Math.max(1, bytes / Math.max(1, keys));
    long most = Math.max(1, Math.min(ROWS_COUNTED_MAX, BYTES_COUNTED_MAX / rowBytes));
    try {
      ReadStatistics read = read(target, most);
      long counted = read.bytesScanned() + read.rowsScanned() * STORED_OVERHEAD_BYTES;
      return read.rowsReturned() < most
          ? share(target, Math.max(1, counted), read.rowsScanned())
          : share(target, Math.max(bytes, counted), Math.max(keys, read.rowsScanned()));
    } catch (ArrowraftException | ReadFailedException failure) {
      LOG.info("rows are not counted, the region counts as a whole: {}", target.region(), failure);
      return share(target, bytes, keys);
    }
  }

  private ReadStatistics read(RegionRanges target, long most) {
    long table = TableKeys.tableIdOf(target.ranges().get(0).start().toByteArray()).orElseThrow();
    Plan rows = Plan.of(new TableScan(table, List.of(), false)).then(new PlanStep.Limit(most));
    ReadRequest request =
        new ReadRequest(
            PlanRequest.of(rows),
            target.ranges(),
            client.await(client.timestamp()),
            ReadLimits.defaults().withTimeout(COUNT_WITHIN),
            routing);
    try (TableReader reader = readers.open(request)) {
      while (reader.next().isPresent()) {
        // The reader counts.
      }
      return reader.statistics();
    }
  }
}
