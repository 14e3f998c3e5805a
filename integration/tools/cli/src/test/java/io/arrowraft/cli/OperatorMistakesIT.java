package io.arrowraft.cli;

import static io.arrowraft.cli.Commands.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that commands report the actual cause of a usage error, and accept values that other
 * commands print.
 */
class OperatorMistakesIT {
  @TempDir Path directory;

  @Test
  void rejectsTheDirectoryOfAnotherRoleWithoutReportingDataLoss() throws IOException {
    new OneStoreCluster(directory).close();
    Path store = directory.resolve("store");
    Path reserve = Files.writeString(store.resolve("ARROWRAFT.reserve"), "reserved");

    assertThat(run(1, "pd", "--data=" + store)).contains("belongs to role store, not to role pd");
    assertThat(run(1, "store", "run", "--data=" + directory.resolve("pd")))
        .contains("belongs to role pd, not to role store");
    assertThat(reserve).exists();
  }

  @Test
  void acceptsPdAddressInUrlFormPrintedByCtlMember() {
    try (OneStoreCluster cluster = new OneStoreCluster(directory)) {
      String url = "http://" + cluster.pdAddress();

      assertThat(run(0, "ctl", "member", "--pd=http://127.0.0.1:1," + url)).contains(url);
    }
  }

  @Test
  void backupDoesNotReportThatRawKeysLoseTheirExpiry() {
    try (OneStoreCluster cluster = new OneStoreCluster(directory);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      client.await(client.raw().put(Bytes.ofUtf8("key"), Bytes.ofUtf8("value")));

      assertThat(run(0, "backup", directory + "/backups", "--pd=" + cluster.pdAddress()))
          .contains("Raw keys are not a snapshot")
          .doesNotContain("without their time to live");
    }
  }

  @Test
  void explainsThatPlacementDriverLogLevelCannotBeChangedAtRuntime() {
    assertThat(run(1, "ctl", "config", "set", "log.level", "debug"))
        .contains("Add --store ID or --store all", "For the placement driver, set it in");
  }
}
