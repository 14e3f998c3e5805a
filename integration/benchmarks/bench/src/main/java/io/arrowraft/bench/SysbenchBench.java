package io.arrowraft.bench;

import io.arrowraft.bench.targets.UpCluster;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rows.TableHandle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Compares sysbench on {@code arrowraft up} with MariaDB Galera and with PostgreSQL under quorum
 * commit. All keep three synced copies. See the README for the options.
 */
public final class SysbenchBench {
  private static final int FIRST_PORT = 32_400;
  private static final int PORTS_PER_SYSTEM = 20;

  private final Map<String, String> options;

  private SysbenchBench(Map<String, String> options) {
    this.options = options;
  }

  /** Prints the medians of the rounds: throughput, latency, and their ratios to Galera. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("arrowraft-sysbench");
    try {
      new SysbenchBench(parse(args)).run(directory);
    } finally {
      BenchmarkProcesses.delete(directory);
    }
    System.exit(0);
  }

  private static Map<String, String> parse(String[] args) {
    Map<String, String> options = new TreeMap<>();
    options.put("rows", "50000");
    options.put("clients", "16");
    options.put("warmup", "120");
    options.put(
        "workloads", "oltp_point_select,oltp_update_non_index,oltp_write_only,oltp_read_write");
    options.put("seconds", "10");
    options.put("rounds", "3");
    options.put("regions", "0");
    for (String arg : args) {
      int equals = arg.indexOf('=');
      if (!arg.startsWith("--")
          || equals < 0
          || options.replace(arg.substring(2, equals), arg.substring(equals + 1)) == null) {
        throw new IllegalArgumentException("Unknown option " + arg + "; options: " + options);
      }
    }
    return options;
  }

  private int number(String option) {
    return Integer.parseInt(options.get(option));
  }

  private void run(Path directory) throws IOException, InterruptedException {
    int rows = number("rows");
    try (UpCluster cluster = new UpCluster(directory);
        SqlProcess ours = SqlProcess.arrowraft(cluster.pdAddress(), FIRST_PORT, directory);
        SqlProcess galera =
            SqlProcess.replicated("galera", FIRST_PORT + PORTS_PER_SYSTEM, directory);
        SqlProcess postgres =
            SqlProcess.replicated("postgres", FIRST_PORT + 2 * PORTS_PER_SYSTEM, directory)) {
      List<Sysbench> systems =
          List.of(
              new Sysbench("mysql", ours.port(), rows),
              new Sysbench("mysql", galera.port(), rows),
              new Sysbench("pgsql", postgres.port(), rows));
      for (Sysbench system : systems) {
        system.prepare();
      }
      split(cluster);
      System.out.println("sysbench with " + options);
      System.out.println(
          "| Workload | Measure | Arrowraft | Galera | PostgreSQL | Arrowraft / Galera |");
      System.out.println("|---|---|---:|---:|---:|---:|");
      List<String> workloads = List.of(options.get("workloads").split(",", -1));
      for (String workload : workloads) {
        // The JIT compilers of five processes share the cores.
        systems
            .get(0)
            .run(workload, number("clients"), Math.max(1, number("warmup") / workloads.size()));
      }
      for (String workload : workloads) {
        compare(
            workload,
            "Transactions per second",
            "%,.0f",
            systems,
            system -> system.run(workload, number("clients"), number("seconds")));
        compare(
            workload,
            "Latency of one client (ms)",
            "%.2f",
            systems,
            system -> 1_000 / system.run(workload, 1, Math.max(1, number("seconds") / 3)));
      }
    }
  }

  /** Divides the rows of the tables evenly among the requested number of regions. */
  private void split(UpCluster cluster) {
    int perTable = number("regions") / Sysbench.TABLES;
    try (AsyncClient client = AsyncClient.connect(cluster.clientOptions())) {
      for (int table = 1; table <= Sysbench.TABLES; table++) {
        TableHandle handle =
            client.await(client.tables().open(SqlProcess.DATABASE + ".sbtest" + table));
        List<Bytes> starts =
            IntStream.range(0, perTable)
                .mapToObj(region -> handle.rowKey(number("rows") / perTable * region))
                .toList();
        client.await(client.split(KeySpace.TRANSACTIONAL, starts));
      }
    }
  }

  private interface Measure {
    double of(Sysbench system) throws IOException, InterruptedException;
  }

  /** Alternates between the systems, so that changes in the machine's speed affect them alike. */
  private void compare(
      String workload, String name, String format, List<Sysbench> systems, Measure measure)
      throws IOException, InterruptedException {
    double[][] columns = new double[systems.size() + 1][number("rounds")];
    for (int round = 0; round < number("rounds"); round++) {
      for (int i = 0; i < systems.size(); i++) {
        columns[i][round] = measure.of(systems.get(i));
      }
      columns[systems.size()][round] = columns[0][round] / columns[1][round];
    }
    Object[] medians =
        Arrays.stream(columns)
            .map(column -> Arrays.stream(column).sorted().toArray()[column.length / 2])
            .toArray();
    String cells =
        String.format(Locale.ROOT, (format + " | ").repeat(systems.size()) + "%.2f", medians);
    System.out.println("| `" + workload + "` | " + name + " | " + cells + " |");
  }
}
