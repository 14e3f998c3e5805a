package io.arrowraft.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.TableScan;
import io.arrowraft.proto.metapb.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RemoteChunkHandoverTest {
  @Test
  void reportsToNewestReplicaThatAcceptsWhileAnotherMoveIsInProgress() {
    List<Peer> peers =
        Stream.of(3, 9, 7, 5)
            .map(id -> Peer.newBuilder().setId(id).setStoreId(id).build())
            .toList();
    List<String> accepted = new ArrayList<>();
    RemoteChunkHandover handover =
        new RemoteChunkHandover(
            region -> CompletableFuture.completedFuture(peers),
            (store, region, table) -> {
              if (store == 9) {
                return CompletableFuture.failedFuture(new IllegalStateException("no data yet"));
              }
              accepted.add("table " + table.tableId() + " on store " + store);
              return CompletableFuture.completedFuture(null);
            });

    handover.handOver(
        1, List.of(new TableScan(20, List.of(), false), new TableScan(21, List.of(), false)));

    assertThat(accepted).containsExactly("table 20 on store 7", "table 21 on store 7");
  }
}
