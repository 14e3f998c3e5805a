package io.arrowraft.cli.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.server.coprocessor.CoprocessorCounters;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.RowFactory;
import org.junit.jupiter.api.Test;

/** Tests how the quickstart prints a query result, with and without {@code --verbose}. */
class QuickstartOutputTest {
  private static final CoprocessorCounters.Values COUNTED =
      new CoprocessorCounters.Values(2, 1_234, 3, 2, 200, 2, 2);

  private static final QueryRun RUN =
      new QueryRun(
          List.of("flag", "sum_qty"),
          List.of(
              RowFactory.create("A", new BigDecimal("7.50")),
              RowFactory.create("none", new BigDecimal("1234.00"))),
          List.of(
              new QueryRun.ScanReport("tpch.lineitem, pushed aggregates=[SUM]", 42, 2, 1_234, 3)),
          Duration.ofMillis(56));

  @Test
  void printsResultTableAndSummaryLine() {
    assertThat(printed(false))
        .containsExactly(
            "   flag  sum_qty",
            "   -------------",
            "   A        7.50",
            "   none  1234.00",
            "",
            "   56 ms; stores scanned 1,234 rows in 2 regions and sent 3 to Spark");
  }

  @Test
  void printsDetailsWhenVerbose() {
    assertThat(printed(true))
        .anyMatch(line -> line.contains("read timestamp   42"))
        .anyMatch(line -> line.contains("pushed aggregates=[SUM]"));
  }

  @Test
  void truncatesLongResultAndPrintsNulls() {
    ResultTable table = new ResultTable(List.of("id"));
    IntStream.range(0, 25).forEach(id -> table.row(Arrays.asList((Object) null)));

    assertThat(table.lines()).hasSize(13).contains("NULL").endsWith("... 25 rows in total");
  }

  private static List<String> printed(boolean verbose) {
    StringWriter text = new StringWriter();
    new QuickstartOutput(new PrintWriter(text, true), verbose).result(RUN, COUNTED, true);
    return text.toString().lines().map(String::stripTrailing).toList();
  }
}
