package io.arrowraft.e2e.fault;

import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.RunningProgram;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A server process, started by the launcher, that can be killed, paused and restarted. */
final class ServerNode {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

  private final String name;
  private final String address;
  private final String statusAddress;
  private List<String> command;
  private final String jvmOptions;
  private final Path log;
  private RunningProgram process;

  /**
   * Creates a node without starting it.
   *
   * @param addresses the addresses that it listens on
   * @param command the complete command line
   * @param jvmOptions options for its JVM
   * @param log its log directory
   */
  ServerNode(String name, Addresses addresses, List<String> command, String jvmOptions, Path log) {
    this.name = name;
    this.address = addresses.rpc();
    this.statusAddress = addresses.status();
    this.command = List.copyOf(command);
    this.jvmOptions = jvmOptions;
    this.log = log;
  }

  /** The {@code host:port} of the RPC and metrics endpoints. */
  record Addresses(String rpc, String status) {}

  String name() {
    return name;
  }

  /** Returns the {@code host:port} of the RPC endpoint. */
  String address() {
    return address;
  }

  /** Returns the {@code host:port} of the metrics endpoint. */
  String statusAddress() {
    return statusAddress;
  }

  Path log() {
    return log;
  }

  /** Replaces the launcher for later starts, as an upgrade does. */
  synchronized void replaceLauncher(Path old, Path next) {
    command =
        command.stream().map(word -> word.equals(old.toString()) ? next.toString() : word).toList();
  }

  /** Starts the process without waiting; see {@link #awaitReady}. */
  synchronized ServerNode start() {
    if (process != null && process.isAlive()) {
      throw new IllegalStateException(name + " is already running");
    }

    try {
      Files.createDirectories(log);

    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    String options =
        String.join(
            " ",
            jvmOptions,
            System.getenv().getOrDefault("ARROWRAFT_SERVER_JAVA_OPTIONS", ""),
            "-XX:+UseSerialGC",
            "-Dlog4j2.configurationFile=log4j2-process.xml",
            "-Darrowraft.log.dir=" + log);
    process =
        Program.of(command)
            .withEnvironment(Map.of("ARROWRAFT_JAVA_OPTIONS", options))
            .withTimeout(END_TIMEOUT)
            .start();
    return this;
  }

  ServerNode awaitReady() {
    current().awaitLine("ready"::equals, START_TIMEOUT);
    return this;
  }

  synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  synchronized String output() {
    return process == null ? "" : String.join("\n", process.lines());
  }

  synchronized long pid() {
    return process.handle().pid();
  }

  /** Sends SIGKILL and waits for the process to exit. */
  void kill() {
    current().kill();
  }

  /** Sends SIGTERM, waits for the process to exit and returns its exit code. */
  int terminate() {
    return current().terminate().exitCode();
  }

  /** Suspends the process with SIGSTOP, which it cannot detect. */
  void pause() {
    current().signal("STOP");
  }

  /** Resumes the process with SIGCONT. */
  void resume() {
    current().signal("CONT");
  }

  /** Waits for the process to exit and returns its exit code. */
  int awaitExit() {
    return current().awaitExit().exitCode();
  }

  private synchronized RunningProgram current() {
    return process;
  }
}
