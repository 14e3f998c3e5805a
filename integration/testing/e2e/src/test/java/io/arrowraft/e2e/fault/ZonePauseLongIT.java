package io.arrowraft.e2e.fault;

import static io.arrowraft.testkit.Waiting.awaitCondition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.client.PdRegion;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how long SQL statements wait during faults in a cluster with three zones. Zone N has a
 * placement driver member and a store, which leads the table tN. Zone 1 has the SQL server, and
 * zone 3 leads the catalog. No statement may fail. The limits are checked in simulated time, by
 * {@code ZoneFailureIT}.
 */
@Tag("nightly")
class ZonePauseLongIT {
  private static final List<Integer> ZONES = List.of(1, 2, 3);
  private static final Duration FAULT = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int ROUNDS = Integer.getInteger("zones.rounds", 3);
  private static final String INCREMENT = "UPDATE zones.t%d SET n = n + 1 WHERE id = %d";
  private static final String PASSWORD = "zone-test";

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Probe> probes = new ArrayList<>();
  private NamespaceNetwork network;
  private FaultCluster cluster;
  private AsyncClient client;
  private String sqlAddress;
  private final CountDownLatch stopped = new CountDownLatch(1);

  @Test
  void statementsSucceedDuringLinkCutIsolationAndRestart(@TempDir Path data) throws Exception {
    Optional<NamespaceNetwork> opened = NamespaceNetwork.tryOpen(ZONES.size() + 1);
    assumeTrue(opened.isPresent(), "NOTICE: this machine does not permit network namespaces");
    ExecutorService threads = Executors.newCachedThreadPool();
    try (NamespaceNetwork net = opened.get();
        FaultCluster started =
            FaultCluster.start(data, 3, FaultCluster.Options.of(opened, 3).withPdMembers(3));
        AsyncClient connected = started.connect()) {
      network = net;
      cluster = started;
      client = connected;
      sqlAddress =
          cluster.addSqlServer(1, Files.writeString(data.resolve("password"), PASSWORD)).address();
      createTables();
      ZONES.forEach(zone -> probes.add(new Probe("t" + zone, INCREMENT.formatted(zone, 1))));
      probes.add(
          new Probe(
              "t1 and t3",
              "BEGIN",
              INCREMENT.formatted(1, 2),
              INCREMENT.formatted(3, 2),
              "COMMIT"));
      probes.add(
          new Probe("stale t3", "SET arrowraft_max_staleness = 3", "SELECT n FROM zones.t3"));
      // A stale read fails if its snapshot precedes the table.
      FaultSession.repeatFor(Duration.ofSeconds(3), () -> {});
      probes.forEach(probe -> probe.running = threads.submit(probe));
      for (int round = 0; round < ROUNDS; round++) {
        injectFaults();
      }
      stopped.countDown();
      for (Probe probe : probes) {
        probe.running.get();
      }
      for (int zone : ZONES) {
        long inTransactions = zone == 2 ? 0 : probes.get(ZONES.size()).commits.get();
        assertThat(sum("zones.t" + zone))
            .isEqualTo(probes.get(zone - 1).commits.get() + inTransactions);
      }
    } finally {
      stopped.countDown();
      threads.shutdownNow();
    }
  }

  private void injectFaults() throws Exception {
    measure("no fault", 2, () -> {});
    measure("link 1-3 cut, PD leader in 2", 2, () -> network.drop(1, 3));
    measure("link 1-3 cut, PD leader in 3", 3, () -> network.drop(1, 3));
    measure("zone 3 isolated, PD leader in 2", 2, this::isolateZone3);
    measure("zone 3 isolated, PD leader in 3", 3, this::isolateZone3);
    for (ServerNode server : List.of(cluster.stores().get(2), cluster.pds().get(2))) {
      measure(
          "restart of " + server.name(),
          3,
          () -> {
            server.terminate();
            server.start().awaitReady();
          });
    }
  }

  private void isolateZone3() {
    List.of(1, 2, NamespaceNetwork.CLIENTS).forEach(other -> network.drop(3, other));
  }

  private void measure(String name, int pdLeader, Runnable fault) throws Exception {
    placeLeaders(pdLeader);
    awaitCommits(Duration.ofSeconds(5));
    probes.forEach(probe -> probe.longestNanos.set(0));
    fault.run();
    awaitCommits(FAULT);
    // Scans use streams, which are forwarded differently than requests.
    assertThat(sum("zones.t3")).as("a scan during the fault").isPositive();
    System.out.printf(
        "%tT %s: the slowest transactions took %s%n",
        System.currentTimeMillis(),
        name,
        probes.stream()
            .map(probe -> probe.name + ": " + probe.longestNanos.get() / 1_000_000 + " ms")
            .toList());
    network.heal();
  }

  /** Lets the probes run for a period, and then waits until each has committed again. */
  private void awaitCommits(Duration period) throws Exception {
    FaultSession.repeatFor(period, () -> {});
    for (Probe probe : probes) {
      long before = probe.commits.get();
      awaitCondition(
          "a commit on " + probe.name,
          TIMEOUT,
          () ->
              probe.running.isDone() || probe.commits.get() > before + 1
                  ? Optional.empty()
                  : Optional.of("none"));
      if (probe.running.isDone()) {
        probe.running.get();
      }
    }
  }

  private void createTables() throws SQLException {
    try (Connection connection = connect();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE DATABASE zones");
      for (int zone : ZONES) {
        sql.execute(
            "CREATE TABLE zones.t%d (id INT PRIMARY KEY, n BIGINT NOT NULL)".formatted(zone));
        sql.execute("INSERT INTO zones.t%d VALUES (1, 0), (2, 0)".formatted(zone));
        client.await(client.split(KeySpace.TRANSACTIONAL, List.of(firstKey(zone))));
      }
    }
  }

  private Bytes firstKey(int zone) {
    return Bytes.wrap(
        client.await(client.tables().open("zones.t" + zone)).range().start().toByteArray());
  }

  private void placeLeaders(int pdLeader) {
    awaitCondition(
        "the leaders to move",
        TIMEOUT,
        () -> {
          boolean placed = leads(3, MetaKeys.tables());
          for (int zone : ZONES) {
            placed &= leads(zone, firstKey(zone));
          }
          String member = "pd-" + pdLeader;
          if (!send(request("/leader").GET()).contains(member)) {
            return Optional.of(post("/leader/transfer/" + member, ""));
          }
          return placed ? Optional.empty() : Optional.of("a region is led elsewhere");
        });
  }

  /** Returns whether a zone leads the key's region, and starts a transfer if it does not. */
  private boolean leads(int zone, Bytes key) {
    String address = cluster.stores().get(zone - 1).address();
    long store =
        client.await(client.placement().stores()).stream()
            .filter(each -> each.address().equals(address))
            .findFirst()
            .orElseThrow()
            .id();
    PdRegion region =
        client
            .await(client.placement().region(KeySpace.TRANSACTIONAL.regionKey(key)))
            .orElseThrow();
    if (region.leader().filter(leader -> leader.getStoreId() == store).isPresent()) {
      return region.peers().size() == ZONES.size();
    }
    post(
        "/operators",
        "{\"name\":\"transfer-leader\",\"region_id\":%d,\"to_store_id\":%d}"
            .formatted(region.id(), store));
    return false;
  }

  private String post(String path, String body) {
    return send(request(path).POST(HttpRequest.BodyPublishers.ofString(body)));
  }

  private HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(
            URI.create("http://" + cluster.pds().get(1).address() + "/pd/api/v1" + path))
        .timeout(TIMEOUT);
  }

  private String send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()).join().body();
  }

  private long sum(String table) throws SQLException {
    try (Connection connection = connect();
        Statement sql = connection.createStatement()) {
      sql.execute("SET arrowraft_route = 'coprocessor', max_execution_time = 30000");
      try (ResultSet rows = sql.executeQuery("SELECT sum(n) FROM " + table)) {
        rows.next();
        return rows.getLong(1);
      }
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:mysql://" + sqlAddress + "/?socketTimeout=120000&allowPublicKeyRetrieval=true",
        "root",
        PASSWORD);
  }

  /** Repeats a transaction, and records how long it takes. */
  private final class Probe implements Callable<Void> {
    final String name;
    final List<String> statements;
    final AtomicLong commits = new AtomicLong();
    final AtomicLong longestNanos = new AtomicLong();
    Future<Void> running;

    Probe(String name, String... statements) {
      this.name = name;
      this.statements = List.of(statements);
    }

    @Override
    public Void call() throws SQLException, InterruptedException {
      try (Connection connection = connect();
          Statement sql = connection.createStatement()) {
        // The pace leaves CPU time for the seven processes.
        while (!stopped.await(50, TimeUnit.MILLISECONDS)) {
          long begun = System.nanoTime();
          for (String statement : statements) {
            sql.execute(statement);
          }
          longestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
          commits.incrementAndGet();
        }
      }
      return null;
    }
  }
}
