package io.arrowraft.sql.mysql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A client that is installed on the machine, such as {@code mariadb}. */
public record ExternalProgram(String name) {
  /**
   * If this environment variable is set, a missing program fails the test instead of skipping it.
   */
  private static final String REQUIRED = "ARROWRAFT_REQUIRE_CLIENTS";

  private static final Duration TIMEOUT = Duration.ofMinutes(4);

  /** The exit code of a run, and its standard output and error. */
  public record Outcome(int exitCode, String output) {
    /** Asserts that the run succeeded, and returns its output. */
    public String success() {
      assertThat(exitCode).as(output).isZero();
      return output;
    }
  }

  /** Runs the program, or skips the test with a notice if it is not installed. */
  public Outcome run(List<String> arguments, String input)
      throws IOException, InterruptedException {
    Path directory = Files.createDirectories(Path.of("target", "programs"));
    Path in = Files.writeString(Files.createTempFile(directory, name, ".in"), input);
    Path out = Files.createTempFile(directory, name, ".out");
    Process process =
        start(
            new ProcessBuilder(Stream.concat(Stream.of(name), arguments.stream()).toList())
                .redirectInput(in.toFile())
                .redirectOutput(out.toFile())
                .redirectErrorStream(true));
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
      String notice = "NOTICE: %s is not tested: %s".formatted(name, missing.getMessage());
      if (System.getenv(REQUIRED) != null) {
        throw new AssertionError(notice, missing);
      }
      System.out.println(notice);
      return Assumptions.abort(notice);
    }
  }
}
