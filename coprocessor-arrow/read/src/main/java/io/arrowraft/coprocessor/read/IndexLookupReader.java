package io.arrowraft.coprocessor.read;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarBinaryVector;

/**
 * Reads rows through an index. Each round takes up to several thousand handles from an index scan,
 * sorts them, and runs a plan over only those rows. Rows are returned in no particular order, and
 * aggregates and limits apply per round and per region. The index scan and the row reads must use
 * the same timestamp.
 */
public final class IndexLookupReader implements TableReader {
  /**
   * Number of row handles looked up in the first round. Later rounds grow; starting small gives low
   * latency to a query that needs few rows.
   */
  private static final int FIRST_ROUND_KEYS = 512;

  private static final int ROUND_KEYS_MAX = 16_384;
  private static final int ROUND_BYTES_MAX = 512 << 10;

  private final long tableId;
  private final TableReader handles;
  private final Function<List<KeyRange>, TableReader> rowsIn;

  /** The current batch of handles, or empty once the index scan is exhausted. */
  private Optional<ReadBatch> batch = Optional.of(new ReadBatch(List.of(), 0));

  private int taken;
  private int roundKeys = FIRST_ROUND_KEYS;

  /** The row reader of the current round, or null before the first round. */
  private TableReader rows;

  private ReadStatistics earlierRounds = ReadStatistics.NONE;

  /**
   * Creates a reader.
   *
   * @param handles a reader with one column: BIGINT for integer handles or BINARY for composite
   *     handles; closed with this reader
   * @param rowsIn opens a reader that runs the plan over the given row key ranges
   */
  public IndexLookupReader(
      long tableId, TableReader handles, Function<List<KeyRange>, TableReader> rowsIn) {
    this.tableId = tableId;
    this.handles = handles;
    this.rowsIn = rowsIn;
  }

  @Override
  public Optional<ReadBatch> next() {
    Optional<ReadBatch> next = rows == null ? Optional.empty() : rows.next();
    while (next.isEmpty() && startRound()) {
      next = rows.next();
    }
    return next;
  }

  private boolean startRound() {
    List<KeyRange> ranges = nextRanges();
    if (ranges.isEmpty() && rows != null) {
      return false;
    }
    // Run the plan at least once, if necessary over a key that matches no row, so that COUNT
    // returns 0.
    TableReader round =
        rowsIn.apply(
            ranges.isEmpty() ? List.of(KeyRange.point(TableKeys.rowPrefix(tableId))) : ranges);
    if (rows != null) {
      earlierRounds = rowStatistics();
      rows.close();
    }
    rows = round;
    roundKeys = Math.min(ROUND_KEYS_MAX, 2 * roundKeys);
    return true;
  }

  /**
   * Returns the row key ranges of the next round in ascending order, with consecutive handles
   * merged into one range.
   */
  private List<KeyRange> nextRanges() {
    List<KeyRange> keys = new ArrayList<>();
    int bytes = 0;
    while (keys.size() < roundKeys && bytes < ROUND_BYTES_MAX && batch.isPresent()) {
      if (taken == batch.get().rowCount()) {
        batch = handles.next();
        taken = 0;
      } else {
        KeyRange key = rowOf(batch.get().vectors().get(0), taken++);
        keys.add(key);
        bytes += key.start().length();
      }
    }
    keys.sort(Comparator.comparing(KeyRange::start));
    List<KeyRange> ranges = new ArrayList<>();
    for (KeyRange key : keys) {
      int last = ranges.size() - 1;
      if (last >= 0 && ranges.get(last).end().equals(key.start())) {
        ranges.set(last, new KeyRange(ranges.get(last).start(), key.end()));
      } else {
        ranges.add(key);
      }
    }
    return ranges;
  }

  private KeyRange rowOf(FieldVector vector, int row) {
    if (vector instanceof BigIntVector numbers) {
      return TableKeys.handleRange(tableId, numbers.get(row), numbers.get(row));
    }
    return KeyRange.point(
        new KeyBuilder()
            .raw(TableKeys.rowPrefix(tableId))
            .raw(((VarBinaryVector) vector).get(row))
            .toBytes());
  }

  /** Returns the statistics of the row reads, excluding the index scan. */
  public ReadStatistics rowStatistics() {
    return rows == null ? earlierRounds : earlierRounds.plus(rows.statistics());
  }

  /**
   * Returns the sum of the statistics of the index scan and the row lookups. The row counts
   * therefore include the index entries that were scanned and the row handles that were returned.
   */
  @Override
  public ReadStatistics statistics() {
    return handles.statistics().plus(rowStatistics());
  }

  @Override
  public void close() {
    handles.close();
    if (rows != null) {
      rows.close();
    }
  }
}
