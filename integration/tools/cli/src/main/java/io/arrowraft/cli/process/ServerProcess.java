package io.arrowraft.cli.process;

import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.storage.rocks.DataDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A child process that runs a subcommand of this application in a separate JVM. */
final class ServerProcess {
  /** The line that a child prints once it is serving. */
  static final String READY = "ready";

  /**
   * The system property in which the launcher passes the JVM option for the class archive, if there
   * is one.
   */
  private static final String ARCHIVE_OPTION = "arrowraft.archive";

  /**
   * The environment variable with user-supplied JVM options for every child. They follow the
   * default options so that they take precedence.
   */
  private static final String USER_OPTIONS = "ARROWRAFT_SERVER_JAVA_OPTIONS";

  private final String name;
  private final List<String> jvmOptions;
  private final List<String> arguments;
  private final Path dataDirectory;
  private final Path logDirectory;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile Process process;

  ServerProcess(String name, List<String> jvmOptions, List<String> arguments, Path dataDirectory) {
    this.name = name;
    this.jvmOptions = List.copyOf(jvmOptions);
    this.arguments = List.copyOf(arguments);
    this.dataDirectory = dataDirectory;
    this.logDirectory = dataDirectory.resolve(DataDirectory.TEXT_LOGS);
  }

  String name() {
    return name;
  }

  Path logDirectory() {
    return logDirectory;
  }

  long pid() {
    return process.pid();
  }

  /** Starts the process. {@link #ready} completes once it is serving. */
  void start() throws IOException {
    LocalFiles.createPrivateDirectories(logDirectory);
    process = new ProcessBuilder(command()).redirectErrorStream(true).start();
    Thread reader = new Thread(this::readOutput, name + "-output");
    reader.setDaemon(true);
    reader.start();
  }

  /**
   * Returns a future that completes when the child is serving, or fails with its last line of
   * output if it exits first.
   */
  CompletableFuture<Void> ready() {
    return ready;
  }

  /** Waits for the process to exit and returns its exit code. */
  int awaitExit() throws InterruptedException {
    return process.waitFor();
  }

  /**
   * Closes the child's standard input to signal that the parent is stopping. A child that is not
   * serving yet is terminated instead, because it does not watch its input and has nothing to shut
   * down.
   */
  void endInput() {
    if (!ready.isDone()) {
      process.destroy();
      return;
    }
    try {
      process.getOutputStream().close();
    } catch (IOException gone) {
      // The process has already exited, which is the goal.
      return;
    }
  }

  /**
   * Waits for the process to exit, and kills it after {@code timeout}.
   *
   * @param stopRequested whether a stop has already been requested; if not, this method requests
   *     one
   */
  void stop(Duration timeout, boolean stopRequested) throws InterruptedException {
    if (!process.isAlive()) {
      return;
    }
    if (!stopRequested) {
      process.destroy();
    }
    if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }

  private List<String> command() throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmOptions);
    command.addAll(ScratchDirectory.prepare(dataDirectory));
    // Netty's allocator events would initialize the JDK Flight Recorder, which delays the start.
    command.add("-Dio.netty.jfr.enabled=false");
    command.add("-Dio.grpc.netty.shaded.io.netty.jfr.enabled=false");
    // Netty's leak detector records stack traces for a sample of all buffers.
    command.add("-Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled");
    String added = System.getenv().getOrDefault(USER_OPTIONS, "").strip();
    if (!added.isEmpty()) {
      command.addAll(List.of(added.split("\\s+")));
    }
    command.add("-XX:+IgnoreUnrecognizedVMOptions");
    String archive = System.getProperty(ARCHIVE_OPTION, "");
    if (!archive.isEmpty()) {
      command.add(archive);
    }
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.add("--add-opens=java.base/java.nio=ALL-UNNAMED");
    // Spark, in the SQL server, needs the other packages that the launcher opens.
    ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(option -> option.startsWith("--add-opens=") && !command.contains(option))
        .toList()
        .forEach(command::add);
    command.add("-Dlog4j2.configurationFile=log4j2-process.xml");
    command.add("-Darrowraft.log.dir=" + logDirectory);
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add("io.arrowraft.cli.ArrowraftCommand");
    command.addAll(arguments);
    return command;
  }

  private void readOutput() {
    String last = "the process exited without any output";
    try (BufferedReader lines = process.inputReader()) {
      String line;
      while ((line = lines.readLine()) != null) {
        if (line.equals(READY)) {
          ready.complete(null);
        } else if (!line.isBlank()) {
          last = line;
        }
      }
    } catch (IOException closed) {
      last = "reading its output failed: " + closed.getMessage();
    }
    ready.completeExceptionally(
        new IllegalStateException(
            "%s did not start: %s (log: %s)"
                .formatted(name, last.replaceFirst("^arrowraft: ", ""), logDirectory)));
  }
}
