package io.arrowraft.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the program {@code sysbench} against a server on this machine.
 *
 * @param driver {@code mysql} or {@code pgsql}
 * @param rows the rows of each table
 */
record Sysbench(String driver, int port, int rows) {
  static final int TABLES = 2;

  private static final Pattern THROUGHPUT =
      Pattern.compile("transactions: +\\d+ +\\(([\\d.]+) per sec");

  /** Creates and fills the tables {@code sbtest1} and so on, with the ids from 1. */
  void prepare() throws IOException, InterruptedException {
    execute("oltp_read_write", "--auto-inc=off", "prepare");
  }

  /** Returns the transactions per second. */
  double run(String workload, int clients, int seconds) throws IOException, InterruptedException {
    String output = execute(workload, "--threads=" + clients, "--time=" + seconds, "run");
    Matcher throughput = THROUGHPUT.matcher(output);
    if (!throughput.find()) {
      throw new IOException("sysbench reported no throughput: " + output);
    }
    return Double.parseDouble(throughput.group(1));
  }

  private String execute(String... arguments) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "sysbench",
                "--db-driver=" + driver,
                "--" + driver + "-host=127.0.0.1",
                "--" + driver + "-port=" + port,
                "--" + driver + "-user=" + (driver.equals("mysql") ? "root" : "postgres"),
                "--" + driver + "-db=" + SqlProcess.DATABASE,
                "--tables=" + TABLES,
                "--table-size=" + rows,
                "--rand-type=uniform"));
    command.addAll(List.of(arguments));
    return SqlProcess.output(command);
  }
}
