package io.arrowraft.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.sql.command.account.SqlAccounts;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.parser.text.Dialect;
import io.arrowraft.sql.testing.SqlFixture;
import io.arrowraft.sql.testing.TestSession;
import io.arrowraft.table.encoding.KeyBuilder;
import io.arrowraft.table.row.TableKeys;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fixes the messages of an index look-up whose rows are in many regions of one store. */
class IndexLookupMessagesTest {
  private static final int REGIONS = 8;

  @Test
  void readsRowsOfAllRegionsOfStoreWithOneMessage(@TempDir Path directory) {
    MeterRegistry meters = new SimpleMeterRegistry();
    try (EmbeddedCluster cluster =
            EmbeddedCluster.start(EmbeddedOptions.defaults(directory).withStores(1));
        SqlEngine engine =
            SqlEngine.start(
                SqlFixture.settings()
                    .with(SqlSettings.PD_ENDPOINTS, List.of(cluster.pdAddress()))
                    .with(SqlSettings.CLIENT_SHARDS, 1),
                new SimpleMeterRegistry());
        TestSession sql =
            new TestSession(
                engine, engine.open(SqlAccounts.internalUser(), Dialect.MYSQL, "test", () -> {}))) {
      AsyncClient client = engine.context().client();
      ((CompositeMeterRegistry) client.calls().environment().meters()).add(meters);
      sql.run("CREATE DATABASE d", "CREATE TABLE d.t (id INT PRIMARY KEY, k INT, c INT, KEY (k))");
      long table = client.await(client.tables().open("d.t")).schema().tableId();
      for (int id = 1; id <= REGIONS; id++) {
        sql.run("INSERT INTO d.t VALUES (%d, 7, 0)".formatted(id));
        Bytes row = new KeyBuilder().raw(TableKeys.rowPrefix(table)).rawInt(id).toBytes();
        client.await(client.split(KeySpace.TRANSACTIONAL, List.of(row)));
      }

      // Background work adds messages to some attempts.
      long messages = Long.MAX_VALUE;
      double requests = Double.MAX_VALUE;
      DistributionSummary batches = meters.get("arrowraft_client_batch_requests").summary();
      for (int attempt = 0; attempt < 20; attempt++) {
        long messagesBefore = batches.count();
        double requestsBefore = batches.totalAmount();
        assertThat(sql.rows("SELECT c FROM d.t WHERE k = 7")).hasSize(REGIONS);
        messages = Math.min(messages, batches.count() - messagesBefore);
        requests = Math.min(requests, batches.totalAmount() - requestsBefore);
      }

      assertThat(requests).isEqualTo(1 + REGIONS);
      assertThat(messages).isEqualTo(2);
    }
  }
}
