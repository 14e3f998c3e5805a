package io.arrowraft.coprocessor.read;

import io.arrowraft.keys.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Partitions a read into tasks. Each part consists of whole, consecutive regions, so its rows are
 * in key order.
 */
public record RegionPlan(List<Part> parts) {
  public RegionPlan {
    parts = List.copyOf(parts);
  }

  /**
   * The regions of one task.
   *
   * @param ranges sorted, non-overlapping key ranges
   * @param preferredHosts the leaders' hosts, without ports, in region key order
   */
  public record Part(
      List<KeyRange> ranges,
      List<String> preferredHosts,
      int regions,
      long estimatedBytes,
      long estimatedKeys) {
    public Part {
      ranges = List.copyOf(ranges);
      preferredHosts = List.copyOf(preferredHosts);
    }
  }

  /**
   * Groups adjacent regions into parts of up to the target size.
   *
   * @param shares the regions, in key order
   * @param targetBytes a region is added to a part only if the part stays within this size; a
   *     region of unknown size forms a separate part
   */
  public static RegionPlan of(List<RegionShare> shares, long targetBytes) {
    List<Part> parts = new ArrayList<>();
    List<RegionShare> open = new ArrayList<>();
    long openBytes = 0;
    for (RegionShare share : shares) {
      boolean joins =
          !open.isEmpty()
              && share.estimatedBytes() > 0
              && openBytes > 0
              && openBytes + share.estimatedBytes() <= targetBytes;
      if (!joins && !open.isEmpty()) {
        parts.add(part(open));
        open.clear();
        openBytes = 0;
      }
      open.add(share);
      openBytes += share.estimatedBytes();
    }
    if (!open.isEmpty()) {
      parts.add(part(open));
    }
    return new RegionPlan(parts);
  }

  private static Part part(List<RegionShare> shares) {
    List<KeyRange> ranges = new ArrayList<>();
    Set<String> hosts = new LinkedHashSet<>();
    long bytes = 0;
    long keys = 0;
    for (RegionShare share : shares) {
      ranges.addAll(share.ranges());
      if (!share.host().isEmpty()) {
        int colon = share.host().lastIndexOf(':');
        hosts.add(colon < 0 ? share.host() : share.host().substring(0, colon));
      }
      bytes += share.estimatedBytes();
      keys += share.estimatedKeys();
    }
    return new Part(ranges, List.copyOf(hosts), shares.size(), bytes, keys);
  }

  public int regions() {
    return parts.stream().mapToInt(Part::regions).sum();
  }

  public long estimatedBytes() {
    return parts.stream().mapToLong(Part::estimatedBytes).sum();
  }

  public long estimatedKeys() {
    return parts.stream().mapToLong(Part::estimatedKeys).sum();
  }
}
