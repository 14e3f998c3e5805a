package io.arrowraft.pd.gc;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.region.RegionKeyOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntSupplier;

/**
 * Maps each key range to the highest timestamp up to which its locks are reported as resolved. The
 * spans always cover the whole key space; unreported keys have timestamp 0.
 */
final class ResolvedLockRanges {
  /**
   * Number of key ranges that may be tracked in addition to two per region. At the limit all ranges
   * are discarded and rebuilt from new reports. If the regions alone could reach it, the reports
   * would never cover the key space and garbage collection would stop.
   */
  static final int SPARE_SPANS = 200_000;

  private final int spareSpans;
  private final IntSupplier regions;

  /** The number of spans with each timestamp. Every store's report needs the lowest. */
  private final TreeMap<Long, Integer> counts = new TreeMap<>(Long::compareUnsigned);

  /**
   * Maps the start key of each range to the timestamp up to which its locks are resolved. Each
   * range ends where the next starts.
   */
  private final TreeMap<ByteString, Long> spans = new TreeMap<>(RegionKeyOrder.ORDER);

  /**
   * A key range and the timestamp up to which its locks are resolved.
   *
   * @param end exclusive; empty for the end of the key space
   */
  record Span(ByteString start, ByteString end, long resolved) {}

  ResolvedLockRanges(int spareSpans, IntSupplier regions) {
    this.spareSpans = spareSpans;
    this.regions = regions;
    reset();
  }

  /** Resets the whole key space to timestamp 0. */
  void reset() {
    spans.clear();
    counts.clear();
    count(0, 1);
    spans.put(ByteString.EMPTY, 0L);
  }

  /**
   * Raises the timestamp of a range to at least {@code resolved}.
   *
   * @param end exclusive; empty for the end of the key space
   */
  void add(ByteString start, ByteString end, long resolved) {
    if (!end.isEmpty() && RegionKeyOrder.compare(start, end) >= 0) {
      return;
    }
    if (spans.size() >= spareSpans + 2L * regions.getAsInt()) {
      reset();
    }
    cutAt(start);
    if (!end.isEmpty()) {
      cutAt(end);
    }
    var within = end.isEmpty() ? spans.tailMap(start, true) : spans.subMap(start, true, end, false);
    within.replaceAll(
        (at, known) -> {
          count(known, -1);
          count(max(known, resolved), 1);
          return max(known, resolved);
        });
    join(start, end);
  }

  private void cutAt(ByteString key) {
    Map.Entry<ByteString, Long> span = spans.floorEntry(key);
    if (!span.getKey().equals(key)) {
      spans.put(key, span.getValue());
      count(span.getValue(), 1);
    }
  }

  private void count(long resolved, int added) {
    counts.merge(resolved, added, (before, more) -> before + more == 0 ? null : before + more);
  }

  /**
   * Merges adjacent spans with equal timestamps, so that the span count is bounded by the region
   * count.
   */
  private void join(ByteString start, ByteString end) {
    ByteString at = start;
    while (at != null && (end.isEmpty() || RegionKeyOrder.compare(at, end) <= 0)) {
      Map.Entry<ByteString, Long> before = spans.lowerEntry(at);
      if (before != null && before.getValue().equals(spans.get(at))) {
        count(spans.remove(at), -1);
      }
      at = spans.higherKey(at);
    }
  }

  /** Returns the lowest timestamp across the whole key space. */
  long lowest() {
    return counts.firstKey();
  }

  /** Returns the spans whose timestamp is below {@code target}, in key order. */
  List<Span> behind(long target, int limit) {
    List<Span> behind = new ArrayList<>();
    for (Map.Entry<ByteString, Long> span : spans.entrySet()) {
      if (behind.size() == limit) {
        break;
      }
      if (Long.compareUnsigned(span.getValue(), target) < 0) {
        ByteString next = spans.higherKey(span.getKey());
        behind.add(
            new Span(span.getKey(), next == null ? ByteString.EMPTY : next, span.getValue()));
      }
    }
    return behind;
  }

  int size() {
    return spans.size();
  }

  private static long max(long a, long b) {
    return Long.compareUnsigned(a, b) >= 0 ? a : b;
  }
}
