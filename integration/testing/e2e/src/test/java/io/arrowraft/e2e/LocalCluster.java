package io.arrowraft.e2e;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** A cluster of processes started by {@code ./arrowraft up}. */
public final class LocalCluster implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(180);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
  private static final int PORTS_BEGIN = 10_000;
  private static final int PORTS_END = 32_000;
  private static final Pattern PID = Pattern.compile("(pd|sql|store-\\d+): pid (\\d+).*");

  private static final Pattern SQL_PORT = Pattern.compile("sql: mysql .*--port (\\d+)");

  private static boolean hasClassArchive;

  private final int pdPort;
  private final Process process;
  private final List<String> output = new ArrayList<>();
  private final Map<String, Long> pids = new TreeMap<>();

  private LocalCluster(int pdPort, Process process) {
    this.pdPort = pdPort;
    this.process = process;
  }

  /** Starts a cluster on free ports and waits until it is ready. */
  static LocalCluster start(Path data, int stores, String... moreOptions) throws IOException {
    int[] ports = freePorts(stores + 1);
    return start(data, stores, ports[0], ports[1], moreOptions);
  }

  /** Starts a cluster that has an SQL server, and waits until both are ready. */
  public static LocalCluster startWithSql(Path data, int stores, String... moreOptions)
      throws IOException {
    List<String> options = new ArrayList<>(List.of(moreOptions));
    options.add("--sql-port=" + freePorts(3)[0]);
    LocalCluster cluster = start(data, stores, options.toArray(String[]::new));
    try {
      cluster.sqlPort();
      return cluster;
    } catch (IllegalStateException failure) {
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
    await(START_TIMEOUT, () -> hasPrinted("ready: pd 127.0.0.1:" + pdPort) || !process.isAlive());
    if (!process.isAlive()) {
      throw new IllegalStateException("the cluster did not start: " + output());
    }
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
        new ArrayList<>(List.of(launcher().toString(), "up", "--pd-port=" + pdPort));
    command.addAll(List.of(options));
    if (command.stream().noneMatch(option -> option.startsWith("--sql-port"))) {
      command.add("--no-sql");
    }
    return launch(folder, pdPort, command);
  }

  /** Starts a cluster with an arbitrary command, without waiting. */
  static LocalCluster launch(Path folder, int pdPort, List<String> command) throws IOException {
    LocalCluster cluster =
        new LocalCluster(
            pdPort,
            new ProcessBuilder(command)
                .directory(folder.toAbsolutePath().toFile())
                .redirectErrorStream(true)
                .start());
    Thread reader = new Thread(cluster::readOutput, "cluster-output");
    reader.setDaemon(true);
    reader.start();
    return cluster;
  }

  /** Returns the launcher of this source tree, with its class archive ready. */
  public static synchronized Path launcher() {
    Path home = Path.of(System.getProperty("arrowraft.home"));
    Path launcher = home.resolve("arrowraft");
    if (!hasClassArchive) {
      // Otherwise, the first server would create the archive within the timeout of its start.
      Program.run(home.resolve("integration/tools/cli/target"), launcher, "pd", "--help");
      hasClassArchive = true;
    }
    return launcher;
  }

  /**
   * Returns consecutive ports that are currently free; the first is for the placement driver. They
   * are below the ephemeral range, because an outgoing connection could otherwise take the port of
   * a process that is about to start or restart.
   */
  public static int[] freePorts(int count) throws IOException {
    for (int attempt = 0; attempt < 200; attempt++) {
      int base = ThreadLocalRandom.current().nextInt(PORTS_BEGIN, PORTS_END - count);
      if (areFree(base, count)) {
        return IntStream.range(base, base + count).toArray();
      }
    }
    throw new IllegalStateException("cannot find " + count + " consecutive free ports");
  }

  private static boolean areFree(int base, int count) {
    for (int port = base; port < base + count; port++) {
      try (ServerSocket probe = new ServerSocket(port)) {
        if (probe.getLocalPort() != port) {
          return false;
        }
      } catch (IOException taken) {
        return false;
      }
    }
    return true;
  }

  public String pdAddress() {
    return "127.0.0.1:" + pdPort;
  }

  /** Returns the most recently printed process id of {@code pd} or {@code store-N}. */
  synchronized long pid(String name) {
    return Optional.ofNullable(pids.get(name))
        .orElseThrow(
            () ->
                new IllegalStateException("no process id was printed for " + name + ": " + output));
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
                .children()
                .filter(child -> !isAnnounced(child.pid()))
                .findFirst()
                .map(ProcessHandle::destroyForcibly)
                .orElse(false));
  }

  private synchronized boolean isAnnounced(long pid) {
    return pids.containsValue(pid);
  }

  /**
   * Waits until the supervisor has announced a process for {@code name} other than {@code oldPid}.
   */
  void awaitRestart(String name, long oldPid, Duration timeout) {
    await(timeout, () -> pid(name) != oldPid);
  }

  /** Kills the launched process itself with SIGKILL. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  int exitCode() {
    return process.exitValue();
  }

  synchronized String output() {
    return String.join("\n", output);
  }

  /** Waits for a condition, polling every 100 ms. */
  void await(Duration timeout, Supplier<Boolean> condition) {
    long end = System.nanoTime() + timeout.toNanos();
    while (!condition.get()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            "condition not met within " + timeout + "; cluster output:\n" + output());
      }
      try {
        if (process.waitFor(100, TimeUnit.MILLISECONDS) && !condition.get()) {
          // The process has exited, but its remaining output may not have been read yet.
          TimeUnit.MILLISECONDS.sleep(100);
        }
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException(interrupted);
      }
    }
  }

  /** Stops the cluster gracefully, as Ctrl-C does, and waits for it to exit. */
  void stop() {
    // Uses the handle, because Process.destroy() would close the stream before the final output is
    // read.
    process.toHandle().destroy();
    try {
      if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException("did not stop within " + STOP_TIMEOUT + ":\n" + output());
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroyForcibly();
      }
    } catch (InterruptedException interrupted) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private synchronized boolean hasPrinted(String prefix) {
    return output.stream().anyMatch(line -> line.startsWith(prefix));
  }

  private void readOutput() {
    try (BufferedReader lines = process.inputReader()) {
      String line;
      while ((line = lines.readLine()) != null) {
        onLine(line);
      }
    } catch (IOException closed) {
      onLine("failed to read the output: " + closed.getMessage());
    }
  }

  private synchronized void onLine(String line) {
    output.add(line);
    Matcher pid = PID.matcher(line);
    if (pid.matches()) {
      pids.put(pid.group(1), Long.parseLong(pid.group(2)));
    }
  }
}
