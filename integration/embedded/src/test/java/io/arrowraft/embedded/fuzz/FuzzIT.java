package io.arrowraft.embedded.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.client.ArrowraftClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Settings: {@code -Dfuzz.seconds=3600} for a long run, {@code -Dfuzz.seed=N} for other requests or
 * the same again, {@code -Dfuzz.only=REGEX} and {@code -Dfuzz.without=REGEX} to choose methods.
 */
class FuzzIT {
  private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("fuzz.seconds", 40));
  private static final long SEED = Long.getLong("fuzz.seed", 1);
  private static final String ONLY = System.getProperty("fuzz.only", "");
  private static final String WITHOUT = System.getProperty("fuzz.without", "nothing");

  /** How many requests are under way at once. */
  private static final int AT_ONCE = 48;

  private static final int ROUTE_EVERY = 4;
  private static final int LOOK_EVERY = 200;

  /** On a busy machine an election takes a while. */
  private static final Duration PATIENCE_OF_OTHERS = Duration.ofSeconds(30);

  @TempDir private Path directory;
  private final FuzzLog log = new FuzzLog();
  private List<Long> livingStores;

  @Test
  void clusterIsWholeWhateverItIsSent() throws Exception {
    Bystanders others;
    try (FuzzedCluster cluster = new FuzzedCluster(directory);
        GrpcRpcClient rpc = new GrpcRpcClient("fuzz", GrpcTransportOptions.defaults());
        ArrowraftClient client = ArrowraftClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      others = new Bystanders(client);
      others.start();
      attack(cluster, rpc, client);
      others.stop();
      report(cluster, others);
      assertThat(others.longestGap()).isLessThan(PATIENCE_OF_OTHERS);
      check(cluster, rpc, others, "now");
    }
    // What was written must not stop the next start.
    try (FuzzedCluster again = new FuzzedCluster(directory);
        GrpcRpcClient rpc = new GrpcRpcClient("fuzz", GrpcTransportOptions.defaults())) {
      check(again, rpc, others, "later");
    }
  }

  private void attack(FuzzedCluster cluster, GrpcRpcClient rpc, ArrowraftClient client)
      throws Exception {
    RpcWalk calls =
        new RpcWalk(
            asNode(client, rpc),
            log,
            Services.all().stream().filter(m -> fits(m.rpc().fullName())).toList(),
            cluster.addresses());
    HttpWalk routes = new HttpWalk(log, cluster.httpAddresses());
    System.out.printf(
        "seed %d, %s: %d methods, %d routes%n", SEED, LENGTH, calls.methods(), routes.routes());
    livingStores =
        client.await(client.placement().stores()).stream().map(StoreInfo::id).sorted().toList();
    Semaphore room = new Semaphore(AT_ONCE);
    long end = System.nanoTime() + LENGTH.toNanos();
    Scene scene = look(client);
    calls.visitCorners(new SplittableRandom(SEED), scene);
    long number = 0;
    for (; System.nanoTime() < end && cluster.stopped().isEmpty(); number++) {
      if (number % LOOK_EVERY == 0) {
        scene = look(client);
      }
      room.acquire();
      SplittableRandom random = new SplittableRandom(SEED * 1_000_003 + number);
      boolean http = ONLY.isEmpty() ? number % ROUTE_EVERY == 0 : calls.methods() == 0;
      CompletableFuture<Void> answer =
          http
              ? routes.send(number / ROUTE_EVERY, random, scene)
              : calls.send(number - number / ROUTE_EVERY, random, scene);
      answer.whenComplete((none, failure) -> room.release());
    }
    room.acquire(AT_ONCE);
    System.out.println(number + " requests");
  }

  /** Services among nodes take no call that does not name their cluster. */
  private static RpcClient asNode(ArrowraftClient client, RpcClient rpc) {
    return ClusterIdentity.of(client.await(client.placement().clusterId())).speakFor(rpc);
  }

  private static boolean fits(String name) {
    return name.matches(".*(" + ONLY + ").*") && !name.matches(".*(" + WITHOUT + ").*");
  }

  private Scene look(ArrowraftClient client) {
    PdClient pd = client.placement();
    return new Scene(
        client.await(pd.clusterId()),
        client.await(pd.scanRegions(Bytes.EMPTY, Bytes.EMPTY, 50)).stream()
            .filter(region -> !region.peers().isEmpty())
            .toList(),
        livingStores,
        client.await(pd.stores()).stream().map(StoreInfo::id).sorted().toList(),
        client.await(client.timestamp()).value());
  }

  private void report(FuzzedCluster cluster, Bystanders others) {
    System.out.println(log.summary());
    System.out.println("others: " + others);
    log.unforeseen().forEach(each -> System.out.println("unforeseen: " + each));
    cluster.contained().stream().distinct().forEach(each -> System.out.println("ended: " + each));
    if (!cluster.stopped().isEmpty()) {
      log.last().forEach(System.out::println);
    }
  }

  private void check(FuzzedCluster cluster, GrpcRpcClient rpc, Bystanders others, String name) {
    assertThat(cluster.stopped()).as("nodes that have stopped, seed %d", SEED).isEmpty();
    // Others than before, who learn of everything anew.
    try (ArrowraftClient client = ArrowraftClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      assertThat(Bystanders.complaint(client, others)).isEmpty();
      new Wholeness(client, asNode(client, rpc)).check(name);
    }
    assertThat(cluster.stopped()).as("nodes that have stopped, seed %d", SEED).isEmpty();
  }
}
