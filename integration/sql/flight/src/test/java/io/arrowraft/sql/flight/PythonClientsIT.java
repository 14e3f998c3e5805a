package io.arrowraft.sql.flight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.testing.SqlFixture;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tests in {@code src/test/python}, which include the manual's examples, in a virtual
 * environment without PySpark. Set the property {@code pytest.filter} to select some of them.
 */
class PythonClientsIT {
  private static final Path HOME = Path.of(System.getProperty("arrowraft.home"));
  private static final Path TESTS = HOME.resolve("integration/sql/flight/src/test/python");
  private static final int TIMEOUT_MINUTES = 10;

  @TempDir private Path directory;

  private record Outcome(int exitCode, String output) {}

  @Test
  void pythonTestsAndManualExamplesPass() throws Exception {
    String python = installEnvironment();
    LocalCertificates certificates = LocalCertificates.in(directory);
    try (SqlEngine engine =
            SqlEngine.start(
                SqlFixture.settings()
                    .with(
                        SqlSettings.TLS_CERT_PATH, certificates.certificate(Role.MEMBER).toString())
                    .with(SqlSettings.TLS_KEY_PATH, certificates.key(Role.MEMBER).toString()),
                new SimpleMeterRegistry());
        FlightSqlServer secure = FlightSqlServer.start(engine)) {
      Map<String, String> environment =
          Map.of(
              "ARROWRAFT_SQL",
              "127.0.0.1:" + FlightTestClient.SERVER.port(),
              "ARROWRAFT_SQL_TLS",
              "127.0.0.1:" + secure.port(),
              "ARROWRAFT_SQL_CA",
              certificates.authority().toString(),
              "MANUAL_UPDATE",
              Boolean.getBoolean("manual.update") ? "1" : "0",
              "PYTHONPATH",
              HOME.resolve("integration/python/src").toString(),
              "PYTHONDONTWRITEBYTECODE",
              "1");
      String filter = System.getProperty("pytest.filter", "");
      Outcome tests =
          run(
              environment,
              python,
              "-m",
              "pytest",
              "-pno:cacheprovider",
              "--tb=short",
              "-k",
              filter,
              TESTS.toString());
      assertThat(tests.exitCode()).as(tests.output()).isZero();
    }
  }

  /**
   * Returns the interpreter of an environment that is cached like those of the end-to-end tests.
   */
  private String installEnvironment() throws InterruptedException {
    String cache = Objects.requireNonNullElse(System.getenv("XDG_CACHE_HOME"), "");
    Path environment =
        (cache.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(cache))
            .resolve("arrowraft/tests/flight-sql");
    String python = environment.resolve("bin/python").toString();
    if (!Files.exists(environment.resolve("bin/pip"))) {
      require("python3", "-m", "venv", environment.toString());
    }
    String requirements = TESTS.resolve("requirements.txt").toString();
    require(python, "-m", "pip", "install", "--quiet", "--requirement", requirements);
    return python;
  }

  /** Runs a prerequisite, and skips the test with a notice if it fails. */
  private void require(String... command) throws InterruptedException {
    Outcome outcome;
    try {
      outcome = run(Map.of(), command);
    } catch (IOException noSuchProgram) {
      outcome = new Outcome(1, noSuchProgram.getMessage());
    }
    if (outcome.exitCode() != 0) {
      String notice =
          "NOTICE: ADBC is not tested, since `%s` fails here: %s"
              .formatted(String.join(" ", command), outcome.output());
      assertThat(System.getenv("ARROWRAFT_REQUIRE_CLIENTS")).as(notice).isNull();
      System.out.println(notice);
      abort(notice);
    }
  }

  private Outcome run(Map<String, String> environment, String... command)
      throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory, "output", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().putAll(environment);
    Process process = builder.start();
    if (!process.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
      process.destroyForcibly().waitFor();
    }
    return new Outcome(process.exitValue(), Files.readString(output));
  }
}
