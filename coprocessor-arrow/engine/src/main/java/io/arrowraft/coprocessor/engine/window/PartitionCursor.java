package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.cancellation.WorkMeter;
import io.arrowraft.coprocessor.engine.sort.SortedRows;
import io.arrowraft.coprocessor.plan.RankFunction;

/**
 * Moves through rows that are sorted by partition and order, and tracks the partition and the peers
 * of the current row. Starts are inclusive positions of the sort order, and ends are exclusive.
 */
final class PartitionCursor {
  private final SortedRows sorted;
  private final int partitionKeys;
  private final int sortKeys;
  private final int end;
  private final WorkMeter meter;
  private int position;
  private int partitionStart;
  private int partitionEnd;
  private int peersStart;
  private int peersEnd;
  private int denseRank;

  /**
   * Creates a cursor before the first of the partitions that start at the positions {@code from} to
   * {@code to - 1}.
   *
   * @param partitionKeys the number of leading sort keys that identify a partition
   */
  PartitionCursor(SortedRows sorted, int partitionKeys, int from, int to, WorkMeter meter) {
    this.sorted = sorted;
    this.partitionKeys = partitionKeys;
    this.sortKeys = sorted.keyCount();
    this.meter = meter;
    end = to;
    partitionEnd = from == 0 ? 0 : endOfRun(from - 1, partitionKeys);
    peersEnd = partitionEnd;
    position = partitionEnd - 1;
  }

  /** Moves to the next row, or returns false after the last. */
  boolean next() {
    meter.charge(1);
    if (++position == partitionEnd) {
      if (position >= end) {
        return false;
      }
      partitionStart = position;
      partitionEnd = endOfRun(position, partitionKeys);
      denseRank = 0;
    }
    if (position == peersEnd) {
      peersStart = position;
      peersEnd = endOfRun(position, sortKeys);
      denseRank++;
    }
    return true;
  }

  private int endOfRun(int start, int equalKeys) {
    int after = start + 1;
    while (after < sorted.count() && sorted.sharedKeys(after) >= equalKeys) {
      after++;
    }
    return after;
  }

  int position() {
    return position;
  }

  /** Returns the number of the input row at a position. */
  int rowAt(int anyPosition) {
    return sorted.row(anyPosition);
  }

  /** Charges work beyond a constant amount for each row. */
  void charge(long steps) {
    meter.charge(steps);
  }

  int rank(RankFunction function) {
    return switch (function) {
      case ROW_NUMBER -> position - partitionStart + 1;
      case RANK -> peersStart - partitionStart + 1;
      case DENSE_RANK -> denseRank;
    };
  }

  double relativeRank(AnalyticCall.RelativeRank function) {
    double size = partitionEnd - partitionStart;
    return switch (function) {
      case PERCENT_RANK -> (peersStart - partitionStart) / Math.max(1, size - 1);
      case CUME_DIST -> (peersEnd - partitionStart) / size;
    };
  }

  /** Returns the row's bucket. The larger buckets come first: 7 rows form buckets of 3, 2 and 2. */
  int ntile(int buckets) {
    int smallSize = (partitionEnd - partitionStart) / buckets;
    int largeBuckets = (partitionEnd - partitionStart) % buckets;
    int index = position - partitionStart;
    boolean inLargeBucket = index < largeBuckets * (smallSize + 1);
    return 1 + (inLargeBucket ? index / (smallSize + 1) : (index - largeBuckets) / smallSize);
  }

  int startOf(AnalyticFrame frame) {
    if (frame.first() instanceof AnalyticFrame.RowOffset offset) {
      return withinPartition((long) position + offset.rows());
    }
    return frame.first() == AnalyticFrame.Edge.PEERS ? peersStart : partitionStart;
  }

  /** Returns the end of a frame, which is at or before its start if the frame is empty. */
  int endOf(AnalyticFrame frame) {
    if (frame.last() instanceof AnalyticFrame.RowOffset offset) {
      return withinPartition(position + 1L + offset.rows());
    }
    return frame.last() == AnalyticFrame.Edge.PEERS ? peersEnd : partitionEnd;
  }

  private int withinPartition(long anyPosition) {
    return (int) Math.max(partitionStart, Math.min(partitionEnd, anyPosition));
  }
}
