package io.arrowraft.dashboard.heat;

import io.arrowraft.catalog.label.KeyLabel;
import io.arrowraft.catalog.label.KeyLabels;
import io.arrowraft.dashboard.activity.ActivityFilter;
import io.arrowraft.dashboard.heat.HeatRange.Traffic;
import io.arrowraft.dashboard.page.PageRequest;
import io.arrowraft.dashboard.page.PageRoute;
import io.arrowraft.dashboard.source.DashboardSources;
import io.arrowraft.dashboard.source.Observed;
import io.arrowraft.keys.Bytes;
import io.arrowraft.table.row.KeyOwner;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The page Heat map. */
public final class HeatMapPage {
  static final int ROWS_MAX = 40;
  private static final int TABLES_SHOWN = 10;
  static final int COLUMNS_MIN = 12;
  private static final int LEVELS = 9;

  private final DashboardSources sources;
  private final HeatHistory history;

  /**
   * The map of one window.
   *
   * @param table the table to which the map is restricted, or empty
   * @param startMillis the start of the first column
   * @param ranges the labels of the rows, in key order. Ranges without traffic are omitted
   * @param silentStores the stores whose latest traffic is missing
   */
  public record HeatMapView(
      String window,
      List<String> windows,
      String table,
      long startMillis,
      long columnMillis,
      List<KeyLabel> ranges,
      List<Layer> layers,
      List<TableTraffic> tables,
      List<Long> silentStores,
      Observed.Staleness catalog) {
    /** Returns the start of a column. */
    public long timeOf(int column) {
      return startMillis + column * columnMillis;
    }

    /** Returns the URL of the queries or slow requests that explain a cell. */
    public String urlOf(Layer layer, int row, int column) {
      ActivityFilter filter =
          ActivityFilter.ofTable(Objects.requireNonNullElse(ranges.get(row).table(), ""))
              .during(timeOf(column), timeOf(column + 1));
      return layer.analytical() ? filter.queriesUrl() : filter.slowRequestsUrl();
    }
  }

  /**
   * One kind of traffic.
   *
   * @param rates the rate per second in each row and column
   */
  public record Layer(
      String name, String unit, boolean analytical, double peak, List<List<Double>> rates) {
    /** Returns a cell's color, from 0 for no traffic to 9 for the peak, on a square-root scale. */
    public int level(double rate) {
      return rate > 0 ? (int) Math.ceil(LEVELS * Math.sqrt(rate / peak)) : 0;
    }
  }

  /** Creates the page and starts recording its history. */
  public HeatMapPage(DashboardSources sources) {
    this.sources = sources;
    this.history = new HeatHistory(sources.time().wallMillis());
    history.collectFrom(sources);
  }

  /** Returns the average traffic of the last 30 seconds, by the name of each table that has any. */
  public Map<String, TableTraffic> recentTraffic(KeyLabels labels) {
    return history.recentTraffic(labels).stream()
        .collect(Collectors.toMap(TableTraffic::table, traffic -> traffic));
  }

  public PageRoute page() {
    return PageRoute.of(
        "/heat-map",
        "Heat map",
        "heatMap.jte",
        request -> sources.catalog().thenApply(catalog -> view(history, catalog, request)));
  }

  static HeatMapView view(HeatHistory history, Observed<KeyLabels> catalog, PageRequest request) {
    KeyLabels labels = catalog.orElse(KeyLabels.NONE);
    HeatWindow window = HeatWindow.named(request.parameter("window"));
    String table = request.parameter("table");
    long windowStart = window.startBefore(history.endMillis());
    // A short history fills the width of the map, instead of a sliver at its right edge.
    int skipped =
        (int)
            IntStream.range(0, HeatWindow.COLUMNS - COLUMNS_MIN)
                .takeWhile(
                    i -> history.column(window, windowStart + i * window.columnMillis()).isEmpty())
                .count();
    long start = windowStart + skipped * window.columnMillis();
    List<List<HeatRange>> columns =
        IntStream.range(0, HeatWindow.COLUMNS - skipped)
            .mapToObj(i -> history.column(window, start + i * window.columnMillis()))
            .map(ranges -> table.isEmpty() ? ranges : within(ranges, table, labels))
            .toList();
    List<HeatRange> all = columns.stream().flatMap(List::stream).toList();
    List<HeatRange> rows = HeatRange.compact(all, ROWS_MAX);
    List<Bytes> starts = rows.stream().map(row -> row.keys().start()).toList();

    List<List<Traffic>> rates = new ArrayList<>();
    long activeMillis = 0;
    for (int i = 0; i < columns.size(); i++) {
      // The last column may still be filling.
      long millis =
          Math.min(window.columnMillis(), history.endMillis() - start - i * window.columnMillis());
      rates.add(
          Arrays.stream(HeatRange.spread(columns.get(i), starts))
              .map(cell -> cell.dividedBy(millis / 1000.0))
              .toList());
      activeMillis += activeMillis == 0 && columns.get(i).isEmpty() ? 0 : millis;
    }
    return new HeatMapView(
        window.label(),
        Arrays.stream(HeatWindow.values()).map(HeatWindow::label).toList(),
        table,
        start,
        window.columnMillis(),
        rows.stream().map(row -> label(row, labels, request.isAdministrator())).toList(),
        List.of(
            layer("Reads", "keys/s", false, rates, Traffic::reads),
            layer("Writes", "keys/s", false, rates, Traffic::writes),
            layer("Analytical scans", "rows/s", true, rates, Traffic::scans)),
        TableTraffic.of(all, Duration.ofMillis(activeMillis), labels).stream()
            .limit(TABLES_SHOWN)
            .toList(),
        history.silentStores(),
        catalog.staleness());
  }

  private static List<HeatRange> within(List<HeatRange> ranges, String table, KeyLabels labels) {
    return ranges.stream()
        .filter(range -> labels.tableName(range.owner().tableId()).equalsIgnoreCase(table))
        .toList();
  }

  private static KeyLabel label(HeatRange row, KeyLabels labels, boolean showKeys) {
    KeyLabel label = labels.of(row.keys(), showKeys);
    return label.table() == null && row.owner().equals(KeyOwner.NONE)
        ? new KeyLabel("keys outside tables", null, null, label.key())
        : label;
  }

  private static Layer layer(
      String name,
      String unit,
      boolean analytical,
      List<List<Traffic>> columns,
      ToDoubleFunction<Traffic> kind) {
    List<List<Double>> rates =
        IntStream.range(0, columns.get(0).size())
            .mapToObj(
                row -> columns.stream().map(column -> kind.applyAsDouble(column.get(row))).toList())
            .toList();
    double peak = rates.stream().flatMap(List::stream).max(Double::compare).orElse(0.0);
    return new Layer(name, unit, analytical, peak, rates);
  }
}
