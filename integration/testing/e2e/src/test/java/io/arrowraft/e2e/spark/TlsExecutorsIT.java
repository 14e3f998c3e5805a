package io.arrowraft.e2e.spark;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.e2e.LocalCluster;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.table.DataType;
import io.arrowraft.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that Spark executor processes read a TLS cluster with certificates distributed by Spark.
 */
class TlsExecutorsIT {
  private static final TestTable TABLE =
      new TestTable(
          TableDefinition.named("secure.numbers")
              .required("id", DataType.BIGINT)
              .primaryKey("id")
              .build(),
          List.of(new Object[] {1L}, new Object[] {2L}, new Object[] {3L}),
          List.of());

  @TempDir private Path directory;

  @Tag("nightly")
  @Test
  @Tag("spark-connect")
  void tablesAreReadWithCertificates() throws IOException {
    Path data = directory.resolve("data");
    int[] ports = FreePorts.consecutive(2);
    try (LocalCluster cluster = LocalCluster.start(data, 1, ports[0], ports[1], "--tls")) {
      LocalCertificates certificates = LocalCertificates.in(data.resolve("tls"));
      try (AsyncClient client =
          AsyncClient.connect(
              ClientOptions.of(cluster.pdAddress())
                  .withSecurity(certificates.options(Role.CLIENT)))) {
        TABLE.load(client);
      }
      Path ca = certificates.authority();
      Path cert = certificates.certificate(Role.CLIENT);
      Path key = certificates.key(Role.CLIENT);
      Map<String, String> settings =
          Map.of(
              "spark.ui.enabled",
              "false",
              "spark.plugins",
              "org.apache.spark.sql.connect.SparkConnectPlugin",
              "spark.connect.grpc.binding.address",
              "127.0.0.1",
              "spark.connect.grpc.binding.port",
              "0",
              "spark.files",
              ca + "," + cert + "," + key,
              "spark.sql.catalog.tikv",
              "io.arrowraft.spark.TikvCatalog",
              "spark.sql.catalog.tikv.pd.addresses",
              cluster.pdAddress(),
              "spark.sql.catalog.tikv.ca",
              ca.getFileName().toString(),
              "spark.sql.catalog.tikv.cert",
              cert.getFileName().toString(),
              "spark.sql.catalog.tikv.key",
              key.getFileName().toString());
      try (SubmittedApplication application =
          SubmittedApplication.submit(
              Files.createDirectory(directory.resolve("spark")),
              Path.of(System.getProperty("java.home")),
              settings,
              List.of("SELECT id FROM tikv.secure.numbers WHERE id > 1 ORDER BY id"))) {
        assertThat(application.linesAfter(SubmittedProgram.ANSWER)).containsExactly("[[2], [3]]");
      }
    }
  }
}
