package io.arrowraft.bench;

import io.arrowraft.bench.targets.UpCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process that serves a database on loopback, for its superuser without a password. */
record SqlProcess(Process process, int port) implements AutoCloseable {
  /** The database that each server has. */
  static final String DATABASE = "bench";

  /** The launcher may have to build first. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private static final long POLL_MILLIS = 200;

  /** Starts {@code arrowraft sql-server}, which keeps Spark off this module's class path. */
  static SqlProcess arrowraft(String pdAddress, int port, Path directory)
      throws IOException, InterruptedException {
    List<String> command =
        List.of(
            UpCluster.launcher().toString(),
            "sql-server",
            "--pd=" + pdAddress,
            "--port=" + port,
            "--flight-port=0",
            "--status-port=0");
    Path log = directory.resolve("sql-server.log");
    SqlProcess server = start(command, port, log, () -> isListening(port));
    output(
        List.of(
            "mariadb",
            "--no-defaults",
            "-h127.0.0.1",
            "-P" + port,
            "-uroot",
            "-e",
            "CREATE DATABASE " + DATABASE));
    return server;
  }

  /**
   * Starts three servers with synchronous replication.
   *
   * @param kind {@code galera} or {@code postgres}
   */
  static SqlProcess replicated(String kind, int port, Path directory)
      throws IOException, InterruptedException {
    Path script = UpCluster.launcher().resolveSibling("integration/benchmarks/replicated-peer");
    Path log = directory.resolve(kind + ".log");
    return start(
        List.of(script.toString(), kind, String.valueOf(port)),
        port,
        log,
        () -> Files.readAllLines(log).contains("ready"));
  }

  private interface Readiness {
    boolean isReady() throws IOException;
  }

  private static SqlProcess start(List<String> command, int port, Path log, Readiness readiness)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
    CompletableFuture<Void> guard = BenchmarkProcesses.killAfter(TIMEOUT, process);
    try {
      while (!readiness.isReady()) {
        if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
          throw new IOException(command.get(0) + " has exited: " + Files.readString(log));
        }
      }
      return new SqlProcess(process, port);
    } finally {
      guard.complete(null);
    }
  }

  private static boolean isListening(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  /** Runs a program that must succeed, and returns its output. */
  static String output(List<String> command) throws IOException, InterruptedException {
    StringJoiner output = new StringJoiner("\n");
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    if (BenchmarkProcesses.lines(process, TIMEOUT, output::add) != 0) {
      throw new IOException(String.join(" ", command) + " failed: " + output);
    }
    return output.toString();
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
  }
}
