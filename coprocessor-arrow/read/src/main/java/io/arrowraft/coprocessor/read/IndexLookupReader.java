package io.arrowraft.coprocessor.read;

import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.KeyBuilder;
import io.arrowraft.table.TableKeys;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarBinaryVector;

/**
 * Index look-up: takes handles from a scan of an index, some thousands at a time, sorts them, and
 * has a plan run over just their rows, in whichever regions those lie. Rows come in no order, and
 * aggregates and limits are those of each such round and region. Both reads must be at one
 * timestamp.
 */
public final class IndexLookupReader implements TableReader {
  /** Rounds grow from here, so that whoever wants few rows waits for few. */
  private static final int FIRST_ROUND_KEYS = 512;

  private static final int ROUND_KEYS_MAX = 16_384;
  private static final int ROUND_BYTES_MAX = 512 << 10;

  private final long tableId;
  private final TableReader handles;
  private final Function<List<KeyRange>, TableReader> rowsIn;

  /** Of the handles; empty once there are no more. */
  private Optional<ReadBatch> batch = Optional.of(new ReadBatch(List.of(), 0));

  private int taken;
  private int roundKeys = FIRST_ROUND_KEYS;

  /** Of the latest round; null before the first. */
  private TableReader rows;

  private ReadStatistics earlierRounds = ReadStatistics.NONE;

  /**
   * @param handles yields one column: BIGINT for integer handles, BINARY for composite ones; closed
   *     with this reader
   * @param rowsIn starts the plan over ranges of the table's rows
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
    // The plan runs at least once, if over a key that is no row's: a count of nothing is 0.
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

  /** Ascending; handles that follow one another share a range. */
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

  /** What was done for rows alone. */
  public ReadStatistics rowStatistics() {
    return rows == null ? earlierRounds : earlierRounds.plus(rows.statistics());
  }

  /** Index entries and handles count as rows here. */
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
