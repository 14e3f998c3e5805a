package io.arrowraft.coprocessor.engine.scan;

import io.arrowraft.coprocessor.engine.source.ColumnReader;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;

/** Iterates over a {@link ColumnWindow} block by block, in the scan's direction. */
final class WindowCursor {
  private final ColumnWindow window;
  private final int blockRows;
  private final boolean descending;

  // The range of remaining rows.
  private int from;
  private int to;

  WindowCursor(ColumnWindow window, int blockRows, boolean descending) {
    this.window = window;
    this.blockRows = blockRows;
    this.descending = descending;
    from = window.from();
    to = window.to();
  }

  boolean hasNext() {
    return from < to;
  }

  ColumnReader column(int index) {
    return window.column(index);
  }

  /** Writes the visible rows of the next block to {@code rows} and returns their count. */
  int next(int[] rows) {
    if (!descending) {
      int start = from;
      from = Math.min(to, (from & -blockRows) + blockRows);
      return window.listVisible(start, from, rows);
    }
    int end = to;
    to = Math.max(from, (to - 1) & -blockRows);
    int count = window.listVisible(to, end, rows);
    for (int i = 0, j = count - 1; i < j; i++, j--) {
      int row = rows[i];
      rows[i] = rows[j];
      rows[j] = row;
    }
    return count;
  }
}
