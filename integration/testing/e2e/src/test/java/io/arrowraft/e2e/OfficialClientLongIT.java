package io.arrowraft.e2e;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.raw.RawKVClient;

/**
 * Runs the official client during continuous leader transfers and region splits, with one and three
 * stores. Raw and transactional workloads use separate clusters, because the transactional client
 * cannot decode region boundaries that are raw keys.
 */
@Tag("nightly")
class OfficialClientLongIT {
  private static final Duration RUN_TIME = Duration.ofSeconds(40);

  /** The splits need about 200 transactions, which take minutes on a busy machine. */
  private static final Duration SPLIT_TIMEOUT = Duration.ofMinutes(5);

  private static final int REGIONS_MIN = 3;
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int REGIONS_MAX = 10_000;

  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir private Path data;

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void rawRequestsSucceedDuringSplitsAndLeaderTransfers(int stores) throws Exception {
    try (LocalCluster cluster = start(stores)) {
      TiConfiguration configuration = TiConfiguration.createRawDefault(cluster.pdAddress());
      configuration.setEnableAtomicForCAS(true);
      // The default timeout of three seconds for raw requests is too short on a busy machine.
      configuration.setRawKVReadTimeoutInMS(TIMEOUT_MILLIS);
      configuration.setRawKVWriteTimeoutInMS(TIMEOUT_MILLIS);
      try (TiSession session = OfficialClientIT.session(configuration);
          RawKVClient raw = session.createRawClient()) {
        work(cluster, stores, "raw", new OfficialWorkers().addRaw(raw, 4));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void transactionsSucceedDuringSplitsAndLeaderTransfers(int stores) throws Exception {
    try (LocalCluster cluster = start(stores);
        TiSession session =
            OfficialClientIT.session(TiConfiguration.createDefault(cluster.pdAddress()))) {
      work(cluster, stores, "transactions", new OfficialWorkers().addTellers(session, 4));
    }
  }

  private LocalCluster start(int stores) throws Exception {
    LocalCluster cluster = LocalCluster.start(data, stores, "--split-size=1");
    if (stores > 1) {
      post(cluster, "/pd/api/v1/schedulers", "{\"name\":\"shuffle-leader-scheduler\"}");
    }
    return cluster;
  }

  private void work(LocalCluster cluster, int stores, String what, OfficialWorkers workers)
      throws Exception {
    try (AsyncClient client = AsyncClient.connect(ClientOptions.of(cluster.pdAddress()))) {
      try (workers) {
        workers.start();
        long end = System.nanoTime() + RUN_TIME.toNanos();
        cluster.await(RUN_TIME.plusSeconds(10), () -> System.nanoTime() > end);
        awaitCondition("splits under load", SPLIT_TIMEOUT, () -> unsplit(client));
      }
      double moved = stores > 1 ? leadersMoved(cluster) : 0;
      System.out.printf(
          "official client, %s on %d stores: %s%d regions, %.0f operators%n",
          what, stores, workers.describe(), regions(client), moved);
      assertThat(workers.violations()).isEmpty();
      assertThat(workers.thrown()).isEmpty();
      if (stores > 1) {
        assertThat(moved).isGreaterThan(10);
      }
    }
  }

  private static Optional<String> unsplit(AsyncClient client) {
    int regions = regions(client);
    return regions >= REGIONS_MIN ? Optional.empty() : Optional.of(regions + " regions");
  }

  private static int regions(AsyncClient client) {
    return client
        .await(client.placement().scanRegions(Bytes.EMPTY, Bytes.EMPTY, REGIONS_MAX))
        .size();
  }

  /**
   * Returns the number of successful placement driver operators, nearly all of which are leader
   * transfers.
   */
  private double leadersMoved(LocalCluster cluster) throws IOException, InterruptedException {
    return send(HttpRequest.newBuilder(uri(cluster, "/metrics")).build())
        .lines()
        .filter(line -> line.startsWith("arrowraft_pd_ended_operators_total"))
        .filter(line -> line.toLowerCase(java.util.Locale.ROOT).contains("success"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .sum();
  }

  private void post(LocalCluster cluster, String path, String body)
      throws IOException, InterruptedException {
    send(
        HttpRequest.newBuilder(uri(cluster, path))
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build());
  }

  private static URI uri(LocalCluster cluster, String path) {
    return URI.create("http://" + cluster.pdAddress() + path);
  }

  private String send(HttpRequest request) throws IOException, InterruptedException {
    HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return response.body();
  }
}
