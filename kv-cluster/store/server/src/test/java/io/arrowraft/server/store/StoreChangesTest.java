package io.arrowraft.server.store;

import static io.arrowraft.server.fakes.TikvFixture.prewrite;
import static io.arrowraft.server.fakes.TikvFixture.put;
import static io.arrowraft.server.fakes.TikvFixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.history.Change;
import io.arrowraft.proto.history.HistoryGrpc;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.server.peer.TestPd;
import io.arrowraft.server.region.RegionEvent;
import io.arrowraft.storage.memory.MemoryEngine;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests micro-batch change scans against a store that runs on real threads. */
class StoreChangesTest {
  private final TestPd pd = new TestPd();
  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final RunningStore store =
      new RunningStore(
          "changes",
          pd,
          new MemoryEngine(),
          new MemoryEngine(),
          0,
          (component, cause) -> fault.set(cause));

  @AfterEach
  void stop() {
    store.stop();
    assertThat(fault.get()).isNull();
  }

  @Test
  void servesChangeQueriesFromCommitIndex() {
    CompletableFuture<Region> led = new CompletableFuture<>();
    store.node.observe(
        event -> {
          if (event instanceof RegionEvent.LeaderGained gained) {
            led.complete(gained.region());
          }
        });
    RunningStore.get(store.node.start());
    Region region = RunningStore.get(led);
    Context context =
        Context.newBuilder()
            .setRegionId(region.getId())
            .setRegionEpoch(region.getRegionEpoch())
            .setPeer(region.getPeers(0))
            .build();

    long after = 1;
    for (int i = 0; i < 20; i++) {
      String value = "long".repeat(10 * i + 1);
      long commitTs =
          store
              .call(
                  TikvGrpc.getKvPrewriteMethod(),
                  prewrite(after + 1, "k", put("k", value))
                      .setContext(context)
                      .setTryOnePc(true)
                      .build())
              .getOnePcCommitTs();
      ScanChangesRequest batch =
          ScanChangesRequest.newBuilder()
              .setContext(context)
              .setAfterVersion(after)
              .setVersion(commitTs)
              .build();
      assertThat(store.call(HistoryGrpc.getScanChangesMethod(), batch).getChangesList())
          .extracting(Change::getValue)
          .containsExactly(utf8(value));
      after = commitTs;
    }
    assertThat(
            store.meters.counter("arrowraft_store_change_pages_total", "source", "index").count())
        .isEqualTo(20);
  }
}
