package io.arrowraft.cli;

import static io.arrowraft.cli.Commands.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.table.TableDefinition;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.RegionInfo;
import io.arrowraft.table.DataType;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands of {@code ctl} that change where data lies, and what stores make of them. */
class PlacementCommandsTest {
  @Test
  void aTablesColumnarRuleSaysWhenItsTableIsGone(@TempDir Path directory) {
    EmbeddedOptions options =
        EmbeddedOptions.defaults(directory).withReplicas(1).withStores(1).withColumnarStores(1);
    try (EmbeddedCluster cluster = EmbeddedCluster.start(options);
        ArrowraftClient client = ArrowraftClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      String pd = "--pd=" + cluster.pdAddress();
      client.await(
          client
              .tables()
              .createTable(
                  TableDefinition.named("shop.notes").column("text", DataType.STRING).build()));
      run(0, "ctl", "columnar", "set", "1", "--table=shop.notes", pd);
      client.await(client.await(client.tables().renameTable("shop.notes", "shop.memos")).done());
      assertThat(run(0, "ctl", "columnar", pd))
          .containsPattern("all +1 +all data")
          .containsPattern("table-shop.notes +1 +shop.memos");

      client.await(client.await(client.tables().truncate("shop.memos")).done());
      assertThat(run(0, "ctl", "columnar", pd)).containsPattern("table-shop.notes +1 +nothing: ");
    }
  }

  /** It used to be checked for its size only, and the operator timed out. */
  @Test
  @Timeout(60)
  void aSmallRegionIsHalvedOnRequest(@TempDir Path directory) throws InterruptedException {
    try (OneStoreCluster cluster = new OneStoreCluster(directory);
        ArrowraftClient client = ArrowraftClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      Bytes value = Bytes.wrap(new byte[1000]);
      for (char key = 'a'; key <= 'j'; key++) {
        client.await(client.raw().put(Bytes.ofUtf8("key/" + key), value));
      }
      long whole = regionOf(client, "key/a");

      run(0, "ctl", "operator", "add", "split-region", "" + whole, "--pd=" + cluster.pdAddress());

      while (regionOf(client, "key/e") == regionOf(client, "key/f")) {
        Thread.sleep(50);
      }
    }
  }

  private static long regionOf(ArrowraftClient client, String key) {
    return client
        .await(client.placement().region(Bytes.ofUtf8(key)))
        .map(RegionInfo::id)
        .orElse(0L);
  }
}
