package io.arrowraft.sql.mysql;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.SettingSource;
import io.arrowraft.embedded.ClusterConfig;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.proto.metapb.PeerRole;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.server.main.StoreProcess;
import io.arrowraft.server.region.RegionView;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.store.StoreNode;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.table.row.TableKeys;
import io.arrowraft.testkit.DelayProxy;
import io.arrowraft.testkit.FreePorts;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A cluster in this JVM with one store in each of the zones a, b and c. The placement driver is in
 * zone a. All traffic between stores, and from an SQL server to another zone, passes a proxy.
 */
final class ZonedCluster implements AutoCloseable {
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(2);
  private static final List<String> ZONES = List.of("a", "b", "c");
  private static final String HOST = "127.0.0.1";
  private static final String ADVERTISED_HOST = "127.0.0.2";

  private final OpenResources opened = new OpenResources();
  private final MeterRegistry[] meters = new MeterRegistry[ZONES.size()];
  private final List<StoreNode> stores = new ArrayList<>();
  private final List<DelayProxy> betweenStores = new ArrayList<>();
  private final List<Server> servers = new ArrayList<>();
  private final List<Throwable> faults = new CopyOnWriteArrayList<>();
  private final PdProcess pd;

  /** An SQL server, and its links to the other zones. */
  record Server(SqlEngine engine, MySqlServer mysql, List<DelayProxy> links) {
    Connection connect() throws SQLException {
      return DriverManager.getConnection(
          "jdbc:mysql://%s:%d/shop?sslMode=DISABLED&useLocalSessionState=true"
              .formatted(HOST, mysql.port()),
          "root",
          "");
    }

    void delay(Duration roundTrip) {
      links.forEach(link -> link.delay((int) roundTrip.toMillis(), (int) roundTrip.toMillis()));
    }
  }

  ZonedCluster(Path directory) throws IOException {
    ClusterConfig config =
        ClusterConfig.sharing(MachineResources.current(), ZONES.size(), 1, OptionalLong.empty())
            .with(
                SettingSource.COMMAND_LINE,
                Map.of(
                    StorageSettings.RESERVE_SPACE.key(), "0B",
                    ClusterSettings.LEADER_SCHEDULE_LIMIT.key(), "0",
                    ClusterSettings.HOT_REGION_SCHEDULE_LIMIT.key(), "0",
                    ClusterSettings.MERGE_SCHEDULE_LIMIT.key(), "0"));
    FaultHandler handler = (component, cause) -> faults.add(cause);
    JvmSizes jvm = JvmSizes.current();
    pd =
        opened.add(
            PdProcess.start(
                directory.resolve("pd"),
                PdConfig.from(PdSettings.inJvm(config.pd(), jvm).with(PdSettings.PORT, 0)),
                handler,
                Telemetry.unexposed(new SimpleMeterRegistry())));
    for (String zone : ZONES) {
      int port = FreePorts.one();
      betweenStores.add(opened.add(DelayProxy.start(ADVERTISED_HOST, port, 0)));
      Configuration settings =
          StoreSettings.inJvm(
                  config.store(), new JvmSizes(jvm.heapBytes() / 3, jvm.directBytes() / 3))
              .with(ServerSettings.ADDRESS, HOST + ":" + port)
              .with(ServerSettings.ADVERTISE_HOST, ADVERTISED_HOST)
              .with(ServerSettings.STATUS_ADDRESS, "")
              .with(ServerSettings.LABELS, Map.of("zone", zone))
              .with(ServerSettings.PD_ENDPOINTS, List.of(pd.address()));
      meters[stores.size()] = new SimpleMeterRegistry();
      Telemetry telemetry = Telemetry.unexposed(meters[stores.size()]);
      stores.add(
          opened
              .add(StoreProcess.start(directory.resolve(zone), settings, handler, telemetry))
              .node());
    }
    moveLeadersToZoneA();
  }

  /** Starts an SQL server in a zone. */
  Server server(String zone) throws IOException {
    List<DelayProxy> links = new ArrayList<>();
    List<String> mapping = new ArrayList<>();
    Map<String, String> zoneOf = new TreeMap<>(Map.of(pd.address(), "a"));
    ZONES.forEach(each -> zoneOf.put(stores.get(ZONES.indexOf(each)).address(), each));
    for (Map.Entry<String, String> node : zoneOf.entrySet()) {
      int port = Integer.parseInt(node.getKey().split(":", -1)[1]);
      if (!node.getValue().equals(zone)) {
        links.add(opened.add(DelayProxy.forward(port)));
        port = links.get(links.size() - 1).port();
      }
      mapping.add(node.getKey() + "=" + HOST + ":" + port);
    }
    Configuration settings =
        SqlSettings.fixed()
            .with(SqlSettings.PD_ENDPOINTS, List.of(pd.address()))
            .with(SqlSettings.LABELS, Map.of("zone", zone))
            .with(SqlSettings.ADDRESS_MAPPING, mapping)
            .with(SqlSettings.ACCOUNTS_STALENESS_MAX, Duration.ofMinutes(10))
            .with(SqlSettings.HANDSHAKE_TIMEOUT, Duration.ofMinutes(1))
            .with(SqlSettings.BINLOG_WRITER, false)
            .with(SqlSettings.CLIENT_SHARDS, 1)
            .with(SqlSettings.MYSQL_PORT, 0);
    SqlEngine engine = opened.add(SqlEngine.start(settings, new SimpleMeterRegistry()));
    if (servers.isEmpty()) {
      engine
          .context()
          .client()
          .await(engine.context().client().tables().namespaces().create("shop"));
    }
    servers.add(new Server(engine, opened.add(MySqlServer.start(engine)), links));
    return servers.get(servers.size() - 1);
  }

  /** Sets the round-trip time between zones. A Raft message and its response each pass a proxy. */
  void delay(Duration roundTrip) {
    int half = (int) roundTrip.toMillis() / 2;
    betweenStores.forEach(link -> link.delay(half, half));
    servers.forEach(server -> server.delay(roundTrip));
  }

  /** Gives each table its own region. */
  void splitTables(String... tables) {
    AsyncClient client = servers.get(0).engine().context().client();
    for (String table : tables) {
      long id = client.await(client.tables().open("shop." + table)).schema().tableId();
      client.await(
          client.split(KeySpace.TRANSACTIONAL, List.of(Bytes.wrap(TableKeys.tablePrefix(id)))));
    }
    moveLeadersToZoneA();
  }

  private void moveLeadersToZoneA() {
    StoreNode primary = stores.get(0);
    await("three voters in each region, and the leaders in zone a", WAIT_TIMEOUT)
        .until(
            () -> {
              for (RegionView replica : primary.regions().regions()) {
                stores.stream()
                    .skip(1)
                    .forEach(
                        store ->
                            store
                                .replicas()
                                .transferLeader(replica.region().getId(), replica.peer().getId()));
              }
              return primary.regions().regions().stream()
                  .allMatch(
                      replica ->
                          replica.isLeader()
                              && replica.region().getPeersList().stream()
                                      .filter(peer -> peer.getRole() == PeerRole.Voter)
                                      .count()
                                  == ZONES.size());
            });
  }

  /** Returns the value of a counter or gauge of the store in a zone. */
  long metric(String zone, String name) {
    return (long)
        meters[ZONES.indexOf(zone)].get(name).meter().measure().iterator().next().getValue();
  }

  @Override
  public void close() {
    delay(Duration.ZERO);
    opened.close();
    assertThat(faults).isEmpty();
  }
}
