package io.arrowraft.sql.execute.local.access;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.planner.pushdown.ValueRanges;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/**
 * The keys of rows or of index entries that a scan reads. At most one of the lists is not empty.
 *
 * @param points sorted and distinct
 * @param ranges sorted and disjoint
 */
record KeySet(List<Bytes> points, List<KeyRange> ranges) {
  static KeySet of(List<Bytes> points, List<KeyRange> ranges) {
    if (ranges.isEmpty()) {
      return new KeySet(points.size() < 2 ? points : List.copyOf(new TreeSet<>(points)), ranges);
    }
    List<KeyRange> all = new ArrayList<>(ranges);
    points.forEach(key -> all.add(KeyRange.point(key)));
    return new KeySet(List.of(), all.size() == 1 ? all : new ValueRanges(all).ranges());
  }

  List<KeyRange> asRanges() {
    return ranges.isEmpty() ? points.stream().map(KeyRange::point).toList() : ranges;
  }

  /** Returns about how many integer primary keys fit into the ranges; infinite if one is open. */
  double integerSpan() {
    double span = 0;
    for (KeyRange range : ranges) {
      if (range.start().length() < TableKeys.INT_HANDLE_KEY_LENGTH
          || range.end().length() < TableKeys.INT_HANDLE_KEY_LENGTH) {
        return Double.POSITIVE_INFINITY;
      }
      // The difference fits into an unsigned long.
      long difference = handle(range.end()) - handle(range.start());
      span += difference < 0 ? Long.MAX_VALUE : difference + 1.0;
    }
    return span;
  }

  private static long handle(Bytes key) {
    return TableKeys.handleOf(Arrays.copyOf(key.unsafeArray(), TableKeys.INT_HANDLE_KEY_LENGTH));
  }
}
