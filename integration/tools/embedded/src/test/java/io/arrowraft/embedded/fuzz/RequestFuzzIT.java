package io.arrowraft.embedded.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends mutated requests to a cluster, and checks that it survives them and a restart.
 *
 * <p>Options: {@code -Dfuzz.seed=N} selects another sample, {@code -Dfuzz.only=REGEX} restricts the
 * calls, and {@code -Dfuzz.sample} and {@code -Dfuzz.pairs} set the {@link Fuzzer.Scope}.
 */
@Tag("nightly")
class RequestFuzzIT {
  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final List<Seed> SEEDS =
      Seed.all().stream()
          .filter(seed -> seed.call().matches(".*(" + System.getProperty("fuzz.only", "") + ").*"))
          .toList();

  @TempDir private Path directory;

  @Test
  void clusterSurvivesMutatedRequestsAndRestart() {
    run(
        new Fuzzer.Scope(
            SEED, Integer.getInteger("fuzz.sample", 40), 0, Integer.getInteger("fuzz.pairs", 5)));
  }

  /** All extreme mutations together take several hours, so each seed applies a sample of them. */
  @Test
  void clusterSurvivesEveryMutation() {
    run(new Fuzzer.Scope(SEED, 1, Integer.getInteger("fuzz.extreme", 20), 200));
  }

  private void run(Fuzzer.Scope scope) {
    FuzzBackgroundWorkload workload;
    List<String> settings;
    try (FuzzedCluster cluster = new FuzzedCluster(directory);
        GrpcRpcClient rpc = new GrpcRpcClient("fuzz", GrpcTransportOptions.defaults());
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      Fuzzer fuzzer = new Fuzzer(cluster, client, rpc, 1_000_000);
      setUp(fuzzer, cluster, client);
      workload = new FuzzBackgroundWorkload(client);
      workload.start();
      SEEDS.forEach(fuzzer::checkValid);
      workload.stop();
      assertThat(fuzzer.faults()).as("seeds that are not valid").isEmpty();

      for (Seed seed : SEEDS) {
        long start = System.nanoTime();
        fuzzer.mutate(seed, scope);
        fuzzer.checkValid(seed);
        System.out.printf(
            "%s: %d ms, %d requests so far%n",
            seed.call(), (System.nanoTime() - start) / 1_000_000, fuzzer.sent());
      }
      System.out.printf("%d of %d mutated requests succeeded%n", fuzzer.accepted(), fuzzer.sent());

      assertThat(fuzzer.faults()).as("faults with %s", scope).isEmpty();
      assertThat(fuzzer.accepted())
          .as("mutations that passed every check")
          .isGreaterThan(fuzzer.sent() / 5);
      checkData(cluster, rpc, workload, "before");
      settings = settings(fuzzer, cluster);
    }

    try (FuzzedCluster cluster = new FuzzedCluster(directory);
        GrpcRpcClient rpc = new GrpcRpcClient("fuzz", GrpcTransportOptions.defaults());
        AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      Fuzzer fuzzer = new Fuzzer(cluster, client, rpc, 5_000_000);
      checkData(cluster, rpc, workload, "after");
      assertThat(settings(fuzzer, cluster)).isEqualTo(settings);
      SEEDS.forEach(fuzzer::checkValid);
      assertThat(fuzzer.faults()).as("faults after the restart, with %s", scope).isEmpty();
      assertThat(cluster.takeFaults()).isEmpty();
    }
  }

  /**
   * Creates separate regions for the fuzzer and registers fake stores with the spare placement
   * driver.
   */
  private static void setUp(Fuzzer fuzzer, FuzzedCluster cluster, AsyncClient client) {
    cluster.awaitReplicas(client);
    List<Bytes> splitKeys =
        Stream.of("zw", "zx", Variables.SPLIT_KEYS, Variables.OWN_KEYS).map(Bytes::ofUtf8).toList();
    client.await(client.split(KeySpace.RAW, splitKeys));
    sendToSpare(fuzzer, "Bootstrap", fuzzer.seed("Bootstrap").messages().get(0));
    for (int id = 1002; id <= 1004; id++) {
      sendToSpare(
          fuzzer,
          "PutStore",
          "header {$spareHeader} store {id: %d address: '127.0.0.1:%d' api_version: 2}"
              .formatted(id, id));
    }
  }

  private static void sendToSpare(Fuzzer fuzzer, String method, String message) {
    Seed seed = fuzzer.seed(method);
    Variables variables = fuzzer.variables();
    List<Message> request = fuzzer.rpc().parse(seed, List.of(variables.expand(message)));
    assertThat(fuzzer.rpc().send(seed, variables.address("spare"), request, false).error())
        .isEmpty();
  }

  /** Returns the settings that mutated requests have stored in the spare placement driver. */
  private static List<String> settings(Fuzzer fuzzer, FuzzedCluster cluster) {
    return Stream.of(
            "v1/config/schedule",
            "v1/config/rules",
            "v1/config/rule_groups",
            "v1/schedulers",
            "v2/keyspaces")
        .map(path -> fuzzer.get(cluster.spare().address(), "/pd/api/" + path))
        .toList();
  }

  private static void checkData(
      FuzzedCluster cluster, GrpcRpcClient rpc, FuzzBackgroundWorkload workload, String name) {
    // A new client has no cached routes.
    try (AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      assertThat(workload.served()).isPositive();
      assertThat(FuzzBackgroundWorkload.findViolation(client, workload)).isEmpty();
      new PostFuzzHealthCheck(client, cluster.identityAt(cluster.pdAddress()).attachTo(rpc))
          .check(name);
    }
    assertThat(cluster.takeFaults()).isEmpty();
  }
}
