package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.data.TableDefinition;
import io.arrowraft.keys.Bytes;
import io.arrowraft.rows.TableHandle;
import io.arrowraft.server.split.LoadSplitConfig;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import io.arrowraft.table.DataType;
import io.arrowraft.table.row.TableKeys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests, in simulated time, that a table gets its own region long before its region is hot. */
class TableRegionsTest {
  private final SimulatedWorld world = new SimulatedWorld(1, WorldOptions.calm());
  private final SimulatedCluster cluster = new SimulatedCluster(world, ClusterOptions.defaults());
  private final AsyncClient client = cluster.clients().get(0).client();

  @Test
  void onlyTableWithSustainedTrafficIsSeparated() {
    world.runFor(Duration.ofSeconds(20));
    List<TableHandle> tables = Stream.of("s.a", "s.b", "s.c").map(this::create).toList();
    LoadSplitConfig load = StoreTuning.defaults().loadSplit();
    long rate = (load.tableRequestsPerSecond() + load.requestsPerSecond()) / 2;

    read(tables.get(1), rate, 3);
    world.runFor(Duration.ofSeconds(3));
    read(tables.get(1), rate / 2, 8);
    assertThat(tableRegionStarts()).isEmpty();

    read(tables.get(1), rate, 8);
    long busy = tables.get(1).schema().tableId();
    assertThat(tableRegionStarts()).containsExactly(startOf(busy), startOf(busy + 1));
  }

  private void read(TableHandle table, long perSecond, int seconds) {
    for (long id = 0; id < perSecond * seconds; id++) {
      client.transactions().getLatest(table.rowKey(id), "");
      world.runFor(Duration.ofSeconds(1).dividedBy(perSecond));
    }
  }

  private List<Bytes> tableRegionStarts() {
    return await(client.transactions().regionStarts(startOf(0), Bytes.EMPTY));
  }

  private static Bytes startOf(long tableId) {
    return Bytes.wrap(TableKeys.tablePrefix(tableId));
  }

  private TableHandle create(String name) {
    return client
        .tables()
        .handle(
            await(
                client
                    .tables()
                    .createTable(
                        TableDefinition.named(name)
                            .required("id", DataType.BIGINT)
                            .primaryKey("id")
                            .build())));
  }

  private <T> T await(CompletableFuture<T> operation) {
    assertThat(world.runUntil(operation::isDone, Duration.ofSeconds(60))).isTrue();
    return operation.join();
  }
}
