package io.arrowraft.dashboard.page;

import java.util.List;

/**
 * A line chart over time, drawn by {@code @template.chart(chart)}.
 *
 * @param unit {@code count}, {@code bytes} or {@code millis}
 * @param seconds the time of each point, in seconds since the epoch
 */
public record TimeChart(String title, String unit, List<Long> seconds, List<Line> lines) {
  /** One line, with a value for each point; null leaves a gap. */
  public record Line(String name, List<Double> values) {}
}
