package io.arrowraft.embedded;

import io.arrowraft.client.Arrowraft;
import io.arrowraft.client.Database;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.JvmSizes;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.SettingSource;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.hosted.HostedServices;
import io.arrowraft.pd.client.ColumnarLabel;
import io.arrowraft.pd.main.PdExtension;
import io.arrowraft.pd.main.PdProcess;
import io.arrowraft.pd.placement.ColumnarRules;
import io.arrowraft.pd.replication.InitialMember;
import io.arrowraft.pd.settings.ClusterSettings;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.pd.settings.RuleJson;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.Blocking;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.server.coprocessor.CoprocessorCounters;
import io.arrowraft.server.main.StoreProcess;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cluster that runs in the current process, on free loopback ports. Thread-safe. */
public final class EmbeddedCluster implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedCluster.class);
  private static final String HOST = "127.0.0.1";
  private static final Duration RULE_TIMEOUT = Duration.ofSeconds(30);

  /** Resources to close, in reverse order of opening. */
  private final OpenResources opened = new OpenResources();

  private final List<StoreProcess> stores = new ArrayList<>();
  private final List<MeterRegistry> storeMeters = new ArrayList<>();
  private final AtomicReference<Throwable> fault = new AtomicReference<>();
  private final List<PdProcess> pds = new ArrayList<>();

  private final SecurityOptions security;
  private final HostedServices hosted;

  private EmbeddedCluster(SecurityOptions security, HostedServices hosted) {
    this.security = security;
    this.hosted = hosted;
  }

  /**
   * Starts a cluster and waits until it is ready to serve requests.
   *
   * @throws RuntimeException if a data directory is in use or corrupt; the message names the
   *     directory
   */
  public static EmbeddedCluster start(EmbeddedOptions options) {
    return start(options, new HostedServices(List.of()));
  }

  /** Starts a cluster whose stores host additional services. Not part of the supported API. */
  public static EmbeddedCluster start(EmbeddedOptions options, HostedServices hosted) {
    EmbeddedCluster cluster = new EmbeddedCluster(options.security(), hosted);
    try {
      cluster.open(options);
      return cluster;
    } catch (RuntimeException failure) {
      cluster.close();
      throw failure;
    }
  }

  /** Opens a new connection with the {@link #clientOptions}. The caller closes it. */
  public Database connect() {
    return Arrowraft.connect(clientOptions());
  }

  /** Returns the default client options with this cluster's address and TLS settings. */
  public ClientOptions clientOptions() {
    return ClientOptions.of(pdAddress()).withSecurity(security);
  }

  /**
   * Returns the address to pass to clients: a comma-separated list of the {@code host:port} of each
   * placement driver member.
   */
  public String pdAddress() {
    return String.join(",", pdAddresses());
  }

  /** Starts an extension, such as the dashboard, in each placement driver member. */
  public EmbeddedCluster extendPlacementDrivers(PdExtension.Factory extension) {
    pds.forEach(pd -> pd.extend(extension));
    return this;
  }

  private List<String> pdAddresses() {
    return pds.stream().map(PdProcess::address).toList();
  }

  /** Returns the {@code host:port} of each store. */
  public List<String> storeAddresses() {
    return stores.stream().map(store -> store.node().address()).toList();
  }

  /** Returns the coprocessor counters, summed over all stores. */
  public CoprocessorCounters.Values coprocessorCounters() {
    return stores.stream()
        .map(store -> store.node().services().coprocessorCounters().values())
        .reduce(CoprocessorCounters.Values.NONE, CoprocessorCounters.Values::plus);
  }

  /** Returns the total number of Raft log syncs on all stores since startup. */
  public long logSyncs() {
    return stores.stream().mapToLong(StoreProcess::logSyncs).sum();
  }

  /**
   * Returns the number of replicas on all stores that are not hibernating. An idle region
   * hibernates after some time.
   */
  public long awakeReplicas() {
    return total("arrowraft_store_awake_replicas");
  }

  /** Returns the number of Raft entries that all stores have proposed for requests. */
  public long raftProposals() {
    return storeMeters.stream()
        .mapToLong(meters -> (long) meters.get("arrowraft_store_proposals_total").counter().count())
        .sum();
  }

  /** Returns the number of running or waiting coprocessor plans on all stores. */
  public long openPlans() {
    return total("arrowraft_coprocessor_open_plans");
  }

  private long total(String gauge) {
    return storeMeters.stream().mapToLong(meters -> (long) meters.get(gauge).gauge().value()).sum();
  }

  /**
   * Checks that no node has failed.
   *
   * @throws IllegalStateException if a node has stopped because of a fatal fault
   */
  public void check() {
    Throwable failed = fault.get();
    if (failed != null) {
      throw new IllegalStateException("A node of the cluster has stopped: " + failed, failed);
    }
  }

  /** Stops the stores, then the placement driver. */
  @Override
  public void close() {
    opened.close();
  }

  private void open(EmbeddedOptions options) {
    int allStores = options.stores() + options.columnarStores();
    ClusterConfig config =
        ClusterConfig.embedded(MachineResources.current(), allStores, options.placementDrivers())
            .with(
                SettingSource.LOCAL_CLUSTER,
                Map.of(
                    ClusterSettings.MAX_REPLICAS.key(),
                    Integer.toString(options.replicas()),
                    StorageSettings.RESERVE_SPACE.key(),
                    "0B",
                    // The stores share their process with an application that waits for them.
                    ThreadSettings.BACKGROUND_NICE.key(),
                    "0"))
            .with(SettingSource.FILE, options.fileSettings())
            .with(SettingSource.COMMAND_LINE, options.settings());
    // The stores divide the heap and the direct memory of this JVM.
    JvmSizes jvm = JvmSizes.current();
    Configuration settings =
        StoreSettings.inJvm(
                TlsSettings.write(config.store(), ServerSettings.CA_PATH, options.security()),
                new JvmSizes(jvm.heapBytes() / allStores, jvm.directBytes() / allStores))
            .with(ServerSettings.ADDRESS, HOST + ":0")
            .with(ServerSettings.STATUS_ADDRESS, "")
            .validate();
    startPlacementDrivers(
        options,
        PdSettings.inJvm(
            TlsSettings.write(config.pd(), PdSettings.CA_PATH, options.security()), jvm));
    settings = settings.with(ServerSettings.PD_ENDPOINTS, pdAddresses());
    for (int store = 1; store <= options.stores(); store++) {
      startStore(options, "store-" + store, settings);
    }
    Configuration labelled =
        settings.with(ServerSettings.LABELS, Map.of(ColumnarLabel.KEY, ColumnarLabel.VALUE));
    for (int store = 1; store <= options.columnarStores(); store++) {
      startStore(options, "columnar-" + store, labelled);
    }
    if (options.columnarStores() > 0) {
      addColumnarRule();
    }
  }

  private void addColumnarRule() {
    String rule = RuleJson.of(ColumnarRules.everywhere(1)).toString();
    HttpResult response =
        Blocking.await(
            pds.get(0).http().handle(HttpRequest.of("POST", "/pd/api/v1/config/rule", rule)),
            RULE_TIMEOUT,
            () ->
                new IllegalStateException(
                    "The placement rule for columnar learners was not set within "
                        + Durations.format(RULE_TIMEOUT)
                        + "."));
    if (response.status() != HttpURLConnection.HTTP_OK) {
      throw new IllegalStateException(
          "The placement driver rejected the rule for columnar learners: " + response.body());
    }
  }

  private void startStore(EmbeddedOptions options, String name, Configuration settings) {
    MeterRegistry meters = new SimpleMeterRegistry();
    storeMeters.add(meters);
    stores.add(
        opened.add(
            StoreProcess.start(
                options.directory().resolve(name),
                settings,
                this::onFault,
                Telemetry.unexposed(meters),
                level -> {},
                hosted)));
  }

  private void startPlacementDrivers(EmbeddedOptions options, Configuration settings) {
    List<InitialMember> members =
        options.placementDrivers() == 1
            ? List.of()
            : membersOnFreePorts(options.placementDrivers());
    for (int i = 1; i <= options.placementDrivers(); i++) {
      String name = "pd-" + i;
      int port = members.isEmpty() ? 0 : port(members.get(i - 1).address());
      PdConfig config =
          PdConfig.from(settings.with(PdSettings.NAME, name).with(PdSettings.PORT, port));
      pds.add(
          opened.add(
              PdProcess.begin(
                  options.directory().resolve(i == 1 ? "pd" : name),
                  config.withGroup(config.group().withInitialCluster(members)),
                  this::onFault,
                  Telemetry.unexposed(new SimpleMeterRegistry()))));
    }
    // Wait only after starting all members, because none can serve without a majority.
    pds.forEach(PdProcess::awaitServing);
  }

  /** Picks free ports in advance, because members need each other's addresses before they start. */
  private static List<InitialMember> membersOnFreePorts(int count) {
    List<ServerSocket> held = new ArrayList<>();
    try {
      List<InitialMember> members = new ArrayList<>();
      for (int i = 1; i <= count; i++) {
        ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(HOST));
        held.add(socket);
        members.add(new InitialMember("pd-" + i, HOST + ":" + socket.getLocalPort()));
      }
      return members;
    } catch (IOException none) {
      throw new UncheckedIOException("Cannot find a free port on " + HOST + ".", none);
    } finally {
      held.forEach(EmbeddedCluster::release);
    }
  }

  private static void release(ServerSocket socket) {
    try {
      socket.close();
    } catch (IOException stuck) {
      throw new UncheckedIOException(stuck);
    }
  }

  private static int port(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
  }

  private void onFault(String component, Throwable cause) {
    LOG.atError()
        .addKeyValue("component", component)
        .setCause(cause)
        .log("A node stopped after a fatal error");
    fault.compareAndSet(null, cause);
  }
}
