package io.arrowraft.e2e.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.catalog.record.MetaKeys;
import io.arrowraft.e2e.ConditionPoller;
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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how long SQL statements wait during faults in a cluster with three zones. Zone N has a
 * placement driver member and a store, which leads the table tN. Zone 1 has the SQL server, and
 * zone 3 leads the catalog. No statement may fail. The limits are checked in simulated time, by
 * {@code ZoneFailureTest}.
 */
@Tag("nightly")
class ZonePauseLongIT {
  private static final List<Integer> ZONES = List.of(1, 2, 3);
  private static final Duration FAULT = Duration.ofSeconds(10);
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int ROUNDS = Integer.getInteger("zones.rounds", 3);
  private static final String PASSWORD = "zone-test";

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<Writer> writers = new ArrayList<>();
  private NamespaceNetwork network;
  private FaultCluster cluster;
  private AsyncClient client;
  private String sqlAddress;
  private volatile boolean stopping;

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
      for (int zone : ZONES) {
        Writer writer = new Writer("zones.t" + zone);
        writer.running = threads.submit(writer);
        writers.add(writer);
      }
      for (int round = 0; round < ROUNDS; round++) {
        injectFaults();
      }
      stopping = true;
      for (Writer writer : writers) {
        writer.running.get();
        assertThat(sum(writer.table)).isEqualTo(writer.commits.get());
      }
    } finally {
      stopping = true;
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
    writers.forEach(writer -> writer.longestNanos.set(0));
    fault.run();
    awaitCommits(FAULT);
    assertThat(sum("zones.t3")).as("a scan during the fault").isPositive();
    System.out.printf(
        "%s: the slowest statements on t1, t2 and t3 took %s ms%n",
        name, writers.stream().map(writer -> writer.longestNanos.get() / 1_000_000).toList());
    network.heal();
  }

  /** Lets the writers run for a period, and then waits until each has committed again. */
  private void awaitCommits(Duration period) throws Exception {
    FaultSession.repeatFor(period, () -> {});
    for (Writer writer : writers) {
      long before = writer.commits.get();
      ConditionPoller.awaitCondition(
          "a commit to " + writer.table,
          TIMEOUT,
          () ->
              writer.running.isDone() || writer.commits.get() > before + 1
                  ? Optional.empty()
                  : Optional.of("none"));
      if (writer.running.isDone()) {
        writer.running.get();
      }
    }
  }

  private void createTables() throws SQLException {
    post("/schedulers/balance-leader-scheduler", "{\"delay\":3600}");
    post("/schedulers/balance-hot-region-scheduler", "{\"delay\":3600}");
    try (Connection connection = connect();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE DATABASE zones");
      for (int zone : ZONES) {
        sql.execute(
            "CREATE TABLE zones.t%d (id INT PRIMARY KEY, n BIGINT NOT NULL)".formatted(zone));
        sql.execute("INSERT INTO zones.t%d VALUES (1, 0)".formatted(zone));
        client.await(client.split(KeySpace.TRANSACTIONAL, List.of(firstKey(zone))));
      }
    }
  }

  private Bytes firstKey(int zone) {
    return Bytes.wrap(
        client.await(client.tables().open("zones.t" + zone)).range().start().toByteArray());
  }

  private void placeLeaders(int pdLeader) {
    ConditionPoller.awaitCondition(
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
        Statement sql = connection.createStatement();
        ResultSet rows = sql.executeQuery("SELECT sum(n) FROM " + table)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private Connection connect() throws SQLException {
    return DriverManager.getConnection(
        "jdbc:mysql://" + sqlAddress + "/?socketTimeout=120000&allowPublicKeyRetrieval=true",
        "root",
        PASSWORD);
  }

  /** Increments a counter in a table, with one statement at a time. */
  private final class Writer implements Callable<Void> {
    final String table;
    final AtomicLong commits = new AtomicLong();
    final AtomicLong longestNanos = new AtomicLong();
    Future<Void> running;

    Writer(String table) {
      this.table = table;
    }

    @Override
    public Void call() throws SQLException, InterruptedException {
      try (Connection connection = connect();
          Statement sql = connection.createStatement()) {
        while (!stopping) {
          long begun = System.nanoTime();
          sql.executeUpdate("UPDATE " + table + " SET n = n + 1 WHERE id = 1");
          longestNanos.accumulateAndGet(System.nanoTime() - begun, Math::max);
          commits.incrementAndGet();
          // The pace leaves CPU time for the seven processes.
          Thread.sleep(50);
        }
      }
      return null;
    }
  }
}
