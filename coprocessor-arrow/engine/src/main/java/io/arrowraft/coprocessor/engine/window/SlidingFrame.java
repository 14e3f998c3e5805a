package io.arrowraft.coprocessor.engine.window;

import io.arrowraft.coprocessor.engine.vector.Vector;

/**
 * Follows the frame of a cursor, and counts the values in it that are not NULL. A subclass
 * maintains an aggregate of these values, each of which is added once and removed once, in order.
 */
class SlidingFrame {
  private final AnalyticFrame frame;
  private final Vector values;
  private int start;
  private int end;
  private int valueCount;

  SlidingFrame(AnalyticFrame frame, Vector values) {
    this.frame = frame;
    this.values = values;
  }

  /** Moves to the frame of the cursor's row, and returns the number of its values. */
  final int moveTo(PartitionCursor cursor) {
    int newStart = cursor.startOf(frame);
    int newEnd = cursor.endOf(frame);
    for (; start < Math.min(newStart, end); start++) {
      int row = cursor.rowAt(start);
      if (!values.isNull(row)) {
        valueCount--;
        remove(row);
      }
    }
    start = newStart;
    for (end = Math.max(start, end); end < newEnd; end++) {
      int row = cursor.rowAt(end);
      if (!values.isNull(row)) {
        valueCount++;
        add(row);
      }
    }
    return valueCount;
  }

  void add(int row) {}

  void remove(int row) {}
}
