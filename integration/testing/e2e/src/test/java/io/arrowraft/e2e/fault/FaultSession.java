package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.e2e.load.FaultLoad;
import io.arrowraft.e2e.load.StoreInspector;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A cluster and its clients, on which a test injects faults under load, one at a time. */
final class FaultSession implements AutoCloseable {
  private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

  /**
   * Injects a fault while the workload runs, and returns once the cluster is expected to recover by
   * itself.
   */
  @FunctionalInterface
  interface Fault {
    void inject(FaultLoad load) throws Exception;
  }

  private final HttpClient http = HttpClient.newHttpClient();
  private final FaultCluster cluster;
  private final int replicas;

  /** A client with the default timeouts. */
  private final AsyncClient client;

  /** A client with short timeouts, which abandons an unresponsive store sooner. */
  private final AsyncClient shortTimeoutClient;

  private final StoreInspector inspector;

  private FaultSession(FaultCluster cluster, int replicas) {
    this.cluster = cluster;
    this.replicas = replicas;
    this.client = cluster.connect();
    this.shortTimeoutClient =
        AsyncClient.connect(
            ClientOptions.of(cluster.pdAddress())
                .withLostResponses(LostResponsePolicy.REPEAT)
                .withTimeouts(
                    new Timeouts(
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(20),
                        Duration.ofSeconds(10),
                        Duration.ofSeconds(1))));
    this.inspector = new StoreInspector(client);
  }

  /** Starts a cluster of three stores in which every region has three replicas. */
  static FaultSession start(Path data, FaultCluster.Options options) throws IOException {
    return of(FaultCluster.start(data, 3, options));
  }

  /** Creates a session for a running cluster and takes ownership of it. */
  static FaultSession of(FaultCluster cluster) {
    FaultSession session = new FaultSession(cluster, 3);
    try {
      session.awaitReplicas();
      FaultLoad.split(session.client, "");
      return session;
    } catch (RuntimeException failure) {
      session.close();
      throw failure;
    }
  }

  FaultCluster cluster() {
    return cluster;
  }

  AsyncClient client() {
    return client;
  }

  StoreInspector inspector() {
    return inspector;
  }

  void awaitReplicas() {
    awaitCondition(
        "a replica of each region on each of three stores",
        RECOVERY_TIMEOUT,
        () -> inspector.regionWithoutReplicas(replicas));
  }

  /** Splits the regions at the start of a table. */
  void splitTable(String name) {
    Bytes start =
        Bytes.wrap(client.await(client.tables().open(name)).range().start().toByteArray());
    client.await(client.split(KeySpace.TRANSACTIONAL, List.of(start)));
  }

  /** Disables leader balancing, so that any later election is caused by missed messages. */
  void disableLeaderBalancing() {
    HttpRequest configRequest =
        HttpRequest.newBuilder(URI.create("http://" + cluster.pd().address() + "/pd/api/v1/config"))
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"leader-schedule-limit\":0,\"hot-region-schedule-limit\":0}"))
            .build();
    // Retry: on a CPU-starved machine, even a single member can briefly lose its leadership.
    awaitCondition(
        "leader balancing to be disabled",
        RECOVERY_TIMEOUT,
        () -> Optional.of(send(configRequest)).filter(response -> !response.contains("updated")));
  }

  /** Returns the leader of the placement driver. All members must be running. */
  ServerNode leadingPd() {
    URI uri = URI.create("http://" + cluster.pd().address() + "/pd/api/v1/leader");
    List<ServerNode> leader = new ArrayList<>();
    awaitCondition(
        "a leader of the placement driver",
        RECOVERY_TIMEOUT,
        () -> {
          String body = send(HttpRequest.newBuilder(uri).build());
          cluster.pds().stream()
              .filter(member -> body.contains('"' + member.name() + '"'))
              .forEach(leader::add);
          return leader.isEmpty() ? Optional.of(body) : Optional.empty();
        });
    return leader.get(0);
  }

  /** Returns the total number of elections started on all stores. */
  double elections() {
    double sum = 0;
    for (ServerNode store : cluster.stores()) {
      String scrape =
          send(
              HttpRequest.newBuilder(URI.create("http://" + store.statusAddress() + "/metrics"))
                  .build());
      sum +=
          scrape
              .lines()
              .filter(line -> line.startsWith("arrowraft_raft_elections_total"))
              .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
              .sum();
    }
    return sum;
  }

  private String send(HttpRequest request) {
    try {
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  /**
   * Injects a fault under load, then checks that all workers make progress and that no data was
   * lost.
   */
  void runWithFault(FaultLoad.WorkerCounts shape, Fault fault) throws Exception {
    runWithFault(shape, fault, () -> true);
  }

  /**
   * Injects a fault under load, then checks that all workers make progress and that no data was
   * lost.
   *
   * @param complete whether all stores are running at the end, which is required to compare their
   *     replicas
   */
  void runWithFault(FaultLoad.WorkerCounts shape, Fault fault, BooleanSupplier complete)
      throws Exception {
    String name = shape.name();
    FaultLoad load = new FaultLoad(shape, List.of(client, shortTimeoutClient));
    try (load) {
      load.start();
      awaitProgress(load, "writes before " + name, RECOVERY_TIMEOUT);
      fault.inject(load);
      awaitProgress(load, "writes after " + name, RECOVERY_TIMEOUT);
    }
    System.out.printf("%s: %s%n", name, load.describe());
    assertThat(load.verify()).isEmpty();
    if (complete.getAsBoolean()) {
      awaitCondition("equal replicas after " + name, RECOVERY_TIMEOUT, this::difference);
    }
  }

  /**
   * Describes a region whose replicas differ, if there is one. A store that has not restarted yet
   * is reported as a difference instead of failing the test.
   */
  private Optional<String> difference() {
    try {
      return inspector.differingReplicas();
    } catch (IllegalStateException unanswered) {
      return Optional.of(unanswered + ": " + unanswered.getCause());
    }
  }

  /** Waits until every worker has had several more writes acknowledged. */
  static void awaitProgress(FaultLoad load, String what, Duration timeout) {
    Map<String, Integer> before = load.acknowledged();
    awaitCondition(what, timeout, () -> load.stuckSince(before));
  }

  /** Runs an action every 100 ms for the given time. */
  static void repeatFor(Duration time, Runnable action) {
    CountDownLatch pace = new CountDownLatch(1);
    long end = System.nanoTime() + time.toNanos();
    try {
      while (System.nanoTime() < end) {
        action.run();
        if (pace.await(100, TimeUnit.MILLISECONDS)) {
          throw new IllegalStateException("the polling latch must never be released");
        }
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupted);
    }
  }

  @Override
  public void close() {
    inspector.close();
    shortTimeoutClient.close();
    client.close();
    cluster.close();
  }
}
