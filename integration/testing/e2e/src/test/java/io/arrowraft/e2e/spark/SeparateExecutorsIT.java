package io.arrowraft.e2e.spark;

import io.arrowraft.e2e.SharedTestCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a production-like Spark deployment, with executors in separate processes and clients
 * connected through Spark Connect.
 */
@ExtendWith(SharedTestCluster.Resolver.class)
class SeparateExecutorsIT {
  @TempDir private Path directory;

  @Test
  @Tag("spark-connect")
  void readsTablesFromSeparateExecutorsAndSparkConnect(SharedTestCluster cluster)
      throws IOException {
    StandaloneSparkCheck.assertRead(
        cluster,
        directory,
        System.getProperty("java.specification.version"),
        Path.of(System.getProperty("java.home")));
  }
}
