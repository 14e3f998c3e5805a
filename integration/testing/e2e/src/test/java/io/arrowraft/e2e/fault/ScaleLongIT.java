package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.e2e.LocalCluster;
import io.arrowraft.e2e.load.NoRetryWorkload;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdRegion;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.testkit.FreePorts;
import io.arrowraft.testkit.Program;
import io.arrowraft.testkit.SourceTree;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adds two stores to a cluster and drains one, under load, using the launcher's commands. */
@Tag("nightly")
class ScaleLongIT {
  private static final int STORES = 3;
  private static final int CALLERS = 16;
  private static final int REGIONS = 24;
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  /**
   * The emptiest store must have at least 1/{@code SHARE_MIN} as many replicas as the fullest. The
   * bound is loose because a region is moved at most once in ten minutes. When two stores are added
   * together, the second initially receives only the quarter of the regions that the first did not,
   * while the fullest store holds three quarters.
   */
  private static final int SHARE_MIN = 4;

  @TempDir private Path data;

  @Test
  void addingAndDrainingStoresCausesNoClientErrors() throws Exception {
    int[] ports = FreePorts.consecutive(STORES + 4);
    try (LocalCluster cluster =
            LocalCluster.start(
                data, STORES, ports[0], ports[1], "--labels=zone=a", "--labels=zone=b");
        AsyncClient client =
            AsyncClient.connect(
                ClientOptions.of(cluster.pdAddress())
                    .withLostResponses(LostResponsePolicy.REPEAT))) {
      NoRetryWorkload.split(client, "scale", CALLERS, REGIONS);
      NoRetryWorkload load = new NoRetryWorkload("scale", List.of(client), CALLERS);
      try (load) {
        load.start();
        command("add", "--data=" + data, "--labels=zone=c");
        command("add", "--data=" + data, "--labels=zone=d");
        awaitCondition("replicas on all five stores", TIMEOUT, () -> emptiest(client));
        System.out.println("replicas by store: " + replicas(client));
        long drained =
            client.await(client.placement().stores()).stream()
                .mapToLong(store -> store.id())
                .min()
                .orElseThrow();
        String output =
            command(
                "drain", Long.toString(drained), "--data=" + data, "--pd=" + cluster.pdAddress());
        assertThat(output).contains("is a tombstone");
        assertThat(replicas(client)).doesNotContainKey(drained);
      }
      System.out.println("scaling: " + load.latencies().describe());
      assertThat(load.failures()).isEmpty();
    }
  }

  private static Optional<String> emptiest(AsyncClient client) {
    Map<Long, Integer> replicas = replicas(client);
    int min = replicas.values().stream().mapToInt(Integer::intValue).min().orElse(0);
    int max = replicas.values().stream().mapToInt(Integer::intValue).max().orElse(0);
    return replicas.size() == STORES + 2 && SHARE_MIN * min >= max
        ? Optional.empty()
        : Optional.of("replicas by store: " + replicas);
  }

  private static Map<Long, Integer> replicas(AsyncClient client) {
    Map<Long, Integer> replicas = new TreeMap<>();
    for (PdRegion region :
        client.await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, 10_000))) {
      for (Peer peer : region.peers()) {
        replicas.merge(peer.getStoreId(), 1, Integer::sum);
      }
    }
    return replicas;
  }

  /** Runs {@code ./arrowraft store ...} and waits for it to exit. */
  private static String command(String... arguments) {
    String output =
        Program.of(SourceTree.launcher(), "store")
            .withArguments(List.of(arguments))
            .run()
            .success();
    System.out.println(output);
    return output;
  }
}
