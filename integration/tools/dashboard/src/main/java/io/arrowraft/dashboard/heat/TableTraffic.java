package io.arrowraft.dashboard.heat;

import io.arrowraft.catalog.label.KeyLabels;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The average traffic on a table and its indexes.
 *
 * @param table empty for the keys outside tables
 */
public record TableTraffic(
    String table,
    double keysReadPerSecond,
    double keysWrittenPerSecond,
    double rowsScannedPerSecond) {
  /** Sums the ranges of a period by table. The busiest table comes first. */
  static List<TableTraffic> of(List<HeatRange> ranges, Duration period, KeyLabels labels) {
    Map<Long, HeatRange.Traffic> byTable = new TreeMap<>();
    ranges.forEach(
        range -> byTable.merge(range.owner().tableId(), range.traffic(), HeatRange.Traffic::plus));
    HeatRange.Traffic total =
        byTable.values().stream().reduce(HeatRange.Traffic.NONE, HeatRange.Traffic::plus);
    return byTable.keySet().stream()
        .sorted(Comparator.comparingDouble((Long id) -> byTable.get(id).shareOf(total)).reversed())
        .map(
            id -> {
              HeatRange.Traffic rate = byTable.get(id).dividedBy(period.toMillis() / 1000.0);
              return new TableTraffic(
                  id == 0 ? "" : labels.tableName(id), rate.reads(), rate.writes(), rate.scans());
            })
        .toList();
  }
}
