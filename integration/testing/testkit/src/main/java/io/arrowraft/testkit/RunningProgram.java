package io.arrowraft.testkit;

import static io.arrowraft.testkit.Waiting.awaitCondition;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A background process whose output is collected in a file. Closing it kills the process and its
 * descendants. It is thread-safe.
 */
public final class RunningProgram implements AutoCloseable {
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration KILL_TIMEOUT = Duration.ofMinutes(2);

  private final String command;
  private final Process process;
  private final Path log;
  private final Duration exitTimeout;

  RunningProgram(String command, Process process, Path log, Duration exitTimeout) {
    this.command = command;
    this.process = process;
    this.log = log;
    this.exitTimeout = exitTimeout;
  }

  public ProcessHandle handle() {
    return process.toHandle();
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns the file that receives the output. */
  public Path log() {
    return log;
  }

  /** Returns the output so far. Bytes that are not valid UTF-8 are replaced. */
  public String output() {
    try {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Returns the lines of the output so far, without a last line that is still incomplete. */
  public List<String> lines() {
    String output = output();
    return output.substring(0, output.lastIndexOf('\n') + 1).lines().toList();
  }

  /** Returns the remainder of each line that starts with a prefix. */
  public List<String> linesAfter(String prefix) {
    return lines().stream()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(prefix.length()))
        .toList();
  }

  /** Waits up to five minutes for the line {@code ready}, which Arrowraft's servers print. */
  public RunningProgram awaitReady() {
    return awaitLine("ready"::equals, READY_TIMEOUT);
  }

  /**
   * Waits for a line of output. If the process exits without printing it, or the wait times out,
   * closes this program and fails with its output.
   */
  public RunningProgram awaitLine(Predicate<String> expected, Duration timeout) {
    try {
      awaitCondition("the output of `" + command + "`", timeout, () -> outputWithout(expected));
      return this;
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
  }

  private Optional<String> outputWithout(Predicate<String> expected) {
    // Check this first, because the process may print the line just before it exits.
    boolean wasAlive = isAlive();
    if (lines().stream().anyMatch(expected)) {
      return Optional.empty();
    }
    if (!wasAlive) {
      throw new IllegalStateException(
          "`%s` exited early with code %d: %s".formatted(command, process.exitValue(), output()));
    }
    return Optional.of(output());
  }

  /**
   * Waits for the process to exit, and fails after the {@linkplain Program#withTimeout program's
   * timeout}.
   */
  public ProgramResult awaitExit() {
    if (!exitsWithin(exitTimeout)) {
      throw new AssertionError(
          "`%s` did not exit within %s: %s".formatted(command, exitTimeout, output()));
    }
    return new ProgramResult(command, process.exitValue(), output());
  }

  /** Waits for the process to exit, and returns whether it did. */
  public boolean exitsWithin(Duration timeout) {
    try {
      return process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(
          "Interrupted while waiting for `%s`: %s".formatted(command, output()), interrupted);
    }
  }

  /** Closes standard input, so that the process reads the end of the file. */
  public void closeInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /** Sends a signal by name, such as {@code STOP} or {@code CONT}. */
  public void signal(String name) {
    signal(name, process.pid());
  }

  /** Sends a signal by name to any process, such as a descendant of a program. */
  public static void signal(String name, long pid) {
    Program.of("sh", "-c", "kill -" + name + " " + pid).run().success();
  }

  /** Sends SIGTERM, and waits for the process to exit. */
  public ProgramResult terminate() {
    handle().destroy();
    return awaitExit();
  }

  /** Sends SIGKILL to the process, but not to its descendants, and waits for it to exit. */
  public void kill() {
    // This wait is not interruptible, because it also cleans up after a test has timed out.
    process.destroyForcibly().onExit().orTimeout(KILL_TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    if (isAlive()) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      kill();
    }
  }
}
