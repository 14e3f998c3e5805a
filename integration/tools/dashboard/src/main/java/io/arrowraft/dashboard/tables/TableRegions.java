package io.arrowraft.dashboard.tables;

import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.heat.TableTraffic;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.pd.flow.HotRegion;
import io.arrowraft.pd.http.ClusterStatus;
import io.arrowraft.pd.region.RegionInfo;
import io.arrowraft.table.IndexSchema;
import io.arrowraft.table.TableSchema;
import io.arrowraft.table.row.KeyOwner;
import io.arrowraft.table.row.TableKeys;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Assigns the regions of a cluster to tables, and estimates the size and traffic of key ranges. */
final class TableRegions {
  /** A region and its range of plain keys. */
  record Located(RegionInfo region, KeyRange range) {}

  private final KeyLabels labels;
  private final Map<String, TableTraffic> traffic;
  private final Map<Long, Set<Long>> storesWithHotReads = new TreeMap<>();
  private final Set<Long> hotWrites = new TreeSet<>();
  private final Map<Long, List<Located>> byTable = new TreeMap<>();
  private final Set<Long> sharedRegions = new TreeSet<>();

  /**
   * Groups the regions.
   *
   * @param labels null if the catalog is unavailable; a region then belongs to the table in whose
   *     keys it starts
   */
  TableRegions(ClusterStatus cluster, KeyLabels labels, Map<String, TableTraffic> traffic) {
    this.traffic = traffic;
    this.labels = labels == null ? KeyLabels.NONE : labels;
    for (HotRegion hot : cluster.hotReads()) {
      storesWithHotReads.computeIfAbsent(hot.regionId(), id -> new TreeSet<>()).add(hot.storeId());
    }
    cluster.hotWrites().forEach(hot -> hotWrites.add(hot.regionId()));
    this.labels.tables().forEach(table -> byTable.put(table.tableId(), new ArrayList<>()));
    for (RegionInfo region : cluster.regions()) {
      Located located =
          new Located(region, KeyLabels.plainRange(region.startKey(), region.endKey()));
      List<Long> ids =
          labels == null
              ? KeyOwner.tableIdOf(located.range().start().unsafeArray()).stream().boxed().toList()
              : labels.tablesIn(located.range()).stream().map(TableSchema::tableId).toList();
      ids.forEach(id -> byTable.computeIfAbsent(id, absent -> new ArrayList<>()).add(located));
      if (ids.size() > 1) {
        sharedRegions.add(region.id());
      }
    }
  }

  Set<Long> tableIds() {
    return byTable.keySet();
  }

  /** Returns a table's regions in key order. */
  List<Located> of(long tableId) {
    return byTable.getOrDefault(tableId, List.of());
  }

  /**
   * Returns whether a region is hot now. The schedulers treat a region as hot for several reports
   * after its traffic has stopped, which would mislead an operator. A region's own rates do not
   * include the reads of its followers.
   */
  boolean isHot(RegionInfo region) {
    return (hotWrites.contains(region.id()) && writeRate(region) > 0)
        || storesWithHotReads.getOrDefault(region.id(), Set.of()).stream()
            .anyMatch(store -> store != region.leaderStore() || readRate(region) > 0);
  }

  /** Returns a table's own traffic. The counters of a region include all tables that share it. */
  TableTraffic traffic(long tableId) {
    String name = labels.tableName(tableId);
    return traffic.getOrDefault(name, new TableTraffic(name, 0, 0, 0));
  }

  /** Estimates a whole table. Rows are the keys of its regions, without the index entries. */
  TablesView.Usage usage(long tableId) {
    KeyRange rows = TableKeys.tableRange(tableId);
    List<KeyRange> indexes =
        labels.table(tableId).map(TableSchema::indexes).orElse(List.of()).stream()
            .map(index -> TableKeys.indexRange(tableId, index.id()))
            .toList();
    long count = 0;
    for (Located each : of(tableId)) {
      if (overlaps(each, rows)) {
        count +=
            each.region().approximateKeys()
                / (1 + indexes.stream().filter(index -> overlaps(each, index)).count());
      }
    }
    return sum(
        tableId,
        of(tableId),
        count,
        of(tableId).stream().anyMatch(each -> sharedRegions.contains(each.region().id())));
  }

  /** Estimates one index. */
  TablesView.Usage usage(TableSchema table, IndexSchema index) {
    KeyRange range = TableKeys.indexRange(table.tableId(), index.id());
    List<Located> regions =
        of(table.tableId()).stream().filter(each -> overlaps(each, range)).toList();
    return sum(
        table.tableId(),
        regions,
        regions.stream().mapToLong(each -> each.region().approximateKeys()).sum(),
        regions.stream()
            .anyMatch(each -> !index.name().equals(labels.of(each.range(), false).index())));
  }

  private TablesView.Usage sum(long tableId, List<Located> located, long rows, boolean shared) {
    boolean active = traffic.containsKey(labels.tableName(tableId));
    List<RegionInfo> regions = located.stream().map(Located::region).toList();
    return new TablesView.Usage(
        regions.size(),
        (int)
            regions.stream()
                .filter(each -> isHot(each) && (active || !sharedRegions.contains(each.id())))
                .count(),
        regions.stream().mapToLong(RegionInfo::approximateBytes).sum(),
        rows,
        shared);
  }

  static double readRate(RegionInfo region) {
    return (double) region.traffic().reads() / Math.max(1, region.traffic().seconds());
  }

  static double writeRate(RegionInfo region) {
    return (double) region.traffic().writes() / Math.max(1, region.traffic().seconds());
  }

  private static boolean overlaps(Located located, KeyRange range) {
    return !located.range().within(range).isEmpty();
  }
}
