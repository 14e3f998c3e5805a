package io.arrowraft.bench.olap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Runs <a href="https://github.com/pingcap/go-tpc">go-tpc</a>, PingCAP's driver for TPC-C and
 * CH-benCHmark, which is built with the Go toolchain. The driver exits with status 0 even if it
 * fails, so this class checks its output.
 */
final class GoTpc {
  private static final String MODULE = "github.com/pingcap/go-tpc";
  private static final String VERSION = "@v1.0.12";
  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final int QUERIES = 22;

  /** TPC-C defines 12 conditions, but number 11 holds only before the first delivery. */
  static final int CONDITIONS = 11;

  /** The outcome of a run of transactions. */
  record Throughput(double tpmC, long transactions, long deadlocks, double newOrderP90Millis) {
    /** Parses the output of a run, and fails on any error other than a deadlock. */
    static Throughput parse(String output) {
      List<String> errors = output.lines().filter(line -> line.contains("failed")).toList();
      for (String error : errors) {
        if (!error.contains("eadlock")) {
          throw new IllegalStateException("A transaction failed: " + error);
        }
      }
      return new Throughput(
          Double.parseDouble(first("tpmC: ([\\d.]+)", output)),
          matches("\\[Summary\\] \\w+(?<!_ERR) +- .*Count: (\\d+)", output).stream()
              .mapToLong(count -> Long.parseLong(count.group(1)))
              .sum(),
          errors.size(),
          Double.parseDouble(first("\\[Summary\\] NEW_ORDER - .*90th\\(ms\\): ([\\d.]+)", output)));
    }
  }

  /** Terminals that run transactions, without keying or think times, until they are stopped. */
  record Terminals(Process process, Path log) implements AutoCloseable {
    /** Lets the running transactions complete, and returns the result. */
    Throughput stop() throws IOException, InterruptedException {
      process.destroy();
      return Throughput.parse(await(process, log));
    }

    @Override
    public void close() {
      process.destroyForcibly();
    }
  }

  private final Path directory;
  private final Path sources;
  private final int warehouses;

  /** Downloads and builds the driver into a directory, which also receives its logs. */
  GoTpc(Path directory, int warehouses) throws IOException, InterruptedException {
    this.directory = directory;
    this.warehouses = warehouses;
    run(List.of("go", "install", MODULE + "/cmd/go-tpc" + VERSION));
    String module = run(List.of("go", "mod", "download", "-json", MODULE + VERSION));
    this.sources = Path.of(first("\"Dir\": \"(.*)\"", module));
  }

  /** Returns the analytical queries by number, from the driver's sources. */
  SortedMap<Integer, String> queries() throws IOException {
    SortedMap<Integer, String> queries = new TreeMap<>();
    String source = Files.readString(sources.resolve("ch/query.go"));
    for (MatchResult query : matches("q(\\d+) = `([^`;]*)", source)) {
      queries.put(Integer.valueOf(query.group(1)), query.group(2));
    }
    if (queries.size() != QUERIES) {
      throw new IOException("Found only the queries " + queries.keySet() + " in " + sources);
    }
    return queries;
  }

  /** Returns the statement that creates the view of Q15 in a Spark session. */
  String temporaryView() throws IOException {
    String source = Files.readString(sources.resolve("ch/workload.go"));
    return "create temporary " + first("create (view revenue1[^;]*)", source);
  }

  /** Creates and fills all tables, with new random data. */
  void load(List<String> connection) throws IOException, InterruptedException {
    requireSuccess(
        run(
            command(
                connection, "tpcc", "prepare", "--threads=4", "--no-check", "--retry-count=0")));
    requireSuccess(run(command(connection, "ch", "prepare")));
  }

  /** Runs transactions for a number of seconds. */
  Throughput transactions(List<String> connection, int terminals, int seconds)
      throws IOException, InterruptedException {
    return Throughput.parse(run(terminals(connection, terminals, seconds)));
  }

  /** Starts transactions that run until they are stopped. */
  Terminals startTransactions(List<String> connection, int terminals) throws IOException {
    Path log = Files.createTempFile(directory, "go-tpc", ".log");
    return new Terminals(start(terminals(connection, terminals, Integer.MAX_VALUE), log), log);
  }

  private List<String> terminals(List<String> connection, int terminals, int seconds) {
    return command(
        connection,
        "tpcc",
        "run",
        "--threads=" + terminals,
        "--time=" + seconds + "s",
        "--ignore-error");
  }

  /** Fails unless the consistency conditions of TPC-C hold. */
  void check(List<String> connection) throws IOException, InterruptedException {
    String output = run(command(connection, "tpcc", "check"));
    requireSuccess(output);
    if (matches("begin to check", output).size() != CONDITIONS * warehouses) {
      throw new IllegalStateException("go-tpc did not check all conditions: " + output);
    }
  }

  private static void requireSuccess(String output) {
    if (output.contains("failed")) {
      throw new IllegalStateException("go-tpc failed: " + output);
    }
  }

  private List<String> command(List<String> connection, String... arguments) {
    List<String> command = new ArrayList<>(List.of(directory.resolve("go-tpc").toString()));
    command.addAll(List.of(arguments));
    command.addAll(List.of("--warehouses=" + warehouses, "--interval=24h"));
    command.addAll(connection);
    return command;
  }

  private String run(List<String> command) throws IOException, InterruptedException {
    Path log = Files.createTempFile(directory, "go-tpc", ".log");
    return await(start(command, log), log);
  }

  private Process start(List<String> command, Path log) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().put("GOBIN", directory.toString());
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    return process;
  }

  private static String await(Process process, Path log) throws IOException, InterruptedException {
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException("go-tpc failed or timed out: " + Files.readString(log));
    }
    return Files.readString(log);
  }

  private static List<MatchResult> matches(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().toList();
  }

  private static String first(String pattern, String text) {
    return matches(pattern, text).stream()
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("Expected " + pattern + " in: " + text))
        .group(1);
  }
}
