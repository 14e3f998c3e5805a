package io.arrowraft.bench.olap.scale;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.coprocessor.RegionRanges;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;

/**
 * Measures the placement driver while many executors start at once. Each executor is a client with
 * its own connection and empty caches. It requests a timestamp and the routes of one task. Options:
 * {@code --executors=10,100,1000 --plot=FILE}.
 */
public final class ExecutorsBench {
  private static final int REGIONS_PER_TASK = 16;
  private static final int REGIONS = 1_000 * REGIONS_PER_TASK;
  private static final int TIMESTAMPS = 20;
  private static final long TABLE_ID = 1_000;

  private ExecutorsBench() {}

  /** Runs the benchmark, prints a table and writes a plot. */
  public static void main(String[] args) throws IOException {
    // A thousand clients share this machine, so each of them would log a slow operation.
    Configurator.setLevel("io.arrowraft.kv.region.SlowOperations", Level.ERROR);
    CostTable costs = new CostTable("scale-executors", "executors", "10,100,1000", args);
    try (SimulatedStores stores = new SimulatedStores()) {
      SimulatedTable table = stores.simulate(TABLE_ID, REGIONS);
      measure(stores, table, 200, costs);
      costs.clear();
      costs.sizes().forEach(executors -> measure(stores, table, executors, costs));
      costs.publish();
    }
  }

  private static void measure(
      SimulatedStores stores, SimulatedTable table, int executors, CostTable costs) {
    try (SimulatedExecutors simulated = new SimulatedExecutors(stores.pdAddress(), executors)) {
      List<AsyncClient> clients = simulated.clients();
      costs.add(
          "Connect (PD CPU ms)", atOnce(clients, i -> clients.get(i).placement().clusterId()));
      Set<Long> seen = Collections.synchronizedSet(new TreeSet<>());
      costs.add(
          TIMESTAMPS + " timestamps each (PD CPU ms)",
          atOnce(clients, i -> timestamps(clients.get(i), TIMESTAMPS, 0, seen)));
      costs.add(
          "Routes of one task each (PD CPU ms)",
          atOnce(clients, i -> routes(clients.get(i), table, i * REGIONS_PER_TASK % REGIONS)));
    }
  }

  private static double atOnce(
      List<AsyncClient> clients, IntFunction<CompletableFuture<?>> request) {
    return inDriver(
        () ->
            clients
                .get(0)
                .await(
                    CompletableFuture.allOf(
                        IntStream.range(0, clients.size())
                            .mapToObj(request)
                            .toArray(CompletableFuture<?>[]::new)),
                    Duration.ofMinutes(2)));
  }

  private static double inDriver(Runnable task) {
    return CpuTimes.ofThreads(name -> name.startsWith("pd-1"), task);
  }

  /** Requests timestamps one after another, and checks that they increase and are unique. */
  private static CompletableFuture<Void> timestamps(
      AsyncClient client, int count, long last, Set<Long> seen) {
    return count == 0
        ? CompletableFuture.completedFuture(null)
        : client
            .timestamp()
            .thenCompose(
                next -> {
                  if (next.value() <= last || !seen.add(next.value())) {
                    throw new IllegalStateException(
                        "Timestamp " + next + " is repeated or out of order.");
                  }
                  return timestamps(client, count - 1, next.value(), seen);
                });
  }

  private static CompletableFuture<Void> routes(
      AsyncClient client, SimulatedTable table, int first) {
    List<Integer> regions = IntStream.range(first, first + REGIONS_PER_TASK).boxed().toList();
    return client
        .coprocessor()
        .regionsOf(
            regions.stream().map(i -> new KeyRange(table.start(i), table.start(i + 1))).toList())
        .thenAccept(
            routes -> {
              if (!routes.stream()
                  .map(RegionRanges::regionId)
                  .toList()
                  .equals(regions.stream().map(table::regionId).toList())) {
                throw new IllegalStateException(
                    "Wrong routes for the regions " + regions + ": " + routes);
              }
            });
  }
}
