package io.arrowraft.cli;

import static io.arrowraft.cli.Commands.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.table.DataType;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the arguments and output of {@code ctl columnar}. */
class ColumnarCommandsIT {
  @Test
  void listsRuleAsStaleAfterItsTableIsTruncated(@TempDir Path directory) {
    EmbeddedOptions options =
        EmbeddedOptions.defaults(directory).withReplicas(1).withStores(1).withColumnarStores(1);
    try (EmbeddedCluster cluster = EmbeddedCluster.start(options);
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      String pd = "--pd=" + cluster.pdAddress();
      client.await(
          client
              .tables()
              .createTable(
                  TableDefinition.named("shop.notes").column("text", DataType.STRING).build()));
      run(0, "ctl", "columnar", "set", "1", "--table=shop.notes", pd);
      client.await(
          client.await(client.tables().alter().renameTable("shop.notes", "shop.memos")).done());
      assertThat(run(0, "ctl", "columnar", pd))
          .containsPattern("all +1 +all data")
          .containsPattern("table-shop.notes +1 +shop.memos");

      client.await(client.await(client.tables().alter().truncate("shop.memos")).done());
      assertThat(run(0, "ctl", "columnar", pd)).containsPattern("table-shop.notes +1 +nothing: ");
    }
  }
}
