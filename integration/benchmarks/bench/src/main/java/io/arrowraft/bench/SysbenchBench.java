package io.arrowraft.bench;

import io.arrowraft.bench.targets.ArrowraftTarget;
import io.arrowraft.client.Database;
import io.arrowraft.embedded.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Compares sysbench on the SQL server with the same operations through the Java API, and with
 * sysbench on MariaDB. Three stores and the Java client run in this process. Options: {@code
 * --rows=100000 --clients=16 --warmup=90 --seconds=10 --rounds=3 --workloads=oltp_point_select,...
 * --launcher=./arrowraft}.
 */
public final class SysbenchBench {
  private static final String NAMESPACE = "sbtest";

  private final Map<String, String> options;

  private SysbenchBench(Map<String, String> options) {
    this.options = options;
  }

  /** Prints the median throughput of each system, and the median ratios of the rounds. */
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
    options.put("rows", "100000");
    options.put("clients", "16");
    options.put("warmup", "90");
    options.put(
        "workloads", "oltp_point_select,oltp_update_non_index,oltp_write_only,oltp_read_write");
    options.put("seconds", "10");
    options.put("rounds", "3");
    options.put("launcher", "./arrowraft");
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
    try (EmbeddedCluster cluster = ArrowraftTarget.cluster(directory.resolve("cluster"), 1);
        Database database = cluster.connect();
        SqlProcess server =
            SqlProcess.arrowraft(options.get("launcher"), cluster.pdAddress(), directory);
        SqlProcess mariaDb = SqlProcess.mariaDb(directory)) {
      Sysbench sql = prepare(server);
      Sysbench reference = prepare(mariaDb);
      SysbenchTransactions api =
          new SysbenchTransactions(database, NAMESPACE + ".sbtest1", number("rows"));
      System.out.println("transactions per second with " + options);
      System.out.printf(
          "%-22s %9s %9s %9s %12s %12s%n",
          "workload", "SQL", "Java API", "MariaDB", "SQL/Java", "SQL/MariaDB");
      Map<String, ClosedLoop.Operation> known = api.byWorkload();
      for (String workload : options.get("workloads").split(",", -1)) {
        if (!known.containsKey(workload)) {
          throw new IllegalArgumentException(
              "Unknown workload " + workload + "; workloads: " + known.keySet());
        }
        compare(workload, sql, known.get(workload), reference);
      }
    }
  }

  private Sysbench prepare(SqlProcess server) throws IOException, InterruptedException {
    server.execute("CREATE DATABASE " + NAMESPACE);
    Sysbench sysbench = new Sysbench(server.port(), NAMESPACE, number("rows"), number("clients"));
    sysbench.prepare();
    return sysbench;
  }

  /** Alternates between the systems, so that background work affects them alike. */
  private void compare(String workload, Sysbench sql, ClosedLoop.Operation api, Sysbench mariaDb)
      throws IOException, InterruptedException {
    int seconds = number("seconds");
    int warmUp = number("warmup");
    if (warmUp > 0) {
      // On two busy cores, the SQL server's JIT compiler needs more than a minute. The Java API
      // then
      // finds the stores warm, and its loop itself waits until the compiler is idle.
      sql.run(workload, warmUp);
      javaApi(api, Math.min(warmUp, seconds), 1);
      mariaDb.run(workload, Math.min(warmUp, seconds));
    }
    List<Round> rounds = new ArrayList<>();
    for (int i = 0; i < number("rounds"); i++) {
      rounds.add(
          new Round(
              sql.run(workload, seconds),
              javaApi(api, 0, seconds),
              mariaDb.run(workload, seconds)));
    }
    System.out.printf(
        Locale.ROOT,
        "%-22s %9.0f %9.0f %9.0f %12.2f %12.2f%n",
        workload,
        median(rounds, Round::sql),
        median(rounds, Round::javaApi),
        median(rounds, Round::mariaDb),
        median(rounds, round -> round.sql() / round.javaApi()),
        median(rounds, round -> round.sql() / round.mariaDb()));
  }

  private record Round(double sql, double javaApi, double mariaDb) {}

  private double javaApi(ClosedLoop.Operation operation, int warmUpSeconds, int seconds)
      throws InterruptedException {
    return ClosedLoop.run(
            "api", number("clients"), warmUpSeconds * 1_000L, seconds * 1_000L, () -> -1, operation)
        .perSecond();
  }

  private static double median(List<Round> rounds, ToDoubleFunction<Round> value) {
    return rounds.stream().mapToDouble(value).sorted().toArray()[rounds.size() / 2];
  }
}
