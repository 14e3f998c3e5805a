package io.arrowraft.coprocessor.engine.scan;

import io.arrowraft.coprocessor.engine.condition.ScanCondition;
import io.arrowraft.coprocessor.engine.condition.ZoneMapResult;
import io.arrowraft.coprocessor.engine.memory.MemoryBudget;
import io.arrowraft.coprocessor.engine.memory.RowFootprint;
import io.arrowraft.coprocessor.engine.operator.PhysicalOperator;
import io.arrowraft.coprocessor.engine.source.ColumnWindow;
import io.arrowraft.coprocessor.engine.source.EncodedRowBatch;
import io.arrowraft.coprocessor.engine.vector.RowBatch;
import io.arrowraft.coprocessor.plan.TableScan;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The scan operator: reads encoded rows or ranges of column chunks, and filters them as it reads. A
 * column is read only for rows that passed the preceding conditions, and unused columns are not
 * read at all.
 */
public final class ScanOperator {
  private final RowDecoder decoder;
  private final boolean descending;
  private final List<ScanCondition> conditions;
  private final int[] laterColumns;
  private final PhysicalOperator next;
  private final RowFootprint footprint;
  private final MemoryBudget budget;

  // For each column, the index of the last condition that reads it. The value is the number of
  // conditions if a later step reads the column, and -1 if the column is unused.
  private final int[] lastReader;

  private final RowBatch batch;
  private final boolean[] isRead;
  private final boolean[] passedByAll;
  private final int[] alive;
  private final int[] kept;

  // Position in the column chunk range being read, or null if none is being read.
  private WindowCursor cursor;
  // The pending stored rows, starting at storedFrom, or null if there are none.
  private EncodedRowBatch stored;
  private int storedFrom;
  private long accountedBytes;

  /**
   * Creates the scan operator.
   *
   * @param selection the conditions that directly follow the scan, in order
   * @param neededLater for each column, whether a step after these conditions reads it
   */
  public ScanOperator(
      TableScan scan,
      List<ScanCondition> selection,
      boolean[] neededLater,
      PhysicalOperator next,
      RowFootprint footprint,
      MemoryBudget budget) {
    this.footprint = footprint;
    alive = budget.ints(RowBatch.ROWS_MAX);
    kept = budget.ints(RowBatch.ROWS_MAX);
    this.next = next;
    this.budget = budget;
    int width = scan.columns().size();
    decoder = new RowDecoder(scan.columns(), budget);
    descending = scan.descending();
    conditions = Stream.concat(selection.stream(), next.dynamicFilter().stream()).toList();
    laterColumns = IntStream.range(0, width).filter(i -> neededLater[i]).toArray();
    batch = RowBatch.of(scan.types(), budget);
    isRead = budget.resize(new boolean[0], width);
    passedByAll = budget.resize(new boolean[0], conditions.size());
    lastReader = budget.ints(width);
    Arrays.setAll(lastReader, i -> neededLater[i] ? conditions.size() : -1);
    for (int c = 0; c < conditions.size(); c++) {
      for (int column : conditions.get(c).columns()) {
        lastReader[column] = Math.max(lastReader[column], c);
      }
    }
  }

  /** Returns the number of stored rows to request from the source at a time. */
  public int rowsMax() {
    return footprint.rowsMax(RowBatch.ROWS_MAX);
  }

  /**
   * Starts a batch of encoded rows, then filters and pushes as many of them as fit in working
   * memory. Returns whether any row passed. Call {@link #pushBlock} for the remaining rows.
   */
  public boolean push(EncodedRowBatch rows) {
    decoder.startBatch(rows);
    Arrays.fill(passedByAll, false);
    stored = rows;
    storedFrom = 0;
    return pushBlock();
  }

  /**
   * Selects as many pending stored rows as fit the working memory target, and returns their count.
   */
  private int nextStoredRows() {
    int count = stored.rows() - storedFrom;
    while (!footprint.fits(count, stored.bytesOf(storedFrom, storedFrom + count))) {
      count /= 2;
    }
    for (int i = 0; i < count; i++) {
      alive[i] = storedFrom + i;
    }
    storedFrom += count;
    if (storedFrom == stored.rows()) {
      stored = null;
    }
    return count;
  }

  private long stringBytesMax(ColumnWindow window, int rows) {
    long bytes = 0;
    for (int column = 0; column < lastReader.length; column++) {
      bytes += lastReader[column] >= 0 ? window.column(column).stringBytesMax(rows) : 0;
    }
    return bytes;
  }

  /**
   * Starts reading a range of a column chunk. If the chunk's statistics suffice to skip or
   * aggregate the whole range, no rows are left pending.
   */
  public void open(ColumnWindow window) {
    boolean allPass = true;
    boolean canFail = false;
    for (int c = 0; c < conditions.size(); c++) {
      ZoneMapResult verdict = conditions.get(c).evaluateStatistics(window);
      if (verdict == ZoneMapResult.NONE && !canFail) {
        return;
      }
      passedByAll[c] = verdict == ZoneMapResult.ALL;
      allPass &= passedByAll[c];
      canFail |= conditions.get(c).canFail();
    }
    // A descending scan cannot aggregate from statistics: if 0.0 and -0.0 tie for MIN or MAX,
    // the first value read wins, and the statistics record the first in ascending order.
    if (window.visibleRows() == 0 || (allPass && !descending && next.acceptStatistics(window))) {
      return;
    }
    int blockRows = RowBatch.ROWS_MAX;
    long bytes = 0;
    for (int column = 0; column < lastReader.length; column++) {
      if (lastReader[column] >= 0) {
        blockRows = Math.min(blockRows, window.column(column).blockRows());
        bytes += window.column(column).bufferBytes();
      }
    }
    if (bytes > accountedBytes) {
      budget.reserve(bytes - accountedBytes);
      accountedBytes = bytes;
    }
    while (!footprint.fits(blockRows, stringBytesMax(window, blockRows))) {
      blockRows /= 2;
    }
    cursor = new WindowCursor(window, blockRows, descending);
  }

  /** Returns whether the current window or batch has rows left for {@link #pushBlock}. */
  public boolean hasPendingRows() {
    return cursor != null || stored != null;
  }

  /**
   * Filters the next group of pending rows and pushes the passing rows to the next operator.
   * Returns whether any row passed.
   */
  public boolean pushBlock() {
    if (cursor == null) {
      return filterAndPush(nextStoredRows());
    }
    boolean pushed = filterAndPush(cursor.next(alive));
    if (!cursor.hasNext()) {
      cursor = null;
    }
    return pushed;
  }

  private boolean filterAndPush(int rows) {
    batch.count = rows;
    Arrays.fill(isRead, false);
    for (int c = 0; c < conditions.size() && batch.count > 0; c++) {
      if (!passedByAll[c]) {
        read(conditions.get(c).columns());
        keep(conditions.get(c).passing(batch, kept), c);
      }
    }
    if (batch.count == 0) {
      return false;
    }
    read(laterColumns);
    if (!next.acceptsCodes()) {
      for (int column : laterColumns) {
        batch.resolved(column);
      }
    }
    next.accept(batch);
    return true;
  }

  private void read(int[] columns) {
    for (int column : columns) {
      if (isRead[column]) {
        continue;
      }
      if (cursor == null) {
        decoder.decode(column, alive, batch.count, batch.columns[column]);
      } else {
        cursor.column(column).read(alive, batch.count, batch.columns[column]);
      }
      isRead[column] = true;
    }
  }

  /** Removes the rows rejected by a condition from the columns that are still needed. */
  private void keep(int passed, int condition) {
    if (passed == batch.count) {
      return;
    }
    for (int i = 0; i < passed; i++) {
      alive[i] = alive[kept[i]];
    }
    for (int column = 0; column < isRead.length; column++) {
      if (isRead[column] && lastReader[column] > condition) {
        batch.columns[column].keep(kept, passed);
      }
    }
    batch.count = passed;
  }
}
