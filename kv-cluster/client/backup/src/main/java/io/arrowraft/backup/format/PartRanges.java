package io.arrowraft.backup.format;

import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;

/** Maps transactional keys to a set of parts. */
public final class PartRanges {
  /** Orders the parts of tables like their keys, followed by the keys outside tables. */
  public static final Comparator<PartId> ORDER =
      Comparator.comparing((PartId id) -> !id.inTable())
          .thenComparingLong(PartId::table)
          .thenComparing(id -> id.kind() != PartId.Kind.INDEX)
          .thenComparing(PartId::kind)
          .thenComparingLong(PartId::index);

  private record Owned(KeyRange range, PartId part) {}

  private final TreeMap<Bytes, Owned> byStart = new TreeMap<>();

  public PartRanges(Collection<PartId> parts, long lastTableId) {
    for (PartId part : parts) {
      part.ranges(lastTableId).forEach(range -> byStart.put(range.start(), new Owned(range, part)));
    }
  }

  public Optional<PartId> find(Bytes key) {
    return Optional.ofNullable(byStart.floorEntry(key))
        .map(Map.Entry::getValue)
        .filter(owned -> owned.range().contains(key))
        .map(Owned::part);
  }

  public List<PartId> overlapping(KeyRange range) {
    return byStart.values().stream()
        .filter(owned -> owned.range().intersection(range).isPresent())
        .map(Owned::part)
        .toList();
  }

  /**
   * Returns one range for each region that overlaps the parts, in key order. It spans all parts in
   * the region, and the keys between them.
   */
  public List<KeyRange> byRegion(NavigableSet<Bytes> regionStarts) {
    TreeMap<Bytes, KeyRange> hulls = new TreeMap<>();
    for (Owned owned : byStart.values()) {
      Bytes end = owned.range().end();
      for (Bytes from = owned.range().start(); from != null; ) {
        Bytes next = regionStarts.higher(from);
        boolean last = next == null || (!end.isEmpty() && next.compareTo(end) >= 0);
        hulls.merge(
            Optional.ofNullable(regionStarts.floor(from)).orElse(Bytes.EMPTY),
            new KeyRange(from, last ? end : next),
            (first, second) -> new KeyRange(first.start(), second.end()));
        from = last ? null : next;
      }
    }
    return new ArrayList<>(hulls.values());
  }

  /** Joins the ranges of {@link #byRegion} unless a region without parts is between them. */
  public List<KeyRange> byConsecutiveRegions(NavigableSet<Bytes> regionStarts) {
    List<KeyRange> joined = new ArrayList<>();
    Bytes nextRegion = null;
    for (KeyRange hull : byRegion(regionStarts)) {
      boolean follows = nextRegion != null && nextRegion.equals(regionStarts.floor(hull.start()));
      joined.add(
          follows ? new KeyRange(joined.remove(joined.size() - 1).start(), hull.end()) : hull);
      nextRegion = regionStarts.higher(hull.start());
    }
    return joined;
  }
}
