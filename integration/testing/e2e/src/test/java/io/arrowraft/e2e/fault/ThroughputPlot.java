package io.arrowraft.e2e.fault;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Draws the commits per second of each zone as stacked areas, and the faults as bands. */
final class ThroughputPlot {
  private static final int BUCKET_SECONDS = 2;
  private static final double NANOS = 1e9;
  private static final int LEFT = 60;
  private static final int TOP = 150;
  private static final int WIDTH = 1120;
  private static final int HEIGHT = 260;
  private static final List<String> ZONE_COLORS = List.of("#1f4e79", "#3f86c1", "#9cc3e4");

  /** In the order of {@link Nemesis.Kind}. */
  private static final List<String> FAULT_COLORS =
      List.of("#e69f00", "#009e73", "#d55e00", "#cc79a7");

  private final StringBuilder svg = new StringBuilder();
  private final long start;
  private final double seconds;

  private ThroughputPlot(long start, long end) {
    this.start = start;
    this.seconds = (end - start) / NANOS;
  }

  /**
   * Returns an SVG document. All times are values of {@code System.nanoTime}.
   *
   * @param commits the times of the commits through each zone's SQL server
   */
  static String draw(long start, long end, List<List<Long>> commits, List<Nemesis.Period> faults) {
    ThroughputPlot plot = new ThroughputPlot(start, end);
    plot.add(
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' font-family='sans-serif' font-size='13'>",
        LEFT + WIDTH + 20, TOP + HEIGHT + 50);
    plot.add("<rect width='100%%' height='100%%' fill='white'/>");
    faults.forEach(plot::drawFault);
    plot.drawCommits(commits);
    plot.add("</svg>");
    return plot.svg.toString();
  }

  private void drawFault(Nemesis.Period fault) {
    double from = x((fault.start() - start) / NANOS);
    double to = x((fault.end() - start) / NANOS);
    add(
        "<rect x='%.1f' y='%d' width='%.1f' height='%d' fill='%s' opacity='0.3'/>",
        from, TOP, to - from, HEIGHT, FAULT_COLORS.get(fault.kind().ordinal()));
    add(
        "<text transform='translate(%.1f %d) rotate(-90)'>%s</text>",
        (from + to) / 2 + 4, TOP - 5, fault.name());
  }

  private void drawCommits(List<List<Long>> commits) {
    double[] rates = new double[(int) seconds / BUCKET_SECONDS];
    List<double[]> stacked = new ArrayList<>();
    for (List<Long> times : commits) {
      for (long time : times) {
        int bucket = (int) Math.floor((time - start) / NANOS / BUCKET_SECONDS);
        if (bucket >= 0 && bucket < rates.length) {
          rates[bucket] += 1.0 / BUCKET_SECONDS;
        }
      }
      stacked.add(rates.clone());
    }
    int step = 25 * (1 + (int) Arrays.stream(rates).max().orElse(0) / 100);
    double scale = HEIGHT / (4.0 * step);
    int bottom = TOP + HEIGHT;
    for (int zone = stacked.size() - 1; zone >= 0; zone--) {
      svg.append("<polygon points='");
      for (int i = 0; i < rates.length; i++) {
        svg.append(Math.round(x((i + 0.5) * BUCKET_SECONDS))).append(',');
        svg.append(Math.round(bottom - stacked.get(zone)[i] * scale)).append(' ');
      }
      String color = ZONE_COLORS.get(zone);
      add("%d,%d %d,%d' fill='%s'/>", LEFT + WIDTH, bottom, LEFT, bottom, color);
      int legend = LEFT + 170 * zone;
      add("<rect x='%d' y='%d' width='12' height='12' fill='%s'/>", legend, bottom + 29, color);
      label(legend + 16, bottom + 40, "start", "SQL server of zone " + FaultCluster.zone(zone + 1));
    }
    for (int rate = 0; rate <= 4 * step; rate += step) {
      label(LEFT - 6, bottom - rate * scale + 4, "end", Integer.toString(rate));
    }
    for (int minute = 0; minute * 60 <= seconds; minute++) {
      label(x(minute * 60.0), bottom + 16, "middle", Integer.toString(minute));
    }
    label(LEFT + WIDTH, bottom + 40, "end", "Minutes");
    add("<text transform='translate(16 %d) rotate(-90)'>Commits per second</text>", bottom - 65);
  }

  private double x(double second) {
    return LEFT + WIDTH * second / seconds;
  }

  private void label(double x, double y, String anchor, String text) {
    add("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, text);
  }

  private void add(String format, Object... values) {
    svg.append(String.format(Locale.ROOT, format, values)).append('\n');
  }
}
