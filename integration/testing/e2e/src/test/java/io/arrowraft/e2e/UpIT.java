package io.arrowraft.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code up} as a new user runs it: with the default data directory, with demo tables, and
 * interrupted during start-up.
 */
class UpIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String DATA = "arrowraft-data";

  @TempDir private Path folder;

  @Test
  @Tag("nightly")
  void storesDataUnderWorkingDirectoryAndLoadsDemoTablesOnlyOnce() throws Exception {
    int[] ports = FreePorts.consecutive(2);
    String[] arguments = {"--stores=1", "--store-port=" + ports[1], "--demo=0.001"};
    try (LocalCluster cluster = LocalCluster.launchIn(folder, ports[0], arguments)) {
      cluster.awaitReady();
      assertThat(cluster.output())
          .contains("in " + folder.toRealPath().resolve(DATA))
          .contains("the TPC-H tables are ready: tpch.region");
      try (AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
        assertThat(client.await(client.tables().tables("tpch"))).hasSize(8);
      }
      cluster.stop();
      assertThat(cluster.exitCode()).isZero();
    }
    // Simulate a crash while this table was being loaded.
    Path record = folder.resolve(DATA).resolve("demo-tables");
    Files.writeString(
        record,
        Files.readString(record).replaceFirst("(?m)^tpch.nation=.*$", "tpch.nation=loading"));
    try (LocalCluster cluster = LocalCluster.launchIn(folder, ports[0], arguments)) {
      cluster.awaitReady();
      assertThat(cluster.output())
          .contains("skipped existing tables: ")
          .contains("tpch.region (scale 0.001, 5 rows)")
          .doesNotContain("tpch.nation (");
      try (AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
        assertThat(client.await(client.tables().tables("tpch"))).hasSize(8);
      }
    }
  }

  @Test
  void exitsCleanlyWhenStoppedDuringStartup() throws Exception {
    int[] ports = FreePorts.consecutive(2);
    try (LocalCluster cluster =
        LocalCluster.launchIn(folder, ports[0], "--stores=1", "--store-port=" + ports[1])) {
      cluster.await(TIMEOUT, () -> cluster.output().contains("starting a placement driver"));
      cluster.stop();
      assertThat(cluster.exitCode()).isZero();
      assertThat(cluster.output().lines().toList()).last().asString().isEqualTo("stopped");
      assertThat(cluster.output()).doesNotContain("arrowraft: ");
    }
  }
}
