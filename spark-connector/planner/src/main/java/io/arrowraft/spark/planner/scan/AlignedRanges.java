package io.arrowraft.spark.planner.scan;

import io.arrowraft.coprocessor.read.RegionPlan;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.table.Column;
import io.arrowraft.table.PrimaryKey;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.encoding.Datums;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.error.CorruptRowException;
import io.arrowraft.table.row.TableKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.connector.read.InputPartition;

/**
 * Ranges of the first primary key column that several scans use as their tasks, so that task
 * <i>n</i> of every scan reads the same values of that column. The ranges are derived from region
 * boundaries, but remain valid if regions split or merge.
 *
 * @param cuts the first value of each range but the first, as ascending key datums
 * @param columns the number of key columns by which the scans are joined or grouped
 */
public record AlignedRanges(List<Bytes> cuts, int columns) {
  /**
   * Maximum number of a scan's regular tasks that may be combined because they share a value of the
   * first key column. A shuffle distributes such a table better.
   */
  private static final int TASKS_PER_RANGE_MAX = 4;

  public AlignedRanges {
    cuts = List.copyOf(cuts);
  }

  /**
   * Chooses ranges that start where a task of any of the scans starts. Returns empty if the scans
   * encode their first key column differently or have too few values in it.
   */
  public static Optional<AlignedRanges> of(List<TikvScan> scans, int columns) {
    Column first = firstKey(scans.get(0).schema());
    if (first.isUnsigned()
        || scans.stream()
            .anyMatch(scan -> !firstKey(scan.schema()).declared().equals(first.declared()))) {
      return Optional.empty();
    }
    Set<Bytes> cuts = new TreeSet<>();
    for (TikvScan scan : scans) {
      List<RegionPlan.Part> parts = scan.batch().plan().parts();
      Optional<Bytes> previous = Optional.empty();
      int combined = 1;
      for (int part = 1; part < parts.size(); part++) {
        Optional<Bytes> cut = firstDatum(scan.schema(), parts.get(part).ranges().get(0).start());
        if (cut.isPresent() && !cut.equals(previous)) {
          cuts.add(cut.get());
          previous = cut;
          combined = 1;
        } else if (++combined > TASKS_PER_RANGE_MAX) {
          return Optional.empty();
        }
      }
    }
    return Optional.of(new AlignedRanges(List.copyOf(cuts), columns));
  }

  private static Column firstKey(TableSchema table) {
    return table.primaryKeyColumns().get(0);
  }

  /** Returns the first datum of a region boundary, which need not be a complete row key. */
  private static Optional<Bytes> firstDatum(TableSchema table, Bytes boundary) {
    int start = TableKeys.PREFIX_LENGTH;
    ByteBuffer key = ByteBuffer.wrap(boundary.unsafeArray());
    if (table.primaryKey() instanceof PrimaryKey.IntegerHandle) {
      return boundary.length() < TableKeys.INT_HANDLE_KEY_LENGTH
          ? Optional.empty()
          : Optional.of(new KeyBuilder().intDatum(Datums.rawInt(key, start)).toBytes());
    }
    try {
      int end = Datums.skipDatum(key, start, boundary.length());
      Bytes datum = Bytes.wrap(Arrays.copyOfRange(key.array(), start, end));
      // The cut must be convertible to the integer handle of another table.
      return firstKey(table).type().isInteger()
              && datum.at(0) != new KeyBuilder().intDatum(0).toBytes().at(0)
          ? Optional.empty()
          : Optional.of(datum);
    } catch (CorruptRowException notADatum) {
      return Optional.empty();
    }
  }

  /** Returns the smallest row key whose first column has the datum. */
  private static Bytes firstRowKey(TableSchema table, Bytes datum) {
    KeyBuilder key = new KeyBuilder().raw(TableKeys.rowPrefix(table.tableId()));
    return table.primaryKey() instanceof PrimaryKey.IntegerHandle
        ? key.rawInt(Datums.intDatum(ByteBuffer.wrap(datum.unsafeArray()), 0, datum.length()))
            .toBytes()
        : key.raw(datum.unsafeArray()).toBytes();
  }

  int count() {
    return cuts.size() + 1;
  }

  /**
   * Returns one task for every range, even if the scan reads nothing in it. A task's partition key
   * is the number of its range, followed by a zero for each further key column.
   *
   * @param parts the scan's regular tasks
   * @param task creates a task from its key ranges and preferred hosts
   */
  InputPartition[] tasks(
      TableSchema table,
      List<RegionPlan.Part> parts,
      BiFunction<List<KeyRange>, List<String>, TikvInputPartition> task) {
    List<Bytes> starts = new ArrayList<>(List.of(Bytes.EMPTY));
    cuts.forEach(cut -> starts.add(firstRowKey(table, cut)));
    List<List<KeyRange>> ranges = new ArrayList<>();
    List<Set<String>> hosts = new ArrayList<>();
    for (int i = 0; i < count(); i++) {
      ranges.add(new ArrayList<>());
      hosts.add(new LinkedHashSet<>());
    }
    for (RegionPlan.Part part : parts) {
      for (KeyRange range : part.ranges()) {
        int found = Collections.binarySearch(starts, range.start());
        for (int i = found >= 0 ? found : -found - 2; i < count(); i++) {
          Bytes end = i + 1 < count() ? starts.get(i + 1) : Bytes.EMPTY;
          Optional<KeyRange> shared = range.intersection(new KeyRange(starts.get(i), end));
          if (shared.isEmpty()) {
            break;
          }
          ranges.get(i).add(shared.get());
          hosts.get(i).addAll(part.preferredHosts());
        }
      }
    }
    return IntStream.range(0, count())
        .mapToObj(
            i -> task.apply(ranges.get(i), List.copyOf(hosts.get(i))).withKey(partitionKey(i)))
        .toArray(InputPartition[]::new);
  }

  private GenericInternalRow partitionKey(int range) {
    Object[] key = new Object[columns];
    Arrays.fill(key, 0);
    key[0] = range;
    return new GenericInternalRow(key);
  }
}
