package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.read.RegionPlan;
import io.arrowraft.coprocessor.read.RegionSlice;
import io.arrowraft.spark.planner.statistics.RangeSize;
import io.arrowraft.spark.planner.types.SparkTypes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Assigns a scan's regions to tasks, based on the size of the columns that it reads. Scheduling a
 * task costs Spark a few milliseconds, about as long as a store takes to aggregate a region's
 * column chunks.
 *
 * <p>Tasks are equal in size, and their number is a multiple of the core count: work for three
 * tasks on two cores becomes four tasks.
 */
final class TaskSizes {
  /**
   * Maximum number of regions per task. Stores may fall back to slow row scans, and a failed task
   * rereads all its regions.
   */
  private static final int REGIONS_PER_TASK = 16;

  /**
   * Approximate compression ratio of column chunks, applied to columns that are not sent to Spark.
   */
  private static final int COMPRESSION_RATIO = 8;

  private TaskSizes() {}

  /**
   * Groups adjacent regions into tasks.
   *
   * @param shares the regions, in key order
   */
  static RegionPlan divide(ScanSpec spec, List<RegionSlice> shares, int cores) {
    long stored = shares.stream().mapToLong(RegionSlice::estimatedBytes).sum();
    double needed =
        Math.max(
            stored * weight(spec) / spec.options().partitionBytes(),
            (double) shares.size() / REGIONS_PER_TASK);
    double bytesPerTask = stored / (Math.ceil(needed / cores) * cores);
    Map<Long, List<RegionSlice>> tasks = new LinkedHashMap<>();
    long before = 0;
    for (RegionSlice share : shares) {
      long task = (long) ((before + share.estimatedBytes() / 2.0) / bytesPerTask);
      tasks.computeIfAbsent(task, first -> new ArrayList<>()).add(share);
      before += share.estimatedBytes();
    }
    return new RegionPlan(
        tasks.values().stream()
            .flatMap(TaskSizes::limited)
            .flatMap(regions -> RegionPlan.of(regions, Long.MAX_VALUE).parts().stream())
            .toList());
  }

  /**
   * Divides a task that has far more regions than planned. That happens if most regions appear
   * tiny, for example before they have reported their sizes to a new placement driver leader.
   */
  private static Stream<List<RegionSlice>> limited(List<RegionSlice> regions) {
    int max = 2 * REGIONS_PER_TASK;
    return IntStream.iterate(0, from -> from < regions.size(), from -> from + max)
        .mapToObj(from -> regions.subList(from, Math.min(regions.size(), from + max)));
  }

  /** Returns the fraction of the stored bytes that the scan has to process. */
  private static double weight(ScanSpec spec) {
    if (!spec.options().columnar()) {
      return 1;
    }
    double read =
        spec.request().plan().scan().types().stream()
            .mapToInt(type -> SparkTypes.toSpark(type).defaultSize())
            .sum();
    double part =
        Math.max(1, read)
            / (SparkTypes.schema(spec.schema()).defaultSize() + RangeSize.ROW_OVERHEAD_BYTES);
    boolean sendsLittle =
        spec.aggregates().isPresent()
            || spec.limit().isPresent()
            || !spec.joinKeys().isEmpty()
            || !spec.steps().isEmpty();
    return sendsLittle ? part / COMPRESSION_RATIO : part;
  }
}
