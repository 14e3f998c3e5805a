package io.arrowraft.cli.quickstart;

import io.arrowraft.server.coprocessor.CoprocessorCounters;
import java.io.PrintWriter;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.Row;

/** Formats the quickstart's console output. */
public final class QuickstartOutput {
  private final PrintWriter out;
  private final boolean verbose;

  /**
   * @param verbose whether to print execution details with each result
   */
  public QuickstartOutput(PrintWriter out, boolean verbose) {
    this.out = out;
    this.verbose = verbose;
  }

  void section(String title) {
    out.println();
    out.println("== " + title);
    out.flush();
  }

  void line(String text, Object... values) {
    out.println("   " + text.formatted(values));
    out.flush();
  }

  void sql(String text) {
    text.strip().lines().forEach(each -> line("%s", each));
    line("");
  }

  void table(ResultTable table) {
    table.lines().forEach(each -> line("%s", each));
    line("");
  }

  /** Prints a query's result and a one-line summary of the work done by the stores. */
  void result(QueryRun run, CoprocessorCounters.Values counted, boolean pushed) {
    table(tableOf(run));
    line(
        "%,d ms; stores scanned %,d rows in %d regions and sent %,d to Spark",
        run.elapsed().toMillis(), run.rowsScanned(), run.regions(), run.rowsSent());
    if (!pushed) {
      line("FAILED: the query was not pushed down as expected; store counters: %s", counted);
    }
    if (verbose) {
      line("read timestamp   %d", run.readTimestamp());
      run.scans().forEach(this::scan);
      line(
          "store counters   %d plans, %d filtered, %d aggregated; %,d rows scanned, %,d sent",
          counted.requests(),
          counted.selectionPlans(),
          counted.aggregationPlans(),
          counted.rowsScanned(),
          counted.rowsReturned());
    }
  }

  /** Prints whether a result matches the result from Parquet. */
  void comparison(String query, QueryRun found, List<Row> expected, boolean agrees) {
    line(
        "%-4s %2d %-5s %s",
        query,
        found.rows().size(),
        found.rows().size() == 1 ? "row," : "rows,",
        agrees ? "identical" : "FAILED: results differ");
    if (!agrees) {
      line("expected: %s", expected);
      line("found:    %s", found.rows());
    }
  }

  void printNextSteps(String pdAddress, boolean passed, boolean keep) {
    section(passed ? "All results match" : "Some checks failed; see FAILED above");
    if (keep) {
      line(
          "The cluster keeps running until you press Ctrl-C. To query it from a Spark shell with"
              + " the connector jar:");
      line("");
      line("spark.read.format(\"tikv\")");
      line("  .option(\"pd.addresses\", \"%s\")", pdAddress);
      line("  .option(\"table\", \"tpch.lineitem\").load().show()");
    } else {
      line(
          "Next: `./arrowraft up --demo` starts a multi-process cluster with these tables, on which"
              + " you can run");
      line(
          "the examples in the README. `./arrowraft quickstart --keep` keeps this cluster"
              + " running.");
    }
  }

  /** Prints a scan's EXPLAIN description, one item per line. */
  private void scan(QueryRun.ScanReport scan) {
    String[] facts = scan.description().split(", (?=pushed |read timestamp=)");
    line("scan             %s", facts[0]);
    for (int i = 1; i < facts.length; i++) {
      if (facts[i].startsWith("pushed ") && !facts[i].endsWith("=[]")) {
        line("                 %s", facts[i]);
      }
    }
    line("                 %,d rows scanned, %,d sent", scan.rowsScanned(), scan.rowsSent());
  }

  private static ResultTable tableOf(QueryRun run) {
    ResultTable table = new ResultTable(run.columns());
    run.rows()
        .forEach(row -> table.row(IntStream.range(0, row.size()).mapToObj(row::get).toList()));
    return table;
  }
}
