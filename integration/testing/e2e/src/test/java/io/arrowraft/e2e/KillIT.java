package io.arrowraft.e2e;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.e2e.load.FaultLoad;
import io.arrowraft.e2e.load.StoreInspector;
import io.arrowraft.testkit.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills each store in turn with SIGKILL while this process writes and records the history. */
@Tag("nightly")
class KillIT {
  private static final int STORES = 3;
  private static final int ROUNDS = 3;

  private static final FaultLoad.WorkerCounts SHAPE = new FaultLoad.WorkerCounts("kill", 2, 2, 2);

  private static final Duration GAP_MAX = Duration.ofSeconds(15);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

  @TempDir private Path data;

  @Test
  void noAcknowledgedWriteIsLostOverRepeatedRoundsOfKills() throws Exception {
    int[] ports = FreePorts.consecutive(STORES + 1);
    try (LocalCluster cluster =
            LocalCluster.start(data, STORES, ports[0], ports[1], "--split-size=1");
        AsyncClient client =
            AsyncClient.connect(
                ClientOptions.of(cluster.pdAddress())
                    .withLostResponses(LostResponsePolicy.REPEAT));
        StoreInspector stores = new StoreInspector(client)) {
      awaitCondition(
          "a replica on each store", RECOVERY_TIMEOUT, () -> stores.regionWithoutReplicas(STORES));
      FaultLoad.split(client, SHAPE.name());
      FaultLoad load = new FaultLoad(SHAPE, List.of(client));
      load.start();
      try {
        for (int round = 0; round < ROUNDS; round++) {
          for (int store = 1; store <= STORES; store++) {
            killAndAwaitRecovery(cluster, stores, load, store, addresses(ports), round == 0);
          }
        }
      } finally {
        load.stop();
      }
      System.out.printf(
          "%d kills, %d regions; %s%n", ROUNDS * STORES, stores.regions().size(), load.describe());

      assertThat(load.verify()).isEmpty();
      assertThat(load.longestGaps())
          .allSatisfy((worker, gap) -> assertThat(gap).isLessThan(GAP_MAX));
      awaitCondition(
          "three replicas of each region",
          RECOVERY_TIMEOUT,
          () -> stores.regionWithoutReplicas(STORES));
      awaitCondition("equal replicas", RECOVERY_TIMEOUT, stores::differingReplicas);
    }
  }

  private static List<String> addresses(int[] ports) {
    return Stream.iterate(1, i -> i <= STORES, i -> i + 1)
        .map(i -> "127.0.0.1:" + ports[i])
        .toList();
  }

  /**
   * Kills a store, then waits until it has restarted and caught up and writes have resumed.
   *
   * @param twice whether to kill the store again while it restarts, which must not affect other
   *     processes
   */
  private static void killAndAwaitRecovery(
      LocalCluster cluster,
      StoreInspector stores,
      FaultLoad load,
      int store,
      List<String> addresses,
      boolean twice) {
    String name = "store-" + store;
    Map<String, Integer> before = load.acknowledged();
    long pid = cluster.pid(name);
    cluster.kill(name);
    if (twice) {
      cluster.killNextThatStarts(RECOVERY_TIMEOUT);
    }
    cluster.awaitRestart(name, pid, RECOVERY_TIMEOUT);
    Map<Long, Long> goal = stores.newestApplied(addresses);
    awaitCondition(
        "catching up after a kill of " + name,
        RECOVERY_TIMEOUT,
        () -> stores.lagOf(addresses.get(store - 1), goal));
    awaitCondition(
        "writes after a kill of " + name, RECOVERY_TIMEOUT, () -> load.stuckSince(before));
  }
}
