package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.SecurityOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecureClusterIT {
  @Test
  void acceptsOnlyTlsClientsWithCertificates(@TempDir Path directory) throws Exception {
    LocalCertificates certificates =
        LocalCertificates.in(Files.createDirectory(directory.resolve("tls")));
    try (EmbeddedCluster cluster =
        EmbeddedCluster.start(
            EmbeddedOptions.defaults(directory)
                .withPlacementDrivers(3)
                .withSecurity(certificates.options(Role.MEMBER)))) {
      ClientOptions plain = ClientOptions.of(cluster.pdAddress());
      try (AsyncClient client =
          AsyncClient.connect(plain.withSecurity(certificates.options(Role.CLIENT)))) {
        Bytes key = Bytes.ofUtf8("key");
        client.await(client.raw().put(key, Bytes.ofUtf8("value")));
        assertThat(client.await(client.raw().get(key))).contains(Bytes.ofUtf8("value"));
      }
      assertThatThrownBy(() -> AsyncClient.connect(plain))
          .isInstanceOf(RoutingException.class)
          .hasMessageEndingWith("(If the cluster uses TLS, configure TLS for the client.)");
      assertThatThrownBy(
              () ->
                  AsyncClient.connect(
                      plain.withSecurity(
                          SecurityOptions.of(certificates.authority().toString(), "", ""))))
          .isInstanceOf(RoutingException.class)
          .hasMessageContaining("TLS connection failed");
      cluster.check();
    }
  }
}
