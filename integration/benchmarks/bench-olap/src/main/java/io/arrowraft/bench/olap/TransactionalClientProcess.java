package io.arrowraft.bench.olap;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.tpch.TpchTables;
import io.trino.tpch.TpchTable;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Closed-loop transactional clients that transfer tax between the rows that the queries read. They
 * run in a separate process, so that they do not share CPUs or a garbage collector with Spark.
 */
final class TransactionalClientProcess implements AutoCloseable {
  private static final String RATE = "rate ";

  private final Process process;
  private final PrintWriter orders;
  private final BufferedReader responses;

  TransactionalClientProcess(String pdAddress, double scale) throws IOException {
    process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                TransactionalClientProcess.class.getName(),
                pdAddress,
                Long.toString(TpchTables.expectedRows(TpchTable.ORDERS, scale)))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    orders = new PrintWriter(process.getOutputStream(), true, StandardCharsets.UTF_8);
    responses = process.inputReader(StandardCharsets.UTF_8);
  }

  void begin(int clients, int seconds) {
    orders.println(clients + " " + seconds);
  }

  /**
   * Waits for the run started by {@link #begin} to finish, and returns its transactions per second.
   */
  double awaitRate() {
    return responses
        .lines()
        .filter(line -> line.startsWith(RATE))
        .map(line -> Double.parseDouble(line.substring(RATE.length())))
        .findFirst()
        .orElseThrow(
            () -> new IllegalStateException("The process of the transactional clients has exited"));
  }

  @Override
  public void close() {
    process.destroy();
  }

  /** The entry point of the child process, which exits when its standard input is closed. */
  public static void main(String[] args) throws InterruptedException {
    long orders = Long.parseLong(args[1]);
    try (AsyncClient client = AsyncClient.connect(ClientOptions.of(args[0]))) {
      TableHandle lineitem = client.await(client.tables().open(TpchTables.NAMESPACE + ".lineitem"));
      Runnable transfer =
          () -> TaxTransfers.transfer(client, lineitem, anyLine(orders), anyLine(orders));
      for (Scanner input = new Scanner(System.in, StandardCharsets.UTF_8); input.hasNextInt(); ) {
        System.out.println(
            RATE
                + ClosedLoopClients.perSecond(
                    input.nextInt(), Duration.ofSeconds(input.nextInt()), transfer));
      }
    }
  }

  /**
   * Returns the key of a random order's first line item. TPC-H uses the first 8 of every 32 order
   * keys, and every order has a line 1.
   */
  private static List<Object> anyLine(long orders) {
    long order = ThreadLocalRandom.current().nextLong(1, orders + 1);
    return List.of(order / 8 * 32 + order % 8, 1);
  }
}
