package io.arrowraft.pd.main;

import io.arrowraft.pd.PlacementDriver;
import io.arrowraft.pd.replication.ReplicatedState;
import io.arrowraft.pd.settings.PdConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.rpc.grpc.GrpcRpcClient;
import io.arrowraft.rpc.grpc.GrpcRpcServers;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.grpc.NodeGauges;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.FaultHandler;
import io.arrowraft.runtime.TaskFailures;
import io.arrowraft.runtime.threads.Blocking;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.runtime.threads.SystemRandom;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.runtime.threads.ThreadLoopFactory;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.engine.DiskOptions;
import io.arrowraft.storage.raftlog.RaftLogEngine;
import io.arrowraft.storage.rocks.DataDirectory;
import io.arrowraft.storage.rocks.RocksEngine;
import io.arrowraft.storage.rocks.RocksMemory;
import io.arrowraft.storage.rocks.RocksOptions;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running placement driver member, backed by RocksDB and gRPC. */
public final class PdProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PdProcess.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);
  private static final int HTTP_REQUESTS_MAX = 64;

  /** Resources to close, in reverse order of opening. */
  private final OpenResources opened = new OpenResources();

  private final PdConfig config;
  private PlacementDriver driver;
  private CompletableFuture<Long> started;
  private DataDirectory directory;

  /**
   * The HTTP API handler. Must be set before the placement driver starts listening, because HTTP
   * and gRPC share a port.
   */
  private volatile HttpHandler http;

  private long clusterId;
  private ThreadLoopFactory loops;
  private MeterRegistry meters;

  private PdProcess(PdConfig config) {
    this.config = config;
  }

  /**
   * Starts a member and waits until it serves as leader or follows a leader.
   *
   * @param root data directory; created if it does not exist
   * @param faults notified of faults that require the member to stop immediately
   * @param telemetry exposed at {@code /metrics}
   * @throws RuntimeException if the port or the directory is in use, or the directory belongs to
   *     another cluster; the message names the port or directory
   */
  public static PdProcess start(
      Path root, PdConfig config, FaultHandler faults, Telemetry telemetry) {
    return begin(root, config, faults, telemetry).awaitServing();
  }

  /**
   * Starts a member without waiting, which is necessary when several members bootstrap a group and
   * depend on each other. Call {@link #awaitServing} afterwards.
   */
  public static PdProcess begin(
      Path root, PdConfig config, FaultHandler faults, Telemetry telemetry) {
    PdProcess process = new PdProcess(config);
    try {
      process.open(root, new TaskFailures(faults, telemetry.meters()), telemetry);
      return process;
    } catch (RuntimeException failure) {
      process.opened.close();
      throw failure;
    }
  }

  /**
   * Waits until the member serves as leader or follows a leader. Closes the member on failure or
   * timeout.
   */
  public PdProcess awaitServing() {
    Duration timeout = config.settings().get(PdSettings.STARTUP_TIMEOUT);
    try {
      clusterId =
          Blocking.await(
              started,
              timeout,
              () ->
                  new IllegalStateException(
                      "The placement driver is not serving after "
                          + Durations.format(timeout)
                          + ". "
                          + (driver.notServingReason().isEmpty()
                              ? "Check that a majority of its members are running."
                              : driver.notServingReason())));
      directory.claim(new DataDirectory.Owner(PdDirectories.ROLE, clusterId, driver.memberId()));
      return this;
    } catch (RuntimeException failure) {
      opened.close();
      throw failure;
    }
  }

  /**
   * Starts an extension in the background, and stops it before the member stops. Requests for it
   * wait until it has started. Call this method once, after the member has started serving.
   */
  public PdProcess extend(PdExtension.Factory factory) {
    CompletableFuture<PdExtension> extension = new CompletableFuture<>();
    PdExtension.Host host =
        new PdExtension.Host(
            address(), config.security(), driver.rpc(), driver.status(), driver.status(), meters);
    driver.mountDashboard(request -> extension.thenCompose(running -> running.handle(request)));
    opened.add(
        () -> {
          if (!extension.cancel(false) && !extension.isCompletedExceptionally()) {
            extension.join().close();
          }
        });
    loops
        .newPool("pd-extension", 1, 1)
        .execute(
            Async.guarded(
                () -> {
                  PdExtension running = factory.start(host);
                  if (!extension.complete(running)) {
                    running.close();
                  }
                },
                failure -> {
                  if (extension.completeExceptionally(failure)) {
                    LOG.error("The dashboard failed to start", failure);
                  }
                }));
    return this;
  }

  /** Returns the {@code host:port} advertised to clients. */
  public String address() {
    return driver.address();
  }

  public long clusterId() {
    return clusterId;
  }

  /** Returns the HTTP API handler, for callers in the same process. */
  public HttpHandler http() {
    return http;
  }

  @Override
  public void close() {
    opened.close();
  }

  private void open(Path root, FaultHandler faults, Telemetry telemetry) {
    DiskOptions disk =
        DiskOptions.defaults()
            .withManualWalFlush(config.settings().get(PdSettings.MANUAL_WAL_FLUSH));
    directory = opened.add(DataDirectory.open(root, disk, PdDirectories.ROLE));
    opened
        .add(new NodeGauges(telemetry.meters(), SystemTime.INSTANCE, config.security()))
        .addDisk(root);
    long cacheBytes = config.settings().get(PdSettings.BLOCK_CACHE);
    RocksMemory memory = opened.add(new RocksMemory(cacheBytes, cacheBytes));
    RocksEngine state =
        opened.add(
            directory.openEngine(
                PdDirectories.STATE,
                List.of(ColumnFamily.DEFAULT),
                RocksOptions.dataDefaults().withManualWalFlush(disk.manualWalFlush()),
                memory));
    RocksEngine logEngine =
        opened.add(
            directory.openEngine(
                DataDirectory.RAFT_LOG,
                ColumnFamily.logFamilies(),
                RocksOptions.logDefaults().withManualWalFlush(disk.manualWalFlush()),
                memory));
    state.measure("state", telemetry.meters());
    logEngine.measure("log", telemetry.meters());
    meters = telemetry.meters();
    loops = opened.add(new ThreadLoopFactory(config.name(), faults));
    Environment environment =
        new Environment(SystemTime.INSTANCE, new SystemRandom(), loops, faults, telemetry.meters());
    RaftLogEngine log = new RaftLogEngine(logEngine, loops.newLoop("raft-log"), faults);
    log.measure(telemetry.meters());
    GrpcTransportOptions transport =
        GrpcTransportOptions.defaults()
            .withSecurity(
                config
                    .security()
                    .plusHttpHosts(
                        config.host(), config.settings().get(PdSettings.ADVERTISE_HOST)));
    GrpcRpcClient client = opened.add(new GrpcRpcClient(config.name(), transport));
    driver =
        new PlacementDriver(
            config,
            environment,
            new GrpcRpcServers(config.name(), transport, SystemTime.INSTANCE)
                .withMeters(telemetry.meters())
                .withBudget(
                    ConnectionBudget.forMemory(
                            config.settings().get(PdSettings.DIRECT), SystemTime.INSTANCE)
                        .measure(meters))
                .withHttp(request -> http.handle(request)),
            client,
            new ReplicatedState.Storage(log, state));
    http = driver.http(telemetry, loops.newPool("pd-http", 1, HTTP_REQUESTS_MAX));
    opened.add(this::stopDriver);
    started = driver.start();
    // awaitServing reports start failures. They are ignored if awaitServing is never called.
    started.exceptionally(failure -> 0L);
  }

  private void stopDriver() {
    Blocking.await(
        driver.stop(),
        STOP_TIMEOUT,
        () ->
            new IllegalStateException(
                "The placement driver did not stop within "
                    + Durations.format(STOP_TIMEOUT)
                    + "."));
  }
}
