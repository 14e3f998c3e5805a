package io.arrowraft.bench.olap.scale;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Prints costs by size as a Markdown table, and plots each cost on logarithmic axes. */
final class CostTable {
  private static final int PANEL_WIDTH = 280;
  private static final int PANEL_HEIGHT = 200;
  private static final int PANELS_PER_ROW = 3;

  private final String unit;
  private final List<Integer> sizes;
  private final Path plot;
  private final Map<String, List<Double>> costs = new LinkedHashMap<>();

  /** Parses {@code --UNIT=1,2,3} and {@code --plot=FILE}. */
  CostTable(String benchmark, String unit, String defaultSizes, String... args) {
    Map<String, String> options =
        new TreeMap<>(Map.of("--" + unit, defaultSizes, "--plot", benchmark + ".svg"));
    for (String arg : args) {
      String[] parts = arg.split("=", 2);
      if (parts.length < 2 || options.replace(parts[0], parts[1]) == null) {
        throw new IllegalArgumentException(
            "Unknown option " + arg + ". The options are " + options);
      }
    }
    this.unit = unit;
    this.sizes =
        Arrays.stream(options.get("--" + unit).split(",")).map(Integer::valueOf).sorted().toList();
    this.plot = Path.of(options.get("--plot"));
  }

  /** Returns the sizes to measure, in ascending order. */
  List<Integer> sizes() {
    return sizes;
  }

  /** Records a cost at the next size. */
  void add(String cost, double value) {
    costs.computeIfAbsent(cost, name -> new ArrayList<>()).add(value);
  }

  /** Discards the costs of a warm-up. */
  void clear() {
    costs.clear();
  }

  void publish() throws IOException {
    System.out.println(row("Number of " + unit, sizes));
    System.out.println("|---".repeat(sizes.size() + 1) + "|");
    StringBuilder panels = new StringBuilder();
    int index = 0;
    for (Map.Entry<String, List<Double>> cost : costs.entrySet()) {
      System.out.println(row(cost.getKey(), cost.getValue()));
      panels.append(panel(index++, cost.getKey(), cost.getValue()));
    }
    Files.writeString(
        plot,
        String.format(
            Locale.ROOT,
            """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" font-size="11" text-anchor="middle">
            <rect width="100%%" height="100%%" fill="white"/>
            %s</svg>
            """,
            PANELS_PER_ROW * PANEL_WIDTH,
            (index + PANELS_PER_ROW - 1) / PANELS_PER_ROW * PANEL_HEIGHT,
            panels));
    System.out.println("Wrote " + plot);
  }

  private static String row(String name, List<? extends Number> values) {
    return values.stream()
        .map(CostTable::format)
        .collect(Collectors.joining(" | ", "| " + name + " | ", " |"));
  }

  private static String format(Number number) {
    double value = number.doubleValue();
    return String.format(
        Locale.ROOT, value >= 10 || value == Math.rint(value) ? "%,.0f" : "%.1f", value);
  }

  /** Draws one cost. The dashed line shows growth in proportion to the size. */
  private String panel(int index, String name, List<Double> values) {
    double sizeSpan = Math.max(1e-9, Math.log((double) sizes.get(sizes.size() - 1) / sizes.get(0)));
    double[] logs = values.stream().mapToDouble(value -> Math.log(Math.max(value, 0.01))).toArray();
    double low = Arrays.stream(logs).min().orElseThrow();
    double span = Math.max(logs[0] + sizeSpan, Arrays.stream(logs).max().orElseThrow()) - low;
    StringBuilder line = new StringBuilder();
    StringBuilder marks = new StringBuilder();
    for (int i = 0; i < logs.length; i++) {
      long x = Math.round(45 + 190 * Math.log((double) sizes.get(i) / sizes.get(0)) / sizeSpan);
      long y = Math.round(150 - 110 * (logs[i] - low) / span);
      line.append(i == 0 ? "M" : "L").append(x).append(' ').append(y);
      marks.append(
          String.format(
              Locale.ROOT,
              "<circle cx='%1$d' cy='%2$d' r='3' fill='steelblue'/><text x='%1$d' y='%2$d' dy='-8'>%3$s</text><text x='%1$d' y='174'>%4$s</text>",
              x,
              y,
              format(values.get(i)),
              format(sizes.get(i))));
    }
    return String.format(
        Locale.ROOT,
        """
        <g transform="translate(%d %d)"><text x="140" y="16" font-weight="bold">%s</text>
        <path d="M15 26V160H265" fill="none" stroke="black"/><text x="140" y="189">%s</text>
        <path d="M45 %.0fl190 %.0f" stroke="gray" stroke-dasharray="4"/>
        <path d="%s" fill="none" stroke="steelblue" stroke-width="2"/>%s</g>
        """,
        index % PANELS_PER_ROW * PANEL_WIDTH,
        index / PANELS_PER_ROW * PANEL_HEIGHT,
        name,
        unit,
        150 - 110 * (logs[0] - low) / span,
        -110 * sizeSpan / span,
        line,
        marks);
  }
}
