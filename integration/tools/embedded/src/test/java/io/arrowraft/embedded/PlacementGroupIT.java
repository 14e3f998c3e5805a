package io.arrowraft.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a three-member placement driver over RocksDB and real gRPC. */
class PlacementGroupIT {
  private static final Bytes KEY = Bytes.ofUtf8("key");

  @TempDir private Path directory;

  private EmbeddedCluster start() {
    return EmbeddedCluster.start(
        EmbeddedOptions.defaults(directory).withStores(1).withPlacementDrivers(3));
  }

  @Test
  void keepsDataWhenAllMembersRestartOnNewPorts() {
    String first;
    try (EmbeddedCluster cluster = start();
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      first = cluster.pdAddress();
      assertThat(first.split(",")).hasSize(3);
      client.await(client.raw().put(KEY, Bytes.ofUtf8("value")));
    }
    try (EmbeddedCluster cluster = start();
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      assertThat(cluster.pdAddress()).isNotEqualTo(first);
      assertThat(client.await(client.raw().get(KEY))).contains(Bytes.ofUtf8("value"));
      cluster.check();
    }
  }
}
