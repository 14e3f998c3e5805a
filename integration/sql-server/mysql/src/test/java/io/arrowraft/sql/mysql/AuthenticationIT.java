package io.arrowraft.sql.mysql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.mysql.cj.jdbc.JdbcConnection;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.mysql.wire.Payload;
import io.arrowraft.sql.testing.SqlFixture;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuthenticationIT {
  private static final String PLAIN = "sslMode=DISABLED";
  private static final String FETCH_KEY = "allowPublicKeyRetrieval=true";
  private static final String PASSWORD = "a password longer than the nonce: päß€";

  private final MySqlFixture server = MySqlFixture.shared();
  private final String namespace = SqlFixture.newNamespace();

  private Connection connect(MySqlFixture to, String user, String password, String... options)
      throws SQLException {
    return DriverManager.getConnection(to.url(namespace, options), user, password);
  }

  private SQLException rejection(MySqlFixture to, String user, String password, String... options) {
    return assertThrows(SQLException.class, () -> connect(to, user, password, options).close());
  }

  @Test
  void needsTheRsaKeyOnlyUntilThePasswordIsCached() throws SQLException {
    String user = server.newUser(namespace, PASSWORD);
    assertThat(rejection(server, user, PASSWORD, PLAIN).getMessage()).contains("Public Key");
    connect(server, user, PASSWORD, PLAIN, FETCH_KEY).close();
    try (Connection cached = connect(server, user, PASSWORD, PLAIN)) {
      MySqlFixture.run(cached, "SET PASSWORD = 'second'");
    }
    assertThat(rejection(server, user, PASSWORD, PLAIN, FETCH_KEY).getErrorCode()).isEqualTo(1045);
    connect(server, user, "second", PLAIN, FETCH_KEY).close();
  }

  @Test
  void rejectsUnknownUsersAndWrongPasswordsAlike() {
    String user = server.newUser(namespace, PASSWORD);
    for (String password : List.of("wrong", "")) {
      SQLException wrong = rejection(server, user, password, PLAIN, FETCH_KEY);
      SQLException unknown = rejection(server, "nobody", password, PLAIN, FETCH_KEY);
      assertThat(wrong.getErrorCode()).isEqualTo(1045);
      assertThat(unknown.getMessage()).isEqualTo(wrong.getMessage().replace(user, "nobody"));
    }
    assertThat(rejection(server, "root", "any", PLAIN, FETCH_KEY).getErrorCode()).isEqualTo(1045);
  }

  @Test
  void switchesClientsThatStartWithAnotherPlugin() throws Exception {
    String user = server.newUser(namespace, "secret");
    connect(server, user, "secret", PLAIN, FETCH_KEY).close();
    try (RawClient client = new RawClient(server.port())) {
      client.send(1, RawClient.login(0, 255, user, new byte[20], "", "mysql_native_password"));
      Payload request = client.receive();
      assertThat(request.int1()).isEqualTo(0xFE);
      assertThat(request.terminated()).asString().isEqualTo("caching_sha2_password");
      client.send(3, RawClient.scramble("secret", request.terminated()));
      assertThat(client.receive().rest()).containsExactly(1, 3);
      assertThat(client.receiveSummary()).startsWith("OK");
    }
  }

  @Test
  void rejectsANamespaceThatIsMissingOrForbidden() {
    String user = server.newUser(SqlFixture.newNamespace(), "secret");
    assertThat(rejection(server, user, "secret", PLAIN, FETCH_KEY).getErrorCode()).isEqualTo(1044);
    assertThat(assertThrows(SQLException.class, () -> server.connectTo("missing")).getErrorCode())
        .isEqualTo(1049);
  }

  @Test
  void changeUserStartsANewSessionWithTheSameId() throws SQLException {
    String user = server.newUser(namespace, "secret");
    try (Connection connection = server.connectTo(namespace, PLAIN, FETCH_KEY)) {
      JdbcConnection driver = (JdbcConnection) connection;
      MySqlFixture.run(connection, "SET @kept = 1");
      driver.changeUser(user, "secret");
      assertThat(MySqlFixture.rows(connection, "SELECT @kept, CONNECTION_ID()"))
          .containsExactly("null|" + driver.getId());
      assertThat(MySqlFixture.rows(connection, "SHOW GRANTS").get(0)).contains(user);
      assertThat(
              assertThrows(SQLException.class, () -> driver.changeUser(user, "x")).getErrorCode())
          .isEqualTo(1045);
      assertThat(connection.isValid(5)).isFalse();
    }
  }

  @Test
  void requiresTlsIfConfigured(@TempDir Path directory) throws Exception {
    LocalCertificates certificates = LocalCertificates.in(directory);
    try (MySqlFixture secure =
        MySqlFixture.start(
            settings ->
                settings
                    .with(
                        SqlSettings.TLS_CERT_PATH, certificates.certificate(Role.MEMBER).toString())
                    .with(SqlSettings.TLS_KEY_PATH, certificates.key(Role.MEMBER).toString())
                    .with(SqlSettings.REQUIRE_SECURE_TRANSPORT, true))) {
      String user = secure.newUser(namespace, PASSWORD);
      String[] verified = {
        "sslMode=VERIFY_IDENTITY",
        "trustCertificateKeyStorePassword=changeit",
        "trustCertificateKeyStoreUrl=" + trustStore(certificates.authority(), directory).toUri()
      };
      assertThat(rejection(secure, user, PASSWORD, PLAIN, FETCH_KEY).getErrorCode())
          .isEqualTo(3159);
      assertThat(rejection(secure, user, "wrong", verified).getErrorCode()).isEqualTo(1045);
      try (Connection connection = connect(secure, user, PASSWORD, verified)) {
        assertThat(MySqlFixture.rows(connection, "SELECT repeat('ab', 100000)"))
            .containsExactly("ab".repeat(100_000));
      }
      secure.assertNothingIsLeaked();
    }
  }

  private static Path trustStore(Path authority, Path directory) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    Path file = directory.resolve("trust.jks");
    try (InputStream in = Files.newInputStream(authority);
        OutputStream out = Files.newOutputStream(file)) {
      store.setCertificateEntry(
          "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
      store.store(out, "changeit".toCharArray());
    }
    return file;
  }

  @Test
  void doesNotStartWithUnsafeOrIncompleteSettings() {
    assertThatThrownBy(() -> MySqlFixture.start(all -> all.with(SqlSettings.HOST, "0.0.0.0")))
        .hasMessageContainingAll("'root' has no password", "ALTER USER", "root-password-file");
    assertThatThrownBy(
            () -> MySqlFixture.start(all -> all.with(SqlSettings.REQUIRE_SECURE_TRANSPORT, true)))
        .hasMessageContaining("tls.cert-path");
  }
}
