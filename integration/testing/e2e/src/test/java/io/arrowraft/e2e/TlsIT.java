package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.testkit.ProgramResult;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.raw.RawKVClient;
import org.tikv.shade.com.google.protobuf.ByteString;

/**
 * Tests that the official clients can connect to a cluster started with {@code up --tls}, using its
 * generated certificates.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TlsIT {
  private static final ClientProgram GO =
      new ClientProgram(
          "go",
          List.of("go", "mod", "download"),
          List.of("go", "test", "-count=1", "-vet=off", "-run=RawPair|SecondOfTwo", "."),
          List.of(),
          "");

  private LocalCluster cluster;
  private Path certificates;

  @BeforeAll
  void start(@TempDir Path data) throws IOException {
    cluster = LocalCluster.start(data, 1, "--tls");
    certificates = data.resolve("tls");
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void officialJavaClientConnectsWithTls() throws Exception {
    try (TiSession session =
            OfficialClientIT.session(
                secure(TiConfiguration.createRawDefault(cluster.pdAddress())));
        RawKVClient raw = session.createRawClient()) {
      ByteString key = ByteString.copyFromUtf8("raw");
      raw.put(key, key);
      assertThat(raw.get(key)).isEqualTo(Optional.of(key));
    }
    try (TiSession session =
        OfficialClientIT.session(secure(TiConfiguration.createDefault(cluster.pdAddress())))) {
      OfficialTransaction.commit(session, Map.of("txn-1", "one", "txn-2", "two"));
    }
  }

  private TiConfiguration secure(TiConfiguration configuration) {
    configuration.setTlsEnable(true);
    configuration.setTrustCertCollectionFile(file("ca.pem"));
    configuration.setKeyCertChainFile(file("client.pem"));
    configuration.setKeyFile(file("client.key"));
    return configuration;
  }

  @Test
  @Tag("nightly")
  void officialGoClientConnectsWithTls() {
    GO.prepare();
    ProgramResult tests =
        GO.test(
            Map.of(
                "ARROWRAFT_PD",
                cluster.pdAddress(),
                "ARROWRAFT_CA_PATH",
                file("ca.pem"),
                "ARROWRAFT_CERT_PATH",
                file("client.pem"),
                "ARROWRAFT_KEY_PATH",
                file("client.key")));
    tests.success();
  }

  private String file(String name) {
    return certificates.resolve(name).toString();
  }
}
