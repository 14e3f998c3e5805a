package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** An external process whose output is collected in a file. Closing it kills it. */
public final class Program implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  private final List<String> command;
  private final Process process;
  private final Path output;

  /** Starts a command with additional environment variables. */
  public Program(Path directory, Map<String, String> environment, List<String> command) {
    this.command = List.copyOf(command);
    try {
      output =
          Files.createTempFile(Files.createDirectories(Path.of("target/programs")), "", ".log");
      ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
      builder.environment().putAll(environment);
      process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
      process.getOutputStream().close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Starts a command whose arguments are converted to strings. */
  public static Program start(Path directory, Object... command) {
    return new Program(directory, Map.of(), Stream.of(command).map(Object::toString).toList());
  }

  /** Runs a command, which must succeed, and returns its output. */
  public static String run(Path directory, Object... command) {
    return start(directory, command).success();
  }

  /** Returns the name of a program on the PATH, or skips the test if it is not installed. */
  public static String installed(String name) {
    if (Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .noneMatch(directory -> Files.isExecutable(Path.of(directory, name)))) {
      String notice = "NOTICE: skipped, because %s is not installed".formatted(name);
      assertThat(System.getenv("ARROWRAFT_REQUIRE_CLIENTS")).as(notice).isNull();
      System.out.println(notice);
      Assumptions.abort(notice);
    }
    return name;
  }

  public Process process() {
    return process;
  }

  public String output() {
    try {
      return new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Waits until a server has reported that it is serving. */
  public Program awaitReady() {
    ConditionPoller.awaitCondition(
        command + " to serve",
        Duration.ofMinutes(5),
        () -> {
          assertThat(process.isAlive()).as("%s is running: %s", command, output()).isTrue();
          return Optional.of(output()).filter(text -> text.lines().noneMatch("ready"::equals));
        });
    return this;
  }

  /** Waits for the exit code. */
  public int exitCode() {
    return process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join().exitValue();
  }

  /** Waits for the exit code 0, and returns the output. */
  public String success() {
    assertThat(exitCode()).as("exit code of %s: %s", command, output()).isZero();
    return output();
  }

  /** Waits for a command that prints a table, and returns the id in its first row. */
  public String firstId() {
    return success()
        .lines()
        .filter(line -> line.matches("\\d+ .*"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("No table row in: " + output()))
        .split(" ", 2)[0];
  }

  /** Waits for an exit code other than 0, and returns the output. */
  public String failure() {
    assertThat(exitCode()).as("exit code of %s: %s", command, output()).isNotZero();
    return output();
  }

  @Override
  public void close() {
    List<ProcessHandle> descendants = process.descendants().toList();
    descendants.forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
    exitCode();
  }
}
