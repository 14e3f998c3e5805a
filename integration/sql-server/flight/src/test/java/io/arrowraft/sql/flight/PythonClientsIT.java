package io.arrowraft.sql.flight;

import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.PythonEnvironment;
import io.arrowraft.testkit.SourceTree;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the tests in {@code src/test/python}, which include the manual's examples, in a virtual
 * environment without PySpark. Set the property {@code pytest.filter} to select some of them.
 */
class PythonClientsIT {
  private static final Path HOME = SourceTree.root();
  private static final Path TESTS = HOME.resolve("integration/sql-server/flight/src/test/python");

  @TempDir private Path directory;

  @Test
  void pythonTestsAndManualExamplesPass() throws Exception {
    Program python =
        PythonEnvironment.named("flight-sql")
            .installRequirements(TESTS.resolve("requirements.txt"))
            .python();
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
              HOME.resolve("spark-connector/python/src").toString());
      String filter = System.getProperty("pytest.filter", "");
      python
          .in(directory)
          .withEnvironment(environment)
          .run("-m", "pytest", "-pno:cacheprovider", "--tb=short", "-k", filter, TESTS.toString())
          .success();
    }
  }
}
