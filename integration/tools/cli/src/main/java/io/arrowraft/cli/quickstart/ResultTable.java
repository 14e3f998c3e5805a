package io.arrowraft.cli.quickstart;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Formats result rows as a text table with a header, right-aligned numbers and a limited number of
 * rows.
 */
final class ResultTable {
  private static final int ROWS_SHOWN = 10;
  private static final String GAP = "  ";

  private final List<String> columns;
  private final List<List<Object>> rows = new ArrayList<>();

  ResultTable(List<String> columns) {
    this.columns = List.copyOf(columns);
  }

  /** Adds a row, whose values may be null. */
  ResultTable row(List<?> values) {
    if (values.size() != columns.size()) {
      throw new IllegalArgumentException(
          "The values " + values + " do not match the columns " + columns);
    }
    rows.add(new ArrayList<>(values));
    return this;
  }

  List<String> lines() {
    List<List<Object>> shown = rows.subList(0, Math.min(ROWS_SHOWN, rows.size()));
    int[] widths =
        IntStream.range(0, columns.size())
            .map(
                column ->
                    shown.stream()
                        .mapToInt(row -> text(row.get(column)).length())
                        .reduce(columns.get(column).length(), Math::max))
            .toArray();
    List<String> lines = new ArrayList<>();
    lines.add(line(shown, columns, widths));
    lines.add("-".repeat(lines.get(0).length()));
    shown.forEach(row -> lines.add(line(shown, row, widths)));
    if (rows.size() > shown.size()) {
      lines.add("... %d rows in total".formatted(rows.size()));
    }
    return lines;
  }

  private static String line(List<List<Object>> shown, List<?> cells, int[] widths) {
    StringBuilder line = new StringBuilder();
    for (int column = 0; column < widths.length; column++) {
      int at = column;
      boolean number = shown.stream().allMatch(row -> row.get(at) instanceof Number);
      String text = text(cells.get(column));
      String padding = " ".repeat(widths[column] - text.length());
      line.append(column == 0 ? "" : GAP).append(number ? padding + text : text + padding);
    }
    return line.toString();
  }

  private static String text(Object value) {
    return value == null ? "NULL" : value.toString();
  }
}
