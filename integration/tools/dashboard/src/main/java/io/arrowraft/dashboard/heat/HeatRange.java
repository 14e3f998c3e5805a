package io.arrowraft.dashboard.heat;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.activity.RangeTraffic;
import io.arrowraft.table.row.KeyOwner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** The traffic on a range of unencoded keys during some period. */
record HeatRange(KeyRange keys, Traffic traffic) {
  /** Numbers of keys read, keys written and rows scanned by queries. */
  record Traffic(double reads, double writes, double scans) {
    static final Traffic NONE = new Traffic(0, 0, 0);

    Traffic plus(Traffic other) {
      return new Traffic(reads + other.reads, writes + other.writes, scans + other.scans);
    }

    Traffic dividedBy(double divisor) {
      return new Traffic(reads / divisor, writes / divisor, scans / divisor);
    }

    /** Sums the three shares of a total, so that large scans do not drown transactions. */
    double shareOf(Traffic total) {
      return share(reads, total.reads) + share(writes, total.writes) + share(scans, total.scans);
    }

    private static double share(double part, double total) {
      return total > 0 ? part / total : 0;
    }
  }

  static HeatRange of(RangeTraffic range) {
    return new HeatRange(
        KeyRange.of(range.getStartKey().toByteArray(), range.getEndKey().toByteArray()),
        new Traffic(range.getKeysRead(), range.getKeysWritten(), range.getRowsScanned()));
  }

  KeyOwner owner() {
    return KeyOwner.of(keys.start().unsafeArray());
  }

  /**
   * Converts ranges, which may overlap, to at most {@code countMax} disjoint ranges in key order.
   * As in TiDB's Key Visualizer, cold neighbors are merged and a hot range stays by itself.
   */
  static List<HeatRange> compact(List<HeatRange> ranges, int countMax) {
    List<HeatRange> parts = disjoint(ranges);
    if (parts.size() <= countMax) {
      return parts;
    }
    Traffic total = parts.stream().map(HeatRange::traffic).reduce(Traffic.NONE, Traffic::plus);
    double[] weights =
        parts.stream()
            .mapToDouble(part -> 1.0 / parts.size() + part.traffic.shareOf(total))
            .toArray();
    BitSet ownerStarts = new BitSet();
    for (int i = 1; i < parts.size(); i++) {
      ownerStarts.set(i, !parts.get(i).owner().equals(parts.get(i - 1).owner()));
    }
    if (ownerStarts.cardinality() >= countMax) {
      ownerStarts.clear();
    }
    for (double weightMax = 1.0 / countMax; ; weightMax *= 1.2) {
      List<HeatRange> merged = merge(parts, weights, weightMax, ownerStarts);
      if (merged.size() <= countMax) {
        return merged;
      }
    }
  }

  private static List<HeatRange> merge(
      List<HeatRange> parts, double[] weights, double weightMax, BitSet boundaries) {
    List<HeatRange> merged = new ArrayList<>();
    for (int from = 0, to; from < parts.size(); from = to) {
      Traffic sum = parts.get(from).traffic;
      double weight = weights[from];
      for (to = from + 1;
          to < parts.size() && !boundaries.get(to) && weight + weights[to] <= weightMax;
          to++) {
        weight += weights[to];
        sum = sum.plus(parts.get(to).traffic);
      }
      merged.add(
          new HeatRange(
              new KeyRange(parts.get(from).keys.start(), parts.get(to - 1).keys.end()), sum));
    }
    return merged;
  }

  /** Cuts the ranges at each other's starts. They overlap when regions have split or merged. */
  private static List<HeatRange> disjoint(List<HeatRange> ranges) {
    List<Bytes> starts =
        ranges.stream().map(range -> range.keys.start()).sorted().distinct().toList();
    Bytes[] ends = new Bytes[starts.size()];
    for (HeatRange range : ranges) {
      int last = lastPart(starts, range.keys);
      for (int i = firstPart(starts, range.keys); i <= last; i++) {
        Bytes end = i < last ? starts.get(i + 1) : range.keys.end();
        if (ends[i] == null
            || end.isEmpty()
            || (!ends[i].isEmpty() && end.compareTo(ends[i]) > 0)) {
          ends[i] = end;
        }
      }
    }
    Traffic[] traffic = spread(ranges, starts);
    return IntStream.range(0, starts.size())
        .mapToObj(i -> new HeatRange(new KeyRange(starts.get(i), ends[i]), traffic[i]))
        .toList();
  }

  /**
   * Divides the traffic of each range equally among the parts that it overlaps.
   *
   * @param starts the ascending start keys of the parts; no range starts before the first
   */
  static Traffic[] spread(List<HeatRange> ranges, List<Bytes> starts) {
    Traffic[] parts = new Traffic[starts.size()];
    Arrays.fill(parts, Traffic.NONE);
    for (HeatRange range : ranges) {
      int first = firstPart(starts, range.keys);
      int last = lastPart(starts, range.keys);
      Traffic share = range.traffic.dividedBy(last - first + 1.0);
      for (int i = first; i <= last; i++) {
        parts[i] = parts[i].plus(share);
      }
    }
    return parts;
  }

  private static int firstPart(List<Bytes> starts, KeyRange keys) {
    int found = Collections.binarySearch(starts, keys.start());
    return found >= 0 ? found : -found - 2;
  }

  private static int lastPart(List<Bytes> starts, KeyRange keys) {
    if (keys.end().isEmpty()) {
      return starts.size() - 1;
    }
    int found = Collections.binarySearch(starts, keys.end());
    return Math.max(firstPart(starts, keys), found >= 0 ? found - 1 : -found - 2);
  }
}
