package io.arrowraft.dashboard.heat;

import java.time.Duration;
import java.util.Arrays;

/** The periods that the heat map can show. Each has the same number of columns. */
enum HeatWindow {
  TEN_MINUTES("10m", Duration.ofMinutes(10)),
  HOUR("1h", Duration.ofHours(1)),
  SIX_HOURS("6h", Duration.ofHours(6)),
  DAY("24h", Duration.ofHours(24));

  static final int COLUMNS = 60;

  private final String label;
  private final long columnMillis;

  HeatWindow(String label, Duration length) {
    this.label = label;
    this.columnMillis = length.toMillis() / COLUMNS;
  }

  /** Returns the window with a label, or the shortest for an empty string. */
  static HeatWindow named(String label) {
    return Arrays.stream(values())
        .filter(window -> label.isEmpty() || window.label.equals(label))
        .findFirst()
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    "The parameter window must be 10m, 1h, 6h or 24h, but is '%s'."
                        .formatted(label)));
  }

  String label() {
    return label;
  }

  long columnMillis() {
    return columnMillis;
  }

  /** Returns the start of the column that contains a time. */
  long columnAt(long millis) {
    return millis - Math.floorMod(millis, columnMillis);
  }

  /** Returns the start of the first column of a map that ends at a time. */
  long startBefore(long endMillis) {
    return columnAt(endMillis - 1) - (COLUMNS - 1) * columnMillis;
  }
}
