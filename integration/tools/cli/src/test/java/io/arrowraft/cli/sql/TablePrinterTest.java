package io.arrowraft.cli.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VarCharVector;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TablePrinterTest {
  private final BufferAllocator allocator = new RootAllocator();
  private final IntVector numbers = new IntVector("number", allocator);
  private final VarCharVector strings = new VarCharVector("s", allocator);
  private final StringWriter output = new StringWriter();
  private final TablePrinter printer =
      new TablePrinter(List.of(numbers.getField(), strings.getField()), new PrintWriter(output));

  @AfterEach
  void close() {
    numbers.close();
    strings.close();
    allocator.close();
  }

  private void print(int number, String string) {
    numbers.setSafe(0, number);
    strings.allocateNew(64, 1);
    if (string != null) {
      strings.setSafe(0, string.getBytes(UTF_8));
    }
    printer.print(List.of(numbers, strings), 0);
  }

  @Test
  void alignsWideCharactersAndLinesAndEscapesControlCharacters() {
    print(1, "日本語");
    print(-20, null);
    print(3, "a\n\u001b[0m");
    printer.finish();
    assertThat(output.toString())
        .isEqualTo(
            """
            +--------+---------+
            | number | s       |
            +--------+---------+
            |      1 | 日本語  |
            |    -20 | NULL    |
            |      3 | a       |
            |        | \\x1B[0m |
            +--------+---------+
            """);
  }

  @Test
  void printsBlocksBeforeTheEndAndRepeatsTheHeaderOnlyIfAColumnGrows() {
    for (int row = 0; row < 2 * TablePrinter.BLOCK_ROWS; row++) {
      print(row, "a");
    }
    assertThat(output.toString().lines()).hasSize(3 + 2 * TablePrinter.BLOCK_ROWS);
    print(0, "abc");
    printer.finish();
    assertThat(output.toString())
        .endsWith(
            """
            |   1999 | a |
            +--------+-----+
            | number | s   |
            +--------+-----+
            |      0 | abc |
            +--------+-----+
            """);
  }
}
