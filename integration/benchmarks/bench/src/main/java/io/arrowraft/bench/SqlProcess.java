package io.arrowraft.bench;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process that serves the MySQL protocol on loopback, for root without a password. */
record SqlProcess(Process process, int port) implements AutoCloseable {
  /** The launcher may have to build first. */
  private static final Duration TIMEOUT = Duration.ofMinutes(15);

  private static final long POLL_MILLIS = 200;

  /** Starts {@code arrowraft sql-server}, which keeps Spark off this module's class path. */
  static SqlProcess arrowraft(String launcher, String pdAddress, Path directory)
      throws IOException, InterruptedException {
    int port = freePort();
    List<String> command =
        List.of(
            launcher,
            "sql-server",
            "--pd=" + pdAddress,
            "--port=" + port,
            "--flight-port=0",
            "--status-port=0");
    return start(command, port, directory.resolve("sql-server.log"));
  }

  /** Starts one unreplicated MariaDB server, which syncs its log on every commit. */
  static SqlProcess mariaDb(Path directory) throws IOException, InterruptedException {
    String data = "--datadir=" + directory.resolve("mariadb");
    String user = "--user=" + System.getProperty("user.name");
    output(
        List.of(
            "mariadb-install-db",
            "--no-defaults",
            data,
            user,
            "--auth-root-authentication-method=normal"));
    int port = freePort();
    List<String> command =
        List.of(
            "mariadbd",
            "--no-defaults",
            data,
            user,
            "--bind-address=127.0.0.1",
            "--port=" + port,
            "--socket=" + directory.resolve("mariadb.sock"),
            "--innodb-buffer-pool-size=512M",
            "--innodb-flush-log-at-trx-commit=1");
    return start(command, port, directory.resolve("mariadb.log"));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static SqlProcess start(List<String> command, int port, Path log)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    CompletableFuture<Void> guard = BenchmarkProcesses.killAfter(TIMEOUT, process);
    try {
      while (!isListening(port)) {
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

  void execute(String sql) throws IOException, InterruptedException {
    output(List.of("mariadb", "--no-defaults", "-h127.0.0.1", "-P" + port, "-uroot", "-e", sql));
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
    process.destroyForcibly().onExit().join();
  }
}
