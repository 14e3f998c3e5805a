package io.arrowraft.bench.olap.scale;

import io.arrowraft.client.internal.AsyncClient;
import io.arrowraft.client.internal.region.KeySpace;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.pd.client.RegionHeartbeats;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * An embedded cluster whose placement driver also knows simulated stores and regions. One real
 * store holds the catalog. The simulated regions can be routed to and planned, but not read.
 */
final class SimulatedStores implements AutoCloseable {
  private static final int HEARTBEAT_WINDOW = 1_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Path directory;
  private final EmbeddedCluster cluster;
  private final AsyncClient client;
  private final RegionHeartbeats heartbeats;
  private int stores;

  SimulatedStores() throws IOException {
    directory = Files.createTempDirectory("arrowraft-scale");
    cluster =
        EmbeddedCluster.start(
            EmbeddedOptions.defaults(directory)
                .withStores(1)
                .withSetting("schedule.halt-scheduling", "true"));
    client = AsyncClient.connect(cluster.clientOptions());
    CompletableFuture<Void> connected = new CompletableFuture<>();
    heartbeats =
        client
            .placement()
            .openRegionHeartbeats(
                new RegionHeartbeats.Listener() {
                  @Override
                  public void onConnected() {
                    connected.complete(null);
                  }

                  @Override
                  public void onCommand(RegionHeartbeatResponse command) {
                    throw new IllegalStateException(
                        "Scheduling is halted, but received " + command);
                  }
                });
    client.await(connected);
  }

  String pdAddress() {
    return cluster.pdAddress();
  }

  long tableId(String name) {
    return client.await(client.tables().open(name)).schema().tableId();
  }

  /** Replaces the real region of an empty table with simulated regions, 100 on each store. */
  SimulatedTable simulate(long tableId, int regions) {
    SimulatedTable table = SimulatedTable.of(tableId, regions, 100);
    client.await(
        client.split(KeySpace.TRANSACTIONAL, List.of(table.start(0), table.start(regions))));
    awaitRegion(table.start(regions));
    awaitRegion(table.start(0));
    for (; stores < table.stores(); stores++) {
      client.await(client.placement().putStore(table.store(stores)));
    }
    for (int i = regions - 1; i >= 0; i--) {
      heartbeats.report(table.heartbeat(i).build());
      if (i % HEARTBEAT_WINDOW == 0) {
        long id = table.regionId(i);
        awaitRegion(table.start(i), region -> region.id() == id);
      }
    }
    return table;
  }

  private void awaitRegion(Bytes start) {
    awaitRegion(start, region -> region.startKey().equals(KeySpace.TRANSACTIONAL.regionKey(start)));
  }

  private void awaitRegion(Bytes key, Predicate<PdRegion> expected) {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (client
        .await(client.placement().region(KeySpace.TRANSACTIONAL.regionKey(key)))
        .filter(expected)
        .isEmpty()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IllegalStateException(
            "The region at " + key + " was not reported within " + TIMEOUT);
      }
      LockSupport.parkNanos(5_000_000);
    }
  }

  @Override
  public void close() throws IOException {
    heartbeats.close();
    client.close();
    cluster.close();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
