package io.arrowraft.sql.execute.access;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.spark.read.pushdown.ValueRanges;
import java.util.ArrayList;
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
}
