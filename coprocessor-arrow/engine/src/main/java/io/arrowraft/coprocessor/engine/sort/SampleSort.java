package io.arrowraft.coprocessor.engine.sort;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.memory.HeapAllocator;
import io.arrowraft.coprocessor.engine.parallel.ParallelTasks;
import io.arrowraft.coprocessor.engine.vector.Vector;
import io.arrowraft.coprocessor.plan.KeyHash;
import io.arrowraft.coprocessor.plan.SortKey;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Sorts on several threads without a merge (Blelloch et al., "A Comparison of Sorting Algorithms
 * for the Connection Machine CM-2", 1991). The quantiles of a sample, called splitters, divide the
 * rows into key ranges of similar size, and each thread sorts one range.
 */
final class SampleSort {
  private static final int SAMPLES_PER_RANGE = 256;

  private final List<SortKey> keys;
  private final Vector[] values;
  private final List<NormalizedKey> normalized;
  private final SortBuffers buffers;
  private final ParallelTasks tasks;
  private final int count;
  private final int ranges;

  SampleSort(List<SortKey> keys, Vector[] values, SortBuffers buffers, ParallelTasks tasks) {
    this.keys = keys;
    this.values = values;
    this.buffers = buffers;
    this.tasks = tasks;
    normalized =
        IntStream.range(0, keys.size())
            .mapToObj(k -> new NormalizedKey(keys.get(k), values[k]))
            .toList();
    count = buffers.rows.length;
    ranges = keys.isEmpty() ? 1 : tasks.countFor(count);
  }

  /** Fills in the rows and the shared keys of the buffers. */
  void run(HeapAllocator memory) {
    memory.reserve((long) ranges * RadixSort.BYTES);
    int[] ends = memory.ints(ranges);
    if (ranges == 1) {
      Arrays.setAll(buffers.rows, row -> row);
      ends[0] = count;
    } else {
      tasks.run(1, (task, meter) -> sortSample(meter));
      tasks.run(ranges, this::assignRanges);
      groupByRange(ends);
    }
    tasks.run(
        ranges,
        (range, meter) ->
            new RangeSorter(normalized, buffers, meter)
                .sort(range == 0 ? 0 : ends[range - 1], ends[range]));
    for (int end : ends) {
      if (end > 0 && end < count) {
        buffers.sharedKeys[end] = sharedKeys(buffers.rows[end - 1], buffers.rows[end]);
      }
    }
    memory.release((long) ranges * (RadixSort.BYTES + Integer.BYTES));
  }

  /** Leaves the sorted sample at the first positions. */
  private void sortSample(WorkMeter meter) {
    int samples = ranges * SAMPLES_PER_RANGE;
    for (int i = 0; i < samples; i++) {
      buffers.rows[i] = Math.floorMod(KeyHash.of(i), count);
    }
    new RangeSorter(normalized, buffers, meter).sort(0, samples);
  }

  /** Finds the range of each row of a task by a binary search, and stores it in the spare rows. */
  private void assignRanges(int task, WorkMeter meter) {
    RowComparator comparator = new RowComparator(keys, meter);
    int end = ParallelTasks.firstRow(task + 1, ranges, count);
    for (int row = ParallelTasks.firstRow(task, ranges, count); row < end; row++) {
      int lowest = 0;
      int highest = ranges - 1;
      while (lowest < highest) {
        int middle = (lowest + highest + 1) >>> 1;
        int splitter = buffers.rows[middle * SAMPLES_PER_RANGE];
        if (comparator.compare(values, row, values, splitter) < 0) {
          highest = middle - 1;
        } else {
          lowest = middle;
        }
      }
      buffers.spareRows[row] = lowest;
    }
  }

  /** Orders the rows by their ranges, and stores the position after each range in {@code ends}. */
  private void groupByRange(int[] ends) {
    int[] rangeOf = buffers.spareRows;
    for (int range : rangeOf) {
      ends[range]++;
    }
    RadixSort.toStarts(ends, 0);
    for (int row = 0; row < count; row++) {
      buffers.rows[ends[rangeOf[row]]++] = row;
    }
  }

  private int sharedKeys(int left, int right) {
    int k = 0;
    while (k < keys.size()
        && RowComparator.compare(keys.get(k), values[k], left, values[k], right) == 0) {
      k++;
    }
    return k;
  }
}
