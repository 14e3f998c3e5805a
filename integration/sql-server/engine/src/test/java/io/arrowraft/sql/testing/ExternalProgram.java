package io.arrowraft.sql.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * A client that is installed on the machine, such as {@code mariadb}.
 *
 * @param name the name or path of the executable
 * @param directory the working directory
 * @param environment additional environment variables
 */
public record ExternalProgram(String name, Path directory, Map<String, String> environment) {
  /**
   * If this environment variable is set, a missing program fails the test instead of skipping it.
   */
  private static final String REQUIRED = "ARROWRAFT_REQUIRE_CLIENTS";

  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  /** The exit code of a run, and its standard output and error. */
  public record Outcome(int exitCode, String output) {
    /** Asserts that the run succeeded, and returns its output. */
    public String success() {
      assertThat(exitCode).as(output).isZero();
      return output;
    }
  }

  public ExternalProgram(String name) {
    this(name, Path.of("."), Map.of());
  }

  /**
   * Returns the interpreter of a virtual environment with the packages of a requirements file. As
   * in the end-to-end tests, the environment is cached under {@code
   * $XDG_CACHE_HOME/arrowraft/tests}.
   */
  public static ExternalProgram python(String cacheName, Path requirements)
      throws IOException, InterruptedException {
    String cache = Objects.requireNonNullElse(System.getenv("XDG_CACHE_HOME"), "");
    Path home =
        (cache.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(cache))
            .resolve("arrowraft/tests")
            .resolve(cacheName)
            .toAbsolutePath();
    if (!Files.exists(home.resolve("bin/pip"))) {
      new ExternalProgram("python3").require("-m", "venv", home.toString());
    }
    ExternalProgram python = new ExternalProgram(home.resolve("bin/python").toString());
    python.require("-m", "pip", "install", "--quiet", "--requirement", requirements.toString());
    return python;
  }

  /** Returns this program with another working directory and other environment variables. */
  public ExternalProgram in(Path workingDirectory, Map<String, String> variables) {
    return new ExternalProgram(name, workingDirectory, variables);
  }

  /** Runs a prerequisite, such as a download, and skips the test with a notice if it fails. */
  public void require(String... arguments) throws IOException, InterruptedException {
    Outcome outcome = run(arguments);
    if (outcome.exitCode() != 0) {
      skip("`%s` fails: %s".formatted(String.join(" ", arguments), outcome.output()));
    }
  }

  public Outcome run(String... arguments) throws IOException, InterruptedException {
    return run(List.of(arguments), "");
  }

  /** Runs the program, or skips the test with a notice if it is not installed. */
  public Outcome run(List<String> arguments, String input)
      throws IOException, InterruptedException {
    Path logs = Files.createDirectories(Path.of("target", "programs"));
    String prefix = Path.of(name).getFileName().toString();
    Path in = Files.writeString(Files.createTempFile(logs, prefix, ".in"), input);
    Path out = Files.createTempFile(logs, prefix, ".out");
    ProcessBuilder builder =
        new ProcessBuilder(Stream.concat(Stream.of(name), arguments.stream()).toList())
            .directory(directory.toFile())
            .redirectInput(in.toFile())
            .redirectOutput(out.toFile())
            .redirectErrorStream(true);
    builder.environment().putAll(environment);
    Process process = start(builder);
    try {
      boolean ended = process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      String output = new String(Files.readAllBytes(out), StandardCharsets.UTF_8);
      assertThat(ended).as("%s ended in time: %s", name, output).isTrue();
      return new Outcome(process.exitValue(), output);
    } finally {
      process.destroyForcibly();
    }
  }

  private Process start(ProcessBuilder builder) {
    try {
      return builder.start();
    } catch (IOException missing) {
      return skip(missing.getMessage());
    }
  }

  private <T> T skip(String reason) {
    String notice = "NOTICE: %s is not tested: %s".formatted(name, reason);
    assertThat(System.getenv(REQUIRED)).as(notice).isNull();
    System.out.println(notice);
    return Assumptions.abort(notice);
  }
}
