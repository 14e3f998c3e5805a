package io.arrowraft.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An external program, with its arguments, working directory and environment.
 *
 * <pre>{@code
 * Program go = Program.installed("go").in(sources);
 * go.runOrSkip("mod", "download");
 * String output = go.run("test", ".").success();
 * }</pre>
 *
 * <p>Methods that configure a program return a copy, so a program can be shared and run repeatedly.
 * Arguments such as paths and numbers are converted with {@code toString()}.
 */
public final class Program {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(20);
  private static final Path LOG_DIRECTORY = Path.of("target", "programs");

  private final List<String> command;
  private final Map<String, String> environment = new HashMap<>();
  private Path directory = Path.of("");
  private Duration timeout = DEFAULT_TIMEOUT;
  private @Nullable String input;
  private @Nullable Path log;
  private @Nullable Path errorLog;

  private Program(List<String> command) {
    this.command = new ArrayList<>(command);
  }

  /** Returns the program with a command line, whose first word is the executable. */
  public static Program of(List<String> command) {
    return new Program(command);
  }

  /** Returns the program with a command line, whose first word is the executable. */
  public static Program of(Object... command) {
    return new Program(words(command));
  }

  /** Returns a program on the {@code PATH}, or skips the test if it is not installed. */
  public static Program installed(String name) {
    return of(Prerequisites.executable(name));
  }

  /** Appends arguments. */
  public Program withArguments(List<String> arguments) {
    Program copy = copy();
    copy.command.addAll(arguments);
    return copy;
  }

  /** Appends arguments. */
  public Program withArguments(Object... arguments) {
    return withArguments(words(arguments));
  }

  /** Sets the working directory. The default is that of the test. */
  public Program in(Path workingDirectory) {
    Program copy = copy();
    copy.directory = workingDirectory;
    return copy;
  }

  /** Adds variables to the environment that the program inherits from the test. */
  public Program withEnvironment(Map<String, String> variables) {
    Program copy = copy();
    copy.environment.putAll(variables);
    return copy;
  }

  /** Sets the complete standard input, which is encoded as UTF-8. */
  public Program withInput(String text) {
    Program copy = copy();
    copy.input = text;
    return copy;
  }

  /** Limits each wait for the program's exit. The default is 20 minutes. */
  public Program withTimeout(Duration exitTimeout) {
    Program copy = copy();
    copy.timeout = exitTimeout;
    return copy;
  }

  /**
   * Appends the output to a file. By default, each run has a new file in {@code target/programs}.
   */
  public Program withLog(Path file) {
    Program copy = copy();
    copy.log = file;
    return copy;
  }

  /** Appends standard error to a separate file. By default, it is part of the output. */
  public Program withErrorLog(Path file) {
    Program copy = copy();
    copy.errorLog = file;
    return copy;
  }

  /**
   * Runs the program to completion, with additional arguments.
   *
   * @throws AssertionError if the program times out, in which case it is killed with its
   *     descendants
   * @throws UncheckedIOException if the program cannot be started
   */
  public ProgramResult run(Object... arguments) {
    try (RunningProgram running = start(arguments)) {
      running.closeInput();
      return running.awaitExit();
    }
  }

  /** Runs a prerequisite, such as a download, and skips the test if it fails. */
  public void runOrSkip(Object... arguments) {
    ProgramResult result;
    try {
      result = run(arguments);
    } catch (UncheckedIOException missing) {
      throw Prerequisites.missing(
          "`%s` cannot be started: %s".formatted(this, missing.getMessage()));
    }
    if (result.exitCode() != 0) {
      throw Prerequisites.missing("`%s` failed: %s".formatted(result.command(), result.output()));
    }
  }

  /**
   * Starts the program in the background, with additional arguments. Without {@link #withInput},
   * its standard input stays open until the test closes it or exits.
   *
   * @throws UncheckedIOException if the program cannot be started
   */
  public RunningProgram start(Object... arguments) {
    try {
      return withArguments(arguments).startProcess();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private RunningProgram startProcess() throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(directory.toAbsolutePath().toFile());
    builder.environment().putAll(environment);
    if (input != null) {
      builder.redirectInput(Files.writeString(createFile(".in"), input).toFile());
    }
    Path output = log == null ? createFile(".log") : log;
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
    if (errorLog == null) {
      builder.redirectErrorStream(true);
    } else {
      builder.redirectError(ProcessBuilder.Redirect.appendTo(errorLog.toFile()));
    }
    return new RunningProgram(toString(), builder.start(), output, timeout);
  }

  private Path createFile(String suffix) throws IOException {
    String prefix = Path.of(command.get(0)).getFileName() + "-";
    return Files.createTempFile(Files.createDirectories(LOG_DIRECTORY), prefix, suffix);
  }

  private Program copy() {
    Program copy = new Program(command);
    copy.environment.putAll(environment);
    copy.directory = directory;
    copy.timeout = timeout;
    copy.input = input;
    copy.log = log;
    copy.errorLog = errorLog;
    return copy;
  }

  private static List<String> words(Object[] values) {
    return Arrays.stream(values).map(Object::toString).toList();
  }

  /**
   * Returns the command line for messages, with very long words, such as class paths, abbreviated.
   */
  @Override
  public String toString() {
    return String.join(" ", command).replaceAll("(\\S{200})\\S+", "$1...");
  }
}
