package io.arrowraft.cli.sql;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * Prints an aligned table in blocks of rows, so that a result of any size needs little memory. If a
 * block needs wider columns than those before it, the header is repeated.
 */
final class TablePrinter implements ResultPrinter {
  static final int BLOCK_ROWS = 1_000;
  private static final int BLOCK_CHARACTERS = 4 << 20;

  private final List<Field> columns;
  private final PrintWriter out;
  private final String[][] header;
  private final int[] widths;

  /** The rows that are not yet printed. A row consists of cells, and a cell of lines. */
  private final List<String[][]> block = new ArrayList<>();

  private long blockCharacters;

  /** The horizontal line of the rows printed so far, or null if there are none. */
  private String rule;

  TablePrinter(List<Field> columns, PrintWriter out) {
    this.columns = columns;
    this.out = out;
    this.widths = new int[columns.size()];
    this.header = measure(columns.stream().map(Field::getName));
  }

  private String[][] measure(Stream<String> values) {
    String[][] cells =
        values.map(value -> TerminalText.escape(value).split("\n", -1)).toArray(String[][]::new);
    for (int i = 0; i < cells.length; i++) {
      for (String line : cells[i]) {
        widths[i] = Math.max(widths[i], TerminalText.width(line));
        blockCharacters += line.length();
      }
    }
    return cells;
  }

  @Override
  public void print(List<FieldVector> vectors, int row) {
    block.add(measure(vectors.stream().map(vector -> ArrowText.text(vector, row))));
    if (block.size() == BLOCK_ROWS || blockCharacters > BLOCK_CHARACTERS) {
      printBlock();
    }
  }

  @Override
  public void finish() {
    boolean empty = rule == null && block.isEmpty();
    printBlock();
    if (!empty) {
      out.println(rule);
    }
  }

  private void printBlock() {
    StringBuilder needed = new StringBuilder("+");
    Arrays.stream(widths).forEach(width -> needed.append("-".repeat(width + 2)).append('+'));
    if (rule == null || !rule.contentEquals(needed)) {
      rule = needed.toString();
      out.println(rule);
      printRow(header, false);
      out.println(rule);
    }
    block.forEach(row -> printRow(row, true));
    block.clear();
    blockCharacters = 0;
  }

  private void printRow(String[][] cells, boolean alignNumbers) {
    int height = Stream.of(cells).mapToInt(cell -> cell.length).max().orElse(0);
    for (int line = 0; line < height; line++) {
      StringBuilder text = new StringBuilder("|");
      for (int i = 0; i < cells.length; i++) {
        String value = line < cells[i].length ? cells[i][line] : "";
        boolean right = alignNumbers && ArrowText.isNumber(columns.get(i));
        text.append(' ').append(TerminalText.pad(value, widths[i], right)).append(" |");
      }
      out.println(text);
    }
  }
}
