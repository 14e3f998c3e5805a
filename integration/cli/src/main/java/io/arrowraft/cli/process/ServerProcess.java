package io.arrowraft.cli.process;

import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.storage.rocks.DataDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One child process: a sub-command of this program in a JVM of its own. */
final class ServerProcess {
  /** What a child prints, alone on a line, once it serves. */
  static final String READY = "ready";

  /**
   * By which the launcher passes on the JVM's option for the archive of classes, if there is one.
   */
  private static final String ARCHIVE_OPTION = "arrowraft.archive";

  /** Options that the user adds to the JVM of every child, after ours so that they win. */
  private static final String USER_OPTIONS = "ARROWRAFT_SERVER_JAVA_OPTIONS";

  private final String name;
  private final List<String> jvmOptions;
  private final List<String> arguments;
  private final Path logDirectory;
  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private volatile Process process;

  ServerProcess(String name, List<String> jvmOptions, List<String> arguments, Path dataDirectory) {
    this.name = name;
    this.jvmOptions = List.copyOf(jvmOptions);
    this.arguments = List.copyOf(arguments);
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

  /** Starts the process; {@link #ready} tells when it serves. */
  void start() throws IOException {
    LocalFiles.createPrivateDirectories(logDirectory);
    process = new ProcessBuilder(command()).redirectErrorStream(true).start();
    Thread reader = new Thread(this::readOutput, name + "-output");
    reader.setDaemon(true);
    reader.start();
  }

  /** Completes when the child serves; fails with its last words if it ends before. */
  CompletableFuture<Void> ready() {
    return ready;
  }

  /** Waits for the end; the exit code. */
  int awaitExit() throws InterruptedException {
    return process.waitFor();
  }

  /**
   * Closes the child's standard input, which tells it that its parent ends. One that does not serve
   * yet has nothing to bring to an end, and does not listen.
   */
  void endInput() {
    if (!ready.isDone()) {
      process.destroy();
      return;
    }
    try {
      process.getOutputStream().close();
    } catch (IOException gone) {
      // It has ended already: just what is wanted.
      return;
    }
  }

  /**
   * Waits until the process has ended, and ends it by force after {@code bound}.
   *
   * @param asked whether it has been asked to end; if not, it is asked here
   */
  void stop(Duration bound, boolean asked) throws InterruptedException {
    if (!process.isAlive()) {
      return;
    }
    if (!asked) {
      process.destroy();
    }
    if (!process.waitFor(bound.toMillis(), TimeUnit.MILLISECONDS)) {
      process.destroyForcibly().waitFor();
    }
  }

  private List<String> command() {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(jvmOptions);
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
    command.add("-Dlog4j2.configurationFile=log4j2-process.xml");
    command.add("-Darrowraft.log.dir=" + logDirectory);
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add("io.arrowraft.cli.Arrowraft");
    command.addAll(arguments);
    return command;
  }

  private void readOutput() {
    String last = "it ended without a word";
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
      last = "its output broke: " + closed.getMessage();
    }
    ready.completeExceptionally(
        new IllegalStateException(
            "%s did not start: %s (log: %s)"
                .formatted(name, last.replaceFirst("^arrowraft: ", ""), logDirectory)));
  }
}
