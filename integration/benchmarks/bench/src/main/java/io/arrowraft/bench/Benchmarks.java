package io.arrowraft.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the benchmark named on the command line, or all of them sequentially. Each benchmark has its
 * own main method and options, and runs in a fresh JVM.
 */
public final class Benchmarks {
  private static final String ALL = "all";

  /** Runs only when named explicitly, because it needs programs that may not be installed. */
  private static final String SYSBENCH = "sysbench";

  /** The timeout for one benchmark. The longest take a few minutes. */
  private static final Duration TIMEOUT = Duration.ofHours(1);

  /**
   * These run only when named explicitly, because they take longer than all others together: hours
   * at scale factor 10.
   */
  private static final Map<String, String> WITH_SPARK =
      new TreeMap<>(
          Map.ofEntries(
              Map.entry("olap", "OlapBench"),
              Map.entry("tpcds", "TpcdsBench"),
              Map.entry("first-query", "FirstQueryBench"),
              Map.entry("ch", "ChBench"),
              Map.entry("sql-olap", "SqlOlapBench"),
              Map.entry("scale", "scale.ScaleBench"),
              Map.entry("scale-pd", "scale.PlacementBench"),
              Map.entry("scale-planning", "scale.PlanningBench"),
              Map.entry("scale-executors", "scale.ExecutorsBench")));

  private static final Duration OLAP_TIMEOUT = Duration.ofHours(12);

  private Benchmarks() {}

  private static Map<String, Class<?>> byName() {
    Map<String, Class<?>> benchmarks = new LinkedHashMap<>();
    benchmarks.put("raw", RawKvBench.class);
    benchmarks.put("overload", OverloadBench.class);
    return benchmarks;
  }

  /**
   * @param args the name of a benchmark, followed by its options. No arguments, or {@code all},
   *     runs every benchmark with its defaults
   */
  public static void main(String[] args) throws IOException, InterruptedException {
    Map<String, Class<?>> benchmarks = byName();
    String name = args.length == 0 ? ALL : args[0];
    int status = 0;
    if (name.equals(ALL)) {
      for (Map.Entry<String, Class<?>> each : benchmarks.entrySet()) {
        System.out.println("== " + each.getKey());
        status |= run(each.getValue());
      }
    } else if (WITH_SPARK.containsKey(name)) {
      status = withSpark(WITH_SPARK.get(name), Arrays.copyOfRange(args, 1, args.length));
    } else if (name.equals(SYSBENCH)) {
      status = run(SysbenchBench.class, Arrays.copyOfRange(args, 1, args.length));
    } else if (benchmarks.containsKey(name)) {
      status = run(benchmarks.get(name), Arrays.copyOfRange(args, 1, args.length));
    } else {
      System.err.println(
          "Unknown benchmark "
              + name
              + ". Available benchmarks: "
              + benchmarks.keySet()
              + ", "
              + WITH_SPARK.keySet()
              + ", "
              + SYSBENCH
              + " and "
              + ALL);
      status = 2;
    }
    System.exit(status);
  }

  private static int run(Class<?> benchmark, String... options)
      throws IOException, InterruptedException {
    return run(BenchmarkProcesses.launcher(benchmark, options), TIMEOUT);
  }

  /**
   * Runs a benchmark from a separate module, which keeps Spark's libraries off the other
   * benchmarks' class path.
   */
  private static int withSpark(String main, String... options)
      throws IOException, InterruptedException {
    Path built = BenchmarkProcesses.jarDirectory().resolve("../../bench-olap/target").normalize();
    Path dependencies = built.resolve("dependencies.txt");
    if (!Files.exists(dependencies)) {
      System.err.println(
          dependencies
              + " does not exist. Run mvn -Pbenchmarks -pl integration/benchmarks/bench-olap -am"
              + " package -DskipTests");
      return 2;
    }
    String classPath = built.resolve("classes") + ":" + Files.readString(dependencies).strip();
    return run(
        BenchmarkProcesses.jvm("4g", classPath, "io.arrowraft.bench.olap." + main, options),
        OLAP_TIMEOUT);
  }

  private static int run(ProcessBuilder benchmark, Duration timeout)
      throws IOException, InterruptedException {
    Process process = benchmark.inheritIO().start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    CompletableFuture<Void> guard = BenchmarkProcesses.killAfter(timeout, process);
    try {
      return process.waitFor();
    } finally {
      guard.complete(null);
    }
  }
}
