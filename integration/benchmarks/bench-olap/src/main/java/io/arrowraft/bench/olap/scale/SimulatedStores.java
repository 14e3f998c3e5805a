package io.arrowraft.bench.olap.scale;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.embedded.EmbeddedCluster;
import io.arrowraft.embedded.EmbeddedOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An embedded cluster whose placement driver also knows simulated stores and regions. One real
 * store holds the catalog. The simulated regions can be routed to and planned, but not read.
 */
final class SimulatedStores implements AutoCloseable {
  private static final int HEARTBEAT_WINDOW = 1_000;
  private static final int POLLS_PER_ATTEMPT = 20;
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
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
    for (int end = regions; end > 0; end -= HEARTBEAT_WINDOW) {
      report(table, Math.max(0, end - HEARTBEAT_WINDOW), end);
    }
    return table;
  }

  /**
   * Repeats heartbeats until all have arrived, because the client drops them during a reconnect.
   */
  private void report(SimulatedTable table, int from, int end) {
    List<Long> ids = IntStream.range(from, end).mapToObj(table::regionId).toList();
    repeat(
        () ->
            IntStream.range(from, end).forEach(i -> heartbeats.report(table.heartbeat(i).build())),
        table.start(from),
        ids.size(),
        found -> found.stream().map(PdRegion::id).toList().equals(ids));
  }

  private void awaitRegion(Bytes start) {
    Bytes key = KeySpace.TRANSACTIONAL.regionKey(start);
    repeat(() -> {}, start, 1, found -> !found.isEmpty() && found.get(0).startKey().equals(key));
  }

  /** Repeats an action until the placement driver lists the expected regions from {@code start}. */
  private void repeat(Runnable action, Bytes start, int count, Predicate<List<PdRegion>> expected) {
    Bytes key = KeySpace.TRANSACTIONAL.regionKey(start);
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (int poll = 0; System.nanoTime() - deadline < 0; poll++) {
      if (poll % POLLS_PER_ATTEMPT == 0) {
        action.run();
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      if (expected.test(client.await(client.placement().scanRegions(key, Bytes.EMPTY, count)))) {
        return;
      }
    }
    throw new IllegalStateException(
        "The regions at " + start + " were not reported within " + TIMEOUT);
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
