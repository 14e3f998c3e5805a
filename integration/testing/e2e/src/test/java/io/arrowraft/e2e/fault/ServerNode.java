package io.arrowraft.e2e.fault;

import io.arrowraft.e2e.ConditionPoller;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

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
  private final List<String> output = new ArrayList<>();
  private Process process;
  private boolean ready;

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
    ready = false;
    output.clear();
    try {
      Files.createDirectories(log);
      ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
      builder
          .environment()
          .put(
              "ARROWRAFT_JAVA_OPTIONS",
              jvmOptions
                  + " "
                  + System.getenv().getOrDefault("ARROWRAFT_SERVER_JAVA_OPTIONS", "")
                  + " -XX:+UseSerialGC -Dlog4j2.configurationFile=log4j2-process.xml"
                  + " -Darrowraft.log.dir="
                  + log);
      process = builder.start();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    Process started = process;
    Thread reader = new Thread(() -> read(started), name + "-output");
    reader.setDaemon(true);
    reader.start();
    return this;
  }

  ServerNode awaitReady() {
    ConditionPoller.awaitCondition(
        name + " to become ready",
        START_TIMEOUT,
        () -> {
          if (isReady()) {
            return Optional.empty();
          }
          if (!isAlive()) {
            throw new IllegalStateException(
                "%s did not start: %s (log: %s)".formatted(name, output(), log));
          }
          return Optional.of("output: " + output());
        });
    return this;
  }

  private synchronized boolean isReady() {
    return ready;
  }

  synchronized boolean isAlive() {
    return process != null && process.isAlive();
  }

  synchronized String output() {
    return String.join("\n", output);
  }

  synchronized long pid() {
    return process.pid();
  }

  /** Sends SIGKILL and waits for the process to exit. */
  void kill() {
    current().destroyForcibly();
    awaitExit();
  }

  /** Sends SIGTERM, waits for the process to exit and returns its exit code. */
  int terminate() {
    current().toHandle().destroy();
    return awaitExit();
  }

  /** Suspends the process with SIGSTOP, which it cannot detect. */
  void pause() {
    signal("STOP");
  }

  /** Resumes the process with SIGCONT. */
  void resume() {
    signal("CONT");
  }

  /** Waits for the process to exit and returns its exit code. */
  int awaitExit() {
    Process ending = current();
    try {
      if (!ending.waitFor(END_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        throw new IllegalStateException(name + " did not exit; its log is in " + log);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
    return ending.exitValue();
  }

  private synchronized Process current() {
    return process;
  }

  private void signal(String which) {
    HostCommands.run("sh", "-c", "kill -" + which + " " + pid());
  }

  private void read(Process started) {
    try (BufferedReader lines = started.inputReader()) {
      String line;
      while ((line = lines.readLine()) != null) {
        onLine(started, line);
      }
    } catch (IOException closed) {
      onLine(started, "failed to read the output: " + closed.getMessage());
    }
  }

  private synchronized void onLine(Process from, String line) {
    if (from == process) {
      ready |= line.equals("ready");
      output.add(line);
    }
  }
}
