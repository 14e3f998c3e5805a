package io.arrowraft.cli.sqlserver;

import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.OverloadedException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.config.ConfigJson;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.pd.client.PdException;
import io.arrowraft.rpc.grpc.GrpcTransportOptions;
import io.arrowraft.rpc.grpc.HttpServers;
import io.arrowraft.rpc.grpc.NodeGauges;
import io.arrowraft.rpc.http.HealthProbes;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.rpc.http.HttpRoutes;
import io.arrowraft.rpc.http.Telemetry;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.flight.FlightSqlServer;
import io.arrowraft.sql.mysql.MySqlServer;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running SQL server: the engine, both protocols and the status port. */
public final class SqlServerProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SqlServerProcess.class);
  private static final Duration PROBE_INTERVAL_MAX = Duration.ofMinutes(1);

  /** After a power failure, an SQL server may be up long before the stores have recovered. */
  private static final Duration CLUSTER_TIMEOUT = Duration.ofMinutes(2);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(500);

  private enum Phase {
    WAITING,
    STARTING,
    SERVING,
    STOPPING
  }

  private final OpenResources opened = new OpenResources();
  private final Configuration settings;
  private MySqlServer mysql;
  private FlightSqlServer flight;
  private RpcServer status;
  private SqlEngine engine;
  private volatile Phase phase = Phase.STARTING;

  /** Until then, a load balancer is assumed to be probing the server. */
  private volatile Deadline watchedUntil = Deadline.after(Duration.ZERO, SystemTime.INSTANCE);

  private SqlServerProcess(Configuration settings) {
    this.settings = settings;
  }

  /** Connects to the cluster, warms up the planner and opens the ports. */
  public static SqlServerProcess start(Configuration settings, Telemetry telemetry) {
    SqlServerProcess process = new SqlServerProcess(settings);
    try {
      process.open(telemetry);
      return process;
    } catch (RuntimeException failure) {
      process.close();
      throw failure;
    }
  }

  private void open(Telemetry telemetry) {
    openStatus(telemetry);
    engine = opened.add(startEngine(telemetry));
    engine.warmUp();
    mysql = opened.add(MySqlServer.start(engine));
    flight = opened.add(FlightSqlServer.start(engine));
    opened
        .add(new NodeGauges(telemetry.meters(), SystemTime.INSTANCE, security(settings)))
        .addCertificate(
            "sql", settings.get(SqlSettings.TLS_CERT_PATH), settings.get(SqlSettings.TLS_KEY_PATH));
    phase = Phase.SERVING;
    engine.register(
        reachableHost() + ":" + mysql.port(),
        () -> phase == Phase.SERVING && engine.accounts().clusterProblem().isEmpty());
  }

  private SqlEngine startEngine(Telemetry telemetry) {
    Deadline deadline = Deadline.after(CLUSTER_TIMEOUT, SystemTime.INSTANCE);
    while (true) {
      try {
        SqlEngine started = SqlEngine.start(settings, telemetry.meters());
        phase = Phase.STARTING;
        return started;
      } catch (RuntimeException failure) {
        if (!isUnavailable(failure) || deadline.isExpired(SystemTime.INSTANCE)) {
          throw failure;
        }
        phase = Phase.WAITING;
        LOG.atWarn()
            .addKeyValue("remaining", Durations.format(deadline.remaining(SystemTime.INSTANCE)))
            .addKeyValue("reason", failure.getMessage())
            .log("Waiting for the cluster to become available");
        LockSupport.parkNanos(RETRY_PAUSE.toNanos());
      }
    }
  }

  private static boolean isUnavailable(Throwable failure) {
    return failure instanceof RoutingException
        || failure instanceof OverloadedException
        || failure instanceof OutcomeUnknownException
        || (failure instanceof PdException placement && placement.retryable())
        || (failure.getCause() != null && isUnavailable(failure.getCause()));
  }

  private void openStatus(Telemetry telemetry) {
    HealthProbes probes = HealthProbes.of(this::unreadyReason, SystemTime.INSTANCE);
    HttpRoutes routes =
        probes
            .addTo(HttpRoutes.builder())
            .get(
                "/metrics",
                (request, parts) -> done(HttpResult.metrics(telemetry.exposition().get())))
            .get("/diagnostics", telemetry.diagnosticsRoute())
            .get(
                "/config/settings",
                (request, parts) ->
                    done(HttpResult.json(ConfigJson.details(shownSettings()).toString())))
            .get(
                "/config",
                (request, parts) ->
                    done(HttpResult.json(ConfigJson.tree(shownSettings()).toString())))
            .get("/status", (request, parts) -> probes.ready())
            .build();
    status =
        new HttpServers(
                "sql",
                GrpcTransportOptions.defaults()
                    .withSecurity(security(settings).plusHttpHosts(reachableHost())))
            .bind(statusHost(settings), settings.get(SqlSettings.STATUS_PORT), routes);
    opened.add(() -> status.close(Duration.ZERO));
  }

  /** Returns the host for the list of servers, in which a wildcard address would identify none. */
  private String reachableHost() {
    String host = settings.get(SqlSettings.HOST);
    try {
      return InetAddress.getByName(host).isAnyLocalAddress()
          ? InetAddress.getLocalHost().getHostName()
          : host;
    } catch (UnknownHostException unnamed) {
      return host;
    }
  }

  /** Every client can read the settings, but Spark properties can have credentials. */
  private Configuration shownSettings() {
    List<String> properties = settings.get(SqlSettings.SPARK_PROPERTIES);
    return properties.isEmpty()
        ? settings
        : settings.with(
            settings.source(SqlSettings.SPARK_PROPERTIES),
            SqlSettings.SPARK_PROPERTIES,
            properties.stream()
                .map(each -> each.substring(0, each.indexOf('=')) + "=(hidden)")
                .toList());
  }

  private Optional<String> unreadyReason() {
    watchedUntil = Deadline.after(PROBE_INTERVAL_MAX, SystemTime.INSTANCE);
    return switch (phase) {
      case WAITING -> Optional.of("The server is waiting for the cluster.");
      case STARTING -> Optional.of("The server is starting.");
      case SERVING -> engine.accounts().clusterProblem();
      case STOPPING -> Optional.of("The server is shutting down.");
    };
  }

  private static CompletionStage<HttpResult> done(HttpResult result) {
    return CompletableFuture.completedFuture(result);
  }

  /** Returns the cluster's TLS options, which also protect the status port. */
  static SecurityOptions security(Configuration settings) {
    return TlsSettings.read(settings, SqlSettings.CA_PATH);
  }

  /** The status port has no passwords, so it stays on loopback unless certificates protect it. */
  static String statusHost(Configuration settings) {
    return security(settings).hasTls() || settings.get(TlsSettings.INSECURE)
        ? settings.get(SqlSettings.HOST)
        : SharedDefaults.HOST;
  }

  public String statusAddress() {
    return status.address();
  }

  String describePorts() {
    String host = settings.get(SqlSettings.HOST);
    return "MySQL protocol %s:%d, Flight SQL %s:%d, status %s"
        .formatted(host, mysql.port(), host, flight.port(), statusAddress());
  }

  /** Becomes unready, waits for load balancers and then for open transactions, and closes. */
  void shutDown() throws InterruptedException {
    phase = Phase.STOPPING;
    try {
      if (!watchedUntil.isExpired(SystemTime.INSTANCE)) {
        Thread.sleep(settings.get(SqlSettings.SHUTDOWN_GRACE).toMillis());
      }
      mysql.stopAccepting();
      Duration timeout = settings.get(SqlSettings.DRAIN_TIMEOUT);
      int left = engine.drain(timeout);
      if (left > 0 && !timeout.isZero()) {
        LOG.atWarn()
            .addKeyValue("sessions", left)
            .log("Aborting sessions after shutdown.drain-timeout");
      }
    } finally {
      close();
    }
  }

  /** Closes the ports, and rolls back the open transactions. */
  @Override
  public void close() {
    opened.close();
  }
}
