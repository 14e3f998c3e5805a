package io.arrowraft.e2e;

import static io.arrowraft.testkit.Waiting.awaitCondition;

import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cluster of processes started by {@code ./arrowraft up}. */
public final class LocalCluster implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(180);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
  private static final Pattern PID = Pattern.compile("(pd|sql|store-\\d+): pid (\\d+).*");

  private static final Pattern SQL_PORT = Pattern.compile("sql: mysql .*--port (\\d+)");

  private final int pdPort;
  private final RunningProgram process;

  private LocalCluster(int pdPort, RunningProgram process) {
    this.pdPort = pdPort;
    this.process = process;
  }

  /** Starts a cluster on free ports and waits until it is ready. */
  static LocalCluster start(Path data, int stores, String... moreOptions) throws IOException {
    int[] ports = FreePorts.consecutive(stores + 1);
    return start(data, stores, ports[0], ports[1], moreOptions);
  }

  /** Starts a cluster that has an SQL server, and waits until both are ready. */
  public static LocalCluster startWithSql(Path data, int stores, String... moreOptions)
      throws IOException {
    List<String> options = new ArrayList<>(List.of(moreOptions));
    options.add("--sql-port=" + FreePorts.consecutive(3)[0]);
    LocalCluster cluster = start(data, stores, options.toArray(String[]::new));
    try {
      cluster.sqlPort();
      return cluster;
    } catch (RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  /** Waits for the printed {@code mysql} command, and returns its port. */
  public int sqlPort() {
    await(START_TIMEOUT, () -> SQL_PORT.matcher(output()).find());
    return Integer.parseInt(
        SQL_PORT.matcher(output()).results().findFirst().orElseThrow().group(1));
  }

  /**
   * Starts a cluster on the given ports, for example to restart it, and waits until it is ready.
   */
  public static LocalCluster start(
      Path data, int stores, int pdPort, int storePort, String... moreOptions) throws IOException {
    LocalCluster cluster = launch(data, stores, pdPort, storePort, moreOptions);
    cluster.awaitReady();
    return cluster;
  }

  /** Waits until the cluster is ready. */
  void awaitReady() {
    process.awaitLine(line -> line.startsWith("ready: pd " + pdAddress()), START_TIMEOUT);
  }

  /** Starts a cluster without waiting for it to become ready. */
  static LocalCluster launch(
      Path data, int stores, int pdPort, int storePort, String... moreOptions) throws IOException {
    List<String> options =
        new ArrayList<>(
            List.of("--stores=" + stores, "--store-port=" + storePort, "--data=" + data));
    options.addAll(List.of(moreOptions));
    return launchIn(Path.of(""), pdPort, options.toArray(String[]::new));
  }

  /** Starts a cluster in a working directory with only the given options, without waiting. */
  static LocalCluster launchIn(Path folder, int pdPort, String... options) throws IOException {
    List<String> command =
        new ArrayList<>(List.of(SourceTree.launcher().toString(), "up", "--pd-port=" + pdPort));
    command.addAll(List.of(options));
    if (command.stream().noneMatch(option -> option.startsWith("--sql-port"))) {
      command.add("--no-sql");
    }
    return launch(folder, pdPort, command);
  }

  /** Starts a cluster with an arbitrary command, without waiting. */
  static LocalCluster launch(Path folder, int pdPort, List<String> command) {
    return new LocalCluster(
        pdPort, Program.of(command).in(folder).withTimeout(STOP_TIMEOUT).start());
  }

  public String pdAddress() {
    return "127.0.0.1:" + pdPort;
  }

  /** Returns the most recently printed process id of {@code pd} or {@code store-N}. */
  long pid(String name) {
    return Optional.ofNullable(pids().get(name))
        .orElseThrow(
            () ->
                new IllegalStateException(
                    "no process id was printed for " + name + ": " + output()));
  }

  /** Kills a process with SIGKILL. */
  void kill(String name) {
    ProcessHandle.of(pid(name)).ifPresent(ProcessHandle::destroyForcibly);
  }

  /**
   * Kills the next child process whose id has not been printed yet, which is one that is still
   * starting.
   */
  void killNextThatStarts(Duration timeout) {
    await(
        timeout,
        () ->
            process
                .handle()
                .children()
                .filter(child -> !isAnnounced(child.pid()))
                .findFirst()
                .map(ProcessHandle::destroyForcibly)
                .orElse(false));
  }

  private boolean isAnnounced(long pid) {
    return pids().containsValue(pid);
  }

  private Map<String, Long> pids() {
    Map<String, Long> pids = new TreeMap<>();
    for (String line : process.lines()) {
      Matcher announced = PID.matcher(line);
      if (announced.matches()) {
        pids.put(announced.group(1), Long.parseLong(announced.group(2)));
      }
    }
    return pids;
  }

  /**
   * Waits until the supervisor has announced a process for {@code name} other than {@code oldPid}.
   */
  void awaitRestart(String name, long oldPid, Duration timeout) {
    await(timeout, () -> pid(name) != oldPid);
  }

  /** Kills the launched process itself with SIGKILL. */
  void kill() {
    process.kill();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  int exitCode() {
    return process.awaitExit().exitCode();
  }

  String output() {
    return String.join("\n", process.lines());
  }

  /** Waits for a condition, and reports the cluster's output on a timeout. */
  void await(Duration timeout, Supplier<Boolean> condition) {
    awaitCondition(
        "a condition of the cluster",
        timeout,
        () -> condition.get() ? Optional.empty() : Optional.of(output()));
  }

  /** Stops the cluster gracefully, as Ctrl-C does, and waits for it to exit. */
  void stop() {
    process.terminate();
  }

  @Override
  public void close() {
    try (process) {
      process.handle().destroy();
      process.exitsWithin(STOP_TIMEOUT);
    }
  }
}
