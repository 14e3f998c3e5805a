package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the audit logs of real processes, with stores that enforce the SQL server's grants. */
@Tag("nightly")
class AuditLogIT {
  private static final String PASSWORD = "hunter2hunter2";

  @Test
  void allServersRecordChangesAndDenialsWithoutSecrets(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    Path config =
        Files.writeString(directory.resolve("cluster.toml"), "[security]\nenforce-grants = true\n");
    try (LocalCluster cluster = LocalCluster.startWithSql(data, 1, "--tls", "--config=" + config)) {
      String url = "jdbc:mysql://127.0.0.1:" + cluster.sqlPort() + "/?allowPublicKeyRetrieval=true";
      try (Connection root = DriverManager.getConnection(url, "root", "");
          Statement sql = root.createStatement()) {
        sql.execute("CREATE USER client IDENTIFIED BY '" + PASSWORD + "'");
        sql.execute("GRANT SELECT ON *.* TO client");
      }
      assertThatThrownBy(() -> DriverManager.getConnection(url, "client", PASSWORD + "x").close())
          .isInstanceOf(SQLException.class);
      try (Connection user = DriverManager.getConnection(url, "client", PASSWORD);
          Statement sql = user.createStatement()) {
        assertThatThrownBy(() -> sql.execute("CREATE DATABASE shop"))
            .isInstanceOf(SQLException.class);
      }
      LocalCertificates certificates = LocalCertificates.in(data.resolve("tls"));
      ClientOptions options = ClientOptions.of(cluster.pdAddress());
      try (AsyncClient client =
              AsyncClient.connect(options.withSecurity(certificates.options(Role.CLIENT)));
          AsyncClient admin =
              AsyncClient.connect(options.withSecurity(certificates.options(Role.ADMINISTRATOR)))) {
        Bytes secret = Bytes.ofUtf8(PASSWORD);
        assertThat(client.await(client.raw().get(secret))).isEmpty();
        assertThatThrownBy(() -> client.await(client.raw().put(secret, secret)))
            .hasMessageContaining("GRANT INSERT");
        Timestamp early = new Timestamp(1);
        assertThatThrownBy(() -> client.await(client.placement().advanceGcSafePoint(early)))
            .hasMessageContaining("requires the role");
        admin.await(admin.placement().advanceGcSafePoint(early));
      }
      cluster.stop();
    }

    assertThat(auditLines(data))
        .noneMatch(line -> line.contains(PASSWORD))
        .anyMatch(line -> is(line, "succeeded", "root", "CREATE USER client IDENTIFIED BY ?"))
        .anyMatch(line -> is(line, "denied", "client", "login"))
        .anyMatch(line -> is(line, "denied", "client", "CREATE DATABASE shop"))
        .anyMatch(line -> line.contains("\"action\":\"write user/client\""))
        .anyMatch(line -> is(line, "denied", "client", "tikvpb.Tikv/Raw"))
        .anyMatch(line -> is(line, "denied", "client", "pdpb.PD/UpdateGCSafePoint"))
        .anyMatch(line -> is(line, "succeeded", "administrator", "pdpb.PD/UpdateGCSafePoint"));
  }

  private static boolean is(String line, String outcome, String user, String action) {
    return line.contains("\"outcome\":\"" + outcome + "\",\"user\":\"" + user + "\"")
        && line.contains("\"action\":\"" + action);
  }

  private static List<String> auditLines(Path data) throws IOException {
    List<String> lines = new ArrayList<>();
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(path -> path.endsWith("audit.log")).toList()) {
        lines.addAll(Files.readAllLines(file));
      }
    }
    return lines;
  }
}
