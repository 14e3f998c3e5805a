package io.arrowraft.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Formats the results of all targets as one comparison table. */
final class TargetComparisonTable {
  private static final String OURS = "arrowraft";
  private static final String OURS_IN_PROCESSES = "up";

  private TargetComparisonTable() {}

  /**
   * @param figures the results by target; a target without results is shown as not measured
   */
  static List<String> lines(Map<String, List<LoadResult>> figures) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%-16s %-8s %7s %10s %9s %9s %8s %10s %8s"
            .formatted(
                "store",
                "op",
                "clients",
                "ops/s",
                "p50 us",
                "p99 us",
                "cpu us",
                "syncs/op",
                "ours:it"));
    figures.forEach(
        (store, rows) -> {
          if (rows.isEmpty()) {
            lines.add("%-10s not measured".formatted(store));
          }
          rows.forEach(row -> lines.add(line(store, row, figures)));
        });
    return lines;
  }

  private static String line(String store, LoadResult row, Map<String, List<LoadResult>> figures) {
    String ours = figures.containsKey(OURS) ? OURS : OURS_IN_PROCESSES;
    return String.format(
        Locale.ROOT,
        "%-16s %-8s %7d %10.0f %9d %9d %8.1f %10s %8s",
        store,
        row.operation(),
        row.clients(),
        row.perSecond(),
        row.p50Micros(),
        row.p99Micros(),
        row.cpuMicros(),
        row.syncs() < 0 ? "-" : String.format(Locale.ROOT, "%.3f", row.syncs()),
        store.equals(ours) ? "" : ratio(row, figures.getOrDefault(ours, List.of())));
  }

  private static String ratio(LoadResult row, List<LoadResult> ours) {
    Optional<LoadResult> same =
        ours.stream()
            .filter(
                our -> our.operation().equals(row.operation()) && our.clients() == row.clients())
            .findFirst();
    return same.map(our -> String.format(Locale.ROOT, "%.2fx", our.perSecond() / row.perSecond()))
        .orElse("-");
  }
}
